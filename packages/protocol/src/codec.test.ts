import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import * as arbitrary from '../testing/arbitrary.ts';
import {
  decodeClientOperation,
  decodeEntryPayload,
  decodeEvents,
  decodeMetadata,
  decodeOperation,
  decodeResult,
  encodeEntryPayload,
  encodeEvents,
  encodeMetadata,
  encodeOperation,
  encodeResult,
} from './codec.ts';
import type { EntryPayload } from './command.ts';
import { ProtocolError } from './error.ts';
import { limits } from './limits.ts';
import type { Delete, Put } from './operations/keys.ts';
import type { LockClaim, LockName } from './operations/locks.ts';
import { isReadOnly, type Operation } from './operations/operation.ts';
import type { Txn } from './operations/txn.ts';

const bytes = (text: string): Uint8Array => new Uint8Array(Buffer.from(text));
const put: Put = { type: 'put', key: bytes('k'), value: bytes('v'), lease: null, returnPrevious: false };
const txn: Txn = { type: 'txn', compares: [], then: [], else: [] };

function entryOf(operation: Operation, reason: string | null = null): EntryPayload {
  const sender = {
    identity: { by: 'none' },
    author: null,
    reason,
    emergency: null,
    flow: null,
    rulesIndex: null,
    review: null,
  } as const;
  return {
    version: 1,
    clusterTimeMs: 1,
    wallTimeMs: 1,
    commands: [{ ...sender, operation: encodeOperation(operation) }],
  };
}

function deleteRange(key: string, end: string | null): Delete {
  return { type: 'delete', range: { key: bytes(key), end: end === null ? null : bytes(end) }, returnPrevious: false };
}

function assertRejected(operation: Operation, code: string, message: RegExp): void {
  assert.throws(
    () => encodeOperation(operation),
    (error) => {
      assert.ok(error instanceof ProtocolError, String(error));
      assert.equal(error.code, code);
      assert.match(error.message, message);
      assert.equal(error.outcome, 'not-applied');
      return true;
    },
  );
}

test('operations survive a round trip', async () => {
  await fc.assert(
    fc.property(arbitrary.operation, (operation) => {
      assert.deepEqual(decodeOperation(encodeOperation(operation)), operation);
    }),
    { numRuns: 1_000 },
  );
});

test('results survive a round trip', async () => {
  await fc.assert(
    fc.property(arbitrary.result, (result) => {
      assert.deepEqual(decodeResult(encodeResult(result)), result);
    }),
    { numRuns: 1_000 },
  );
});

test('events survive a round trip', async () => {
  await fc.assert(
    fc.property(arbitrary.events, (events) => {
      assert.deepEqual(decodeEvents(encodeEvents(events)), events);
    }),
    { numRuns: 300 },
  );
});

test('an entry preserves its commands and the exact bytes of their operations', async () => {
  await fc.assert(
    fc.property(arbitrary.entryPayload, (payload) => {
      assert.deepEqual(decodeEntryPayload(encodeEntryPayload(payload)), payload);
    }),
    { numRuns: 300 },
  );
});

test('encoded bytes are not overwritten by later encodings', async () => {
  await fc.assert(
    fc.property(fc.array(arbitrary.operation, { minLength: 1, maxLength: 20 }), (operations) => {
      const encoded = operations.map((operation) => encodeEntryPayload(entryOf(operation)));
      for (const [i, operation] of operations.entries()) {
        assert.deepEqual(decodeOperation(decodeEntryPayload(encoded[i]!).commands[0]!.operation), operation);
      }
    }),
  );
});

test('log entries do not keep the messages that were encoded between them in memory', () => {
  const entries = Array.from({ length: 200 }, () => {
    for (let i = 0; i < 20; i++) encodeOperation({ ...put, value: new Uint8Array(4_000) });
    return encodeEntryPayload(entryOf(put));
  });
  const { size } = new Set(entries.map(({ buffer }) => buffer));
  assert.ok(size <= 2, `the entries retain ${size} slabs`);
});

test('keys decoded from a Node Buffer are plain arrays, whose slice copies', () => {
  const decoded = decodeOperation(Buffer.from(encodeOperation(put))) as Put;
  assert.equal(decoded.key.constructor, Uint8Array);
});

test('decoded keys and values are views: the bytes of the frame are not copied', () => {
  const encoded = encodeOperation(put);
  const decoded = decodeOperation(encoded) as Put;
  assert.equal(decoded.key.buffer, encoded.buffer);
});

test('a client cannot send internal operations', () => {
  const internal: Operation[] = [
    { type: 'leaseExpire', lease: 1, term: 1 },
    { type: 'leaseCheckpoint', term: 1, leases: [] },
    { type: 'lockDelayEnd', session: 1, sequence: 1, term: 1 },
    { type: 'sessionOpen', ttlMs: 15_000, secretHash: new Uint8Array(32), metadata: encodeMetadata({}) },
  ];
  for (const operation of internal) {
    assert.throws(() => decodeClientOperation(encodeOperation(operation)), /is proposed by members only/);
  }
  assert.deepEqual(decodeClientOperation(encodeOperation(put)), put);
});

test('a corrupted operation either decodes or throws a ProtocolError', async () => {
  const changes = fc.array(fc.tuple(fc.nat(), fc.nat({ max: 255 })), { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.property(arbitrary.operation.map(encodeOperation), changes, (encoded, damage) => {
      for (const [at, byte] of damage) encoded[at % encoded.length] = byte;
      try {
        encodeOperation(decodeOperation(encoded));
      } catch (error) {
        assert.ok(error instanceof ProtocolError, String(error));
        assert.match(error.code, /^(INVALID_ARGUMENT|TOO_LARGE)$/);
      }
    }),
    { numRuns: 3_000 },
  );
});

test('an operation over a limit is rejected with the field and the limit', () => {
  assertRejected(
    { ...put, key: new Uint8Array(4_097).fill(1) },
    'TOO_LARGE',
    /operation: put\.key: 4097 bytes, the limit is 4096/,
  );
  assertRejected({ ...put, key: new Uint8Array() }, 'INVALID_ARGUMENT', /put\.key: 0 bytes, the minimum is 1/);
  assertRejected(
    { ...put, value: new Uint8Array(10_485_761) },
    'TOO_LARGE',
    /put\.value: 10485761 bytes, the limit is 10485760/,
  );
  assertRejected({ ...put, key: new Uint8Array([0, 1]) }, 'INVALID_ARGUMENT', /put\.key: .* reserved/);
  assertRejected({ ...put, lease: 0 }, 'INVALID_ARGUMENT', /put\.lease: must be at least 1, got 0/);
  assertRejected({ ...put, lease: 1.5 }, 'INVALID_ARGUMENT', /put\.lease: expected an integer, got 1\.5/);
  assertRejected(
    { type: 'leaseGrant', ttlMs: 999 },
    'INVALID_ARGUMENT',
    /leaseGrant\.ttlMs: must be at least 1000, got 999/,
  );
  assertRejected(
    { type: 'leaseGrant', ttlMs: 9_000_000_000_001 },
    'INVALID_ARGUMENT',
    /leaseGrant\.ttlMs: must be at most 9000000000000, got 9000000000001/,
  );
  const name = { kind: 'lock', name: new Uint8Array(1_025) } as const;
  assertRejected({ type: 'lock', name }, 'TOO_LARGE', /lock\.name\.name: 1025 bytes, the limit is 1024/);
  const secretHash = new Uint8Array(32);
  assertRejected(
    { type: 'sessionOpen', ttlMs: 300_001, secretHash, metadata: encodeMetadata({}) },
    'INVALID_ARGUMENT',
    /sessionOpen\.ttlMs: must be at most 300000, got 300001/,
  );
  assert.throws(() => encodeMetadata({ host: 'x'.repeat(1_021) }), {
    code: 'TOO_LARGE',
    message: /1025 bytes of UTF-8/,
  });
  const fields = Object.fromEntries(Array.from({ length: 65 }, (_, i) => [`${i}`, '']));
  assert.throws(() => encodeMetadata(fields), { code: 'TOO_LARGE', message: /65 fields, the limit is 64/ });
});

test('reserved keys can be read, but not written or deleted', () => {
  const reserved = { key: new Uint8Array([0, 101, 1]), end: null };
  assertRejected(
    { type: 'delete', range: reserved, returnPrevious: false },
    'INVALID_ARGUMENT',
    /delete\.range: .* reserved/,
  );
  const range: Operation = {
    type: 'range',
    range: reserved,
    revision: null,
    limit: 0,
    order: 'ascending',
    keysOnly: false,
    countOnly: false,
    modifiedSince: null,
  };
  assert.deepEqual(decodeOperation(encodeOperation(range)), range);
  const everything: Operation = {
    type: 'delete',
    range: { key: new Uint8Array(), end: new Uint8Array() },
    returnPrevious: false,
  };
  assert.deepEqual(decodeOperation(encodeOperation(everything)), everything);
});

test('a transaction branch may write a key only once', () => {
  const twice = /operation: txn\.then: a key may be written only once/;
  assertRejected({ ...txn, then: [put, { ...put }] }, 'INVALID_ARGUMENT', twice);
  assertRejected({ ...txn, then: [put, deleteRange('k', null)] }, 'INVALID_ARGUMENT', twice);
  assertRejected({ ...txn, then: [put, deleteRange('a', 'l')] }, 'INVALID_ARGUMENT', twice);
  assertRejected({ ...txn, then: [put, deleteRange('a', '')] }, 'INVALID_ARGUMENT', twice);
  assertRejected({ ...txn, then: [deleteRange('a', 'c'), deleteRange('b', 'd')] }, 'INVALID_ARGUMENT', twice);
  encodeOperation({ ...txn, then: [put, deleteRange('a', 'k'), deleteRange('l', '')], else: [put] });
});

test('a transaction reads no old revision and has a bounded number of operations', () => {
  const read = {
    type: 'range',
    range: { key: bytes('k'), end: null },
    revision: 7,
    limit: 0,
    order: 'ascending',
    keysOnly: false,
    countOnly: false,
    modifiedSince: null,
  } as const;
  assertRejected({ ...txn, else: [read] }, 'INVALID_ARGUMENT', /txn\.else\[0\]\.range\.revision: /);
  const now = { ...read, revision: null };
  const many = Array.from({ length: 10_001 }, () => now);
  assertRejected({ ...txn, then: many, else: many }, 'TOO_LARGE', /txn: 20002 operations, the limit is 20000/);
  encodeOperation({ ...txn, then: many.slice(1), else: many.slice(1) });
});

test('a campaign publishes a value and a lock does not', () => {
  const acquire = { type: 'lockAcquire', wait: true, lockDelayMs: 0, heldLocks: [], priority: 0 } as const;
  const exclusive = (name: LockName): LockClaim[] => [{ mode: 'exclusive', name }];
  const lock = { kind: 'lock', name: bytes('a') } as const;
  const election = { kind: 'election', name: bytes('a') } as const;
  assertRejected(
    { ...acquire, claims: exclusive(lock), value: bytes('v') },
    'INVALID_ARGUMENT',
    /lockAcquire\.value: /,
  );
  assertRejected({ ...acquire, claims: exclusive(election), value: null }, 'INVALID_ARGUMENT', /lockAcquire\.value: /);
  assertRejected({ type: 'proclaim', name: lock, fence: 1, value: bytes('v') }, 'INVALID_ARGUMENT', /proclaim\.name: /);
});

test('a transaction is rejected if its values together exceed the size limit', () => {
  const value = new Uint8Array(700_000);
  const keys = ['a', 'b', 'c'].map(
    (key): Put => ({ type: 'put', key: bytes(key), value, lease: null, returnPrevious: false }),
  );
  assertRejected(
    { ...txn, then: keys },
    'TOO_LARGE',
    new RegExp(`operation: \\d+ bytes, the limit is ${limits.maxOperationBytes}`),
  );
  const overhead = encodeOperation({ ...txn, then: keys.slice(0, 2) }).length - 2 * value.length;
  assert.ok(overhead < 64);
});

test('a string with a lone surrogate is rejected, not altered', () => {
  const message = /metadata: must not contain a lone surrogate/;
  assert.throws(() => encodeMetadata({ host: '\ud800' }), { code: 'INVALID_ARGUMENT', message });
});

test('a string with a leading byte order mark is rejected', () => {
  const reason = `\ufeff${'x'.repeat(70)}`;
  assert.throws(() => encodeEntryPayload(entryOf(put, reason)), {
    code: 'INVALID_ARGUMENT',
    message: /entry: commands\[0\]\.reason: must not start with a byte order mark/,
  });
});

test('__proto__ in metadata does not change the prototype', () => {
  const metadata = Object.fromEntries([['__proto__', 'x']]) as Record<string, string>;
  const decoded = decodeMetadata(encodeMetadata(metadata));
  assert.deepEqual(Object.entries(decoded), [['__proto__', 'x']]);
  assert.equal(Object.getPrototypeOf(decoded), Object.prototype);
});

test('a command from a newer version is distinguished from a malformed one', () => {
  const command = encodeEntryPayload(entryOf(put));
  command[1] = 9;
  assert.throws(() => decodeEntryPayload(command), { code: 'UNSUPPORTED_VERSION', message: /level 9/ });
  command[0] = 0xc1;
  assert.throws(() => decodeEntryPayload(command), {
    code: 'INTERNAL',
    message: /entry: expected an array, got the unused byte 0xc1/,
  });
});

test('a transaction that only reads needs no log entry', () => {
  assert.equal(isReadOnly(txn), true);
  assert.equal(isReadOnly({ ...txn, else: [put] }), false);
  assert.equal(isReadOnly({ type: 'leases', after: 0, limit: 0 }), true);
  assert.equal(isReadOnly(put), false);
});
