// Turns the writes of a command into the state of each affected document before and after it.

import type { Policy } from '@conclave/config';
import { policyKey, type ReleaseRecord, releaseKey, supersedes } from '@conclave/config/internal';
import { configKeys, toExactText } from '@conclave/formats';
import type { ReviewRequest } from '@conclave/member';
import { type KeyValue, limits, type Put, printable } from '@conclave/protocol';
import { parsePolicyLazily, parseRelease } from './record-shapes.ts';
import { violation } from './violation.ts';

/** One key. A missing value is `null`. */
export interface Change<Value> {
  readonly before: Value | null;
  readonly after: Value | null;
  readonly isWritten: boolean;
  /** The `modRevision` before the command, or 0. */
  readonly revision: number;
  /** Size and lease after the command. */
  readonly bytes: number;
  readonly hasLease: boolean;
}

export interface DocumentChanges {
  readonly key: string;
  /** `before` is known only if the policy or the release is written. */
  readonly document: Change<Uint8Array>;
  readonly policy: Change<Policy>;
  readonly release: Change<ReleaseRecord>;
  /** The open release whose record a rollback overwrites. `release.before` then leaves it out. */
  readonly superseded?: ReleaseRecord;
}

const recordPrefixes = [configKeys.policy, configKeys.release];
const encoder = new TextEncoder();

/** Leaves room for the longest key of an instance's report. */
const maxDocumentKeyBytes = limits.maxKeyBytes - 256;

/**
 * Returns the affected documents by their keys. `authorize` is called for each document whose records are written,
 * before anything about it can show in an error. Throws POLICY_VIOLATION for a malformed key or record.
 */
export async function changesOf(
  { inTurn, isEmergency, stored, writes, writtenValue }: ReviewRequest,
  authorize: (key: Uint8Array) => void,
): Promise<ReadonlyMap<string, DocumentChanges>> {
  const entries = new Map(stored.map((entry) => [toExactText(entry.key), entry]));
  const written = new Map<string, Put | null>();
  const keys = new Set<string>();
  for (const write of writes) {
    if (write.type === 'delete' && write.range.end !== null) {
      const message = 'a transaction that changes managed configuration must not delete a range';
      throw violation('range-delete', printable(write.range.key), message);
    }
    const bytes = write.type === 'put' ? write.key : write.range.key;
    const key = toExactText(bytes);
    const prefix = recordPrefixes.find((item) => printable(bytes).startsWith(item));
    if (prefix !== undefined) {
      authorize(bytes.subarray(prefix.length));
      if (write.type === 'put') checkDocumentKey(bytes.subarray(prefix.length));
      if (key !== null) keys.add(key.slice(prefix.length));
    } else if (key !== null && entries.has(policyKey(key))) keys.add(key);
    if (key !== null) written.set(key, write.type === 'put' ? write : null);
  }
  const change = <Value>(key: string, parse: Parse<Value>): Change<Value> =>
    changeOf(entries.get(key) ?? null, written.get(key), parse);
  const describe = (key: string): DocumentChanges => ({
    key,
    document: change(key, (bytes) => bytes),
    policy: change(policyKey(key), (bytes) => parsePolicyLazily(key, bytes)),
    release: change(releaseKey(key), (bytes) => parseRelease(key, bytes)),
  });
  const resolve = (changes: DocumentChanges): DocumentChanges =>
    withLiveRelease(isEmergency ? withoutSuperseded(changes) : changes, writtenValue);
  const documents = new Map<string, DocumentChanges>();
  // A small write can make the member parse megabytes of stored records.
  for (const key of keys) documents.set(key, await inTurn(() => resolve(describe(key))));
  return documents;
}

/** Lets a rollback be reviewed as if the open release had already ended. */
function withoutSuperseded(changes: DocumentChanges): DocumentChanges {
  const { after, before, isWritten } = changes.release;
  if (!isWritten || before === null || !supersedes(before, after)) return changes;
  return { ...changes, superseded: before, release: { ...changes.release, before: null } };
}

/**
 * A release that never completed has overwritten the record of the live one. For a write that undoes the live one, this
 * puts that record back as `release.before`, so that all rules of an ordinary undo apply.
 */
function withLiveRelease(changes: DocumentChanges, writtenValue: ReviewRequest['writtenValue']): DocumentChanges {
  const { document, key, release, superseded } = changes;
  if (!document.isWritten || !release.isWritten) return changes;
  const hasEnded = superseded !== undefined || release.before?.state === 'rolled-back';
  if (!hasEnded || release.after?.state !== 'rolled-back') return changes;
  const bytes = writtenValue(bytesOf(releaseKey(key)), document.revision);
  const live = bytes && parseRelease(key, bytes);
  // Comparing the texts here also keeps the review from holding more than the write has paid for.
  if (live?.state !== 'completed' || live.text !== documentText(document.after)) return changes;
  return { ...changes, release: { ...release, before: live, revision: document.revision } };
}

type Parse<Value> = (bytes: Uint8Array) => Value;

/** `write` is `null` for a delete, and `undefined` if the command leaves the key alone. */
function changeOf<Value>(entry: KeyValue | null, write: Put | null | undefined, parse: Parse<Value>): Change<Value> {
  let before: Value | null = null;
  try {
    if (entry?.value) before = parse(entry.value);
  } catch (error) {
    // A record that never had a review may be malformed. It blocks its document until it is replaced or deleted.
    if (write === undefined) throw error;
  }
  const result = write === undefined ? entry : write;
  return {
    before,
    after: write === undefined ? before : write && parse(write.value),
    isWritten: write !== undefined,
    revision: entry?.modRevision ?? 0,
    bytes: result?.value?.length ?? 0,
    hasLease: (result?.lease ?? null) !== null,
  };
}

function checkDocumentKey(bytes: Uint8Array): void {
  const key = toExactText(bytes) ?? '';
  const isReserved = key.startsWith('conclave/') || key.startsWith('\0');
  if (key.includes(configKeys.document) && !key.includes('@') && !isReserved && bytes.length <= maxDocumentKeyBytes)
    return;
  const expected = `at most ${maxDocumentKeyBytes} bytes of UTF-8 with config/, without @ and outside conclave/`;
  const shown = printable(bytes);
  throw violation('record', shown, `the key of a managed document must be ${expected}, got "${shown}"`);
}

export function bytesOf(text: string): Uint8Array {
  return encoder.encode(text);
}

/** Returns `null` for a missing document. */
export function documentText(bytes: Uint8Array | null): string | null {
  return bytes === null ? null : toExactText(bytes);
}
