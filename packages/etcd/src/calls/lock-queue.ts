// The algorithm of Go's `concurrency` package, which etcd's Lock and Election services run for their clients.
//
// Each contender puts the key `NAME/LEASE`. The key with the lowest create revision holds the lock. Every other
// contender watches the key just ahead of it, so a release wakes one of them.
import {
  type Compare,
  type KeyRange,
  type KeyValue,
  type LeaseId,
  limits,
  type Put,
  type Revision,
  rangeQuery,
} from '@conclave/protocol';
import type { Call } from '../call.ts';
import { codes, errors, StatusError, toStatus } from '../status.ts';
import { noBytes, oneKey, toKeyRange } from './keys.ts';
import { fromEtcdLease, toEtcdLease } from './lease-id.ts';

export interface LockRequest {
  readonly name: Uint8Array;
  readonly lease: number;
}

interface Holder {
  readonly key: Uint8Array;
  readonly createRevision: Revision;
  /** The ID that etcd clients see. */
  readonly lease: number;
  /** A revision at which it held the lock. */
  readonly revision: Revision;
}

interface Place {
  readonly own: KeyValue | null;
  readonly ahead: KeyValue | null;
  /** The revision that was read. */
  readonly revision: Revision;
}

/** TTL of the lease that a request without one gets, as in etcd. Nobody renews it. */
const defaultTtlMs = 60_000;

const keysOnly = { keysOnly: true } as const;
const sessionExpired = new StatusError(codes.unknown, 'mutex: session is expired');
/** etcd's Lock and Election services pass on the text of an error, but not its code. */
const leaseNotFound = new StatusError(codes.unknown, errors.leaseNotFound.message);

export const isCreatedAt = (key: Uint8Array, operand: Revision): Compare => ({
  target: 'create',
  key,
  relation: '=',
  operand,
});

/** A name that is too long for a key is cut, so that the copies below stay small. */
const append = (name: Uint8Array, suffix: string): Uint8Array =>
  Buffer.concat([name.subarray(0, limits.maxKeyBytes + 1), Buffer.from(suffix)]);

/** Memory of a waiting call: its suspended functions, and copies of the name in keys, ranges and requests. */
export const waitingBytes = (name: Uint8Array): number => 4_096 + 7 * Math.min(name.length, limits.maxKeyBytes);

export const queueOf = (name: Uint8Array): KeyRange => toKeyRange(append(name, '/'), append(name, '0'));

/** Removes a key from the queue if the compares hold. Returns the current revision. */
export async function leave(call: Call, key: Uint8Array, compares: readonly Compare[]): Promise<Revision> {
  const then = [{ type: 'delete', range: oneKey(key), returnPrevious: false }] as const;
  return (await call.mutate({ type: 'txn', compares, then, else: [] })).revision;
}

/**
 * Joins the queue, and waits until no contender is ahead. A lease that is already in the queue keeps its place, and
 * gets `value` unless that is `null`. A contender that fails or is canceled leaves the queue.
 */
export async function acquire(call: Call, request: LockRequest, value: Uint8Array | null): Promise<Holder> {
  const { cluster } = call;
  call.keep(waitingBytes(request.name));
  const grant = async (): Promise<number> => (await call.mutate({ type: 'leaseGrant', ttlMs: defaultTtlMs })).lease;
  const id = request.lease === 0 ? await grant() : fromEtcdLease(cluster, request.lease);
  if (id === null) throw leaseNotFound;
  const lease = toEtcdLease(cluster, id);
  const queue = queueOf(request.name);
  const key = append(request.name, `/${lease.toString(16)}`);

  // The caller may hold the lock already. Canceling a second request must not release it.
  const { holder } = await findHolder(call, queue);
  const heldSince = holder !== null && Buffer.compare(holder.key, key) === 0 ? holder.createRevision : 0;
  const isNotHeld: Compare = { target: 'create', key, relation: '>', operand: heldSince };
  let createRevision: Revision | null = null;
  const giveUp = (): void => {
    const compares = createRevision === null ? [isNotHeld] : [isNotHeld, isCreatedAt(key, createRevision)];
    // If this fails too, the key stays until its lease ends.
    leave(call, key, compares).catch(() => {});
  };
  call.onAbort(giveUp);
  try {
    createRevision = await join(call, key, id, value);
    for (;;) {
      const { ahead, own, revision } = await locate(call, queue, key, createRevision);
      // A contender whose lease has ended must not take the lock, even if it is free (etcd #11456).
      if (own === null) throw sessionExpired;
      if (ahead === null) return { key, createRevision, lease, revision };
      await call.nextChange([oneKey(ahead.key), oneKey(key)], revision, { events: 'delete' });
    }
  } catch (error) {
    const status = toStatus(error);
    if (createRevision !== null || status === errors.timedOut) giveUp();
    throw status === errors.leaseNotFound ? leaseNotFound : error;
  }
}

/** Returns the contender with the lowest create revision, without its value, and the revision that was read. */
export async function findHolder(
  call: Call,
  queue: KeyRange,
): Promise<{ holder: KeyValue | null; revision: Revision }> {
  const first = { target: 'createRevision', max: Infinity } as const;
  const { entries, revision } = await call.query(rangeQuery(queue, keysOnly), { consistency: 'linearizable', first });
  return { holder: entries[0] ?? null, revision };
}

/** Finds the contender with this key and create revision, and the last one that was created before it. */
async function locate(call: Call, queue: KeyRange, key: Uint8Array, createRevision: Revision): Promise<Place> {
  const newestFirst = rangeQuery(queue, { ...keysOnly, order: 'descending' });
  const earlier = { target: 'createRevision', max: createRevision - 1 } as const;
  const { entries, revision } = await call.query(newestFirst, { consistency: 'linearizable', first: earlier });
  // If the key still exists afterward, it existed at `revision` too.
  const [own] = (await call.query(rangeQuery(oneKey(key), keysOnly), { consistency: 'local' })).entries;
  return { own: own?.createRevision === createRevision ? own : null, ahead: entries[0] ?? null, revision };
}

/** Returns the create revision of the key. */
async function join(call: Call, key: Uint8Array, lease: LeaseId, value: Uint8Array | null): Promise<Revision> {
  const put: Put = { type: 'put', key, value: value ?? noBytes, lease, returnPrevious: false };
  const { createRevision, isOutdated } = await create(call, put, value);
  if (isOutdated)
    await call.mutate({ type: 'txn', compares: [isCreatedAt(key, createRevision)], then: [put], else: [] });
  return createRevision;
}

/** Puts the key unless it exists. Only this function sees its old value, so that a waiting call keeps none. */
async function create(
  call: Call,
  put: Put,
  value: Uint8Array | null,
): Promise<{ createRevision: Revision; isOutdated: boolean }> {
  const { key } = put;
  const { results, revision } = await call.mutate({
    type: 'txn',
    compares: [isCreatedAt(key, 0)],
    then: [put],
    else: [rangeQuery(oneKey(key), { keysOnly: value === null })],
  });
  const existing = results[0]?.type === 'range' ? results[0].entries[0] : undefined;
  const isOutdated = existing !== undefined && value !== null && Buffer.compare(value, existing.value!) !== 0;
  return { createRevision: existing?.createRevision ?? revision, isOutdated };
}
