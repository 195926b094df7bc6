// The bounds of the state that are not already in the protocol's `limits`. They decide what is applied: changing one is a new command
// version. (What a client may send is checked by the protocol when it decodes the operation.)
import { limits } from '@conclave/protocol';

/** What an entry, an event or a result weighs beside its key and values: numbers, lengths, tags; generous. */
export const overheadBytes = 64;

/**
 * A value that an election publishes. Small, because the end of a session writes the successor's value of each election that it led,
 * and all of them must fit into one entry's events.
 */
export const maxElectionValueBytes = 4_096;

/** Of an answer, beside the keys and values in it. */
const resultOverheadBytes = 65_536;

/** Previous entries in one answer; above it the command is refused and nothing is changed. */
export const maxPreviousBytes: number = limits.maxRangeBytes + resultOverheadBytes;

/** All ranges of one transaction together, when no previous entries take room. A range that finds none left says `more`. */
export const maxTxnAnswerBytes: number = limits.maxResponseBytes - resultOverheadBytes;

/** Values that the compares of one transaction may read, together. Reading a value of 1 MiB takes some milliseconds. */
export const maxComparedBytes = 8_388_608;

/** Answers above it are counted against what a session may have remembered; smaller ones are bounded by the window. */
export const smallResponseBytes = 256;

/** Answers remembered whole for one session, together. Beyond it only outcome and revision are. */
export const maxRememberedBytesPerSession = 1_048_576;

/** The same for all sessions. Clients share it. */
export const maxRememberedBytes = 268_435_456;

/** An answer remembered whole for an idempotency key: there may be `limits.maxIdempotencyKeys` of them. */
export const maxKeyedResponseBytes = 4_096;

/** Expired idempotency keys that one entry removes. Takes about a millisecond. */
export const maxEvictionsPerEntry = 512;

/**
 * What a request for a lock counts towards `limits.maxChangesPerEntry` of its session, whose end is one entry. The end
 * of a hold takes twice as long as that of a key, and an election also publishes one.
 */
export const lockWeight = 2;
export const electionWeight = 3;

/** Holders that are told when somebody begins to wait; if there are more, none is. */
export const maxContendedTold = 64;

/** Requests looked at in search of a deadlock, by the entry that may close one. Beyond it the request waits like any other. */
export const maxDeadlockSteps = 10_000;

/** Revisions that an incarnation has for itself: more than the lost part of the old cluster's life can have used. A safe integer has room for 8,000. */
export const revisionsPerIncarnation: number = 2 ** 40;
