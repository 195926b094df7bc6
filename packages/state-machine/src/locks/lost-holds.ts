// The holds that have ended without a release, kept to explain incidents. A clean release never touches this table.

import { compareBytes, inFairOrder, toLatin1 } from '@conclave/formats';
import { bytes, latin1, list, nullable, oneOf, struct, text, uint } from '@conclave/formats/fields';
import {
  type LeaseId,
  type LockName,
  type LossExplain,
  type LossExplainResult,
  type LostHold,
  type LostHoldList,
  type LostHoldListResult,
  limits,
} from '@conclave/protocol';
import type { ApplyContext } from '../apply-context.ts';
import { lostHoldBounds } from '../bounds.ts';
import type { ChangeTracker } from '../checkpoint/change-tracker.ts';
import { defineTable, type StoredRecord, type Table } from '../checkpoint/table.ts';
import type { Counters } from '../counters.ts';
import type { PrefixQuotas } from '../quotas/prefix-quotas.ts';
import { type LockRequest, processIn, type Requester } from './lock.ts';

interface LostHoldRecord extends StoredRecord {
  readonly table: 'lostHolds';
  /** Grows with each record. */
  readonly id: number;
  /** The namespace that the first lock was in, or an empty string for the root. */
  readonly namespace: string;
  /** In cluster time. */
  readonly expiresAtMs: number;
  hold: LostHold;
}

/** The records of one namespace. */
class Group {
  /** Oldest first. */
  readonly records: LostHoldRecord[] = [];
  readonly bytesByOwner = new Map<string | null, number>();
  readonly bytesBySession = new Map<LeaseId, number>();
  bytes = 0;

  /**
   * The next record to evict, which belongs to a principal that has the most. It is the oldest of any session that
   * exceeds its share, or else the oldest of all.
   */
  get victim(): LostHoldRecord {
    const { bytesByOwner, bytesBySession } = this;
    const most = Math.max(...bytesByOwner.values());
    const records = this.records.filter(({ hold }) => bytesByOwner.get(hold.owner) === most);
    return records.find(({ hold }) => bytesBySession.get(hold.session)! > lostHoldBounds.sessionBytes) ?? records[0]!;
  }

  charge({ owner, session }: LostHold, added: number): void {
    addTo(this.bytesByOwner, owner, added);
    addTo(this.bytesBySession, session, added);
    this.bytes += added;
  }
}

function addTo<Key>(totals: Map<Key, number>, key: Key, added: number): void {
  const total = (totals.get(key) ?? 0) + added;
  if (total === 0) totals.delete(key);
  else totals.set(key, total);
}

export class LostHolds {
  /** Oldest first. */
  readonly records: LostHoldRecord[] = [];
  bytes = 0;
  readonly #groups = new Map<string, Group>();

  add(record: LostHoldRecord): LostHoldRecord {
    const group = this.#groups.getOrInsertComputed(record.namespace, () => new Group());
    for (const { records } of [this, group]) records.push(record);
    group.charge(record.hold, sizeOf(record));
    this.bytes += sizeOf(record);
    return record;
  }

  remove(record: LostHoldRecord): void {
    const group = this.#groups.get(record.namespace)!;
    for (const { records } of [this, group]) records.splice(records.indexOf(record), 1);
    group.charge(record.hold, -sizeOf(record));
    this.bytes -= sizeOf(record);
    if (group.bytes === 0) this.#groups.delete(record.namespace);
  }

  /** Returns one record that exceeds a bound now that `namespace` has grown, or `null`. */
  findExcess(namespace: string, clusterTimeMs: number): LostHoldRecord | null {
    const [oldest] = this.records;
    if (oldest !== undefined && oldest.expiresAtMs <= clusterTimeMs) return oldest;
    const grown = this.#groups.get(namespace);
    if (grown !== undefined && grown.bytes > lostHoldBounds.namespaceBytes) return grown.victim;
    return this.bytes > lostHoldBounds.totalBytes ? this.#groups.values().reduce(larger).victim : null;
  }
}

/** Breaks ties by age, because the order of the groups differs after a restart. */
function larger(a: Group, b: Group): Group {
  return (a.bytes - b.bytes || b.records[0]!.id - a.records[0]!.id) > 0 ? a : b;
}

function sizeOf({ hold: { by, locks, owner, process, reason } }: Pick<LostHoldRecord, 'hold'>): number {
  let size: number = lostHoldBounds.recordBytes;
  for (const { name } of locks) size += lostHoldBounds.lockBytes + name.length;
  for (const words of [by, owner, process, reason]) size += 2 * (words?.length ?? 0);
  return size;
}

interface LostHoldState {
  readonly lostHolds: LostHolds;
  readonly counters: Counters;
  readonly prefixQuotas: PrefixQuotas;
  readonly tracker: ChangeTracker;
}

const holdFields = struct<LostHold>({
  locks: list(struct<LockName>({ kind: oneOf('lock', 'election', 'semaphore'), name: bytes })),
  fence: uint,
  session: uint,
  owner: nullable(text),
  process: nullable(text),
  sinceWallMs: uint,
  lostWallMs: uint,
  cause: oneOf('expired', 'revoked', 'sessionRevoked', 'exited'),
  by: nullable(text),
  reason: nullable(text),
  explanation: nullable(text),
});

export const lostHoldsTable: Table<LostHoldState> = defineTable({
  name: 'lostHolds',
  prefix: 0x05,
  fields: struct({ id: uint, namespace: latin1, expiresAtMs: uint, hold: holdFields }),
  key: ({ id }) => [id],
  load: ({ lostHolds }, row) => lostHolds.add({ table: 'lostHolds', checksum: null, ...row }),
});

export function recordLostHold(
  { counters: { clusterTimeMs }, lostHolds, prefixQuotas, tracker }: LostHoldState,
  context: ApplyContext,
  request: LockRequest,
  holder: Requester,
  cause: LostHold['cause'],
): void {
  if (++context.lostHolds > lostHoldBounds.perCommand) return;
  const hold: LostHold = {
    locks: request.claims.map(({ lock: { name } }) => ({ kind: name.kind, name: name.name.slice() })),
    fence: request.fence,
    session: holder.id,
    owner: holder.owner,
    process: processIn(holder.session.metadata),
    sinceWallMs: request.sinceWallMs,
    lostWallMs: context.wallTimeMs,
    cause,
    by: cause === 'expired' ? null : context.author,
    reason: cause === 'expired' ? holder.session.cutOff : context.reason,
    explanation: context.loss,
  };
  const firstName = toLatin1(request.lock.name.name);
  const namespace = prefixQuotas.namespaceOf(firstName);
  const id = (lostHolds.records.at(-1)?.id ?? 0) + 1;
  const expiresAtMs = clusterTimeMs + lostHoldBounds.ageMs;
  tracker.markDirty(lostHolds.add({ table: 'lostHolds', checksum: null, id, namespace, expiresAtMs, hold }));
  for (;;) {
    const excess = lostHolds.findExcess(namespace, clusterTimeMs);
    if (excess === null) return;
    lostHolds.remove(excess);
    tracker.markDeleted(excess);
  }
}

/** Deletes the records that name a lock under the prefix. */
export function deleteLostHolds({ lostHolds, tracker }: LostHoldState, prefix: string): void {
  const isUnderPrefix = ({ name }: LockName): boolean => toLatin1(name).startsWith(prefix);
  for (const record of lostHolds.records.filter(({ hold }) => hold.locks.some(isUnderPrefix))) {
    lostHolds.remove(record);
    tracker.markDeleted(record);
  }
}

export function lossExplain(
  { lostHolds, tracker }: LostHoldState,
  { principal }: ApplyContext,
  { explanation, session }: LossExplain,
): LossExplainResult {
  const unexplained = lostHolds.records.filter(
    ({ hold }) =>
      hold.session === session && hold.owner === principal && hold.cause === 'expired' && hold.explanation === null,
  );
  for (const record of unexplained) {
    record.hold = { ...record.hold, explanation };
    tracker.markDirty(record);
  }
  return { type: 'lossExplain', changed: unexplained.length > 0 };
}

/** A member adds `mayRead` to the query, so that hidden records do not count against its limit. */
export interface RestrictedLostHoldList extends LostHoldList {
  readonly mayRead?: (lock: LockName) => boolean;
}

export function listLostHolds(
  { counters, lostHolds }: LostHoldState,
  { limit, mayRead = () => true, name: only, prefix, sinceWallMs }: RestrictedLostHoldList,
): LostHoldListResult {
  const isSelected = ({ kind, name }: LockName): boolean =>
    compareBytes(name.subarray(0, prefix.length), prefix) === 0 &&
    (only === null || (only.kind === kind && compareBytes(only.name, name) === 0));
  const found = lostHolds.records.toReversed().flatMap(({ expiresAtMs, hold, namespace }) => {
    if (expiresAtMs <= counters.clusterTimeMs || hold.lostWallMs < sinceWallMs || !hold.locks.some(isSelected))
      return [];
    const locks = hold.locks.filter(mayRead);
    return locks.some(isSelected) ? [{ namespace, hold: { ...hold, locks } }] : [];
  });
  const candidates = inFairOrder(
    found,
    // The history of a single lock must have no gaps.
    ({ hold, namespace }) => (only === null ? [namespace, hold.owner] : []),
    (record) => Math.ceil(sizeOf(record) / lostHoldBounds.turnBytes),
  );
  const kept = new Set<(typeof found)[number]>();
  let size = 0;
  for (const record of candidates.slice(0, limit || limits.maxListEntries)) {
    size += sizeOf(record);
    if (size > limits.maxRangeBytes) break;
    kept.add(record);
  }
  return { type: 'lostHolds', holds: found.filter((record) => kept.has(record)).map(({ hold }) => hold) };
}
