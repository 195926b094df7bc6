// Watches and their events. Each watch has its own flow control, so a slow one does not delay the others.

import { author, Revision, reason, wallTimeMs } from '../fields.ts';
import { limits, wireLimits } from '../limits.ts';
import { Key, KeyRange, KeyValue } from '../operations/keys.ts';
import { list, nullable, struct, union, variant, variantBy } from '../schema/composites.ts';
import { boolean, bytes, choice, integer } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';
import { ErrorBody } from './requests.ts';

const watchId = integer(1, 0xffff_ffff);
const watchIds = list(watchId, wireLimits.maxWatchesPerConnection);
const creditBytes = integer(1, wireLimits.maxCreditBytes);

export type WatchStart = Infer<typeof WatchStart>;
export const WatchStart = union('watch start', [
  /** Starts after the revision in `watchCreated`. */
  variantBy('at', 'now', 0, {}),
  /** Starts at this revision, inclusive. It may be in the future. */
  variantBy('at', 'revision', 1, { revision: integer(1) }),
  /** Sends the current entries first. */
  variantBy('at', 'snapshot', 2, {}),
]);

/** The types of events that a watch delivers. */
export type WatchedEvents = Infer<typeof WatchedEvents>;
export const WatchedEvents = choice({ all: 0, put: 1, delete: 2 });

/** Starts a watch. The response is `watchCreated`, or `watchEnded` with an error. */
export interface WatchCreate extends Infer<typeof WatchCreate> {}
export const WatchCreate = variant('watchCreate', 7, {
  /** An ID chosen by the client. It can be reused after `watchEnded`. */
  watch: watchId,
  /** An event is sent once, even if several ranges match. */
  selectors: list(KeyRange, wireLimits.maxSelectorsPerWatch),
  from: WatchStart,
  keysOnly: boolean,
  /** Whether events include the previous entry. */
  previous: boolean,
  events: WatchedEvents,
  /** Interval of `watchProgress` while the watch is idle, or `null` for none. */
  progressMs: nullable(integer(wireLimits.minProgressMs, wireLimits.maxProgressMs)),
  /** Whether to end with `COMPACTED` or restart from a snapshot if needed events have been compacted. */
  onCompaction: choice({ error: 0, resync: 1 }),
  /** Initial flow-control credit. */
  creditBytes,
  /** Whether the client accepts `watchPacked`. Leave it out unless both sides speak version 4. */
  isPacked: nullable(boolean),
}).withAdded(1);

export interface WatchCreated extends Infer<typeof WatchCreated> {}
export const WatchCreated = variant('watchCreated', 71, {
  watch: watchId,
  /** The revision that the member had applied. */
  revision: Revision,
});

/** Delivers the matching events of one revision to each listed watch. */
export interface WatchEvents extends Infer<typeof WatchEvents> {}
export const WatchEvents = variant('watchEvents', 72, {
  watches: watchIds,
  /** Whether `bytes` continues in the next `watchEvents` for these watches. Concatenate before decoding. */
  more: boolean,
  /** A fragment of one or more encoded `RevisionEvents`, which together have the events of one revision. */
  bytes: bytes(1, wireLimits.maxEventFragmentBytes),
});

/** Takes the place of the `watchEvents` of a revision that has a large value. Needs protocol version 4. */
export interface WatchPacked extends Infer<typeof WatchPacked> {}
export const WatchPacked = variant('watchPacked', 96, {
  watches: watchIds,
  revision: Revision,
  /** The keys whose last values on these watches, concatenated, are the raw dictionary of `bytes`. */
  bases: list(Key, wireLimits.maxPackedBases),
  /** Size of the encoded `RevisionEvents`. It counts against the credit. */
  length: integer(1, wireLimits.maxRevisionBytes),
  /** One Zstandard frame with a checksum. */
  bytes: bytes(1, wireLimits.maxEventFragmentBytes),
});

/** Why a key was deleted: by a `delete`, because its `lease` ended, or by the `release` of an election. */
export type DeleteCause = Infer<typeof DeleteCause>;
export const DeleteCause = choice({ delete: 0, lease: 1, release: 2 });

/** How a lease or session has ended. A session that its client gave up for lack of a renewal has `expired`. */
export type LeaseEnd = Infer<typeof LeaseEnd>;
export const LeaseEnd = choice({ expired: 0, closed: 1, revoked: 2 });

/** A change to one key. `previous` is `null` if it did not exist, was not requested or has been compacted. */
export type KeyEvent = Infer<typeof KeyEvent>;
export const KeyEvent = union(
  'event',
  [
    variant('put', 1, { entry: KeyValue, previous: nullable(KeyValue) }),
    variant('delete', 2, {
      key: Key,
      previous: nullable(KeyValue),
      cause: DeleteCause,
      /** Set if the cause is `lease`, from level 3 on. Otherwise the field may be absent. */
      leaseEnd: nullable(LeaseEnd),
    }).withAdded(1),
  ],
  { isOpen: true },
);

/** The changes of one revision, or a part of them, in the order they were applied. */
export interface RevisionEvents extends Infer<typeof RevisionEvents> {}
export const RevisionEvents = struct({
  revision: Revision,
  events: list(KeyEvent, limits.maxEventsPerPart),
  author,
  reason,
  wallTimeMs,
});

/** One chunk of a snapshot. */
export interface WatchSnapshot extends Infer<typeof WatchSnapshot> {}
export const WatchSnapshot = variant('watchSnapshot', 73, {
  watch: watchId,
  revision: Revision,
  /** An encoded list of `KeyValue`, in key order. */
  entries: bytes(1, limits.maxResponseBytes),
});

/** Ends a snapshot, even an empty one. Events after `revision` follow. */
export interface WatchSynced extends Infer<typeof WatchSynced> {}
export const WatchSynced = variant('watchSynced', 74, { watch: watchId, revision: Revision });

/** Requests a `watchProgress` as soon as the watches reach `revision`. One response may cover several requests. */
export interface ProgressRequest extends Infer<typeof ProgressRequest> {}
export const ProgressRequest = variant('progressRequest', 17, {
  watches: watchIds,
  /** 0 means the member's current revision. */
  revision: Revision,
});

/** Reports that all events up to `revision` have been sent. */
export interface WatchProgress extends Infer<typeof WatchProgress> {}
export const WatchProgress = variant('watchProgress', 75, {
  watches: watchIds,
  revision: Revision,
  /** The same as in `pong`. */
  hasQuorum: boolean,
});

/** Adds flow-control credit. */
export interface WatchCredit extends Infer<typeof WatchCredit> {}
export const WatchCredit = variant('watchCredit', 8, { watch: watchId, bytes: creditBytes });

export interface WatchCancel extends Infer<typeof WatchCancel> {}
export const WatchCancel = variant('watchCancel', 9, { watch: watchId });

/** The last message of a watch. `error` is `null` after a `watchCancel`. */
export interface WatchEnded extends Infer<typeof WatchEnded> {}
export const WatchEnded = variant('watchEnded', 76, { watch: watchId, error: nullable(ErrorBody) });
