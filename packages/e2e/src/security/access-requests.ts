// Operations for the tests of access control.
import assert from 'node:assert/strict';
import { bytes, type RawClient } from '@conclave/member/testing/raw-client.ts';
import { scope } from '@conclave/member/testing/secure-members.ts';
import type { KeyRange, LockAcquire, LockKind, LockName, Put, Range, Txn } from '@conclave/protocol';

export function write(key: string, options: Partial<Put> = {}): Put {
  return { type: 'put', key: bytes(key), value: bytes('value'), lease: null, returnPrevious: false, ...options };
}

export function read(keys: KeyRange | string, options: Partial<Range> = {}): Range {
  const range = typeof keys === 'string' ? scope(keys) : keys;
  const defaults = { revision: null, limit: 0, keysOnly: false, countOnly: false, modifiedSince: null };
  return { type: 'range', range, order: 'ascending', ...defaults, ...options };
}

export function between(from: string, to: string): KeyRange {
  return { key: bytes(from), end: bytes(to) };
}

export function txn(parts: Partial<Txn>): Txn {
  return { type: 'txn', compares: [], then: [], else: [], ...parts };
}

export function named(kind: LockKind, name: string): LockName {
  return { kind, name: bytes(name) };
}

export function acquire(kind: LockKind, ...names: readonly string[]): LockAcquire {
  const mode =
    kind === 'semaphore' ? ({ mode: 'permits', limit: 1, count: 1 } as const) : ({ mode: 'exclusive' } as const);
  const claims = names.map((name) => ({ ...mode, name: named(kind, name) }));
  const value = kind === 'election' ? bytes('leader') : null;
  return { type: 'lockAcquire', priority: 0, claims, wait: true, value, lockDelayMs: 0, heldLocks: [] };
}

export async function count(client: RawClient, keys: KeyRange | string): Promise<number> {
  const result = await client.call(read(keys));
  return result.type === 'range' ? result.count : assert.fail(result.type);
}

export async function assertDenied(request: Promise<unknown>): Promise<void> {
  await assert.rejects(request, /PERMISSION_DENIED/);
}
