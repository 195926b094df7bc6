import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, connect } from '@conclave/client';
import type { Child } from '@conclave/harness/processes/child';
import { conclaveBin, startProgram } from './programs.ts';

type Status = Awaited<ReturnType<Client['status']>>;

const startTimeoutMs = 60_000;
const statusTimeoutMs = 10_000;
const pollMs = 50;

/** Waits until the status includes a leader and every member's PID, which takes a moment after startup. */
async function waitForFullStatus(endpoints: readonly string[]): Promise<Status> {
  await using client = await connect({ endpoints });
  const endMs = performance.now() + statusTimeoutMs;
  for (;;) {
    const status = await client.status();
    const isComplete = status.leader !== null && status.members.every(({ pid }) => pid !== null);
    if (isComplete) return status;
    if (performance.now() > endMs) throw new Error('timed out waiting for all members to report');
    await sleep(pollMs);
  }
}

/** Raft timing, applicable to both Conclave and etcd. */
export interface Timing {
  readonly heartbeatMs: number;
  readonly electionMs: number;
}

export interface ClusterOptions {
  readonly members?: number;
  readonly timing?: Timing;
  /** Additional flags for `conclave dev`. */
  readonly flags?: readonly string[];
}

/** A cluster started with `conclave dev` on free ports. */
export class DevCluster implements AsyncDisposable {
  readonly #dev: Child;
  /** Client URLs, starting with the initial leader. */
  readonly endpoints: readonly string[];
  /** In the same order as `endpoints`. */
  readonly pids: readonly number[];

  static async start(directory: string, options: ClusterOptions = {}): Promise<DevCluster> {
    const { flags = [], members: count = 3, timing } = options;
    const data = join(directory, 'conclave');
    const timingFlags =
      timing === undefined
        ? []
        : ['--heartbeat-interval', `${timing.heartbeatMs}ms`, '--election-timeout', `${timing.electionMs}ms`];
    const args = ['dev', '--port', '0', '--json', '--data', data, '--members', `${count}`, ...timingFlags];
    const dev = startProgram([conclaveBin, ...args, ...flags]);
    try {
      const { endpoints } = JSON.parse(await dev.line(/"endpoints"/, startTimeoutMs)) as {
        readonly endpoints: readonly string[];
      };
      const { leader, members } = await waitForFullStatus(endpoints);
      const leaderFirst = members.toSorted((a, b) => Number(b.id === leader) - Number(a.id === leader));
      const pids = leaderFirst.map(({ pid }) => pid as number);
      return new DevCluster(
        dev,
        leaderFirst.map(({ clientUrl }) => clientUrl),
        pids,
      );
    } catch (error) {
      await dev[Symbol.asyncDispose]();
      throw error;
    }
  }

  private constructor(dev: Child, endpoints: readonly string[], pids: readonly number[]) {
    this.#dev = dev;
    this.endpoints = endpoints;
    this.pids = pids;
  }

  /**
   * Returns a factory that assigns clients to members round-robin, like the etcd load generator. The SDK's random
   * choice would make single-connection runs incomparable.
   */
  clients(): () => Promise<Client> {
    let next = 0;
    return async () => connect({ endpoints: [this.endpoints[next++ % this.endpoints.length] as string] });
  }

  async revision(): Promise<number> {
    await using client = await connect({ endpoints: this.endpoints });
    return (await client.list('', { countOnly: true })).revision;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#dev[Symbol.asyncDispose]();
  }
}
