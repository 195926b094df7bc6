// Automatic compaction. A log entry applies the rules using only replicated state, so all members compact the same
// history and a new leader continues where the old one stopped. Keys under configured prefixes have extended retention,
// with separate limits.
import type { Retention, RetentionApplyResult, RetentionSet, RetentionSetResult, Revision } from '@conclave/protocol';
import { fromLatin1, prefixEnd, type Span, toLatin1 } from '../encoding/key-bytes.ts';
import type { StoredRecord } from '../encoding/tables.ts';
import type { State } from '../state.ts';

/** A key prefix with extended retention. */
export interface ExtendedPrefix {
  /** The prefix as a Latin-1 string. */
  readonly text: string;
  /** The compacted revision when the prefix was added. Earlier versions may already have been swept. */
  readonly from: Revision;
}

const dayMs = 86_400_000;

/** Retention rules and their progress. Inactive and not stored until the first retention command. */
export class RetentionRecord implements StoredRecord {
  readonly table = 'retention';
  isActive = false;
  /** For all four limits, 0 means unlimited. */
  ageMs: number = dayMs;
  revisions = 500_000;
  extendedAgeMs: number = 90 * dayMs;
  extendedChanges = 50_000;
  prefixes: readonly ExtendedPrefix[] = [];
  samples: readonly RevisionSample[] = [];
  extendedSamples: readonly RevisionSample[] = [];
  /** Number of changes to extended-retention keys since activation. */
  counted = 0;
  /** The compacted revision for extended-retention keys. */
  extendedFrom: Revision = 0;

  high = 0;
  low = 0;
  stored = false;
}

/** By default, the documents of `client.config` have extended retention. */
export const defaultExtendedPrefix = 'config/';

const auditPrefix = '\u0000a';

/**
 * Gives audit records extended retention from now on, whatever prefixes are configured. Otherwise ordinary writes would
 * push them out of the history within minutes.
 */
export function retainAuditRecords(state: State): void {
  const { counters, retention } = state;
  if (retention.prefixes.some(({ text }) => text === auditPrefix)) return;
  activate(state);
  retention.prefixes = [{ text: auditPrefix, from: counters.compacted }, ...retention.prefixes];
}

export function describeRetention({ retention }: State): Retention {
  const { ageMs, extendedAgeMs, extendedChanges, prefixes, revisions } = retention;
  const prefixTexts = retention.isActive
    ? prefixes.map(({ text }) => text).filter((text) => text !== auditPrefix)
    : [defaultExtendedPrefix];
  return { ageMs, revisions, extendedPrefixes: prefixTexts.map(fromLatin1), extendedAgeMs, extendedChanges };
}

export function retentionSet(state: State, operation: RetentionSet): RetentionSetResult {
  activate(state);
  const { retention } = state;
  const before = JSON.stringify(describeRetention(state));
  retention.ageMs = operation.ageMs ?? retention.ageMs;
  retention.revisions = operation.revisions ?? retention.revisions;
  retention.extendedAgeMs = operation.extendedAgeMs ?? retention.extendedAgeMs;
  retention.extendedChanges = operation.extendedChanges ?? retention.extendedChanges;
  if (operation.extendedPrefixes !== null) {
    const kept = retention.prefixes.map(({ text }) => text).filter((text) => text === auditPrefix);
    setPrefixes(state, new Set([...kept, ...operation.extendedPrefixes.map(toLatin1)]));
  }
  return { type: 'retentionSet', changed: JSON.stringify(describeRetention(state)) !== before };
}

export function retentionApply(state: State): RetentionApplyResult {
  activate(state);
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
export function isRetentionDue(state: State, clusterTimeMs: number): boolean {
  const { all, extended } = planRetention(state, Math.max(clusterTimeMs, state.counters.clusterTimeMs));
  return all !== null || extended !== null;
}

function planRetention(
  { counters: { compacted, revision }, retention }: State,
  atMs: number,
): Record<'all' | 'extended', WindowProgress | null> {
  const { ageMs, counted, extendedAgeMs, extendedChanges, extendedFrom, extendedSamples, samples, revisions } =
    retention;
  const now: RevisionSample = { atMs, revision, changes: revision };
  const extendedWindow = { ageMs: extendedAgeMs, changes: extendedChanges };
  // The revision limit needs no samples, because the floor follows by subtraction.
  const exceedsLimit = revisions > 0 && revision - compacted > revisions + Math.floor(revisions / samplesPerWindow);
  const floor = exceedsLimit ? revision - revisions : compacted;
  const ageProgress = advanceWindow(samples, now, { ageMs, changes: 0 }, floor);
  return {
    all: ageProgress ?? (exceedsLimit ? { samples, floor } : null),
    extended: advanceWindow(extendedSamples, { ...now, changes: counted }, extendedWindow, extendedFrom),
  };
}

function activate({ counters, tracker, retention }: State): void {
  tracker.markDirty(retention);
  if (retention.isActive) return;
  retention.isActive = true;
  retention.extendedFrom = counters.compacted;
  retention.prefixes = [{ text: defaultExtendedPrefix, from: counters.compacted }];
}

function setPrefixes({ counters, retention }: State, names: ReadonlySet<string>): void {
  const existing = new Map(retention.prefixes.map((prefix) => [prefix.text, prefix]));
  retention.prefixes = [...names].toSorted().map((text) => existing.get(text) ?? { text, from: counters.compacted });
}

export function hasExtendedRetention({ prefixes }: Pick<RetentionRecord, 'prefixes'>, key: string): boolean {
  return prefixes.some(({ text }) => key.startsWith(text));
}

/** Returns the oldest revision at which all keys in the span can be read. */
export function oldestReadable({ counters: { compacted }, retention }: State, { high, low }: Span): Revision {
  let oldest = compacted;
  for (const { from, text } of retention.prefixes) {
    if (low.startsWith(text) && high <= prefixEnd(text))
      oldest = Math.min(oldest, Math.max(from, retention.extendedFrom));
  }
  return oldest;
}

/** The revision at a point in cluster time. Samples translate an age or a change count into a revision. */
export interface RevisionSample {
  readonly atMs: number;
  readonly revision: Revision;
  /** Cumulative number of changes that count toward the limit. */
  readonly changes: number;
}

/** How much history to retain. 0 means unlimited. */
export interface RetentionWindow {
  readonly ageMs: number;
  readonly changes: number;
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
  { ageMs, changes }: RetentionWindow,
  floor: Revision,
): WindowProgress | null {
  const isExpired = (sample: RevisionSample): boolean =>
    (ageMs > 0 && now.atMs - sample.atMs >= ageMs) || (changes > 0 && now.changes - sample.changes >= changes);
  const lastExpired = samples.findLastIndex(isExpired);
  const isDue = isSampleDue(samples.at(-1), now, { ageMs, changes }, floor);
  if (lastExpired < 0 && !isDue) return null;
  const unexpired = samples.slice(lastExpired + 1);
  if (isDue) unexpired.push(now);
  const thinned = unexpired.length > maxSamples ? unexpired.filter((_, i) => i % 2 === 1) : unexpired;
  return { samples: thinned, floor: Math.max(floor, samples[lastExpired]?.revision ?? 0) };
}

function isSampleDue(
  last: RevisionSample | undefined,
  now: RevisionSample,
  { ageMs, changes }: RetentionWindow,
  floor: Revision,
): boolean {
  if (now.revision === (last?.revision ?? floor) || (ageMs === 0 && changes === 0)) return false;
  if (last === undefined) return true;
  const isDueByAge = ageMs > 0 && now.atMs - last.atMs >= ageMs / samplesPerWindow;
  return isDueByAge || (changes > 0 && now.changes - last.changes >= changes / samplesPerWindow);
}
