// The state machine never runs a validator, because validators can be slow and differ between releases. It only
// requires that a write to a managed document, a policy or a release carries a verdict that is still current.

import { configKeys, fromLatin1, toLatin1 } from '@conclave/formats';
import {
  type Delete,
  fromErrorBody,
  type KeyRange,
  type KeyValue,
  limits,
  type Operation,
  ProtocolError,
  type Put,
  printable,
  type Review,
} from '@conclave/protocol';
import { maxReviewedBytes } from '../bounds.ts';
import { afterLastKey, prefixEnd, type Span, spanOf } from '../encoding/key-bytes.ts';
import { tooLarge } from '../errors.ts';
import type { Version } from '../mvcc/version.ts';
import type { VersionStore } from '../mvcc/version-store.ts';
import type { State } from '../state.ts';
import { evaluateCompares } from './operations.ts';

/** Everything that the review of an operation depends on, apart from its caller. */
export interface ReviewSubject {
  readonly basis: Review['basis'];
  /** The writes of the branch that runs. */
  readonly writes: readonly (Put | Delete)[];
  /** The stored policies and releases of the affected documents, and each document whose records are written. */
  readonly stored: readonly KeyValue[];
}

type Scope = Omit<ReviewSubject, 'stored'> & { readonly versions: readonly Version[] };

const recordPrefixes = [configKeys.policy, configKeys.release];
const marker = fromLatin1(configKeys.document);
/** `conclave/`, which all records start with. */
const recordRoot = fromLatin1(configKeys.policy.slice(0, configKeys.policy.indexOf('/') + 1));

/**
 * Returns `null` if the operation needs no review, and otherwise whether `review` is current. Throws the refusal of a
 * current review.
 */
export function checkReview(state: State, operation: Operation, review: Review | null): 'needed' | 'passed' | null {
  const scope = scopeOf(state, operation);
  if (scope === null) return null;
  if (review?.basis.join() !== scope.basis.join()) return 'needed';
  if (review.refusal !== null) throw fromErrorBody(review.refusal);
  return 'passed';
}

/** Returns `null` if the operation needs no review. Throws `ProtocolError` if it is refused without one. */
export function reviewSubject(state: State, operation: Operation): ReviewSubject | null {
  const scope = scopeOf(state, operation);
  if (scope === null) return null;
  return { basis: scope.basis, writes: scope.writes, stored: scope.versions.map((item) => state.keys.entry(item)) };
}

/** Returns the writes that an operation would make, or none if it needs no review. */
export function reviewedWrites(state: State, operation: Operation): ReviewSubject['writes'] {
  return scopeOf(state, operation)?.writes ?? [];
}

function scopeOf(state: State, operation: Operation): Scope | null {
  if (operation.type !== 'txn') return mayNeedReview(operation) ? scopeOfWrites(state.keys, 0, [operation]) : null;
  if (!operation.then.some(mayNeedReview) && !operation.else.some(mayNeedReview)) return null;
  const succeeded = evaluateCompares(state, operation.compares);
  const writes = (succeeded ? operation.then : operation.else).filter((step) => step.type !== 'range');
  return scopeOfWrites(state.keys, succeeded ? 0 : 1, writes);
}

/** Rules out most writes without a lookup. */
function mayNeedReview(operation: Operation): operation is Put | Delete {
  if (operation.type === 'put') return mayBeManaged(operation.key);
  return operation.type === 'delete' && (operation.range.end !== null || mayBeManaged(operation.range.key));
}

/** Returns false for most keys that are neither a managed document nor one of its records. */
export function mayBeManaged(key: Uint8Array): boolean {
  const first = marker[0];
  const last = key.length - marker.length;
  for (let offset = 0; offset <= last; offset++) if (key[offset] === first && hasAt(key, offset, marker)) return true;
  return hasAt(key, 0, recordRoot);
}

function hasAt(key: Uint8Array, offset: number, part: Uint8Array): boolean {
  for (let i = 0; i < part.length; i++) if (key[offset + i] !== part[i]) return false;
  return true;
}

function scopeOfWrites(keys: VersionStore, branch: number, writes: readonly (Put | Delete)[]): Scope | null {
  const get = (key: string): Version | null => keys.get(fromLatin1(key));
  /** The affected documents, and whether one of their records is written. */
  const documents = new Map<string, boolean>();
  for (const write of writes) {
    if (write.type === 'delete' && write.range.end !== null) {
      checkRange(keys, write.range);
      continue;
    }
    const key = toLatin1(write.type === 'put' ? write.key : write.range.key);
    const prefix = recordPrefixes.find((item) => key.startsWith(item));
    if (prefix !== undefined) documents.set(key.slice(prefix.length), true);
    else if (!documents.has(key) && get(configKeys.policy + key) !== null) documents.set(key, false);
  }
  if (documents.size === 0) return null;
  if (documents.size > limits.maxManagedDocuments)
    throw tooLarge(`writes ${documents.size} managed documents`, limits.maxManagedDocuments);
  // A plain write does not depend on the old value, so concurrent writers do not outdate each other's reviews.
  const versions = [...documents]
    .flatMap(([key, writesRecord]) => [...recordPrefixes.map((prefix) => prefix + key), ...(writesRecord ? [key] : [])])
    .flatMap((key) => get(key) ?? []);
  const bytes = versions.reduce((sum, version) => sum + keys.valueBytes(version), 0);
  // The error omits the total, because the writer may not be allowed to read these keys.
  if (bytes > maxReviewedBytes) throw tooLarge('needs a review of too many bytes', maxReviewedBytes);
  return { basis: [branch, ...versions.map((version) => keys.revision(version))], writes, versions };
}

/** Throws POLICY_VIOLATION if a range contains a managed document, a policy or a release. */
function checkRange(keys: VersionStore, range: KeyRange): void {
  const { high, low } = spanOf(range);
  const { policy } = configKeys;
  const policies = { low: policy + low, high: high === afterLastKey ? prefixEnd(policy) : policy + high };
  const records = recordPrefixes.map((prefix) => {
    const end = prefixEnd(prefix);
    return firstKey(keys, { low: low > prefix ? low : prefix, high: high < end ? high : end });
  });
  const found = firstKey(keys, policies)?.slice(policy.length) ?? records.find((key) => key !== null);
  if (found === undefined) return;
  const key = printable(fromLatin1(found));
  const message = `the range contains ${key}, and managed configuration can only be deleted key by key`;
  throw new ProtocolError('POLICY_VIOLATION', message, 'not-applied', { rule: 'range-delete', key });
}

function firstKey(keys: VersionStore, span: Span): string | null {
  let key: string | null = null;
  if (span.low >= span.high || keys.count(span) === 0) return key;
  keys.scan(span, (version) => {
    key = keys.key(version);
    return false;
  });
  return key;
}
