// Every key change goes through `writeKey` or `deleteKey`. Neither can reject a command, so callers check limits first.
import { type DeleteCause, type LeaseId, limits } from '@conclave/protocol';
import type { ApplyContext } from '../apply-context.ts';
import { overheadBytes } from '../bounds.ts';
import { isReserved } from '../encoding/key-bytes.ts';
import { invariant } from '../errors.ts';
import { KeyNode, KeyVersion, kindOfCause, liveVersion, pushVersion, VersionKind } from '../mvcc/key-version.ts';
import type { State } from '../state.ts';

/**
 * Adds a version to a key. `existingNode` is the key's index node, if it has one. `recreate` resets the create
 * revision and the version counter.
 */
export function writeKey(
  state: State,
  context: ApplyContext,
  key: string,
  existingNode: KeyNode | undefined,
  value: Uint8Array,
  lease: LeaseId,
  recreate: boolean,
): void {
  const previous = existingNode === undefined ? null : liveVersion(existingNode);
  const isUpdate = previous !== null && !recreate;
  const version = new KeyVersion(
    context.revision,
    context.changes.length,
    VersionKind.Put,
    isUpdate ? previous.create : context.revision,
    isUpdate ? previous.version + 1 : 1,
    lease,
    value.length,
    value,
  );
  const node = existingNode ?? new KeyNode(key, version);
  if (existingNode === undefined) {
    state.keys.insert(node);
  } else {
    if (previous !== null) detachFromLease(state, node, previous);
    appendVersion(node, version);
    if (previous === null) state.keys.markLive(key);
  }
  attachToLease(state, node, version);
  state.timeline.append(context.revision, node);
  context.addChange({ node, version, previous });
  assertChangeLimit(context);
}

export function deleteKey(state: State, context: ApplyContext, node: KeyNode, cause: DeleteCause): void {
  const previous = liveVersion(node);
  invariant(previous !== null, 'cannot delete a key that does not exist');
  const version = new KeyVersion(context.revision, context.changes.length, kindOfCause(cause), 0, 0, 0, 0, null);
  detachFromLease(state, node, previous);
  appendVersion(node, version);
  state.keys.markDeleted(node.key);
  state.timeline.append(context.revision, node);
  context.addChange({ node, version, previous });
  assertChangeLimit(context);
}

/** Returns the size of an event, as counted against `limits.maxEventBytesPerEntry`. */
export function eventBytes(keyBytes: number, valueBytes: number, previousBytes: number): number {
  return overheadBytes + keyBytes + valueBytes + previousBytes;
}

/** Returns the size of the event that deleting this version would produce. */
export function deletionBytes(node: KeyNode, version: KeyVersion): number {
  return eventBytes(node.key.length, 0, version.valueBytes);
}

/** The lease can be missing during loading, because old versions may refer to leases that have ended. */
export function attachToLease(state: State, node: KeyNode, version: KeyVersion): void {
  if (version.lease === 0 || isReserved(node.key)) return;
  const lease = state.leases.get(version.lease);
  if (lease === undefined) return;
  lease.keys.add(node);
  lease.keyEventBytes += deletionBytes(node, version);
}

export function detachFromLease(state: State, node: KeyNode, version: KeyVersion): void {
  if (version.lease === 0 || isReserved(node.key)) return;
  const lease = state.leases.get(version.lease);
  if (lease === undefined || !lease.keys.delete(node)) return;
  lease.keyEventBytes -= deletionBytes(node, version);
}

function appendVersion(node: KeyNode, version: KeyVersion): void {
  invariant(node.latest.revision < version.revision, 'key was written twice in one revision');
  pushVersion(node, version);
}

function assertChangeLimit(context: ApplyContext): void {
  invariant(context.changes.length <= limits.maxChangesPerEntry, 'entry exceeded maxChangesPerEntry');
}
