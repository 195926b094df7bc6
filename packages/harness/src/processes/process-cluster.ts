// A cluster of real `conclave server` processes in a temporary directory.
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type Client, connect } from '@conclave/client';
import { memberEnvironment } from '@conclave/server/process-settings';
import { identifyClient, identifyPeer } from './callers.ts';
import type { Child, ChildOptions } from './child.ts';
import { conclave, conclaveWithFileLimit, runConclave } from './conclave-program.ts';
import { Proxy } from './proxy.ts';
import { stablePorts } from './stable-ports.ts';
import { type TemporaryDirectory, temporaryDirectory } from './temporary-directory.ts';
import { waitFor } from './wait-for.ts';

export interface ClusterOptions {
  /** Cluster name. Clusters with the same name and the same two or more initial members have the same ID. */
  readonly name?: string;
  readonly members?: number;
  readonly heartbeatMs?: number;
  readonly electionMs?: number;
  /**
   * Routes traffic through proxies, whose addresses the members advertise. `peers` covers the links between the initial
   * members. `everything` also covers clients and members that join later.
   */
  readonly proxied?: 'peers' | 'everything';
  /** Overrides the data directory of an initial member. */
  readonly directoryOf?: (id: number) => string | undefined;
  readonly logLevel?: 'info' | 'warn';
  /** Open file limit for each member process (`ulimit -n`). */
  readonly maxOpenFiles?: number;
  /** Environment variables for the members, which add to or replace those of a production deployment. */
  readonly env?: Readonly<Record<string, string>>;
  /** Browser origin that may connect. */
  readonly allowOrigin?: string;
  /** Also serves the etcd API. */
  readonly etcd?: boolean;
  /** Serves the client ports with TLS. Clients need `ca`. */
  readonly tls?: boolean;
  /** Starts a member with these arguments of `conclave` and this environment. Overrides `maxOpenFiles`. */
  readonly launch?: (args: readonly string[], options: ChildOptions) => Child;
}

interface MemberSpec {
  readonly id: number;
  readonly clientPort: number;
  readonly peerPort: number;
  readonly directory: string;
  /** Join token, or `null` for an initial member. */
  readonly token: string | null;
}

/** Ports and proxies allocated for a member that is about to join. */
export interface MemberAddress {
  readonly clientPort: number;
  readonly peerPort: number;
  /** Client and peer URL, in the format of `conclave member add`. */
  readonly urls: string;
  readonly peerProxy?: Proxy;
  readonly clientProxy?: Proxy;
}

/** The product's default. With less, a busy machine causes elections that a test does not expect. */
export const defaultElectionMs = 1_000;

/** Default timeout for waits in tests. Far longer than an election takes on a loaded machine. */
export const waitTimeoutMs = 30_000;

export class ProcessCluster implements AsyncDisposable {
  readonly name: string;
  readonly directory: TemporaryDirectory;
  /** Proxy in front of each member's peer port. Callers are identified by their member ID. */
  readonly peerProxies: Map<number, Proxy> = new Map();
  /** Proxy in front of each member's client port. */
  readonly clientProxies: Map<number, Proxy> = new Map();
  readonly #specs: MemberSpec[];
  readonly #commonFlags: string[];
  /** `--member` flags of the initial members. Removed ones stay, because the cluster ID derives from the list. */
  #initialMemberFlags: readonly string[] = [];
  /** `--member` flags that give joined members the new addresses after `move`. */
  #movedMemberFlags: readonly string[] = [];
  readonly #running = new Map<number, Child>();
  readonly #launch: (args: readonly string[]) => Child;
  #ca: string | undefined;
  readonly #processes: { readonly id: number; readonly child: Child }[] = [];

  private constructor(
    directory: TemporaryDirectory,
    specs: MemberSpec[],
    {
      allowOrigin,
      electionMs = defaultElectionMs,
      env = {},
      etcd = false,
      heartbeatMs = 100,
      launch,
      logLevel = 'warn',
      maxOpenFiles,
      name = 'test',
    }: ClusterOptions,
  ) {
    this.name = name;
    this.directory = directory;
    this.#specs = specs;
    const options = { env: { ...memberEnvironment, ...env } };
    this.#launch = (args) => {
      if (launch !== undefined) return launch(args, options);
      return maxOpenFiles === undefined ? conclave(args, options) : conclaveWithFileLimit(maxOpenFiles, args, options);
    };
    const timingFlags = ['--heartbeat-interval', `${heartbeatMs}ms`, '--election-timeout', `${electionMs}ms`];
    const origins = allowOrigin === undefined ? [] : ['--allow-origin', allowOrigin];
    this.#commonFlags = [...timingFlags, ...origins, ...(etcd ? ['--etcd'] : []), '--log-level', logLevel];
  }

  /** Starts all members and waits for a leader. */
  static async start(options: ClusterOptions = {}): Promise<ProcessCluster> {
    const count = options.members ?? 3;
    const directory = temporaryDirectory();
    const ports = await stablePorts(2 * count);
    const specs = Array.from({ length: count }, (_, index) => ({
      id: index + 1,
      clientPort: ports[2 * index] ?? 0,
      peerPort: ports[2 * index + 1] ?? 0,
      directory: options.directoryOf?.(index + 1) ?? join(directory.path, `member-${index + 1}`),
      token: null,
    }));
    const cluster = new ProcessCluster(directory, specs, options);
    try {
      if (options.tls === true) await cluster.#createCertificate();
      for (const spec of specs) await cluster.#startProxies(spec, options);
      cluster.#initialMemberFlags = cluster.#memberFlags(specs);
      for (const id of cluster.ids) cluster.run(id);
      await cluster.leader();
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  get ids(): number[] {
    return this.#specs.map(({ id }) => id);
  }

  /** The certificate authority as PEM text, if the cluster uses TLS. */
  get ca(): string | undefined {
    return this.#ca;
  }

  /** Client URLs that bypass the proxies. */
  get endpoints(): string[] {
    return this.ids.map((id) => this.endpoint(id));
  }

  /** Client URLs that lead through the proxies, if there are any. */
  get advertisedEndpoints(): string[] {
    return this.ids.map((id) => this.urlsOf(id)[0]);
  }

  /** Environment that points the CLI and the examples at this cluster. */
  get environment(): Readonly<Record<string, string>> {
    return { CONCLAVE_ENDPOINTS: this.endpoints.join(',') };
  }

  async connect(): Promise<Client> {
    return connect({ endpoints: this.endpoints, ca: this.#ca, author: 'test', timeoutMs: 10_000 });
  }

  endpoint(id: number): string {
    return this.#clientUrl(this.#spec(id).clientPort);
  }

  #clientUrl(port: number): string {
    return `${this.#ca === undefined ? 'ws' : 'wss'}://127.0.0.1:${port}`;
  }

  directoryOf(id: number): string {
    return this.#spec(id).directory;
  }

  /** Returns the `conclave` arguments that start or restart the member. */
  commandOf(id: number): string[] {
    const { clientPort, directory, peerPort, token } = this.#spec(id);
    const listen = [
      ...(this.peerProxies.has(id) ? ['--listen-peer', `127.0.0.1:${peerPort}`] : []),
      ...(this.clientProxies.has(id) ? ['--listen', `127.0.0.1:${clientPort}`] : []),
    ];
    if (token !== null) {
      return [
        'server',
        '--data',
        directory,
        '--join',
        token,
        ...this.#movedMemberFlags,
        ...this.#commonFlags,
        ...listen,
      ];
    }
    const cluster = ['--cluster', this.name, ...this.#initialMemberFlags];
    return ['server', '--data', directory, '--id', `${id}`, ...cluster, ...this.#commonFlags, ...listen];
  }

  #memberFlags(specs: readonly MemberSpec[]): string[] {
    return specs.flatMap(({ id }) => ['--member', `${id}=${this.urlsOf(id).join(',')}`]);
  }

  /** Returns the member's advertised client and peer URLs. Unlike `endpoint`, they lead through the proxies. */
  urlsOf(id: number): [string, string] {
    const spec = this.#spec(id);
    const clientPort = this.clientProxies.get(id)?.port ?? spec.clientPort;
    const peerPort = this.peerProxies.get(id)?.port ?? spec.peerPort;
    return [this.#clientUrl(clientPort), `ws://127.0.0.1:${peerPort}`];
  }

  async allocateAddress(): Promise<MemberAddress> {
    const [clientPort = 0, peerPort = 0] = await stablePorts(2);
    if (this.clientProxies.size === 0) {
      return { clientPort, peerPort, urls: `${this.#clientUrl(clientPort)},ws://127.0.0.1:${peerPort}` };
    }
    const peerProxy = await startPeerProxy(peerPort);
    const clientProxy = await startClientProxy(clientPort);
    return {
      clientPort,
      peerPort,
      urls: `${this.#clientUrl(clientProxy.port)},ws://127.0.0.1:${peerProxy.port}`,
      peerProxy,
      clientProxy,
    };
  }

  /** Starts a member with the token from `conclave member add`. */
  join(id: number, token: string, { clientPort, clientProxy, peerProxy, peerPort }: MemberAddress): Child {
    if (peerProxy !== undefined) this.peerProxies.set(id, peerProxy);
    if (clientProxy !== undefined) this.clientProxies.set(id, clientProxy);
    this.#specs.push({ id, clientPort, peerPort, directory: join(this.directory.path, `member-${id}`), token });
    return this.run(id);
  }

  /** Kills and forgets a member that was removed from the cluster. */
  async discard(id: number): Promise<void> {
    if (this.#running.has(id)) await this.kill(id);
    this.#specs.splice(this.#specs.indexOf(this.#spec(id)), 1);
    for (const proxies of [this.peerProxies, this.clientProxies]) {
      await proxies.get(id)?.[Symbol.asyncDispose]();
      proxies.delete(id);
    }
  }

  /** Assigns new ports to all members. They must be stopped, and no initial member may have been removed. */
  async move(): Promise<void> {
    const ports = await stablePorts(2 * this.#specs.length);
    for (const [index, spec] of this.#specs.entries()) {
      this.#specs[index] = { ...spec, clientPort: ports[2 * index] ?? 0, peerPort: ports[2 * index + 1] ?? 0 };
    }
    this.#initialMemberFlags = this.#memberFlags(this.#specs.filter(({ token }) => token === null));
    this.#movedMemberFlags = this.#memberFlags(this.#specs);
  }

  isRunning(id: number): boolean {
    return this.#running.has(id) && this.member(id).end === undefined;
  }

  member(id: number): Child {
    const child = this.#running.get(id);
    if (child === undefined) throw new Error(`member ${id} is not running`);
    return child;
  }

  /** Starts the member. Use `ready` or `leader` to wait for it. */
  run(id: number): Child {
    const child = this.#launch(this.commandOf(id));
    this.#running.set(id, child);
    this.#processes.push({ id, child });
    return child;
  }

  /** Pauses the members with SIGSTOP until the result is disposed. */
  pause(...ids: readonly number[]): Disposable {
    const paused = ids.map((id) => this.member(id).pause());
    return {
      [Symbol.dispose]: () => {
        for (const pause of paused) pause[Symbol.dispose]();
      },
    };
  }

  /** Kills the members simultaneously with SIGKILL. */
  async kill(...ids: readonly number[]): Promise<void> {
    for (const id of ids) this.member(id).signal('SIGKILL');
    await Promise.all(ids.map(async (id) => this.member(id).kill()));
    for (const id of ids) this.#running.delete(id);
  }

  /** Waits until a majority, including the leader itself, agrees on a leader other than `except`. */
  async leader(except?: number): Promise<number> {
    return waitFor(
      async () => {
        const views = await Promise.all(
          [...this.#running.keys()].map(async (id) => [id, await this.#leaderSeenBy(id)] as const),
        );
        const leader = views.find(([id, reportedLeader]) => id === reportedLeader && id !== except)?.[0];
        return leader !== undefined &&
          2 * views.filter(([, reportedLeader]) => reportedLeader === leader).length > this.#specs.length
          ? leader
          : null;
      },
      waitTimeoutMs,
      () => `no leader\n${this.output()}`,
      probeIntervalMs,
    );
  }

  /** Returns the first of these members that considers itself the leader, without waiting. It may be stale. */
  async leaderAmong(ids: readonly number[]): Promise<number | null> {
    const views = await Promise.all(ids.map(async (id) => [id, await this.#leaderSeenBy(id)] as const));
    return views.find(([id, reportedLeader]) => id === reportedLeader)?.[0] ?? null;
  }

  async followers(): Promise<number[]> {
    const leader = await this.leader();
    return this.ids.filter((id) => id !== leader && this.#running.has(id));
  }

  /** Waits until the member knows a leader and serves requests. */
  async ready(id: number): Promise<void> {
    await waitFor(
      async () => this.isReady(id),
      waitTimeoutMs,
      () => `member ${id} is not ready\n${this.output()}`,
      probeIntervalMs,
    );
  }

  async isReady(id: number): Promise<boolean> {
    return (await this.#leaderSeenBy(id)) !== null;
  }

  /** All member processes in start order, including those that have exited. */
  get processes(): readonly { readonly id: number; readonly child: Child }[] {
    return this.#processes;
  }

  /** Starts with the output of the last process that has failed, which a restart would hide. */
  output(): string {
    const failed = this.#processes.findLast(({ child }) => (child.end?.code ?? 0) !== 0);
    const outputs = [...this.#running].map(([id, child]) => `member ${id}:\n${child.output()}`);
    if (failed !== undefined) outputs.unshift(`the last failure, of member ${failed.id}:\n${failed.child.output()}`);
    return outputs.join('\n');
  }

  /**
   * Disposes every part even if one fails, because leftovers would hang this test or disturb the next. Rejects if a
   * member has crashed or logged a bug, which a test cannot notice while a majority is left.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    const crashed = this.#processes.find(({ child }) => child.hasCrashed);
    const buggy = this.#processes.find(({ child }) => child.bug !== null);
    const parts = [...this.#running.values(), ...this.peerProxies.values(), ...this.clientProxies.values()];
    const results = await Promise.allSettled(parts.map(async (part) => part[Symbol.asyncDispose]()));
    this.directory[Symbol.dispose]();
    const failed = results.find((result) => result.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
    if (crashed !== undefined) throw new Error(`member ${crashed.id} exited unexpectedly\n${crashed.child.output()}`);
    if (buggy !== undefined) throw new Error(`a member has a bug: ${buggy.child.bug}`);
  }

  async #createCertificate(): Promise<void> {
    const path = (name: string): string => join(this.directory.path, 'certificates', name);
    const { code, stderr } = await runConclave(['cert', 'create', path('.'), '127.0.0.1']);
    if (code !== 0) throw new Error(`conclave cert create failed: ${stderr}`);
    this.#ca = readFileSync(path('ca.crt'), 'utf8');
    this.#commonFlags.push('--tls-cert', path('127.0.0.1.crt'), '--tls-key', path('127.0.0.1.key'));
  }

  async #startProxies({ id, clientPort, peerPort }: MemberSpec, { proxied }: ClusterOptions): Promise<void> {
    if (proxied !== undefined) this.peerProxies.set(id, await startPeerProxy(peerPort));
    if (proxied === 'everything') this.clientProxies.set(id, await startClientProxy(clientPort));
  }

  #spec(id: number): MemberSpec {
    const spec = this.#specs.find((candidate) => candidate.id === id);
    if (spec === undefined) throw new Error(`there is no member ${id}`);
    return spec;
  }

  async #leaderSeenBy(id: number): Promise<number | null> {
    try {
      const body = await probe(`${this.endpoint(id).replace('ws', 'http')}/readyz`, this.#ca);
      const match = /leader: member (\d+)/.exec(body ?? '');
      return match === null ? null : Number(match[1]);
    } catch {
      // The member is down, paused or still starting.
      return null;
    }
  }
}

const probeTimeoutMs = 1_000;
/** A probe takes about 2 ms of CPU time per member, which starting members compete for. */
const probeIntervalMs = 50;

/** Returns the body, or `null` if the request was refused. `fetch` cannot be given a certificate authority. */
async function probe(url: string, ca: string | undefined): Promise<string | null> {
  const signal = AbortSignal.timeout(probeTimeoutMs);
  if (ca === undefined) {
    const response = await fetch(url, { signal });
    const body = await response.text();
    return response.ok ? body : null;
  }
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(url, { ca, signal, agent: false }, resolve).on('error', reject);
  });
  const body = await text(response);
  return response.statusCode === 200 ? body : null;
}

async function startClientProxy(targetPort: number): Promise<Proxy> {
  return Proxy.start({ targetPort, identifyCaller: identifyClient });
}

async function startPeerProxy(targetPort: number): Promise<Proxy> {
  return Proxy.start({ targetPort, identifyCaller: identifyPeer });
}
