// Automatic compaction. A log entry applies the rules using only replicated state, so all members compact the same
// history and a new leader continues where the old one stopped. Keys under configured prefixes have extended retention,
// with separate limits.

import {
  configKeys,
  initialRevision,
  type Retention,
  type RetentionApplyResult,
  type RetentionSet,
  type RetentionSetResult,
  type Revision,
} from '@conclave/protocol';
import type { ChangeTracker } from '../checkpoint/change-tracker.ts';
import { defineTable, type StoredRecord, type Table } from '../checkpoint/table.ts';
import type { Counters } from '../counters.ts';
import { latin1, list, struct, uint } from '../encoding/fields.ts';
import type { Hash64 } from '../encoding/hash.ts';
import { fromLatin1, prefixEnd, type Span, toLatin1 } from '../encoding/key-bytes.ts';
import type { Version } from '../mvcc/version.ts';
import type { VersionStore } from '../mvcc/version-store.ts';

/** A key prefix with extended retention. */
export interface ExtendedPrefix {
  /** The prefix as a Latin-1 string. */
  readonly text: string;
  /** The compacted revision when the prefix was added. Earlier versions may already have been swept. */
  readonly from: Revision;
}

/** The revisions that a restore has skipped. The old cluster may have used them for writes that the backup lacks. */
interface Gap {
  readonly after: Revision;
  readonly before: Revision;
}

const dayMs = 86_400_000;

/**
 * Added to the size of every old version. It covers the author and reason on disk, and it makes the size limit also
 * bound the number of versions, which determines their memory. See docs/decisions/history-size.md.
 */
const versionOverheadBytes = 1_024;

/** Running byte totals wrap around here, because a busy cluster would outgrow a safe integer within years. */
const byteTotalModulus = 2 ** 52;

/** Retention rules and their progress. Inactive and not stored until the first retention command. */
export class RetentionRecord implements StoredRecord {
  readonly table = 'retention';
  checksum: Hash64 | null = null;
  isActive = false;
  /** For all limits, 0 means unlimited. */
  ageMs: number = dayMs;
  revisions = 500_000;
  bytes = 1_073_741_824;
  extendedAgeMs: number = 90 * dayMs;
  extendedChanges = 50_000;
  prefixes: readonly ExtendedPrefix[] = [];
  samples: readonly RevisionSample[] = [];
  extendedSamples: readonly RevisionSample[] = [];
  /** Number of changes to extended-retention keys since activation. */
  counted = 0;
  /** The part of `Counters.historyBytes` that belongs to extended-retention keys. */
  countedBytes = 0;
  /** The compacted revision for extended-retention keys. */
  extendedFrom: Revision = 0;
  /** At most one for each incarnation. */
  gaps: readonly Gap[] = [];
}

/** The parts of the state that retention uses. */
interface RetentionState {
  readonly retention: RetentionRecord;
  readonly counters: Counters;
  readonly keys: VersionStore;
  readonly tracker: ChangeTracker;
}

const sampleList = list(struct({ atMs: uint, revision: uint, changes: uint, bytes: uint }));

export const retentionTable: Table<RetentionState> = defineTable({
  name: 'retention',
  prefix: 0x0a,
  fields: struct({
    ageMs: uint,
    revisions: uint,
    bytes: uint,
    extendedAgeMs: uint,
    extendedChanges: uint,
    prefixes: list(struct({ text: latin1, from: uint })),
    samples: sampleList,
    extendedSamples: sampleList,
    counted: uint,
    countedBytes: uint,
    extendedFrom: uint,
    gaps: list(struct({ after: uint, before: uint })),
  }),
  load: ({ retention }, row) => Object.assign(retention, row, { isActive: true }),
});

/** By default, the documents of `client.config`, their policies and their releases have extended retention. */
const defaultExtendedPrefixes = [configKeys.policy, configKeys.release, configKeys.document];

const auditPrefix = '\u0000a';
const namespacedDocument = `/${configKeys.document}`;
const jobRuns = 'jobs/runs/';

/**
 * Gives audit records extended retention from now on, whatever prefixes are configured. Otherwise ordinary writes would
 * push them out of the history within minutes.
 */
export function retainAuditRecords(state: RetentionState): void {
  const { counters, retention } = state;
  if (retention.prefixes.some(({ text }) => text === auditPrefix)) return;
  activateRetention(state);
  retention.prefixes = [{ text: auditPrefix, from: counters.compacted }, ...retention.prefixes];
}

/** Counts a new version toward the retention limits. `replaced` is the put that it turns into history, if any. */
export function countChange(
  { counters, keys, retention, tracker }: RetentionState,
  version: Version,
  replaced: Version | null,
): void {
  const key = keys.key(version);
  let bytes = 0;
  if (replaced !== null) {
    // A deletion leaves two old versions: the put and the tombstone.
    bytes = (keys.isPut(version) ? 1 : 2) * (versionOverheadBytes + key.length) + keys.valueBytes(replaced);
    counters.historyBytes = wrap(counters.historyBytes + bytes);
  }
  if (!hasExtendedRetention(retention, key)) return;
  retention.counted += 1;
  retention.countedBytes = wrap(retention.countedBytes + bytes);
  tracker.markDirty(retention);
}

function wrap(byteTotal: number): number {
  return byteTotal < byteTotalModulus ? byteTotal : byteTotal - byteTotalModulus;
}

export function describeRetention({ retention }: RetentionState): Retention {
  const { ageMs, bytes, extendedAgeMs, extendedChanges, prefixes, revisions } = retention;
  const prefixTexts = retention.isActive
    ? prefixes.map(({ text }) => text).filter((text) => text !== auditPrefix)
    : defaultExtendedPrefixes;
  return { ageMs, revisions, bytes, extendedPrefixes: prefixTexts.map(fromLatin1), extendedAgeMs, extendedChanges };
}

export function retentionSet(state: RetentionState, operation: RetentionSet): RetentionSetResult {
  activateRetention(state);
  const { retention } = state;
  const before = JSON.stringify(describeRetention(state));
  retention.ageMs = operation.ageMs ?? retention.ageMs;
  retention.revisions = operation.revisions ?? retention.revisions;
  retention.bytes = operation.bytes ?? retention.bytes;
  retention.extendedAgeMs = operation.extendedAgeMs ?? retention.extendedAgeMs;
  retention.extendedChanges = operation.extendedChanges ?? retention.extendedChanges;
  if (operation.extendedPrefixes !== null) {
    const kept = retention.prefixes.map(({ text }) => text).filter((text) => text === auditPrefix);
    setPrefixes(state, new Set([...kept, ...operation.extendedPrefixes.map(toLatin1)]));
  }
  return { type: 'retentionSet', changed: JSON.stringify(describeRetention(state)) !== before };
}

export function retentionApply(state: RetentionState): RetentionApplyResult {
  activateRetention(state);
  const { counters, retention } = state;
  const { all, extended } = planRetention(state, counters.clusterTimeMs);
  if (all !== null) {
    retention.samples = all.samples;
    counters.compacted = all.floor;
  }
  if (extended !== null) {
    retention.extendedSamples = extended.samples;
    retention.extendedFrom = extended.floor;
  }
  return { type: 'retentionApply', oldest: counters.compacted };
}

/** Returns whether `retentionApply` would change anything at this cluster time. */
export function isRetentionDue(state: RetentionState, clusterTimeMs: number): boolean {
  const { all, extended } = planRetention(state, Math.max(clusterTimeMs, state.counters.clusterTimeMs));
  return all !== null || extended !== null;
}

function planRetention(
  { counters: { compacted, historyBytes, revision }, retention }: RetentionState,
  atMs: number,
): Record<'all' | 'extended', WindowProgress | null> {
  const { ageMs, bytes, extendedAgeMs, extendedChanges, extendedFrom, extendedSamples, samples, revisions } = retention;
  const now: RevisionSample = { atMs, revision, changes: revision, bytes: historyBytes };
  const extendedNow: RevisionSample = { atMs, revision, changes: retention.counted, bytes: retention.countedBytes };
  const extendedWindow = { ageMs: extendedAgeMs, changes: extendedChanges, bytes };
  // The revision limit needs no samples, because the floor follows by subtraction.
  const exceedsLimit = revisions > 0 && revision - compacted > revisions + Math.floor(revisions / samplesPerWindow);
  const floor = exceedsLimit ? revision - revisions : compacted;
  const progress = advanceWindow(samples, now, { ageMs, changes: 0, bytes }, floor);
  return {
    all: progress ?? (exceedsLimit ? { samples, floor } : null),
    extended: advanceWindow(extendedSamples, extendedNow, extendedWindow, extendedFrom),
  };
}

export function activateRetention({ counters, tracker, retention }: RetentionState): void {
  tracker.markDirty(retention);
  if (retention.isActive) return;
  retention.isActive = true;
  retention.extendedFrom = counters.compacted;
  retention.prefixes = defaultExtendedPrefixes.map((text) => ({ text, from: counters.compacted }));
}

function setPrefixes({ counters, retention }: RetentionState, names: ReadonlySet<string>): void {
  const existing = new Map(retention.prefixes.map((prefix) => [prefix.text, prefix]));
  retention.prefixes = [...names].toSorted().map((text) => existing.get(text) ?? { text, from: counters.compacted });
}

export function hasExtendedRetention({ prefixes }: Pick<RetentionRecord, 'prefixes'>, key: string): boolean {
  return prefixes.some(({ text }) => matchPrefix(text, key) !== null);
}

/**
 * Returns the start of `key` that gives it the extended retention of `prefix`, or `null`. `config/` applies after any
 * slash too. Instances and the runs of jobs can have it in their keys, and would push documents out of the history.
 */
export function matchPrefix(prefix: string, key: string): string | null {
  if (key.startsWith(prefix)) return prefix;
  const offset = prefix === configKeys.document ? key.indexOf(namespacedDocument) : -1;
  if (offset === -1) return null;
  const start = key.slice(0, offset + namespacedDocument.length);
  return start.startsWith(configKeys.instances) || start.includes(jobRuns) ? null : start;
}

/** Returns the oldest revision at which all keys in the span can be read. */
export function oldestReadable({ counters: { compacted }, retention }: RetentionState, { high, low }: Span): Revision {
  let oldest = compacted;
  for (const { from, text } of retention.prefixes) {
    const start = matchPrefix(text, low);
    if (start !== null && high <= prefixEnd(start)) oldest = Math.min(oldest, Math.max(from, retention.extendedFrom));
  }
  return oldest;
}

/** Returns the oldest revision at which documents can be read, or `null` if they have no extended retention. */
export function documentsFrom(state: RetentionState): Revision | null {
  const { document } = configKeys;
  if (state.retention.isActive && !hasExtendedRetention(state.retention, document)) return null;
  return oldestReadable(state, { low: document, high: prefixEnd(document) });
}

/**
 * Compacts all but the extended history of a restored state, whose revision has jumped ahead of `backupRevision`. The
 * rules stay, because the defaults could end that history at once.
 */
export function retainAcrossRestore(state: RetentionState, backupRevision: Revision): void {
  activateRetention(state);
  const { counters, retention } = state;
  const earlier = retention.gaps.filter(({ before }) => before > retention.extendedFrom);
  retention.gaps = [...earlier, { after: backupRevision, before: counters.revision }];
  retention.samples = [];
  counters.compacted = counters.revision;
}

/** The revision at a point in cluster time. Samples translate an age, a change count or a size into a revision. */
export interface RevisionSample {
  readonly atMs: number;
  readonly revision: Revision;
  /** Cumulative number of changes that count toward the limit. */
  readonly changes: number;
  /** Running total of the bytes that count toward the limit. */
  readonly bytes: number;
}

/** How much history to retain. 0 means unlimited. */
export interface RetentionWindow {
  readonly ageMs: number;
  readonly changes: number;
  readonly bytes: number;
}

/** Samples per retention window. History can outlive its limit by one sampling interval. */
export const samplesPerWindow = 16;

/** Only repeated rule changes can exceed this. Every second sample is then dropped. */
const maxSamples = 64;

export interface WindowProgress {
  readonly samples: readonly RevisionSample[];
  /** Versions that were replaced before this revision can be compacted. */
  readonly floor: Revision;
}

/** Raises `floor` past expired samples and takes a new sample if one is due. Returns `null` if nothing changes. */
export function advanceWindow(
  samples: readonly RevisionSample[],
  now: RevisionSample,
  window: RetentionWindow,
  floor: Revision,
): WindowProgress | null {
  const lastExpired = samples.findLastIndex((sample) => windowsBetween(sample, now, window) >= 1);
  const isDue = isSampleDue(samples.at(-1), now, window, floor);
  if (lastExpired < 0 && !isDue) return null;
  const unexpired = samples.slice(lastExpired + 1);
  if (isDue) unexpired.push(now);
  const thinned = unexpired.length > maxSamples ? unexpired.filter((_, i) => i % 2 === 1) : unexpired;
  return { samples: thinned, floor: Math.max(floor, samples[lastExpired]?.revision ?? 0) };
}

function isSampleDue(
  last: RevisionSample | undefined,
  now: RevisionSample,
  window: RetentionWindow,
  floor: Revision,
): boolean {
  if (now.revision === (last?.revision ?? Math.max(floor, initialRevision))) return false;
  if (last === undefined) return window.ageMs > 0 || window.changes > 0 || window.bytes > 0;
  return windowsBetween(last, now, window) >= 1 / samplesPerWindow;
}

/** Returns the distance between two samples as a fraction of the window, by whichever limit is reached first. */
function windowsBetween(from: RevisionSample, to: RevisionSample, { ageMs, bytes, changes }: RetentionWindow): number {
  return Math.max(
    ageMs === 0 ? 0 : (to.atMs - from.atMs) / ageMs,
    changes === 0 ? 0 : (to.changes - from.changes) / changes,
    bytes === 0 ? 0 : wrap(to.bytes - from.bytes + byteTotalModulus) / bytes,
  );
}
