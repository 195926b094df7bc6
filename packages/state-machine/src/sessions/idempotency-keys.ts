// Deduplicates commands that have no session. The response for each idempotency key is cached for
// `limits.idempotencyTtlMs`.

import { type FairShare, FlowShare, toLatin1 } from '@conclave/formats';
import { boolean, int32, latin1, struct, uint } from '@conclave/formats/fields';
import {
  type Command,
  decodeOperation,
  type Flow,
  type Identity,
  isEmergencyWrite,
  limits,
  type Operation,
  ProtocolError,
} from '@conclave/protocol';
import { principalOf } from '../access/checks.ts';
import { isHostAdmin } from '../access/host-admin.ts';
import { checkShare, reservedIdempotencyKeys, unknownFlow } from '../bounds.ts';
import type { ChangeTracker } from '../checkpoint/change-tracker.ts';
import { defineTable, type StoredRecord, type Table } from '../checkpoint/table.ts';
import type { Counters } from '../counters.ts';
import { type Hash64, hashInto } from '../encoding/hash.ts';
import { flow as flowField } from '../encoding/record.ts';
import type { Response } from '../errors.ts';
import { itemBytes } from '../item-bytes.ts';
import { type CachedResponse, cachedResponse, prepareForKey, replayResponse } from './cached-response.ts';

type KeyIdentity = Extract<Identity, { by: 'key' }>;
type Sender = Pick<Command, 'author' | 'emergency' | 'flow' | 'rulesIndex'>;

/** The cached response to a command with an idempotency key. */
interface IdempotencyRecord extends StoredRecord {
  readonly table: 'idempotency';
  /** The idempotency key as a Latin-1 string. */
  readonly key: string;
  /** Log index of the command. Keys expire in this order. */
  readonly order: number;
  readonly expiresAtMs: number;
  /** Hash of the operation and its author. */
  readonly fingerprint: Hash64;
  /** The client whose quota the record counts against. */
  readonly flow: Flow;
  /** Whether the record uses the quota reserved for operator commands. */
  readonly isReserved: boolean;
  readonly cached: CachedResponse;
}

/** The parts of the state that deduplication by key uses. */
interface IdempotencyState {
  readonly idempotencyKeys: IdempotencyKeys;
  readonly counters: Counters;
  readonly tracker: ChangeTracker;
}

export const idempotencyTable: Table<IdempotencyState> = defineTable({
  name: 'idempotency',
  prefix: 0x07,
  fields: struct({
    key: latin1,
    order: uint,
    expiresAtMs: uint,
    fingerprint: struct({ high: int32, low: int32 }),
    flow: flowField,
    isReserved: boolean,
    cached: cachedResponse,
  }),
  key: ({ key }) => [key],
  load: (_state, row): IdempotencyRecord => ({ table: 'idempotency', checksum: null, ...row }),
  restore: ({ idempotencyKeys }, records) => {
    for (const record of records.toSorted((a, b) => a.order - b.order)) idempotencyKeys.add(record);
  },
});

/** Operator commands have a reserved quota, so that they still work when clients have filled the table. */
const administrative: ReadonlySet<Operation['type']> = new Set<Operation['type']>([
  'lockRevoke',
  'leaseRevoke',
  'sessionClose',
  'compact',
  'memberAdd',
  'memberUpdate',
  'memberRole',
  'clusterSet',
  'clusterLevel',
  'retentionSet',
  'rulesSet',
  'quotaSet',
  'namespaceSet',
]);

/** The idempotency records, with their expiry order and per-client quotas. */
export class IdempotencyKeys {
  readonly #byKey = new Map<string, IdempotencyRecord>();
  /**
   * Records in expiry order, starting at `#start`. Iterating the map instead would have to skip its deleted slots on
   * every command.
   */
  #queue: IdempotencyRecord[] = [];
  #start = 0;
  readonly #shared = new FlowShare(limits.maxIdempotencyKeys);
  readonly #reserved = new FlowShare(reservedIdempotencyKeys);
  readonly #memory: FairShare;

  /** Each record is charged to its client in `memory`. */
  constructor(memory: FairShare) {
    this.#memory = memory;
  }

  get(key: string): IdempotencyRecord | undefined {
    return this.#byKey.get(key);
  }

  /** Returns whether a new key must use the reserved quota. Throws LIMIT_EXCEEDED if no quota has room. */
  needsReserved(sender: Sender, operation: Uint8Array): boolean {
    const flow = sender.flow ?? unknownFlow;
    if (this.#shared.hasRoom(flow)) return false;
    // An intruder with the admin role can fill the reserved quota too.
    if (isHostAdmin(principalOf(sender))) return true;
    const decoded = decodeOperation(operation);
    const isAdministrative = administrative.has(decoded.type) || isEmergencyWrite(sender.emergency, decoded);
    checkShare(isAdministrative ? this.#reserved : this.#shared, flow, 'idempotency keys');
    return true;
  }

  /** Adds a key that expires after all others. */
  add(record: IdempotencyRecord): void {
    this.#byKey.set(record.key, record);
    this.#queue.push(record);
    this.#sharesOf(record).take(record.flow);
    this.#memory.take(record.flow.client, bytesOf(record));
  }

  remove(record: IdempotencyRecord): void {
    this.#byKey.delete(record.key);
    this.#sharesOf(record).release(record.flow);
    this.#memory.release(record.flow.client, bytesOf(record));
  }

  /** Removes and returns the oldest expired record, or returns `null`. */
  takeExpired(clusterTimeMs: number): IdempotencyRecord | null {
    for (;;) {
      const oldest = this.#queue[this.#start];
      if (oldest === undefined || oldest.expiresAtMs > clusterTimeMs) return null;
      this.#start += 1;
      if (this.#start * 2 > this.#queue.length) {
        this.#queue = this.#queue.slice(this.#start);
        this.#start = 0;
      }
      // The key may have been reused since this record expired.
      if (this.#byKey.get(oldest.key) !== oldest) continue;
      this.remove(oldest);
      return oldest;
    }
  }

  #sharesOf({ isReserved }: IdempotencyRecord): FlowShare {
    return isReserved ? this.#reserved : this.#shared;
  }
}

function bytesOf({ cached, flow, key }: IdempotencyRecord): number {
  return itemBytes.response + key.length + flow.client.length + (cached.form === 'bytes' ? cached.bytes.length : 0);
}

/**
 * Returns the cached response, or `null` if the key is new or has expired. Throws INVALID_ARGUMENT if the key was used
 * for another operation or by another author, so that the response does not leak.
 */
export function findDuplicateByKey(
  state: IdempotencyState,
  { key }: KeyIdentity,
  sender: Sender,
  operation: Uint8Array,
): Response | null {
  const { clusterTimeMs, revision } = state.counters;
  const record = state.idempotencyKeys.get(scopedKey(sender, key));
  if (record === undefined || record.expiresAtMs <= clusterTimeMs) {
    // Check the quota before executing. Evicting an unexpired key instead would break deduplication.
    state.idempotencyKeys.needsReserved(sender, operation);
    return null;
  }
  const { high, low } = fingerprintOf(sender, operation);
  if (high === record.fingerprint.high && low === record.fingerprint.low)
    return replayResponse(record.cached, null, revision);
  throw new ProtocolError(
    'INVALID_ARGUMENT',
    'the idempotency key was used before, for another operation or by another author; use a new key for each operation',
  );
}

export function cacheResponseByKey(
  state: IdempotencyState,
  identity: KeyIdentity,
  sender: Sender,
  operation: Uint8Array,
  order: number,
  response: Response,
): void {
  const { counters, idempotencyKeys, tracker } = state;
  const key = scopedKey(sender, identity.key);
  const expired = idempotencyKeys.get(key);
  if (expired !== undefined) {
    idempotencyKeys.remove(expired);
    tracker.markDeleted(expired);
  }
  const record: IdempotencyRecord = {
    table: 'idempotency',
    checksum: null,
    key,
    order,
    expiresAtMs: counters.clusterTimeMs + limits.idempotencyTtlMs,
    fingerprint: fingerprintOf(sender, operation),
    flow: sender.flow ?? unknownFlow,
    isReserved: idempotencyKeys.needsReserved(sender, operation),
    cached: prepareForKey(response, counters.revision),
  };
  idempotencyKeys.add(record);
  tracker.markDirty(record);
}

/** Evicts up to `maxKeys` expired keys. Every entry with commands calls it once, which spreads out the work. */
export function evictExpired({ idempotencyKeys, tracker }: IdempotencyState, atMs: number, maxKeys: number): void {
  for (let left = maxKeys; left > 0; left--) {
    const expired = idempotencyKeys.takeExpired(atMs);
    if (expired === null) return;
    tracker.markDeleted(expired);
  }
}

/** Each principal has its own keys, and clients without credentials share theirs. */
function scopedKey(sender: Sender, key: Uint8Array): string {
  return `${encodeURIComponent(principalOf(sender) ?? '')}/${toLatin1(key)}`;
}

/** Hashes the operation and its author. A retry always has the same bytes. */
function fingerprintOf({ author }: Sender, operation: Uint8Array): Hash64 {
  const hash: Hash64 = { high: 0, low: 0 };
  hashInto(hash, operation, 0, operation.length);
  if (author === null) return hash;
  const units = new Uint8Array(author.length * 2);
  for (let i = 0; i < author.length; i++) {
    const unit = author.charCodeAt(i);
    units[i * 2] = unit >>> 8;
    units[i * 2 + 1] = unit;
  }
  hashInto(hash, units, 0, units.length);
  return hash;
}
