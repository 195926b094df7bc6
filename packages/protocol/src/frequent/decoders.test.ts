// Checks each direct decoder against the schema that defines its message.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import * as arbitrary from '../../testing/arbitrary.ts';
import { encodeEntryPayload, encodeOperation, encodeResult } from '../codec.ts';
import { type Command, commandVersion, EntryPayload } from '../command.ts';
import { encodeClientFrame, encodeMemberFrame } from '../frame.ts';
import { limits, wireLimits } from '../limits.ts';
import { ClientMessage, MemberMessage } from '../messages/message.ts';
import { ResultMessage } from '../messages/requests.ts';
import { PutResult, RangeResult } from '../operations/keys.ts';
import { Operation, Result } from '../operations/operation.ts';
import { list } from '../schema/composites.ts';
import { decodeExact, type Schema } from '../schema/schema.ts';
import { readClientFrame, readEntryPayload, readOperation } from './decoders.ts';
import { readMemberFrame, readResult } from './response-decoders.ts';

const clientFrame = list(ClientMessage, wireLimits.maxFrameMessages);

const bySchema =
  <T>(type: Schema<T>) =>
  (bytes: Uint8Array): T =>
    decodeExact(type, bytes);

interface DecoderPair {
  readonly bytes: fc.Arbitrary<Uint8Array>;
  readonly direct: (bytes: Uint8Array) => unknown;
  readonly bySchema: (bytes: Uint8Array) => unknown;
}

const identity = { by: 'session', session: 7, sequence: 300, acknowledgedBelow: 70_000, epoch: 3 } as const;
const key = Uint8Array.of(1, 2, 3);
const mutate = { type: 'mutate', id: 9, identity, reason: 'because', deadlineMs: 10_000, operation: key } as const;
const query = {
  type: 'query',
  id: 1,
  consistency: 'local',
  minRevision: 2 ** 40,
  deadlineMs: null,
  operation: key,
} as const;
const put = { type: 'put', key, value: new Uint8Array(300), lease: 2 ** 33, returnPrevious: true } as const;
const range = {
  type: 'range',
  range: { key, end: null },
  revision: null,
  limit: 10,
  order: 'descending',
  keysOnly: false,
  countOnly: true,
  modifiedSince: 5,
} as const;
const command: Command = {
  identity,
  author: 'operator-y',
  reason: null,
  flow: null,
  rulesIndex: null,
  review: null,
  operation: key,
};
const entryOf = (...commands: Command[]): EntryPayload => ({
  version: 1,
  clusterTimeMs: 1,
  wallTimeMs: 1e12,
  commands,
});

const requestId = fc.integer({ min: 1, max: 0xffff_ffff });
const usualIdentity = fc
  .tuple(arbitrary.id, arbitrary.id, arbitrary.revision)
  .map(([session, sequence, epoch]) => ({ ...identity, session, sequence, acknowledgedBelow: sequence, epoch }));
const usualCommand = fc
  .tuple(usualIdentity, arbitrary.revision, fc.string({ maxLength: 70 }))
  .map(([by, at, author]) => ({ ...command, identity: by, rulesIndex: at, author }));
const usualEntry = fc
  .tuple(fc.array(usualCommand, { minLength: 1, maxLength: 3 }), arbitrary.revision)
  .map(([commands, clusterTimeMs]) => ({ ...entryOf(...commands), clusterTimeMs }));
const usualRequest = fc.oneof(
  fc.tuple(requestId, usualIdentity).map(([id, by]) => ({ ...mutate, id, identity: by })),
  fc.tuple(requestId, arbitrary.revision).map(([id, minRevision]) => ({ ...query, id, minRevision })),
);
const operations = fc.oneof(
  arbitrary.operation,
  arbitrary.operation.filter(({ type }) => type === 'put' || type === 'range'),
);

const pairs: Readonly<Record<string, DecoderPair>> = {
  operation: { bytes: operations.map(encodeOperation), direct: readOperation, bySchema: bySchema(Operation) },
  'client frame': {
    bytes: fc
      .oneof(
        fc.array(usualRequest, { maxLength: 20 }),
        fc.array(fc.oneof(usualRequest, arbitrary.clientMessage), { maxLength: 4 }),
      )
      .map(encodeClientFrame),
    direct: readClientFrame,
    bySchema: bySchema(clientFrame),
  },
  'put result': {
    bytes: arbitrary
      .valuesOf(PutResult)
      .chain((any) => fc.constantFrom(any, { ...any, previous: null }))
      .map(encodeResult),
    direct: readResult,
    bySchema: bySchema(Result),
  },
  'range result': {
    bytes: arbitrary.valuesOf(RangeResult).map(encodeResult),
    direct: readResult,
    bySchema: bySchema(Result),
  },
  'member frame': {
    bytes: fc
      .array(fc.oneof({ arbitrary: arbitrary.valuesOf(ResultMessage), weight: 9 }, arbitrary.memberMessage), {
        maxLength: 3,
      })
      .map(encodeMemberFrame),
    direct: readMemberFrame,
    bySchema: bySchema(list(MemberMessage, wireLimits.maxFrameMessages)),
  },
  entry: {
    bytes: fc.oneof(arbitrary.entryPayload, usualEntry).map(encodeEntryPayload),
    direct: readEntryPayload,
    bySchema: bySchema(EntryPayload),
  },
};

/** An offset, a byte, and how to corrupt the input with them. */
const corruption = fc.tuple(fc.nat(), fc.nat(255), fc.constantFrom('none', 'change', 'remove', 'insert', 'cut'));

function corrupt(bytes: Uint8Array, [where, byte, how]: [number, number, string]): Uint8Array {
  const at = where % (bytes.length + 1);
  const removed = how === 'change' || how === 'remove' ? 1 : 0;
  if (how === 'none') return bytes;
  if (how === 'cut') return bytes.slice(0, at);
  const added = how === 'remove' ? [] : [byte];
  return Uint8Array.from([...bytes.subarray(0, at), ...added, ...bytes.subarray(at + removed)]);
}

for (const [name, pair] of Object.entries(pairs)) {
  test(`${name}: the direct decoder agrees with the schema, even on corrupted input`, () => {
    let direct = 0;
    fc.assert(
      fc.property(pair.bytes, corruption, (bytes, how) => {
        const changed = corrupt(bytes, how);
        const read = pair.direct(changed);
        if (read === null) return;
        direct++;
        assert.deepEqual(read, pair.bySchema(changed));
      }),
      { numRuns: 3_000 },
    );
    assert.ok(direct > 100, `only ${direct} inputs were decoded directly`);
  });
}

test('common messages are decoded directly, whatever the width of their fields', () => {
  const author = 'a'.repeat(64);
  assert.deepEqual(readOperation(encodeOperation(put)), put);
  assert.deepEqual(readOperation(encodeOperation({ ...put, lease: null, value: new Uint8Array(70_000) })), {
    ...put,
    lease: null,
    value: new Uint8Array(70_000),
  });
  assert.deepEqual(readOperation(encodeOperation(range)), range);
  assert.deepEqual(readClientFrame(encodeClientFrame([mutate, query, mutate])), [mutate, query, mutate]);
  const commands = [null, 'operator-y', 'operator-i', author].map((by) => ({ ...command, author: by }));
  const entry = entryOf(...commands, ...Array.from({ length: 16 }, () => command));
  assert.deepEqual(readEntryPayload(encodeEntryPayload(entry)), entry);
});

test('entries of all command versions are decoded directly', () => {
  for (let version = 1; version <= commandVersion; version++) {
    assert.equal(readEntryPayload(encodeEntryPayload({ ...entryOf(command), version }))?.version, version);
  }
});

test('the direct decoders decline input that the schema rejects', () => {
  const assertDeclined = (bytes: Uint8Array, at: number, byte: number): void => {
    bytes[at] = byte;
    assert.equal(readOperation(bytes), null);
    assert.throws(() => bySchema(Operation)(bytes));
  };
  // A put of a reserved key, then a range and a put with an empty key.
  assertDeclined(encodeOperation(put), 4, 0x00);
  const none = Uint8Array.from([0x98, 32, 0x92, 0xc4, 0, 0xc0, 0xc0, 0, 0, 0xc2, 0xc2, 0xc0]);
  assert.equal(readOperation(none), null);
  const emptyKeyPut = Uint8Array.from([0x95, 1, 0xc4, 0, 0xc4, 0, 0xc0, 0xc2]);
  assert.equal(readOperation(emptyKeyPut), null);
  // Too many messages, then invalid UTF-8.
  const many = new Uint8Array([0xdc, 0x04, 0x01, ...Array.from({ length: limits.maxReasonBytes }, () => 0x94)]);
  assert.equal(readClientFrame(many), null);
  const wrong = encodeEntryPayload(entryOf(command));
  wrong[wrong.length - key.length - 6] = 0xff;
  assert.equal(readEntryPayload(wrong), null);
});

test('a non-ASCII string does not poison the string cache', () => {
  const nonAscii = encodeEntryPayload(entryOf({ ...command, author: 'é' }));
  assert.equal(readEntryPayload(nonAscii), null);
  assert.equal(readEntryPayload(nonAscii), null);
  const plain = encodeEntryPayload(entryOf({ ...command, author: '' }));
  assert.equal(readEntryPayload(plain)?.commands[0]?.author, '');
});
