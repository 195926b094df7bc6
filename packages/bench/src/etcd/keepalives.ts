import { createHistogram, type RecordableHistogram } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { grantLease } from '@conclave/client';
import { realEnvironment, type SocketEvents } from '@conclave/client/internal';
import { type ClientMessage, decodeMemberFrame, encodeClientFrame, protocolVersion } from '@conclave/protocol';
import type { ConclaveCluster } from '../harness/conclave-cluster.ts';
import { measureFor, type RunResult } from '../harness/load.ts';
import type { Access } from '../harness/production-cluster.ts';

/** Longer than any run. */
const ttlMs = 300_000;

export interface KeepalivesOptions {
  readonly connections: number;
  /** Total across all connections. */
  readonly leases: number;
  readonly batchSize: number;
  readonly seconds: number;
  readonly warmupSeconds: number;
}

/**
 * Measures lease renewal throughput in a closed loop. Uses the raw protocol, like the etcd load generator, so that the
 * client is not the bottleneck.
 */
export async function measureKeepalives(cluster: ConclaveCluster, options: KeepalivesOptions): Promise<RunResult> {
  const { connections, seconds, batchSize, warmupSeconds } = options;
  const leases = await grantLeases(cluster, options.leases);
  const latencies = createHistogram();
  let fail: (error: Error) => void = () => {};
  const failed = new Promise<never>((_resolve, reject) => {
    fail = reject;
  });
  const streams = Array.from({ length: connections }, (_, i) => {
    const streamLeases = leases.filter((_lease, index) => index % connections === i);
    const groups = Array.from({ length: Math.ceil(streamLeases.length / batchSize) }, (_group, index) =>
      streamLeases.slice(index * batchSize, (index + 1) * batchSize),
    );
    const url = cluster.endpoints[i % cluster.endpoints.length]!;
    return new KeepaliveStream(url, cluster.access, groups, latencies, fail);
  });
  const measuring = (async () => {
    await sleep(warmupSeconds * 1_000);
    latencies.reset();
    return measureFor(cluster, seconds, () => latencies.count * batchSize);
  })();
  const measured = await Promise.race([measuring, failed]);
  for (const stream of streams) stream.close();
  return { ...measured, p50Ms: latencies.percentile(50) / 1_000, p99Ms: latencies.percentile(99) / 1_000, errors: 0 };
}

async function grantLeases(cluster: ConclaveCluster, count: number): Promise<number[]> {
  await using client = await cluster.connectToLeader();
  return await Promise.all(Array.from({ length: count }, async () => grantLease(client, { ttlMs })));
}

/** A connection with one keepalive in flight per group of leases. */
class KeepaliveStream {
  readonly #groups: readonly (readonly number[])[];
  readonly #latencies: RecordableHistogram;
  readonly #fail: (error: Error) => void;
  /** Indexed by group. */
  readonly #sentMs: number[] = [];
  readonly #socket: ReturnType<typeof realEnvironment.openSocket>;

  constructor(
    url: string,
    { ca, credentials }: Access,
    groups: readonly (readonly number[])[],
    latencies: RecordableHistogram,
    fail: (error: Error) => void,
  ) {
    this.#fail = fail;
    this.#groups = groups;
    this.#latencies = latencies;
    const events: SocketEvents = {
      opened: () =>
        this.#send([
          {
            type: 'hello',
            minVersion: protocolVersion,
            maxVersion: protocolVersion,
            author: null,
            clusterId: null,
            credentials: credentials ?? null,
            sessions: [],
          },
        ]),
      received: (frame) => this.#onFrame(frame),
      closed: (reason) => fail(new Error(`keepalive connection closed: ${reason}`)),
    };
    this.#socket = realEnvironment.openSocket(url, events, { ca });
  }

  close(): void {
    this.#socket.close();
  }

  /** Renews all groups acknowledged by this frame in a single new frame. */
  #onFrame(frame: Uint8Array): void {
    const due: number[] = [];
    for (const message of decodeMemberFrame(frame)) {
      if (message.type === 'welcome') due.push(...this.#groups.keys());
      else if (message.type === 'keepaliveResponse') {
        const group = message.id - 1;
        this.#latencies.record(Math.max(1, Math.round((performance.now() - (this.#sentMs[group] ?? 0)) * 1_000)));
        due.push(group);
      } else this.#fail(new Error(`unexpected response to a keepalive: ${message.type}`));
    }
    if (due.length === 0) return;
    this.#send(
      due.map((group) => ({ type: 'keepalive', id: group + 1, leases: this.#groups[group] ?? [], holds: [] })),
    );
    const nowMs = performance.now();
    for (const group of due) this.#sentMs[group] = nowMs;
  }

  #send(messages: readonly ClientMessage[]): void {
    this.#socket.send(encodeClientFrame(messages));
  }
}
