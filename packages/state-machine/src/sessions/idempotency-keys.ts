// Deduplicates commands that have no session. The response for each idempotency key is cached for
// `limits.idempotencyTtlMs`.
import {
  type ClientAddress,
  type CommandHeader,
  ConnectionShare,
  decodeOperation,
  type Identity,
  limits,
  type Operation,
  ProtocolError,
} from '@conclave/protocol';
import { maxEvictionsPerEntry } from '../bounds.ts';
import { latin1Of } from '../keys/key-bytes.ts';
import { hashInto, type Lanes } from '../records/hash.ts';
import type { Response } from '../response.ts';
import { checkShare, unknownClient } from '../shares.ts';
import type { State } from '../state.ts';
import { keepForKey, recall } from './answer.ts';
import { Keyed } from './remembered.ts';

type KeyIdentity = Extract<Identity, { by: 'key' }>;
type Sender = Pick<CommandHeader, 'author' | 'client'>;

/** Operator commands have a reserved quota, so that they still work when clients have filled the table. */
const administrative: ReadonlySet<Operation['type']> = new Set<Operation['type']>([
  'lockBreak',
  'leaseRevoke',
  'sessionClose',
  'compact',
  'memberAdd',
  'memberUpdate',
  'memberRole',
  'clusterSet',
  'retentionSet',
]);

/** The idempotency records, with their expiry order and per-client quotas. */
export class IdempotencyKeys {
  readonly #byKey = new Map<string, Keyed>();
  /**
   * Records in expiry order, starting at `#start`. Iterating the map instead would have to skip its deleted slots on
   * every command.
   */
  #queue: Keyed[] = [];
  #start = 0;
  readonly #shared = new ConnectionShare(limits.maxIdempotencyKeys);
  readonly #reserved = new ConnectionShare(limits.reservedIdempotencyKeys);

  get(key: string): Keyed | undefined {
    return this.#byKey.get(key);
  }

  /** Returns whether a new key must use the reserved quota. Throws LIMIT_EXCEEDED if no quota has room. */
  needsReserved(client: ClientAddress, operation: Uint8Array): boolean {
    if (this.#shared.hasRoom(client)) return false;
    const isAdministrative = administrative.has(decodeOperation(operation).type);
    checkShare(isAdministrative ? this.#reserved : this.#shared, client, 'idempotency keys');
    return true;
  }

  /** Adds a key that expires after all others. */
  add(keyed: Keyed): void {
    this.#byKey.set(keyed.key, keyed);
    this.#queue.push(keyed);
    this.#sharesOf(keyed).take(keyed.client);
  }

  remove(keyed: Keyed): void {
    this.#byKey.delete(keyed.key);
    this.#sharesOf(keyed).release(keyed.client);
  }

  /** Removes and returns the oldest expired record, or returns `null`. */
  takeExpired(clusterTimeMs: number): Keyed | null {
    for (;;) {
      const oldest = this.#queue[this.#start];
      if (oldest === undefined || oldest.expiresAtMs > clusterTimeMs) return null;
      this.#start += 1;
      if (this.#start * 2 > this.#queue.length) {
        this.#queue = this.#queue.slice(this.#start);
        this.#start = 0;
      }
      // It may have been replaced since it expired.
      if (this.#byKey.get(oldest.key) !== oldest) continue;
      this.remove(oldest);
      return oldest;
    }
  }

  #sharesOf({ isReserved }: Keyed): ConnectionShare {
    return isReserved ? this.#reserved : this.#shared;
  }
}

/**
 * Returns the cached response, or `null` if the key is new or has expired. Throws INVALID_ARGUMENT if the key was used
 * for another operation or by another author, so that the response does not leak.
 */
export function recallForKey(
  state: State,
  { key }: KeyIdentity,
  sender: Sender,
  operation: Uint8Array,
): Response | null {
  const { clusterTimeMs, revision } = state.counters;
  const keyed = state.keyed.get(latin1Of(key));
  if (keyed === undefined || keyed.expiresAtMs <= clusterTimeMs) {
    // Check the quota before executing. Evicting an unexpired key instead would break deduplication.
    state.keyed.needsReserved(sender.client ?? unknownClient, operation);
    return null;
  }
  const { high, low } = fingerprintOf(sender, operation);
  if (high === keyed.fingerprint.high && low === keyed.fingerprint.low)
    return recall(keyed.answer, undefined, revision);
  throw new ProtocolError(
    'INVALID_ARGUMENT',
    'the idempotency key was used before, for another operation or by another author; use a new key for each operation',
  );
}

export function rememberForKey(
  state: State,
  identity: KeyIdentity,
  sender: Sender,
  operation: Uint8Array,
  order: number,
  response: Response,
): void {
  const { counters, keyed, ledger } = state;
  const key = latin1Of(identity.key);
  const expired = keyed.get(key);
  if (expired !== undefined) {
    keyed.remove(expired);
    ledger.drop(expired);
  }
  const client = sender.client ?? unknownClient;
  const added = new Keyed(
    key,
    order,
    counters.clusterTimeMs + limits.idempotencyTtlMs,
    fingerprintOf(sender, operation),
    client,
    keyed.needsReserved(client, operation),
    keepForKey(response, counters.revision),
  );
  keyed.add(added);
  ledger.touch(added);
}

/** Evicts a bounded number of expired keys. Every command calls it, which spreads out the work. */
export function evictExpired({ counters, keyed, ledger }: State): void {
  for (let left = maxEvictionsPerEntry; left > 0; left--) {
    const expired = keyed.takeExpired(counters.clusterTimeMs);
    if (expired === null) return;
    ledger.drop(expired);
  }
}

/** Hashes the operation and its author. A retry always has the same bytes. */
function fingerprintOf({ author }: Sender, operation: Uint8Array): Lanes {
  const lanes: Lanes = { high: 0, low: 0 };
  hashInto(lanes, operation, 0, operation.length);
  if (author === null) return lanes;
  const units = new Uint8Array(author.length * 2);
  for (let at = 0; at < author.length; at++) {
    const unit = author.charCodeAt(at);
    units[at * 2] = unit >>> 8;
    units[at * 2 + 1] = unit;
  }
  hashInto(lanes, units, 0, units.length);
  return lanes;
}
