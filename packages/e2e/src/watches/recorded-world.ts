// Records one member's watch streams as a history for the watch checker.

import type { EventRecord, HistoryRecord, Json, WatchRecord } from '@conclave/harness/history/record';
import { type WatchConnection, WatchWorld } from '@conclave/member/testing/watching.ts';
import { decodeEvents, type KeyEvent, type Operation, type WatchCreate } from '@conclave/protocol';

const decoder = new TextDecoder();

function textOf(bytes: Uint8Array | null | undefined): Json {
  return bytes ? decoder.decode(bytes) : null;
}

function changeOf(event: KeyEvent): Pick<EventRecord, 'key' | 'type' | 'value'> {
  if (event.type === 'delete') return { type: 'delete', key: decoder.decode(event.key) };
  return { type: 'put', key: decoder.decode(event.entry.key), value: textOf(event.entry.value) };
}

export class RecordedWorld extends WatchWorld {
  readonly truth: EventRecord[] = [];

  override do(operation: Operation): number {
    const before = this.state.machine.revision;
    const revision = super.do(operation);
    if (revision === before) return revision;
    for (const item of this.state.machine.history(revision, 1).revisions) {
      for (const event of item.events) this.truth.push({ op: 'event', rev: item.revision, ...changeOf(event) });
    }
    return revision;
  }
}

/** A watch that resumes at the oldest retained revision after a compaction error. */
export class RecordedStream {
  readonly records: HistoryRecord[];
  readonly #connection: WatchConnection;
  readonly #options: Partial<WatchCreate>;
  readonly #name: string;
  #id: number;
  #messagesRead = 0;
  #nextRevision: number;
  #batch = 0;

  constructor(
    connection: WatchConnection,
    id: number,
    watch: Omit<WatchRecord, 'op' | 'watch'>,
    options: Partial<WatchCreate>,
  ) {
    this.#connection = connection;
    this.#id = id;
    this.#name = `${id}`;
    this.#options = options;
    this.#nextRevision = watch.start_rev;
    this.records = [{ op: 'watch', watch: this.#name, ...watch }];
    this.#create();
  }

  #create(): void {
    this.#connection.watch(this.#id, { ...this.#options, from: { at: 'revision', revision: this.#nextRevision } });
  }

  credit(bytes: number): void {
    this.#connection.client.handle({ type: 'watchCredit', watch: this.#id, bytes });
  }

  requestProgress(revision: number): void {
    this.#connection.client.handle({ type: 'progressRequest', watches: [this.#id], revision });
  }

  /** Records the messages received since the last call. */
  read(): void {
    const watch = this.#name;
    for (const message of this.#connection.messages.slice(this.#messagesRead)) {
      if (message.type === 'watchEvents' && message.watches.includes(this.#id)) {
        const { events, revision: rev } = decodeEvents(message.bytes);
        this.#batch++;
        for (const event of events) {
          const prev = this.#options.previous === true ? { prev: textOf(event.previous?.value) } : {};
          this.records.push({ op: 'wevent', watch, rev, batch: this.#batch, ...changeOf(event), ...prev });
        }
        this.#nextRevision = rev + 1;
      } else if (message.type === 'watchProgress' && message.watches.includes(this.#id)) {
        this.records.push({ op: 'wprogress', watch, rev: message.revision });
        this.#nextRevision = Math.max(this.#nextRevision, message.revision + 1);
      } else if (message.type === 'watchEnded' && message.watch === this.#id) {
        const oldest = Number(message.error?.details['oldest']);
        this.records.push({ op: 'wcompacted', watch, compact_rev: oldest - 1 });
        this.records.push({ op: 'wresume', watch, start_rev: oldest });
        this.#nextRevision = oldest;
        this.#id += 1_000;
        this.#create();
      }
    }
    this.#messagesRead = this.#connection.messages.length;
  }

  end(revision: number): void {
    this.read();
    this.records.push({ op: 'wend', watch: this.#name, caught_up_rev: revision });
  }
}
