// Reads past changes: by revision for watches, and by key for the `history` query.

import { configKeys, fromLatin1, toLatin1 } from '@conclave/formats';
import {
  type HistoryQuery,
  type HistoryResult,
  type KeyChange,
  type KeyEvent,
  type KeyRange,
  limits,
  ProtocolError,
  type Retention,
  type Revision,
  type RevisionEvents,
  wireLimits,
} from '@conclave/protocol';
import { overheadBytes } from '../bounds.ts';
import { allUserKeys, type Span, spanOf } from '../encoding/key-bytes.ts';
import type { Version } from '../mvcc/version.ts';
import type { State } from '../state.ts';
import type { Steps } from '../steps.ts';
import { clearedUpTo } from './cleared-history.ts';
import { eventBytes, keyEvent, wholeRevisionBytes } from './events.ts';
import { findExtendedPrefix, otherDocuments } from './extended-prefixes.ts';
import { checkReadable } from './range.ts';
import { describeRetention, oldestReadable } from './retention.ts';

/** Versions that one step reads, possibly from disk. */
const versionsPerStep = 16;

/** Size of a part of a large revision. Encoding one takes a few milliseconds. Its first event may exceed the bytes. */
const eventsPerPart = 512;
const bytesPerPart = 1_048_576;

/** Keys that one step checks against the ranges of a watch. */
const keysPerStep = 1_024;

/** A page that passes over this many versions takes a few milliseconds. */
const maxVersionsPerPage = 16_384;

/** What a reader needs of a change. With `key`, it gets an event without the value. */
export type Need = 'nothing' | 'key' | 'value';

/** Chooses the events of a page. The keys are in memory, so a change that nobody needs costs no read. */
export interface HistoryDemand {
  /** `key` is a Latin-1 string. */
  needs(key: string, isPut: boolean, revision: Revision): Need;
  /** Whether the page must end after the current revision, because choosing has taken too long. */
  readonly isExhausted: boolean;
}

/** Chooses the events of a large revision. */
export interface HistoryFilter {
  /** Sorted and disjoint. */
  readonly selectors: readonly KeyRange[];
  needs(isPut: boolean): Need;
}

const allEvents: HistoryDemand = { needs: () => 'value', isExhausted: false };

/** A page of history for a watch that is catching up. */
export interface HistoryPage {
  /** The needed events among those that were emitted when the revisions before `next` were applied, in order. */
  readonly revisions: readonly RevisionEvents[];
  /** Where the next page begins. If this page began there too and is not `done`, that revision is too large. */
  readonly next: Revision;
  /** Whether the page reaches the current revision. */
  readonly done: boolean;
}

/**
 * Reads up to `maxBytes` of history starting at `from`, but at least one revision unless it is large. Throws COMPACTED
 * below the compacted revision. Events at exactly that revision have no previous entries. Entries may be applied
 * between steps, as long as `from` is not compacted.
 */
export function* historyPageInSteps(
  state: State,
  from: Revision,
  maxBytes: number,
  demand: HistoryDemand = allEvents,
): Steps<HistoryPage> {
  const { counters, keys } = state;
  const { byRevision } = keys;
  const first = Math.max(from, 1);
  if (first > counters.revision) return { revisions: [], next: first, done: true };
  checkReadable(state, first);
  const revisions: RevisionEvents[] = [];
  const start = byRevision.find(first);
  const needs = new Map<Version, Need>();
  let bytes = 0;
  for (let position = start; position < byRevision.end;) {
    const revision = keys.revision(byRevision.at(position));
    const isFull = position > start && (demand.isExhausted || position - start >= maxVersionsPerPage);
    if (isFull) return { revisions, next: revision, done: false };
    for (const tooMany = position + limits.maxEventsPerPart; position < byRevision.end; position++) {
      const version = byRevision.at(position);
      if (keys.revision(version) !== revision) break;
      if (position === tooMany) return { revisions, next: revision, done: false };
      const need = demand.needs(keys.key(version), keys.isPut(version), revision);
      if (need !== 'nothing') needs.set(version, need);
    }
    if (needs.size === 0) continue;
    const versions = [...needs.keys()];
    const revisionBytes = wholeRevisionBytes(keys, versions, (version) => previousOf(state, version));
    if (revisionBytes === null) return { revisions, next: revision, done: false };
    bytes += revisionBytes;
    if (bytes > maxBytes && revisions.length > 0) return { revisions, next: revision, done: false };
    revisions.push(yield* readEvents(state, versions, (version) => needs.get(version)!));
    needs.clear();
  }
  return { revisions, next: counters.revision + 1, done: true };
}

/**
 * Passes the events of `revision` that `filter` needs to `encode`, a part at a time, and returns its results other
 * than `null`. Throws COMPACTED if they exceed `wireLimits.maxRevisionBytes`, which only previous entries can cause.
 */
export function* encodeRevisionInSteps(
  state: State,
  revision: Revision,
  filter: HistoryFilter,
  encode: (part: RevisionEvents) => Uint8Array | null,
): Steps<Uint8Array[]> {
  checkReadable(state, revision);
  const needOf = (version: Version): Need => filter.needs(state.keys.isPut(version));
  const selected = yield* findVersions(state, revision, filter.selectors.map(spanOf));
  const versions = selected.filter((version) => needOf(version) !== 'nothing');
  const parts: Uint8Array[] = [];
  let encodedBytes = 0;
  for (let start = 0, end = 0; start < versions.length; start = end) {
    for (let bytes = 0; end < versions.length && end - start < eventsPerPart; end++) {
      bytes += eventBytes(state.keys, versions[end]!, previousOf(state, versions[end]!));
      if (bytes > bytesPerPart && end > start) break;
    }
    const part = encode(yield* readEvents(state, versions.slice(start, end), needOf));
    if (part !== null) parts.push(part);
    encodedBytes += part?.length ?? 0;
    if (encodedBytes > wireLimits.maxRevisionBytes) {
      const message = `the events of revision ${revision} exceed ${wireLimits.maxRevisionBytes} bytes with their previous entries`;
      throw new ProtocolError('COMPACTED', message, 'not-applied', { oldest: revision + 1, revision });
    }
    yield;
  }
  return parts;
}

/** Returns the versions of `revision` in the disjoint `spans`, in the order in which they were written. */
function* findVersions({ keys }: State, revision: Revision, spans: readonly Span[]): Steps<Version[]> {
  // Thousands of watches may each cover a few of the keys. The index finds those without a pass over the revision.
  const few: Version[] = [];
  const collect = (latest: Version): boolean => few.push(latest) < keysPerStep;
  if (spans.every((span) => keys.scan(span, collect, { includeDeleted: true }))) {
    const versions = few.flatMap((latest) => keys.versionAt(latest, revision) ?? []);
    return versions.filter((version) => keys.revision(version) === revision).toSorted((a, b) => keys.compareAge(a, b));
  }
  const { byRevision } = keys;
  const versions: Version[] = [];
  for (let position = byRevision.find(revision), end = byRevision.find(revision + 1); position < end; position++) {
    const key = keys.key(byRevision.at(position));
    if (spans.some(({ high, low }) => low <= key && key < high)) versions.push(byRevision.at(position));
    if (position % keysPerStep === 0) yield;
  }
  return versions;
}

/** Returns `null` for a compacted version even if it has not been swept, so that all members agree. */
function previousOf({ counters, keys }: State, version: Version): Version | null {
  return keys.revision(version) <= counters.compacted ? null : keys.replaced(version);
}

/** Reads versions of one revision. */
function* readEvents(
  state: State,
  versions: readonly Version[],
  needOf: (version: Version) => Need,
): Steps<RevisionEvents> {
  const { keys } = state;
  const { author, reason, revision, wallTimeMs } = keys.origin(versions[0]!);
  const events: KeyEvent[] = [];
  for (const version of versions) {
    const value = keys.isPut(version) && needOf(version) === 'value' ? keys.value(version, true) : null;
    events.push(keyEvent(keys, version, value, previousOf(state, version)));
    if (events.length % versionsPerStep === 0) yield;
  }
  return { revision, events, author, reason, wallTimeMs };
}

/** Changes that one step reads. Each takes a value and an origin. */
const changesPerStep = 8;

/** Returns the changes of one key. The cost does not depend on changes to other keys. */
export function* queryHistoryInSteps(state: State, { before, key, limit }: HistoryQuery): Steps<HistoryResult> {
  const { keys } = state;
  const { revision } = state.counters;
  const span = key === null ? allUserKeys : spanOf({ key, end: null });
  const cleared = clearedUpTo(state, span);
  const oldest = Math.max(oldestReadable(state, span), cleared);
  const maxChanges = limit === 0 ? limits.maxListEntries : limit;
  const changes: KeyChange[] = [];
  let bytes = 0;
  let more = false;
  for (const version of key === null ? [] : readableVersions(state, key, oldest, before ?? revision + 1)) {
    if (keys.revision(version) === cleared && !keys.isPut(version)) break;
    bytes += overheadBytes + keys.key(version).length + keys.valueBytes(version);
    more = changes.length === maxChanges || (changes.length > 0 && bytes > limits.maxRangeBytes);
    if (more) break;
    changes.push(readChange(state, version, oldest));
    if (changes.length % changesPerStep === 0) yield;
  }
  return { type: 'history', revision, retention: retentionFor(state, key), oldest, changes, more };
}

/** The permission to read one key does not extend to the names of other prefixes. */
function retentionFor(state: State, key: Uint8Array | null): Retention {
  const retention = describeRetention(state);
  if (key === null) return retention;
  const prefix = findExtendedPrefix(state.retention.prefixes, toLatin1(key));
  if (prefix === null) return { ...retention, extendedPrefixes: [] };
  return {
    ...retention,
    extendedPrefixes: [fromLatin1(prefix.text === otherDocuments ? configKeys.document : prefix.text)],
  };
}

/** Yields, newest first, the changes since `oldest` and the value that was current at `oldest`. */
function* readableVersions({ keys }: State, key: Uint8Array, oldest: Revision, before: Revision): Generator<Version> {
  let version = keys.versionAt(keys.latest(key), Math.max(before - 1, oldest));
  for (; version !== null && keys.revision(version) > oldest; version = keys.previous(version)) yield version;
  if (version === null || keys.revision(version) >= before) return;
  if (keys.isPut(version) || keys.revision(version) === oldest) yield version;
}

/** A value from before `oldest` is reported without its origin, which belongs to the compacted history. */
function readChange({ keys }: State, version: Version, oldest: Revision): KeyChange {
  const revision = keys.revision(version);
  const entry = keys.isPut(version) ? keys.entry(version) : null;
  if (revision < oldest) return { revision, entry, author: null, reason: null, emergency: null, wallTimeMs: null };
  const { author, emergency, reason, wallTimeMs } = keys.origin(version);
  return { revision, entry, author, reason, emergency, wallTimeMs };
}
