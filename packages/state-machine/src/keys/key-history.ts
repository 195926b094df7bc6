import { type HistoryQuery, type HistoryResult, type KeyChange, limits } from '@conclave/protocol';
import { overheadBytes } from '../bounds.ts';
import type { RevisionOrigin } from '../records/history-record.ts';
import { isKeptLonger, oldestOf, rulesOf } from '../retention/retention.ts';
import type { State } from '../state.ts';
import { everyKey, spanOf } from './key-bytes.ts';
import { countUpTo, type KeyNode, type KeyVersion, VersionKind } from './key-version.ts';
import type { Steps } from './steps.ts';
import { entryOf } from './values.ts';

/** Changes that one step reads: each takes up to two records from the store. */
const changesPerStep = 8;

/** Returns the changes of one key. The cost does not depend on changes to other keys. */
export function* queryHistoryInSteps(state: State, { before, key, limit }: HistoryQuery): Steps<HistoryResult> {
  const { revision } = state.counters;
  const span = key === null ? everyKey : spanOf({ key, end: null });
  const oldest = oldestOf(state, span);
  const node = key === null ? undefined : state.keys.get(span.low);
  const { more, versions } = pageOf(node, oldest, before ?? revision + 1, limit === 0 ? limits.maxListEntries : limit);
  const changes: KeyChange[] = [];
  for (const version of versions) {
    changes.push(changeOf(state, node as KeyNode, version, version.revision >= oldest));
    if (changes.length % changesPerStep === 0) yield;
  }
  return { type: 'history', revision, retention: rulesOf(state), oldest, changes, more };
}

/**
 * Collects the versions of one page before any of them is read: sweeps between the steps move the positions in the
 * index.
 */
function pageOf(
  node: KeyNode | undefined,
  oldest: number,
  before: number,
  limit: number,
): { readonly versions: readonly KeyVersion[]; readonly more: boolean } {
  const versions: KeyVersion[] = [];
  let bytes = 0;
  for (const version of node === undefined ? [] : visible(node, oldest, before)) {
    bytes += overheadBytes + (node?.key.length ?? 0) + version.valueBytes;
    const isFull = versions.length > 0 && bytes > limits.maxRangeBytes;
    if (isFull || versions.length === limit) return { versions, more: true };
    versions.push(version);
  }
  return { versions, more: false };
}

/** Yields, newest first, the changes since `oldest` and the value that was current at `oldest`. */
function* visible(node: KeyNode, oldest: number, before: number): Generator<KeyVersion> {
  const older = node.older ?? [];
  const first = node.latest.revision < before ? older.length : countUpTo(node, before - 1) - 1;
  for (let at = first; at >= 0; at--) {
    const version = older[at] ?? node.latest;
    if (version.revision > oldest) {
      yield version;
      continue;
    }
    const next = at === older.length ? null : (older[at + 1] ?? node.latest);
    const wasThere = next === null || next.revision > oldest;
    if (wasThere && (version.revision === oldest || version.kind === VersionKind.Put)) yield version;
    return;
  }
}

function changeOf(state: State, node: KeyNode, version: KeyVersion, isTold: boolean): KeyChange {
  const isPut = version.kind === VersionKind.Put;
  const entry = isPut ? entryOf(node, version, state.values.of(node, version)) : null;
  const origin = isTold ? originOf(state, version) : null;
  const { author = null, reason = null, wallTimeMs = null } = origin ?? {};
  return { revision: version.revision, entry, author, reason, wallTimeMs };
}

/** The origin is stored in the revision's first record, which may belong to a key with shorter retention. */
function originOf({ counters, pinned, retention, values }: State, { revision }: KeyVersion): RevisionOrigin | null {
  const known = pinned.find(revision);
  if (known !== undefined) return known.origin;
  const record = values.stored(revision, 0);
  if (record === null) return null;
  const { key, origin } = record;
  // The result must not depend on whether this member has swept the record.
  return revision >= counters.compacted || isKeptLonger(retention, key) ? origin : null;
}
