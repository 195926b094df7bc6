import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Child } from '@conclave/harness/processes/child';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import type { Timing } from '../harness/dev-cluster.ts';
import { killAll, runProgram, startProgram, stopGracefully } from '../harness/programs.ts';

const memberCount = 3;
const host = '127.0.0.1';
const readyTimeoutMs = 20_000;
const requestTimeoutMs = 2_000;
/** Occasionally etcd's HTTP gateway fails to connect to its own member at startup and then hangs, so retry. */
const maxStarts = 3;
const pollMs = 50;

/** A long run exceeds etcd's default quota of 2 GiB. */
const quotaBytes = 8 * 2 ** 30;

interface Status {
  readonly header: { readonly member_id: string };
  readonly leader?: string;
}

export interface EtcdOptions {
  readonly timing?: Timing;
  /** Encrypts the links between members, as Conclave always does. */
  readonly peerTls?: boolean;
}

interface Member {
  readonly url: string;
  readonly start: () => Child;
  running: Child;
}

/** Returns a line such as `etcd Version: 3.4.23`. */
export async function etcdVersion(command: string): Promise<string> {
  const [line = ''] = (await runProgram(['--version'], { program: command })).split('\n');
  return line;
}

/** Three members of etcd with its defaults, on free ports. */
export class EtcdCluster implements AsyncDisposable {
  readonly #members: readonly Member[];

  /** `command` is the path of the etcd binary. */
  static async start(command: string, directory: string, options: EtcdOptions = {}): Promise<EtcdCluster> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await EtcdCluster.#startOnce(command, join(directory, `etcd-start-${attempt}`), options);
      } catch (error) {
        if (attempt === maxStarts) throw error;
      }
    }
  }

  static async #startOnce(
    command: string,
    directory: string,
    { peerTls = false, timing }: EtcdOptions,
  ): Promise<EtcdCluster> {
    await mkdir(directory, { recursive: true });
    const ports = await stablePorts(2 * memberCount);
    const clientUrl = (index: number): string => `http://${host}:${ports[index]}`;
    const peerUrl = (index: number): string => `${peerTls ? 'https' : 'http'}://${host}:${ports[memberCount + index]}`;
    const indexes = Array.from({ length: memberCount }, (_, i) => i);
    const initialCluster = indexes.map((index) => `m${index}=${peerUrl(index)}`).join(',');
    const members = indexes.map((index): Member => {
      const flags = {
        name: `m${index}`,
        'data-dir': join(directory, `etcd-${index}`),
        'listen-client-urls': clientUrl(index),
        'advertise-client-urls': clientUrl(index),
        'listen-peer-urls': peerUrl(index),
        'initial-advertise-peer-urls': peerUrl(index),
        'initial-cluster': initialCluster,
        'initial-cluster-state': 'new',
        'quota-backend-bytes': String(quotaBytes),
        logger: 'zap',
        'log-level': 'error',
        ...(timing !== undefined && {
          'heartbeat-interval': String(timing.heartbeatMs),
          'election-timeout': String(timing.electionMs),
        }),
      };
      const args = Object.entries(flags).flatMap(([name, value]) => [`--${name}`, value]);
      if (peerTls) args.push('--peer-auto-tls');
      const start = (): Child => startProgram(args, { program: command });
      return { url: clientUrl(index), start, running: start() };
    });
    try {
      const leader = await waitForLeader(members);
      return new EtcdCluster([leader, ...members.filter((member) => member !== leader)]);
    } catch (error) {
      await killAll(members.map(({ running }) => running));
      throw error;
    }
  }

  private constructor(members: readonly Member[]) {
    this.#members = members;
  }

  get ids(): readonly number[] {
    return [...this.#members.keys()];
  }

  /** `host:port` addresses, starting with the initial leader. */
  get endpoints(): readonly string[] {
    return this.#members.map(({ url }) => url.slice('http://'.length));
  }

  /** In the same order as `endpoints`. */
  get pids(): readonly number[] {
    return this.#members.map(({ running }) => running.pid);
  }

  /**
   * Restores etcd's best read performance. etcd 3.4 copies its backend read buffer on every read, and the buffer stays
   * large after a write burst until a commit that touches no key. A lease grant is such a commit.
   */
  async settle(): Promise<void> {
    for (let grant = 0; grant < 3; grant++) {
      await sleep(400);
      await post(`http://${this.endpoints[0]}`, 'lease/grant', { TTL: 5 });
    }
    await sleep(500);
  }

  /** Sends SIGTERM and waits for the member to exit. */
  async stop(id: number): Promise<void> {
    const member = this.#members[id];
    if (member !== undefined) await stopGracefully(member.running);
  }

  run(id: number): void {
    const member = this.#members[id];
    if (member !== undefined) member.running = member.start();
  }

  /** Returns whether the member serves a linearizable read. */
  async read(id: number, key: string): Promise<boolean> {
    try {
      await post(`http://${this.endpoints[id]}`, 'kv/range', { key: btoa(key) });
      return true;
    } catch {
      // Not up yet.
      return false;
    }
  }

  /** Uses SIGKILL, because a simultaneous graceful shutdown takes seven seconds and the data is discarded anyway. */
  async [Symbol.asyncDispose](): Promise<void> {
    await killAll(this.#members.map(({ running }) => running));
  }
}

/** Waits until all members respond and agree on a leader. */
async function waitForLeader(members: readonly Member[]): Promise<Member> {
  const endMs = performance.now() + readyTimeoutMs;
  for (;;) {
    const exited = members.find(({ running }) => running.end !== undefined);
    if (exited !== undefined) throw new Error(`an etcd member exited:\n${exited.running.output()}`);
    try {
      const statuses = await Promise.all(
        members.map(async ({ url }) => (await post(url, 'maintenance/status', {})) as Status),
      );
      const leaderIndex = statuses.findIndex(({ header, leader }) => leader === header.member_id);
      const leader = members[leaderIndex];
      if (leader !== undefined && statuses.every((status) => status.leader === statuses[leaderIndex]?.leader))
        return leader;
    } catch (error) {
      if (performance.now() > endMs) throw new Error('etcd was not ready in time', { cause: error });
    }
    if (performance.now() > endMs) throw new Error('etcd found no leader in time');
    await sleep(pollMs);
  }
}

async function post(url: string, method: string, request: Readonly<Record<string, unknown>>): Promise<unknown> {
  // A member that is still starting can accept a request and never respond.
  const signal = AbortSignal.timeout(requestTimeoutMs);
  const response = await fetch(`${url}/v3/${method}`, { method: 'POST', body: JSON.stringify(request), signal });
  if (!response.ok) throw new Error(`etcd: ${method} failed with status ${response.status}`);
  return response.json();
}
