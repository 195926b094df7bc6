// Operation builders with defaults, for tests.
import {
  type Compact,
  type ContentionEpisode,
  type Delete,
  encodeMetadata,
  type KeyRange,
  type LeaseExpire,
  type LockAcquire,
  type LockClaim,
  type LockName,
  type LockRelease,
  type LockRequestId,
  type NamespaceSet,
  type Proclaim,
  type Put,
  type Range,
  type SessionAttach,
  type SessionOpen,
  type Txn,
} from '@conclave/protocol';
import { bytes } from './plain.ts';

export function put(key: string, value: string, more: Partial<Put> = {}): Put {
  return { type: 'put', key: bytes(key), value: bytes(value), lease: null, returnPrevious: false, ...more };
}

export function one(key: string): KeyRange {
  return { key: bytes(key), end: null };
}

export function between(key: string, end: string): KeyRange {
  return { key: bytes(key), end: bytes(end) };
}

export const everything: KeyRange = between('', '');

export function remove(keys: KeyRange, returnPrevious = false): Delete {
  return { type: 'delete', range: keys, returnPrevious };
}

export function range(keys: KeyRange, more: Partial<Range> = {}): Range {
  return {
    type: 'range',
    range: keys,
    revision: null,
    limit: 0,
    order: 'ascending',
    keysOnly: false,
    countOnly: false,
    modifiedSince: null,
    ...more,
  };
}

export function txn(then: Txn['then'], more: Partial<Txn> = {}): Txn {
  return { type: 'txn', compares: [], then, else: [], ...more };
}

/** Each session needs a different `secret`. */
export function sessionOpen(secret = 1, ttlMs = 10_000): SessionOpen {
  return {
    type: 'sessionOpen',
    ttlMs,
    secretHash: new Uint8Array(32).fill(secret),
    metadata: encodeMetadata({ name: 'test' }),
  };
}

/** `secret` must match the one passed to `sessionOpen`. */
export function sessionAttach(...sessions: { session: number; epoch: number; secret?: number }[]): SessionAttach {
  return {
    type: 'sessionAttach',
    sessions: sessions.map(({ epoch, secret = 1, session: id }) => {
      return { session: id, secretHash: new Uint8Array(32).fill(secret), epoch };
    }),
  };
}

export function lock(name: string): LockName {
  return { kind: 'lock', name: bytes(name) };
}

export function election(name: string): LockName {
  return { kind: 'election', name: bytes(name) };
}

export function semaphore(name: string): LockName {
  return { kind: 'semaphore', name: bytes(name) };
}

/** Requests an exclusive lock, or campaigns in an election. */
export function acquire(name: LockName, more: Partial<LockAcquire> = {}): LockAcquire {
  const value = name.kind === 'election' ? bytes('candidate') : null;
  return acquireAll([{ mode: 'exclusive', name }], { value, ...more });
}

export function withPriority(operation: LockAcquire, priority: number): LockAcquire {
  return { ...operation, priority };
}

export function acquireAll(claims: readonly LockClaim[], more: Partial<LockAcquire> = {}): LockAcquire {
  return { type: 'lockAcquire', claims, wait: true, value: null, lockDelayMs: 0, heldLocks: [], priority: 0, ...more };
}

export function share(name: LockName, more: Partial<LockAcquire> = {}): LockAcquire {
  return acquireAll([{ mode: 'shared', name }], more);
}

export function permits(name: LockName, count: number, limit: number, more: Partial<LockAcquire> = {}): LockAcquire {
  return acquireAll([{ mode: 'permits', name, limit, count }], more);
}

export function release(sequence: number, fence: number, successor: LockRequestId | null = null): LockRelease {
  return { type: 'lockRelease', sequence, fence, successor };
}

export function proclaim(name: LockName, fence: number, value: string): Proclaim {
  return { type: 'proclaim', name, fence, value: bytes(value) };
}

export function compact(revision: number, keepExtended = false): Compact {
  return { type: 'compact', revision, keepExtended };
}

export function expire(lease: number, term: number): LeaseExpire {
  return { type: 'leaseExpire', lease, term };
}

export function session(id: number, sequence: number, acknowledgedBelow = 1, epoch = 0): { identity: SessionCommand } {
  return { identity: { by: 'session', session: id, sequence, acknowledgedBelow, epoch } };
}

interface SessionCommand {
  readonly by: 'session';
  readonly session: number;
  readonly sequence: number;
  readonly acknowledgedBelow: number;
  readonly epoch: number;
}

/** Creates a namespace, or deletes it if `rolePrefix` is `null`. */
export function namespace(prefix: string, rolePrefix: string | null = prefix.replaceAll('/', '')): NamespaceSet {
  return { type: 'namespaceSet', prefix: bytes(prefix), rolePrefix };
}

export function episode(id: number, name: string, isOngoing = false): ContentionEpisode {
  const figures = { timeouts: 3, longWaits: 4, waiting: 5, maxWaitMs: 6 };
  const holder = { owner: 'ann', process: null, mode: 'shared', heldMs: 7 } as const;
  return { id, lock: lock(name), pattern: null, sinceMs: 1, untilMs: 2, isOngoing, ...figures, holder };
}
