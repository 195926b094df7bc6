// Recent holders of each lock, for investigating incidents. The least recently used locks are evicted first.

import { FairShare, type HoldEnd, limits, type PastHold } from '@conclave/protocol';
import type { ApplyContext } from '../apply-context.ts';
import { maxPastLocks } from '../bounds.ts';
import type { ChangeTracker } from '../checkpoint/change-tracker.ts';
import { defineTable, type StoredRecord, type Table } from '../checkpoint/table.ts';
import { latin1, list, oneOf, struct, text, uint } from '../encoding/fields.ts';
import type { Hash64 } from '../encoding/hash.ts';
import type { LockRequest } from './lock.ts';

export class PastHolds implements StoredRecord {
  readonly table = 'pastHolds';
  checksum: Hash64 | null = null;
  /** Kind and name of the lock: see `lockKey`. */
  readonly key: string;
  /** Host of the most recent holder. */
  client = '';
  /** Log index at which the most recent hold ended, and its position within that entry. */
  index = 0;
  sub = 0;
  /** Newest first, at most `limits.maxPastHolds`. */
  holds: readonly PastHold[] = [];

  constructor(key: string) {
    this.key = key;
  }
}

/** LRU table of past holds. Each client has a share, so a client that uses many locks evicts only its own records. */
export class PastLocks {
  /** This map and each set of the next are ordered from least to most recently used. */
  readonly #byLock = new Map<string, PastHolds>();
  readonly #byClient = new Map<string, Set<PastHolds>>();
  readonly #shares = new FairShare(maxPastLocks);

  get(key: string): PastHolds | undefined {
    return this.#byLock.get(key);
  }

  values(): Iterable<PastHolds> {
    return this.#byLock.values();
  }

  /** Adds the record as the most recently used. */
  add(past: PastHolds): void {
    const records = this.#byClient.get(past.client);
    if (records === undefined) this.#byClient.set(past.client, new Set([past]));
    else records.add(past);
    this.#byLock.set(past.key, past);
    this.#shares.take(past.client);
  }

  remove(past: PastHolds): void {
    const records = this.#byClient.get(past.client);
    records?.delete(past);
    if (records?.size === 0) this.#byClient.delete(past.client);
    this.#byLock.delete(past.key);
    this.#shares.release(past.client);
  }

  /** Returns the record to evict before `client` can add one, or `null` if there is room. */
  chooseEviction(client: string): PastHolds | null {
    if (this.#shares.hasRoom(client)) return null;
    const [oldest = null] = this.#byClient.get(client) ?? this.#byLock.values();
    return oldest;
  }
}

function byLastUse(a: PastHolds, b: PastHolds): number {
  return a.index - b.index || a.sub - b.sub;
}

const holdFields = struct<PastHold>({
  session: uint,
  sequence: uint,
  fence: uint,
  sinceWallMs: uint,
  endedWallMs: uint,
  end: oneOf('released', 'revoked', 'expired', 'closed', 'sessionRevoked'),
});

export const pastHoldsTable: Table<{ readonly past: PastLocks }> = defineTable({
  name: 'pastHolds',
  prefix: 0x05,
  fields: struct({ key: latin1, client: text, index: uint, sub: uint, holds: list(holdFields) }),
  key: ({ key }) => [key],
  load: (_state, row) => Object.assign(new PastHolds(row.key), row),
  restore: ({ past }, records) => {
    for (const record of records.toSorted(byLastUse)) past.add(record);
  },
});

/** Adds an ended hold to the history of each of its locks, charged to the holder's `client`. */
export function recordPastHold(
  state: { readonly past: PastLocks; readonly tracker: ChangeTracker },
  context: ApplyContext,
  { claims, fence, owner, sequence, sinceWallMs }: LockRequest,
  client: string,
  end: HoldEnd,
): void {
  const hold: PastHold = { session: owner, sequence, fence, sinceWallMs, endedWallMs: context.wallTimeMs, end };
  for (const { lock } of claims) {
    const existing = state.past.get(lock.key);
    if (existing !== undefined) state.past.remove(existing);
    const past = existing ?? new PastHolds(lock.key);
    past.holds = [hold, ...past.holds.slice(0, limits.maxPastHolds - 1)];
    past.client = client;
    past.index = context.index;
    past.sub = context.endedHolds;
    context.endedHolds += 1;
    const evicted = state.past.chooseEviction(client);
    if (evicted !== null) {
      state.past.remove(evicted);
      state.tracker.markDeleted(evicted);
    }
    state.past.add(past);
    state.tracker.markDirty(past);
  }
}
