import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, connect, type WatchOptions } from '@conclave/client';
import { perform } from '@conclave/client/internal';
import { ConclaveError } from '@conclave/formats';
import { assertHistory } from '@conclave/harness/history/checkers';
import type { HistoryRecord, WatchRecord } from '@conclave/harness/history/record';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';

const keptRevisions = 48;
const writesBetweenFaults = 120;
/** The smallest buffer that the client allows. It holds only a few events. */
const maxBufferedBytes = 4_096;
const filler = 'x'.repeat(300);
const pollMs = 5;

/** A watcher that is paced by `isDue`. After a COMPACTED error, it resumes at the oldest retained revision. */
class SlowReader {
  readonly records: HistoryRecord[];
  readonly #name: string;
  #next = 1;
  #batch = 0;

  constructor(name: string, watch: Omit<WatchRecord, 'op' | 'watch' | 'start_rev'>) {
    this.#name = name;
    this.records = [{ op: 'watch', watch: name, start_rev: 1, ...watch }];
  }

  get reached(): number {
    return this.#next - 1;
  }

  async run(client: Client, prefix: string, options: WatchOptions, isDue: (reached: number) => boolean): Promise<void> {
    const watch = this.#name;
    for (;;) {
      try {
        const from = { from: this.#next, previous: true, progressMs: 200, maxBufferedBytes };
        for await (const batch of await client.watch({ prefix }, { ...options, ...from })) {
          if (batch.type === 'progress') this.records.push({ op: 'wprogress', watch, rev: batch.revision });
          if (batch.type === 'events') {
            this.#batch++;
            for (const event of batch.events) {
              const value = event.type === 'put' ? { value: event.entry.text() } : {};
              const prev = event.previous?.text() ?? null;
              const { key, type } = event;
              this.records.push({
                op: 'wevent',
                watch,
                rev: batch.revision,
                batch: this.#batch,
                key,
                type,
                ...value,
                prev,
              });
            }
          }
          this.#next = Math.max(this.#next, batch.revision + 1);
          while (!isDue(this.reached)) await sleep(pollMs);
        }
      } catch (error) {
        if (ConclaveError.is(error, 'CLIENT_CLOSED')) return;
        if (!ConclaveError.is(error, 'COMPACTED')) throw error;
        const oldest = Number(error.details['oldest']);
        this.records.push({ op: 'wcompacted', watch, compact_rev: oldest - 1 });
        this.records.push({ op: 'wresume', watch, start_rev: oldest });
        this.#next = oldest;
      }
    }
  }
}

test('slow watches miss only revisions reported as compacted, while members are killed and paused', {
  timeout: 120_000,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await using writer = await connect({ endpoints: cluster.endpoints });
  const unchanged = { bytes: null, extendedPrefixes: null, extendedAgeMs: null, extendedChanges: null };
  await perform(writer, { type: 'retentionSet', ageMs: 0, revisions: keptRevisions, ...unchanged });
  let isOver = false;
  let written = 0;
  // Keeps the readers further behind than the retained history.
  const isDue = (reached: number): boolean => isOver || written - reached > 2 * keptRevisions;
  const readers = [
    new SlowReader('all', { prefix: 'k/' }),
    new SlowReader('deleted', { prefix: 'k/', types: ['delete'] }),
  ];
  const clients = await Promise.all(
    cluster.ids
      .slice(0, 2)
      .map((id) => connect({ endpoints: [cluster.endpoint(id), ...cluster.endpoints], preferLeader: false })),
  );
  const reading = Promise.all([
    readers[0]!.run(clients[0]!, 'k/', {}, isDue),
    readers[1]!.run(clients[1]!, 'k/', { events: 'delete' }, isDue),
  ]);
  // There is one writer and all its writes are acknowledged, so they are the expected history.
  const truth: HistoryRecord[] = [];
  const write = async (count: number): Promise<void> => {
    for (let n = 0; n < count; n++) {
      const key = `k/${n % 7}`;
      if (n % 5 === 4) {
        const { deleted, revision: rev } = await writer.delete(key, { timeoutMs: waitTimeoutMs });
        if (deleted > 0) truth.push({ op: 'event', rev, key, type: 'delete' });
        written = rev;
      } else {
        const value = `${truth.length} ${filler}`;
        const { revision: rev } = await writer.put(key, value, { timeoutMs: waitTimeoutMs });
        truth.push({ op: 'event', rev, key, type: 'put', value });
        written = rev;
      }
    }
  };
  await write(writesBetweenFaults);
  const leader = await cluster.leader();
  await cluster.kill(leader);
  await write(writesBetweenFaults);
  cluster.run(leader);
  await cluster.ready(leader);
  const [follower = 0] = await cluster.followers();
  cluster.member(follower).signal('SIGSTOP');
  await write(writesBetweenFaults);
  cluster.member(follower).signal('SIGCONT');
  isOver = true;
  const { revision } = await writer.put('end', '');
  await waitFor(
    () => readers.every(({ reached }) => reached >= revision),
    waitTimeoutMs,
    () => readers.map(({ reached }) => reached).join(),
  );
  await Promise.all(clients.map((client) => client.close()));
  await reading;
  const ends = ['all', 'deleted'].map((watch) => ({ op: 'wend', watch, caught_up_rev: revision }) as const);
  const records = [...truth, ...readers.flatMap((reader) => reader.records), ...ends];
  if (!records.some(({ op }) => op === 'wcompacted')) throw new Error('nothing was compacted before it was read');
  assertHistory(records, { compactedTo: revision });
});
