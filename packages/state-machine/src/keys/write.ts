// Every key change goes through `writeKey` or `deleteKey`. Neither can reject a command, so callers check limits first.

import { fromLatin1 } from '@conclave/formats';
import type { LeaseId } from '@conclave/protocol';
import type { ApplyContext } from '../apply-context.ts';
import { deletionOverheadBytes } from '../bounds.ts';
import { isReserved } from '../encoding/key-bytes.ts';
import type { DeletionKind, Version, VersionFields } from '../mvcc/version.ts';
import { keyGrowth } from '../quotas/prefix-quotas.ts';
import type { Lease } from '../sessions/lease.ts';
import type { State } from '../state.ts';
import { countChange } from './retention.ts';

const noValue = new Uint8Array(0);

/**
 * Puts a value. `current` is the result of `state.keys.get(key)`. `recreate` resets the create revision and the version
 * counter.
 */
export function writeKey(
  state: State,
  context: ApplyContext,
  key: Uint8Array,
  current: Version | null,
  value: VersionFields['value'],
  lease: LeaseId,
  recreate: boolean,
): void {
  const isUpdate = current !== null && !recreate;
  const createRevision = isUpdate ? state.keys.createRevision(current) : context.revision;
  const putCount = isUpdate ? state.keys.putCount(current) + 1 : 1;
  change(state, context, current, { kind: 'put', key, value, createRevision, putCount, lease });
}

/** Deletes the key whose current put is `current`. */
export function deleteKey(state: State, context: ApplyContext, current: Version, cause: DeletionKind): void {
  const key = fromLatin1(state.keys.key(current));
  change(state, context, current, { kind: cause, key, value: noValue, createRevision: 0, putCount: 0, lease: 0 });
}

function change(state: State, context: ApplyContext, current: Version | null, fields: VersionFields): void {
  if (current !== null) detachFromLease(state, current);
  const version = state.keys.append(context, fields, current);
  attachToLease(state, version);
  context.addChange({ version, value: fields.value });
  countChange(state, version, current);
  const { keys, prefixQuotas } = state;
  if (prefixQuotas.isEmpty) return;
  prefixQuotas.record(keyGrowth(keys, keys.key(version), current, fields.kind === 'put' ? fields.value : null));
}

/** Returns the size of the event for deleting a key, as counted against `limits.maxEventBytesPerEntry`. */
export function deletionBytes(key: string | Uint8Array): number {
  return deletionOverheadBytes + key.length;
}

/** Adds a key's latest version to its lease, if it has one. */
export function attachToLease(state: State, version: Version): void {
  const lease = leaseOf(state, version);
  if (lease === undefined) return;
  lease.keys.add(version);
  lease.keyEventBytes += deletionBytes(state.keys.key(version));
}

function detachFromLease(state: State, version: Version): void {
  const lease = leaseOf(state, version);
  if (lease === undefined) return;
  lease.keys.delete(version);
  lease.keyEventBytes -= deletionBytes(state.keys.key(version));
}

/** An election key names its leader's session, but it belongs to the hold. */
function leaseOf({ keys, leases }: State, version: Version): Lease | undefined {
  const id = keys.lease(version);
  return id === 0 || isReserved(keys.key(version)) ? undefined : leases.get(id);
}
