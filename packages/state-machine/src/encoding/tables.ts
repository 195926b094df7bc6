// Record keys and stored enum values (docs/internals/state-format.md). A key is a table byte followed by big-endian
// numbers, so byte order equals numeric order. Tables load in this order, and leases must precede the records that
// refer to them.
import type { HoldEnd, LockClaim, MemberDescription } from '@conclave/protocol';
import { fromLatin1 } from './key-bytes.ts';

export const tables = {
  counters: 0x01,
  leases: 0x02,
  historyDigest: 0x03,
  requests: 0x04,
  past: 0x05,
  responses: 0x06,
  idempotency: 0x07,
  cluster: 0x08,
  members: 0x09,
  retention: 0x0a,
  rules: 0x0b,
  prefixQuotas: 0x0c,
  principalQuotas: 0x0d,
  // The bulk of the data comes last, so that LevelDB does not rewrite it along with the small, busy tables.
  removedSlots: 0xf0,
  historyBlocks: 0xf1,
} as const;

/** One write in a checkpoint. A `null` value deletes the record. */
export interface Change {
  readonly key: Uint8Array;
  readonly value: Uint8Array | null;
  /** Size of the history block that this write deletes or replaces. The store uses it to reclaim disk space. */
  readonly freedBytes?: number;
}

/** First byte of every record's value. */
export const recordFormat = 1;

/** Checkpoint bookkeeping for a state object that is stored as one record. */
export interface StoredRecord {
  /** The two halves of the checksum from the last time the record was encoded. */
  high: number;
  low: number;
  /** Whether the record has been encoded or loaded, and so is part of the digest. */
  stored: boolean;
}

const high32 = 0x1_0000_0000;

export const countersKey: Uint8Array = Uint8Array.of(tables.counters);

export const clusterKey: Uint8Array = Uint8Array.of(tables.cluster);

export const rulesKey: Uint8Array = Uint8Array.of(tables.rules);

export const retentionKey: Uint8Array = Uint8Array.of(tables.retention);

export const historyDigestKey: Uint8Array = Uint8Array.of(tables.historyDigest);

export function removedSlotsKey(group: number): Uint8Array {
  return numberKey(tables.removedSlots, group);
}

export function blockKey(block: number): Uint8Array {
  return numberKey(tables.historyBlocks, block);
}

export function leaseKey(lease: number): Uint8Array {
  return numberKey(tables.leases, lease);
}

export function memberKey(member: number): Uint8Array {
  const key = new Uint8Array(5);
  key[0] = tables.members;
  put32(key, 1, member);
  return key;
}

export function requestKey(session: number, sequence: number): Uint8Array {
  return pairKey(tables.requests, session, sequence);
}

export function responseKey(session: number, sequence: number): Uint8Array {
  return pairKey(tables.responses, session, sequence);
}

/** `name` is the result of `lockKey`. */
export function pastKey(name: string): Uint8Array {
  return namedKey(tables.past, name);
}

export function idempotencyKey(name: string): Uint8Array {
  return namedKey(tables.idempotency, name);
}

export function read64(key: Uint8Array, offset: number): number {
  return read32(key, offset) * high32 + read32(key, offset + 4);
}

export function read32(key: Uint8Array, offset: number): number {
  return ((key[offset]! << 24) | (key[offset + 1]! << 16) | (key[offset + 2]! << 8) | key[offset + 3]!) >>> 0;
}

function numberKey(table: number, number: number): Uint8Array {
  const key = new Uint8Array(9);
  key[0] = table;
  put64(key, 1, number);
  return key;
}

function pairKey(table: number, first: number, second: number): Uint8Array {
  const key = new Uint8Array(17);
  key[0] = table;
  put64(key, 1, first);
  put64(key, 9, second);
  return key;
}

function namedKey(table: number, name: string): Uint8Array {
  const key = new Uint8Array(1 + name.length);
  key[0] = table;
  key.set(fromLatin1(name), 1);
  return key;
}

export function put64(key: Uint8Array, offset: number, value: number): void {
  put32(key, offset, Math.floor(value / high32));
  put32(key, offset + 4, value >>> 0);
}

export function put32(key: Uint8Array, offset: number, value: number): void {
  key[offset] = value >>> 24;
  key[offset + 1] = value >>> 16;
  key[offset + 2] = value >>> 8;
  key[offset + 3] = value;
}

type Mode = LockClaim['mode'];

/** Stored on disk. Never renumber. */
export const modeNumbers: Readonly<Record<Mode, number>> = { exclusive: 0, shared: 1, permits: 2 };

/** Stored instead of the mode for a shared hold with a pending upgrade. */
export const upgradingNumber = 3;

export function decodeMode(number: number): Mode | undefined {
  return (['exclusive', 'shared', 'permits'] as const).find((mode) => modeNumbers[mode] === number);
}

/** Stored on disk. Never renumber. */
export const endNumbers: Readonly<Record<HoldEnd, number>> = {
  released: 0,
  revoked: 1,
  expired: 2,
  closed: 3,
  sessionRevoked: 4,
};

export function decodeHoldEnd(number: number): HoldEnd | undefined {
  return (['released', 'revoked', 'expired', 'closed', 'sessionRevoked'] as const).find(
    (end) => endNumbers[end] === number,
  );
}

type Role = MemberDescription['role'];

/** Stored on disk. Never renumber. */
export const roleNumbers: Readonly<Record<Role, number>> = { learner: 0, voter: 1, removed: 2 };

export function decodeRole(number: number): Role | undefined {
  return (['learner', 'voter', 'removed'] as const).find((role) => roleNumbers[role] === number);
}
