// A real etcd and a Conclave member, which get the same requests.
import assert from 'node:assert/strict';
import { inspect, isDeepStrictEqual } from 'node:util';
import { type EtcdServer, startEtcd } from '@conclave/harness/processes/etcd-server';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { type Difference, differences } from './differences.ts';
import { Server } from './server.ts';
import { type Outcome, perform, type Step } from './steps.ts';
import type { Transcript } from './transcripts.ts';

/** Removes what follows etcd's text in the error for a long transaction, as docs/etcd.md lists it. */
function withoutAdvice(outcome: Outcome): Outcome {
  const error = outcome.error?.replace(/(?<=too many operations in txn request): .*--txn-ops.*/, '');
  return error === undefined ? outcome : { ...outcome, error };
}

export class Pair implements AsyncDisposable {
  /** How many steps were compared, how many of them failed on both sides, and how many differed as documented. */
  readonly counts = { steps: 0, errors: 0, differences: 0 };
  readonly #processes: readonly AsyncDisposable[];
  readonly #servers: readonly Server[];

  private constructor(etcd: EtcdServer, cluster: ProcessCluster) {
    this.#processes = [etcd, cluster];
    this.#servers = [new Server(etcd.url), new Server(cluster.endpoint(1).replace('ws:', 'http:'))];
  }

  static async start(): Promise<Pair> {
    return new Pair(...(await Promise.all([startEtcd(), ProcessCluster.start({ members: 1, etcd: true })])));
  }

  /**
   * Runs a scenario on both servers, and throws if they differ in a way that is not documented. It stops at the first
   * documented difference and returns it, because the states may have diverged.
   */
  async compare(scenario: readonly Step[]): Promise<Difference | undefined> {
    await Promise.all(this.#servers.map(async (server) => server.reset()));
    for (const [index, step] of scenario.entries()) {
      const [etcd = {}, conclave = {}] = await Promise.all(this.#servers.map(async (server) => perform(server, step)));
      this.counts.steps++;
      if (isDeepStrictEqual(withoutAdvice(conclave), etcd)) {
        if (etcd.error !== undefined) this.counts.errors++;
        continue;
      }
      const difference = differences.find(({ explains }) => explains(step, etcd, conclave));
      if (difference === undefined) {
        const where = `step ${index}: ${inspect(step, { depth: null, maxStringLength: 40, maxArrayLength: 8 })}`;
        assert.fail(
          `${where}\n${inspect({ etcd, conclave }, { depth: null, maxStringLength: 120, maxArrayLength: 12 })}`,
        );
      }
      this.counts.differences++;
      return difference;
    }
    return undefined;
  }

  /** Throws unless both servers give the same transcript. */
  async compareTranscripts(transcript: Transcript): Promise<void> {
    const [etcd, conclave] = this.#servers as [Server, Server];
    // Only etcd lets the client choose the ID.
    const { ID } = await conclave.client.leaseClient.leaseGrant({ TTL: 600 });
    await etcd.client.leaseClient.leaseGrant({ TTL: 600, ID });
    for (const { leases } of this.#servers) leases.push(ID);
    assert.deepEqual(await transcript(conclave.url, Number(ID)), await transcript(etcd.url, Number(ID)));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const server of this.#servers) server[Symbol.dispose]();
    await Promise.all(this.#processes.map(async (process) => process[Symbol.asyncDispose]()));
  }
}
