// The history of keys: reading it, compacting it, and the retention policy.

import { author, count, emergency, pageLimit, Revision, reason, wallTimeMs } from '../fields.ts';
import { limits } from '../limits.ts';
import { list, nullable, struct, variant } from '../schema/composites.ts';
import { boolean, bytes, integer } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';
import { Key, KeyValue } from './keys.ts';

const retentionMs = integer(0, limits.maxRetentionMs);
const prefixes = list(bytes(1, limits.maxRetentionPrefixBytes), limits.maxRetentionPrefixes);

/**
 * How long overwritten and deleted values are retained. A value is compacted soon after it exceeds any of the limits.
 * 0 disables a limit. Ages use cluster time, which advances only while there is a leader.
 */
export interface Retention extends Infer<typeof Retention> {}
export const Retention = struct({
  ageMs: retentionMs,
  /** Number of revisions to retain. */
  revisions: count,
  /**
   * Total size of old versions. Each counts as its key and value plus 1 KiB. Each owner of extended history has a
   * separate allowance of the same size.
   */
  bytes: integer(0),
  /**
   * Key prefixes with extended retention, besides documents and audit records. They share one owner. Extended retention
   * applies to reads, but not to watches.
   */
  extendedPrefixes: prefixes,
  /** Age limit of extended history. */
  extendedAgeMs: retentionMs,
  /** Number of changes to retain for each owner of extended history. */
  extendedChanges: count,
});

/** Updates the retention policy. `null` leaves a field unchanged. */
export interface RetentionSet extends Infer<typeof RetentionSet> {}
export const RetentionSet = variant('retentionSet', 19, {
  ageMs: nullable(retentionMs),
  revisions: nullable(count),
  bytes: nullable(integer(0)),
  extendedPrefixes: nullable(prefixes),
  extendedAgeMs: nullable(retentionMs),
  extendedChanges: nullable(count),
});

export interface RetentionSetResult extends Infer<typeof RetentionSetResult> {}
export const RetentionSetResult = variant('retentionSet', 19, { changed: boolean });

export interface RetentionApplyResult extends Infer<typeof RetentionApplyResult> {}
export const RetentionApplyResult = variant('retentionApply', 58, {
  /** The oldest revision at which all keys can be read. */
  oldest: Revision,
});

/** Discards the history before `revision`, regardless of the retention policy. Current values are kept. */
export interface Compact extends Infer<typeof Compact> {}
export const Compact = variant('compact', 11, {
  revision: integer(1),
  /** Whether to keep the history that has extended retention, which includes the audit trail. */
  keepExtended: boolean,
});

export interface CompactResult extends Infer<typeof CompactResult> {}
export const CompactResult = variant('compact', 11, {
  revision: Revision,
  /** False if the revision was already compacted. */
  changed: boolean,
});

/** Lists the changes to one key, newest first. */
export interface HistoryQuery extends Infer<typeof HistoryQuery> {}
export const HistoryQuery = variant('history', 40, {
  /** `null` to read only the retention policy. */
  key: nullable(Key),
  /** If set, only changes before this revision are returned. */
  before: nullable(Revision),
  limit: pageLimit,
});

/** One put or delete. Its author, reason, emergency and time are `null` once its revision has been compacted. */
export interface KeyChange extends Infer<typeof KeyChange> {}
export const KeyChange = struct({
  revision: Revision,
  /** `null` for a delete. */
  entry: nullable(KeyValue),
  author,
  reason,
  emergency,
  wallTimeMs: nullable(wallTimeMs),
});

export interface HistoryResult extends Infer<typeof HistoryResult> {}
export const HistoryResult = variant('history', 40, {
  revision: Revision,
  /** For a key, `extendedPrefixes` has only the prefix that extends its history, even a built-in one. */
  retention: Retention,
  /** The oldest readable revision of the key, or of all keys if none was given. 0 if nothing is compacted. */
  oldest: Revision,
  changes: list(KeyChange, limits.maxListEntries),
  more: boolean,
});
