import type { TestContext } from 'node:test';
import { type ClusterSettings, startMembers, type VirtualCluster } from '@conclave/member/testing/cluster.ts';
import type { Client } from '../src/client.ts';
import { type ConnectOptions, createClient } from '../src/connect.ts';
import { TestNetwork } from './network.ts';

/** A cluster in virtual time whose clients each have their own network. Stops when the test ends. */
export class Harness {
  readonly cluster: VirtualCluster;
  readonly #clients: Client[] = [];

  static async start(
    context: TestContext,
    members = 3,
    urls?: readonly string[],
    settings?: ClusterSettings,
  ): Promise<Harness> {
    const harness = new Harness(await startMembers(members, urls, settings));
    context.after(() => harness.#stop());
    await until(() => harness.cluster.leader !== null);
    return harness;
  }

  private constructor(cluster: VirtualCluster) {
    this.cluster = cluster;
  }

  async client(options: Partial<ConnectOptions> = {}): Promise<{ client: Client; network: TestNetwork }> {
    const network = new TestNetwork(this.cluster);
    const client = await createClient(network.environment, { endpoints: this.cluster.endpoints, ...options });
    this.#clients.push(client);
    return { client, network };
  }

  async sleep(ms: number): Promise<void> {
    await this.cluster.sleep(ms);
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
  }
}

/** Polls on every event loop turn, so that little virtual time passes after the condition becomes true. */
export async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await condition())) await new Promise((resolve) => setImmediate(resolve));
}
