// Automatic compaction. A log entry applies the rules using only replicated state, so all members compact the same
// history and a new leader continues where the old one stopped. Some prefixes have extended retention, and each
// of their owners has its own budget.

import {
  configKeys,
  dayMs,
  documentPrefixOf,
  findNamespaceProblem,
  fromLatin1,
  insertSorted,
  partitionPoint,
  toLatin1,
} from '@conclave/formats';
import { latin1, list, nullable, struct, uint } from '@conclave/formats/fields';
import {
  initialRevision,
  limits,
  type Retention,
  type RetentionApplyResult,
  type RetentionSet,
  type RetentionSetResult,
  type Revision,
} from '@conclave/protocol';
import type { ChangeTracker } from '../checkpoint/change-tracker.ts';
import { defineTable, type StoredRecord, type Table } from '../checkpoint/table.ts';
import type { Counters } from '../counters.ts';
import type { Hash64 } from '../encoding/hash.ts';
import type { Span } from '../encoding/key-bytes.ts';
import type { Version } from '../mvcc/version.ts';
import type { VersionStore } from '../mvcc/version-store.ts';
import type { PrefixQuotas } from '../quotas/prefix-quotas.ts';
import {
  type ExtendedPrefixes,
  findExtendedPrefix,
  floorOfSpan,
  floorsOfOwners,
  isNamespaceOwner,
  otherDocuments,
  raiseFloors,
  reassignPrefixes,
} from './extended-prefixes.ts';

/** The extended history that one owner has used. */
interface Budget {
  readonly owner: string;
  samples: readonly RevisionSample[];
  /** Running totals. */
  changes: number;
  bytes: number;
}

/** The revisions that a restore has skipped. The old cluster may have used them for writes that the backup lacks. */
interface Gap {
  readonly after: Revision;
  readonly before: Revision;
}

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
  /** The prefixes that an operator has added, sorted. */
  configured: readonly string[] = [];
  prefixes: ExtendedPrefixes = [];
  samples: readonly RevisionSample[] = [];
  /** One for each owner of `prefixes`, sorted by owner. */
  budgets: readonly Budget[] = [];
  /** At most one for each incarnation. */
  gaps: readonly Gap[] = [];
  /** The prefixes whose history is hidden up to a revision, oldest first. See `cleared-history.ts`. */
  cleared: readonly { readonly prefix: string; readonly revision: Revision }[] = [];
  /** The namespaces that have a budget because they were used, although nobody created them. `null` before level 2. */
  uncreated: readonly string[] | null = null;
}

/** The parts of the state that retention uses. */
interface RetentionState {
  readonly retention: RetentionRecord;
  readonly counters: Counters;
  readonly keys: VersionStore;
  readonly prefixQuotas: Pick<PrefixQuotas, 'namespaceOf'>;
  readonly tracker: ChangeTracker;
}

const sampleList = list(struct({ atMs: uint, revision: uint, changes: uint, bytes: uint }));

export const retentionTable: Table<RetentionState> = defineTable({
  name: 'retention',
  prefix: 0x0a,
  fields: struct(
    {
      ageMs: uint,
      revisions: uint,
      bytes: uint,
      extendedAgeMs: uint,
      extendedChanges: uint,
      configured: list(latin1),
      prefixes: list(struct({ text: latin1, owner: latin1, from: uint })),
      samples: sampleList,
      budgets: list(struct({ owner: latin1, samples: sampleList, changes: uint, bytes: uint })),
      gaps: list(struct({ after: uint, before: uint })),
      cleared: list(struct({ prefix: latin1, revision: uint })),
      uncreated: nullable(list(latin1)),
    },
    ['uncreated'],
  ),
  load: ({ retention }, row) => Object.assign(retention, row, { isActive: true }),
});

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
  const prefix = findExtendedPrefix(retention.prefixes, key);
  if (prefix === null) return;
  const { budgets } = retention;
  const budget = budgets[partitionPoint(0, budgets.length, (index) => budgets[index]!.owner < prefix.owner)]!;
  budget.changes += 1;
  budget.bytes = wrap(budget.bytes + bytes);
  tracker.markDirty(retention);
}

/** From now on, every document has extended history, whatever its prefix. */
export function extendAllDocuments(state: RetentionState): void {
  state.retention.uncreated ??= [];
  assignHistory(state);
}

/**
 * Gives a budget to each namespace that the changes use for documents, if an admin could have created it. Beyond the
 * limit, new ones share the budget of `otherDocuments`.
 */
export function adoptNamespaces(state: RetentionState, changes: readonly { readonly version: Version }[]): void {
  const { keys, prefixQuotas, retention } = state;
  if (retention.uncreated === null || retention.uncreated.length >= limits.maxNamespaces) return;
  let adopted: Set<string> | undefined;
  for (const { version } of changes) {
    const key = keys.key(version);
    if (!key.includes(configKeys.document) || !keys.isPut(version)) continue;
    if (findExtendedPrefix(retention.prefixes, key)?.owner !== otherDocuments) continue;
    const namespace = documentPrefixOf(key)!;
    const isValid = namespace.length <= limits.maxNamespaceBytes && findNamespaceProblem(namespace) === null;
    if (isValid && prefixQuotas.namespaceOf(namespace) === '') (adopted ??= new Set()).add(namespace);
  }
  if (adopted === undefined) return;
  const added = [...adopted].slice(0, limits.maxNamespaces - retention.uncreated.length);
  retention.uncreated = [...retention.uncreated, ...added];
  assignHistory(state, added);
}

function wrap(byteTotal: number): number {
  return byteTotal < byteTotalModulus ? byteTotal : byteTotal - byteTotalModulus;
}

export function describeRetention({ retention }: RetentionState): Retention {
  const { ageMs, bytes, configured, extendedAgeMs, extendedChanges, revisions } = retention;
  return { ageMs, revisions, bytes, extendedPrefixes: configured.map(fromLatin1), extendedAgeMs, extendedChanges };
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
    retention.configured = [...new Set(operation.extendedPrefixes.map(toLatin1))].toSorted();
    assignHistory(state);
  }
  return { type: 'retentionSet', changed: JSON.stringify(describeRetention(state)) !== before };
}

export function retentionApply(state: RetentionState): RetentionApplyResult {
  activateRetention(state);
  const { counters, retention } = state;
  const ordinary = planOrdinary(state, counters.clusterTimeMs);
  if (ordinary !== null) {
    retention.samples = ordinary.samples;
    counters.compacted = ordinary.floor;
  }
  const extended = planExtended(state, counters.clusterTimeMs);
  for (const budget of retention.budgets) budget.samples = extended.get(budget.owner)?.samples ?? budget.samples;
  compactExtended(state, (owner) => extended.get(owner)?.floor ?? 0);
  return { type: 'retentionApply', oldest: counters.compacted };
}

/** Returns whether `retentionApply` would change anything at this cluster time. */
export function isRetentionDue(state: RetentionState, clusterTimeMs: number): boolean {
  const atMs = Math.max(clusterTimeMs, state.counters.clusterTimeMs);
  return planOrdinary(state, atMs) !== null || planExtended(state, atMs).size > 0;
}

function planOrdinary({ counters, retention }: RetentionState, atMs: number): WindowProgress | null {
  const { compacted, historyBytes, revision } = counters;
  const { ageMs, bytes, revisions, samples } = retention;
  const now: RevisionSample = { atMs, revision, changes: revision, bytes: historyBytes };
  // The revision limit needs no samples, because the floor follows by subtraction.
  const exceedsLimit = revisions > 0 && revision - compacted > revisions + Math.floor(revisions / samplesPerWindow);
  const floor = exceedsLimit ? revision - revisions : compacted;
  return advanceWindow(samples, now, { ageMs, changes: 0, bytes }, floor) ?? (exceedsLimit ? { samples, floor } : null);
}

/** Returns the progress of each owner that makes any. */
function planExtended({ counters, retention }: RetentionState, atMs: number): ReadonlyMap<string, WindowProgress> {
  const window = { ageMs: retention.extendedAgeMs, changes: retention.extendedChanges, bytes: retention.bytes };
  const floors = floorsOfOwners(retention.prefixes);
  const plans = new Map<string, WindowProgress>();
  for (const { bytes, changes, owner, samples } of retention.budgets) {
    const now: RevisionSample = { atMs, revision: counters.revision, changes, bytes };
    const progress = advanceWindow(samples, now, window, floors.get(owner)!);
    if (progress !== null) plans.set(owner, progress);
  }
  return plans;
}

/** Compacts each owner's extended history before `floorOf(owner)`. Returns whether that changed anything. */
export function compactExtended({ retention, tracker }: RetentionState, floorOf: (owner: string) => Revision): boolean {
  const prefixes = raiseFloors(retention.prefixes, floorOf);
  if (prefixes === retention.prefixes) return false;
  retention.prefixes = prefixes;
  tracker.markDirty(retention);
  return true;
}

export function activateRetention(state: RetentionState): void {
  if (state.retention.isActive) state.tracker.markDirty(state.retention);
  else assignHistory(state);
}

/** Updates the extended prefixes and their budgets after an admin has created or deleted a namespace. */
export function setNamespaceHistory(state: RetentionState, prefix: string, exists: boolean): void {
  const { retention } = state;
  retention.uncreated = retention.uncreated?.filter((other) => other !== prefix) ?? null;
  assignHistory(state, exists ? [prefix] : [], exists ? [] : [prefix]);
}

/** Updates the extended prefixes and their budgets. Those of the namespaces that it does not name stay as they are. */
export function assignHistory(
  { counters, retention, tracker }: RetentionState,
  added: readonly string[] = [],
  removed: readonly string[] = [],
): void {
  const { budgets, configured, prefixes, uncreated } = retention;
  const stays = ({ owner }: { readonly owner: string }): boolean =>
    isNamespaceOwner(owner) && !added.includes(owner) && !removed.includes(owner);
  const change = { stays, added, configured, compacted: counters.compacted, coversAllDocuments: uncreated !== null };
  const { after, owners } = reassignPrefixes(prefixes, change);
  const existing = new Map(budgets.filter((budget) => !stays(budget)).map((budget) => [budget.owner, budget]));
  const assigned = [...owners].map((owner) => existing.get(owner) ?? { owner, samples: [], changes: 0, bytes: 0 });
  retention.prefixes = after;
  retention.budgets = insertSorted(budgets.filter(stays), assigned, ({ owner }) => owner);
  retention.isActive = true;
  tracker.markDirty(retention);
}

/** Returns the oldest revision at which all keys in the span can be read. */
export function oldestReadable({ counters, retention }: RetentionState, span: Span): Revision {
  return floorOfSpan(retention.prefixes, span, counters.compacted);
}

/**
 * Compacts all but the extended history of a restored state, whose revision has jumped ahead of `backupRevision`. The
 * rules stay, because the defaults could end that history at once.
 */
export function retainAcrossRestore(state: RetentionState, backupRevision: Revision): void {
  activateRetention(state);
  const { counters, retention } = state;
  const earlier = retention.gaps.filter(({ before }) => retention.prefixes.some(({ from }) => before > from));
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
