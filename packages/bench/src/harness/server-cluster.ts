import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, connect } from '@conclave/client';
import { freePorts } from './machine.ts';
import { RunningProcess, runCommand } from './running-process.ts';

const command = join(import.meta.dirname, '../../../cli/bin/conclave.js');
const memberCount = 3;
/** As in the files under deploy/. */
const nodeOptions = ['--max-semi-space-size=32'];

/** Allows for loading a million keys on a busy machine. */
const readyTimeoutMs = 120_000;
const probeTimeoutMs = 1_000;
const pollMs = 50;

/** Runs the CLI and returns its stdout. */
export async function conclave(...args: readonly string[]): Promise<string> {
  return runCommand(process.execPath, [command, ...args]);
}

/** Paths of the PEM files for the client port. */
interface Certificate {
  readonly cert: string;
  readonly key: string;
}

/** Three independent `conclave server` processes that can be stopped, restarted or restored individually. */
export class ServerCluster implements AsyncDisposable {
  readonly ids: readonly number[] = Array.from({ length: memberCount }, (_, i) => i + 1);
  readonly #name: string;
  readonly #directory: string;
  readonly #ports: readonly number[];
  readonly #certificate: Certificate | null;
  readonly #running = new Map<number, RunningProcess>();

  private constructor(name: string, directory: string, ports: readonly number[], certificate: Certificate | null) {
    this.#name = name;
    this.#directory = directory;
    this.#ports = ports;
    this.#certificate = certificate;
  }

  /** Allocates ports without starting any member. With a certificate, see `startWithTls`. */
  static async plan(name: string, directory: string, certificate: Certificate | null = null): Promise<ServerCluster> {
    return new ServerCluster(name, directory, await freePorts(2 * memberCount), certificate);
  }

  get endpoints(): readonly string[] {
    return this.ids.map((id) => this.#clientUrl(id));
  }

  get pids(): readonly number[] {
    return [...this.#running.values()].map(({ pid }) => pid);
  }

  pidOf(id: number): number {
    return this.#member(id).pid;
  }

  directoryOf(id: number): string {
    return join(this.#directory, `${this.#name}-${id}`);
  }

  /** Returns the flags that identify a member to `conclave server` and `conclave snapshot restore`. */
  identityFlags(id: number): readonly string[] {
    const memberFlags = this.ids.flatMap((peer) => [
      '--member',
      `${peer}=${this.#clientUrl(peer)},ws://127.0.0.1:${this.#ports[memberCount + peer - 1]}`,
    ]);
    return ['--data', this.directoryOf(id), '--id', `${id}`, '--cluster', this.#name, ...memberFlags];
  }

  async connect(): Promise<Client> {
    return connect({ endpoints: this.endpoints, timeoutMs: 10_000 });
  }

  /** Starts all members, and waits until each is ready. */
  async start(): Promise<void> {
    for (const id of this.ids) this.run(id);
    for (const id of this.ids) await this.ready(id);
  }

  run(id: number): void {
    const args = [...nodeOptions, command, 'server', ...this.identityFlags(id), '--log-level', 'warn'];
    if (this.#certificate !== null) args.push('--tls-cert', this.#certificate.cert, '--tls-key', this.#certificate.key);
    this.#running.set(id, new RunningProcess(process.execPath, args, `${this.directoryOf(id)}.log`));
  }

  /** Sends the signal and waits for the member to exit. */
  async stop(id: number, signal?: 'SIGKILL'): Promise<void> {
    await this.#member(id).stop(signal);
  }

  /** Waits for `/readyz` to succeed. Rejects if the member exits or times out. */
  async ready(id: number): Promise<void> {
    const url = `${this.#httpUrl(id)}/readyz`;
    const endMs = performance.now() + readyTimeoutMs;
    while (!(await probe(url))) {
      const member = this.#member(id);
      if (member.hasExited) throw new Error(`member ${id} exited:\n${member.logTail}`);
      if (performance.now() > endMs) throw new Error(`member ${id} is not ready in time:\n${member.logTail}`);
      await sleep(pollMs);
    }
  }

  /** Returns whether the member serves a linearizable read. */
  async read(id: number, key: string): Promise<boolean> {
    return probe(`${this.#httpUrl(id)}/v1/keys/${encodeURIComponent(key)}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#running.values()].map(async (member) => member.stop()));
  }

  #clientUrl(id: number): string {
    return `${this.#certificate === null ? 'ws' : 'wss'}://127.0.0.1:${this.#ports[id - 1]}`;
  }

  #httpUrl(id: number): string {
    return this.#clientUrl(id).replace('ws:', 'http:');
  }

  #member(id: number): RunningProcess {
    const member = this.#running.get(id);
    if (member === undefined) throw new Error(`member ${id} was never started`);
    return member;
  }
}

/** Returns whether a GET request succeeds. */
export async function probe(url: string): Promise<boolean> {
  try {
    return (await fetch(url, { signal: AbortSignal.timeout(probeTimeoutMs) })).ok;
  } catch {
    // Not up yet.
    return false;
  }
}

const catchUpTimeoutMs = 60_000;
const catchUpPollMs = 100;

/** Waits until a restarted member has applied all that is committed now, so that the next one can stop. */
export async function waitForCatchUp(operator: Client, id: number): Promise<void> {
  const endMs = performance.now() + catchUpTimeoutMs;
  const committed = Math.max(...(await operator.status()).members.map(({ commit }) => commit ?? 0));
  for (;;) {
    const { members } = await operator.status();
    const memberApplied = members.find((member) => member.id === id)?.applied ?? Number.NEGATIVE_INFINITY;
    if (memberApplied >= committed && members.every(({ applied }) => applied !== null)) return;
    if (performance.now() > endMs) throw new Error(`member ${id} did not catch up within ${catchUpTimeoutMs} ms`);
    await sleep(catchUpPollMs);
  }
}
