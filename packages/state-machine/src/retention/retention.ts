import type { Retention, RetentionApplyResult, RetentionSet, RetentionSetResult, Revision } from '@conclave/protocol';
import { behindLastKey, bytesOf, latin1Of, type Span } from '../keys/key-bytes.ts';
import type { State } from '../state.ts';
import { type Mark, type Passed, pass, steps } from './marks.ts';
import { firstPrefix, type RetentionRecord } from './retention-record.ts';

export function rulesOf({ retention }: State): Retention {
  const { ageMs, longerAgeMs, longerChanges, prefixes, revisions } = retention;
  const named = retention.isActive ? prefixes.map(({ text }) => text) : [firstPrefix];
  return { ageMs, revisions, longerPrefixes: named.map(bytesOf), longerAgeMs, longerChanges };
}

export function retentionSet(state: State, operation: RetentionSet): RetentionSetResult {
  activate(state);
  const { retention } = state;
  const before = JSON.stringify(rulesOf(state));
  retention.ageMs = operation.ageMs ?? retention.ageMs;
  retention.revisions = operation.revisions ?? retention.revisions;
  retention.longerAgeMs = operation.longerAgeMs ?? retention.longerAgeMs;
  retention.longerChanges = operation.longerChanges ?? retention.longerChanges;
  if (operation.longerPrefixes !== null) namePrefixes(state, new Set(operation.longerPrefixes.map(latin1Of)));
  return { type: 'retentionSet', changed: JSON.stringify(rulesOf(state)) !== before };
}

export function retentionApply(state: State): RetentionApplyResult {
  activate(state);
  const { counters, retention } = state;
  const { all, longer } = due(state, counters.clusterTimeMs);
  if (all !== null) {
    retention.marks = all.marks;
    counters.compacted = all.floor;
  }
  if (longer !== null) {
    retention.longerMarks = longer.marks;
    retention.longerFrom = longer.floor;
  }
  return { type: 'retentionApply', oldest: counters.compacted };
}

/** Returns whether `retentionApply` would change anything at this cluster time. */
export function isRetentionDue(state: State, clusterTimeMs: number): boolean {
  const { all, longer } = due(state, Math.max(clusterTimeMs, state.counters.clusterTimeMs));
  return all !== null || longer !== null;
}

function due(
  { counters: { compacted, revision }, retention }: State,
  atMs: number,
): Record<'all' | 'longer', Passed | null> {
  const { ageMs, counted, longerAgeMs, longerChanges, longerFrom, longerMarks, marks, revisions } = retention;
  const now: Mark = { atMs, revision, changes: revision };
  const kept = { ageMs: longerAgeMs, changes: longerChanges };
  // The revision limit needs no samples, because the floor follows by subtraction.
  const isOver = revisions > 0 && revision - compacted > revisions + Math.floor(revisions / steps);
  const floor = isOver ? revision - revisions : compacted;
  const aged = pass(marks, now, { ageMs, changes: 0 }, floor);
  return {
    all: aged ?? (isOver ? { marks, floor } : null),
    longer: pass(longerMarks, { ...now, changes: counted }, kept, longerFrom),
  };
}

function activate({ counters, ledger, retention }: State): void {
  ledger.touch(retention);
  if (retention.isActive) return;
  retention.isActive = true;
  retention.longerFrom = counters.compacted;
  retention.prefixes = [{ text: firstPrefix, from: counters.compacted }];
}

function namePrefixes(state: State, names: ReadonlySet<string>): void {
  const { counters, longerTimeline, retention, sweepCursor, timeline } = state;
  const known = new Map(retention.prefixes.map((prefix) => [prefix.text, prefix]));
  retention.prefixes = [...names].toSorted().map((text) => known.get(text) ?? { text, from: counters.compacted });
  // Sweep the long-retention changes again, because their prefix may have been removed.
  timeline.prepend(longerTimeline);
  sweepCursor.revision = -1;
}

export function isKeptLonger({ prefixes }: RetentionRecord, key: string): boolean {
  return prefixes.some(({ text }) => key.startsWith(text));
}

/** Returns the oldest revision at which all keys in the span can be read. */
export function oldestOf({ counters: { compacted }, retention }: State, { high, low }: Span): Revision {
  let oldest = compacted;
  for (const { from, text } of retention.prefixes) {
    if (low.startsWith(text) && high <= behindPrefix(text))
      oldest = Math.min(oldest, Math.max(from, retention.longerFrom));
  }
  return oldest;
}

/** Returns the exclusive upper bound of the keys that start with `prefix`. */
function behindPrefix(prefix: string): string {
  const end = prefix.replace(/\u00ff+$/, '');
  if (end === '') return behindLastKey;
  return end.slice(0, -1) + String.fromCharCode(end.charCodeAt(end.length - 1) + 1);
}
