// A watch that moves to another member about once a second, and resumes after the last revision that it received. That
// member may be behind, so the watch often starts at a future revision (etcd#20221).
import { setTimeout as pause } from 'node:timers/promises';
import type { WatchEventRecord } from '../history/record.ts';
import type { HistoryRecorder } from '../history/recorder.ts';

const maxStayMs = 2_000;
const backoffMs = 50;

export type Change = Pick<WatchEventRecord, 'rev' | 'key' | 'type' | 'value' | 'prev'>;

/** One message of a stream. Without changes, it reports that everything up to `revision` has been delivered. */
export interface Delivery {
  readonly revision: number;
  readonly changes: readonly Change[];
}

/** Watches a prefix on one member. The stream ends without an error on a fault, and when `signal` aborts. */
export type OpenStream = (
  endpoint: string,
  prefix: string,
  afterRevision: number,
  signal: AbortSignal,
) => AsyncIterable<Delivery>;

export interface MovingWatchOptions {
  readonly name: string;
  readonly prefix: string;
  readonly endpoints: readonly string[];
  readonly open: OpenStream;
}

export class MovingWatch {
  readonly name: string;
  readonly #recorder: HistoryRecorder;
  readonly #options: MovingWatchOptions;
  /** A new cluster is at revision 1. */
  #reached = 1;
  #batch = 0;

  constructor(recorder: HistoryRecorder, options: MovingWatchOptions) {
    this.name = options.name;
    this.#recorder = recorder;
    this.#options = options;
    recorder.append({ op: 'watch', watch: this.name, prefix: options.prefix, start_rev: this.#reached + 1 });
  }

  /** Revision up to which all events have been delivered. */
  get reached(): number {
    return this.#reached;
  }

  async run(stopping: AbortSignal): Promise<void> {
    while (!stopping.aborted) await this.#visitMember(() => stopping.aborted);
  }

  /** Continues after `run` has stopped, until all events up to `revision` have arrived or `signal` aborts. */
  async end(revision: number, signal: AbortSignal): Promise<void> {
    while (this.#reached < revision && !signal.aborted) await this.#visitMember(() => this.#reached >= revision);
    this.#recorder.append({ op: 'wend', watch: this.name, caught_up_rev: revision });
  }

  async #visitMember(isDone: () => boolean): Promise<void> {
    const { endpoints, open, prefix } = this.#options;
    const endpoint = endpoints[Math.floor(Math.random() * endpoints.length)] ?? '';
    const signal = AbortSignal.timeout(Math.ceil(maxStayMs * Math.random()));
    this.#recorder.append({ op: 'wresume', watch: this.name, start_rev: this.#reached + 1 });
    for await (const delivery of open(endpoint, prefix, this.#reached, signal)) {
      this.#record(delivery);
      if (isDone()) return;
    }
    await pause(backoffMs);
  }

  #record({ changes, revision }: Delivery): void {
    const watch = this.name;
    const batch = ++this.#batch;
    if (changes.length === 0) this.#recorder.append({ op: 'wprogress', watch, rev: revision });
    for (const change of changes) this.#recorder.append({ op: 'wevent', watch, batch, ...change });
    this.#reached = Math.max(this.#reached, revision);
  }
}
