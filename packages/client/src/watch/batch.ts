import { toText } from '@conclave/formats';
import {
  type DeleteCause,
  decodeEvents,
  type KeyEvent,
  type LeaseEnd,
  type Revision,
  type RevisionEvents,
} from '@conclave/protocol';
import { makeLoggable } from '../call/loggable.ts';
import { type Entry, type KeyEntry, toEntry, toEntryOrNull } from '../entries/entry.ts';
import type { KeySpace } from '../entries/key-space.ts';

/** A key was created or replaced. */
export interface PutEvent<E extends KeyEntry = Entry> {
  readonly type: 'put';
  readonly key: string;
  readonly entry: E;
  /** The replaced entry. `null` if the key is new, the entry was compacted, or the `previous` option is not set. */
  readonly previous: Entry | null;
}

/** A key was deleted. */
export interface DeleteEvent {
  readonly type: 'delete';
  readonly key: string;
  readonly keyBytes: Uint8Array;
  readonly previous: Entry | null;
  /** Why the key was deleted. `lease` means that its lease ended, and `release` that an election's leader left. */
  readonly cause: DeleteCause;
  /**
   * How the key's lease or session has ended. It is `expired` after a crash, `closed` after a clean close, and
   * `revoked` after `revokeLease` or `revokeSession`. It is `null` for another cause, and for a deletion from before
   * the cluster's upgrade from 1.0.0-rc.5 was finalized.
   */
  readonly leaseEnd: LeaseEnd | null;
}

export type WatchEvent<E extends KeyEntry = Entry> = PutEvent<E> | DeleteEvent;

/** The selected entries at one revision. A large snapshot is split into several batches. */
export interface SnapshotBatch<E extends KeyEntry = Entry> {
  readonly type: 'snapshot';
  readonly revision: Revision;
  readonly entries: readonly E[];
  /** Whether this batch starts a snapshot. Discard any earlier state when it does. */
  readonly first: boolean;
  /** Whether this batch completes the snapshot. An empty snapshot has one batch. */
  readonly last: boolean;
  /** Why the snapshot was sent: at the start, after missed history was compacted, or after a restore from backup. */
  readonly reason: 'initial' | 'compacted' | 'restored';
}

/** All changes that one revision made to the selected keys. A transaction is never split. */
export interface EventsBatch<E extends KeyEntry = Entry> {
  readonly type: 'events';
  readonly revision: Revision;
  readonly events: readonly WatchEvent<E>[];
  /** The writer's `author` and `reason`, or `null` if not set. */
  readonly author: string | null;
  readonly reason: string | null;
  /** The leader's wall-clock time of the write. */
  readonly time: Date;
}

/** Confirms that every change up to this revision has been delivered. */
export interface ProgressBatch {
  readonly type: 'progress';
  readonly revision: Revision;
}

/** One item of a watch. Use `type` to tell the kinds apart. */
export type WatchBatch<E extends KeyEntry = Entry> = SnapshotBatch<E> | EventsBatch<E> | ProgressBatch;

/** The encoded events of one revision. They are decoded once for all watches that receive them. */
export class ReceivedEvents {
  /** Monotonic time of arrival. */
  readonly atMs: number;
  readonly #bytes: Uint8Array;
  #decoded: RevisionEvents | null = null;

  constructor(bytes: Uint8Array, atMs: number) {
    this.#bytes = bytes;
    this.atMs = atMs;
  }

  get revision(): Revision {
    return this.#events.revision;
  }

  get events(): readonly KeyEvent[] {
    return this.#events.events;
  }

  /** Returns a new batch each time, because its receiver may change it. */
  toBatch(space: KeySpace): EventsBatch {
    const { author, events, reason, revision, wallTimeMs } = this.#events;
    const time = new Date(wallTimeMs);
    return { type: 'events', revision, events: events.map((event) => toEvent(event, space)), author, reason, time };
  }

  get #events(): RevisionEvents {
    return (this.#decoded ??= decodeEvents(this.#bytes));
  }
}

function toEvent(event: KeyEvent, space: KeySpace): WatchEvent {
  const previous = toEntryOrNull(event.previous, space);
  if (event.type === 'put') {
    const entry = toEntry(event.entry, space);
    return { type: 'put', key: entry.key, entry, previous };
  }
  const keyBytes = space.stripPrefix(event.key);
  const { cause, leaseEnd } = event;
  return makeLoggable({ type: 'delete', key: toText(keyBytes), keyBytes, previous, cause, leaseEnd });
}
