// Records the events of a watch, and the final event history of a member to compare them with.

import type { Watcher } from '@conclave/client';
import { connect, type WatchBatch } from '@conclave/client';
import type { HistoryRecorder } from '../history/recorder.ts';
import { waitTimeoutMs } from '../processes/process-cluster.ts';
import { waitFor } from '../processes/wait-for.ts';

/** A watch that runs for the whole test, across failovers. */
export class RecordedWatch {
  readonly #recorder: HistoryRecorder;
  readonly name: string;
  readonly #done: Promise<void>;
  readonly #close: () => Promise<void>;
  #batch = 0;
  #reached = 0;

  private constructor(
    recorder: HistoryRecorder,
    name: string,
    client: Awaited<ReturnType<typeof connect>>,
    prefix: string,
    watcher: Watcher,
  ) {
    this.#recorder = recorder;
    this.name = name;
    recorder.append({ op: 'watch', watch: name, prefix, start_rev: 1 });
    this.#done = (async () => {
      for await (const batch of watcher) this.#record(batch);
    })();
    // `end` reports this error. A test that never calls `end` has already failed.
    this.#done.catch(() => {});
    this.#close = async () => {
      await watcher.close();
      await client.close();
    };
  }

  static async start(
    recorder: HistoryRecorder,
    name: string,
    prefix: string,
    endpoints: readonly string[],
    ca?: string,
  ): Promise<RecordedWatch> {
    const client = await connect({ endpoints, ca, timeoutMs: 10_000 });
    const watcher = await client.watch({ prefix }, { from: 1, progressMs: 500 });
    return new RecordedWatch(recorder, name, client, prefix, watcher);
  }

  /** Revision up to which all events have been delivered. */
  get reached(): number {
    return this.#reached;
  }

  /** Waits for all events up to `revision`, then closes the watch. */
  async end(revision: number): Promise<void> {
    await waitFor(
      () => this.#reached >= revision,
      waitTimeoutMs,
      () => `${this.name} is at ${this.#reached}, not at ${revision}`,
    );
    this.#recorder.append({ op: 'wend', watch: this.name, caught_up_rev: revision });
    await this.#close();
    await this.#done;
  }

  async close(): Promise<void> {
    await this.#close();
  }

  #record(batch: WatchBatch): void {
    const watch = this.name;
    if (batch.type === 'snapshot') throw new Error(`watch ${watch} received an unexpected snapshot`);
    if (batch.type === 'progress') this.#recorder.append({ op: 'wprogress', watch, rev: batch.revision });
    else {
      this.#batch++;
      for (const event of batch.events) {
        const common = { op: 'wevent', watch, rev: batch.revision, key: event.key, batch: this.#batch } as const;
        this.#recorder.append(
          event.type === 'put' ? { ...common, type: 'put', value: event.entry.text() } : { ...common, type: 'delete' },
        );
      }
    }
    this.#reached = Math.max(this.#reached, batch.revision);
  }
}

/** Records all events up to `revision` from the history of the member at `endpoint`. */
export async function recordFinalHistory(
  recorder: HistoryRecorder,
  name: string,
  endpoint: string,
  prefix: string,
  revision: number,
  ca?: string,
): Promise<void> {
  await using client = await connect({ endpoints: [endpoint], ca, preferLeader: false, timeoutMs: waitTimeoutMs });
  // After a failover, the events would come from a different member.
  let hasFailedOver = false;
  client.on('state', (state) => {
    hasFailedOver ||= state === 'reconnecting';
  });
  for await (const batch of await client.watch({ prefix }, { from: 1, progressMs: 500 })) {
    if (hasFailedOver) throw new Error(`the dump of ${name} was interrupted`);
    if (batch.type === 'events' && batch.revision <= revision) {
      for (const event of batch.events) {
        const common = { op: 'event', client: name, rev: batch.revision, key: event.key } as const;
        recorder.append(
          event.type === 'put' ? { ...common, type: 'put', value: event.entry.text() } : { ...common, type: 'delete' },
        );
      }
    }
    if (batch.revision >= revision) return;
  }
}
