import { createHistogram, type RecordableHistogram } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { grantLease } from '@conclave/client/admin';
import { realEnvironment } from '@conclave/client/internal';
import { type ClientMessage, decodeMemberFrame, encodeClientFrame, protocolVersion } from '@conclave/protocol';
import type { ConclaveCluster } from '../conclave-cluster.ts';
import { measureFor } from '../measure-for.ts';
import type { Measured } from '../measured.ts';

/** Longer than any run. */
const ttlMs = 300_000;

export interface KeepalivesShape {
  readonly connections: number;
  /** Over all connections. */
  readonly leases: number;
  /** Leases that one message renews. */
  readonly together: number;
  readonly seconds: number;
  readonly warmupSeconds: number;
}

/**
 * Renewals a second of leases that are renewed again as soon as that was answered. In bare protocol, as the generator of etcd's side does it: how many
 * keepalives members bear is not to be limited by what one process can call.
 */
export async function measureKeepalives(cluster: ConclaveCluster, shape: KeepalivesShape): Promise<Measured> {
  const { connections, seconds, together, warmupSeconds } = shape;
  const leases = await granted(cluster, shape.leases);
  const answers = createHistogram();
  let fail: (error: Error) => void = () => {};
  const failed = new Promise<never>((_resolve, reject) => {
    fail = reject;
  });
  const streams = Array.from({ length: connections }, (_, at) => {
    const own = leases.filter((_lease, index) => index % connections === at);
    const groups = Array.from({ length: Math.ceil(own.length / together) }, (_group, index) =>
      own.slice(index * together, (index + 1) * together),
    );
    return new KeepaliveStream(cluster.endpoints[at % cluster.endpoints.length] as string, groups, answers, fail);
  });
  const measuring = (async () => {
    await sleep(warmupSeconds * 1_000);
    answers.reset();
    return measureFor(cluster, seconds, () => answers.count * together);
  })();
  const measured = await Promise.race([measuring, failed]);
  for (const stream of streams) stream.close();
  return { ...measured, p50Ms: answers.percentile(50) / 1_000, p99Ms: answers.percentile(99) / 1_000, errors: 0 };
}

async function granted(cluster: ConclaveCluster, count: number): Promise<number[]> {
  await using client = await cluster.clients()();
  return await Promise.all(Array.from({ length: count }, async () => grantLease(client, { ttlMs })));
}

/** One connection, whose only requests are keepalives: one at a time for each group of leases. */
class KeepaliveStream {
  readonly #groups: readonly (readonly number[])[];
  readonly #answers: RecordableHistogram;
  readonly #fail: (error: Error) => void;
  /** By the group. */
  readonly #sentMs: number[] = [];
  readonly #socket: ReturnType<typeof realEnvironment.openSocket>;

  constructor(
    url: string,
    groups: readonly (readonly number[])[],
    answers: RecordableHistogram,
    fail: (error: Error) => void,
  ) {
    this.#fail = fail;
    this.#groups = groups;
    this.#answers = answers;
    this.#socket = realEnvironment.openSocket(url, {
      opened: () =>
        this.#send([
          {
            type: 'hello',
            minVersion: protocolVersion,
            maxVersion: protocolVersion,
            author: null,
            clusterId: null,
            sessions: [],
          },
        ]),
      received: (frame) => this.#received(frame),
      closed: (reason) => fail(new Error(`a connection that keeps leases alive ended: ${reason}`)),
    });
  }

  close(): void {
    this.#socket.close();
  }

  /** What comes in one frame is asked again in one frame. */
  #received(frame: Uint8Array): void {
    const due: number[] = [];
    for (const message of decodeMemberFrame(frame)) {
      if (message.type === 'welcome') due.push(...this.#groups.keys());
      else if (message.type === 'keepaliveResponse') {
        const group = message.id - 1;
        this.#answers.record(Math.max(1, Math.round((performance.now() - (this.#sentMs[group] ?? 0)) * 1_000)));
        due.push(group);
      } else this.#fail(new Error(`a keepalive was answered by ${message.type}`));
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
