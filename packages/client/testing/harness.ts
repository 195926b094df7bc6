import type { TestContext } from 'node:test';
import type { MemberCluster } from '@conclave/member/testing';
import { Timeline } from '@conclave/member/testing';
import { startMembers } from '@conclave/member/testing/cluster.ts';
import type { Client } from '../src/client.ts';
import { type ConnectOptions, createClient } from '../src/connect.ts';
import { realEnvironment as host } from '../src/real-environment.ts';
import { TestNetwork } from './network.ts';

/** Ends a stuck test. An hour of virtual time takes a few seconds. */
const limitMs = 3_600_000;

/** A cluster in virtual time whose clients each have their own network. Stops when the test ends. */
export class Harness {
  readonly cluster: MemberCluster;
  readonly #clients: Client[] = [];
  readonly #timeline: Timeline;

  static async start(
    context: TestContext,
    members = 3,
    urls?: readonly string[],
    settings?: Parameters<typeof startMembers>[2],
  ): Promise<Harness> {
    const fail = (error: Error): void => {
      throw error;
    };
    const timeline = new Timeline({ host, seed: 1, time: 'virtual', tick: null, limitMs, wallMs: Date.now(), fail });
    const cluster = await startMembers(members, urls, settings, timeline.world());
    const harness = new Harness(cluster, timeline);
    context.after(() => harness.#stop());
    await until(() => harness.cluster.leader !== null);
    return harness;
  }

  private constructor(cluster: MemberCluster, timeline: Timeline) {
    this.#timeline = timeline;
    this.cluster = cluster;
  }

  async client(options: Partial<ConnectOptions> = {}): Promise<{ client: Client; network: TestNetwork }> {
    const network = new TestNetwork(this.cluster);
    const client = await createClient(network.environment, { endpoints: this.cluster.endpoints, ...options });
    this.#clients.push(client);
    return { client, network };
  }

  async sleep(ms: number): Promise<void> {
    await this.#timeline.sleep(ms);
  }

  /** Waits until all members have applied the same entries. */
  async settled(): Promise<void> {
    const { ids } = this.cluster;
    const applied = (): Set<number | undefined> => new Set(ids.map((id) => this.cluster.member(id)?.applied));
    await until(() => applied().size === 1);
  }

  async #stop(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()));
    await this.cluster.stop();
    this.#timeline.end();
  }
}

/** Polls on every event loop turn, so that little virtual time passes after the condition becomes true. */
export async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await condition())) await new Promise((resolve) => setImmediate(resolve));
}
