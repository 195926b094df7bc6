// Tests how this release treats the additions of a later one. See docs/internals/protocol.md#versions.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Packr } from 'msgpackr/pack';
import { decodeClientFrame } from '../testing/frames.ts';
import { fromJson, goldenFiles, readGolden } from '../testing/golden.ts';
import { decodeEntryPayload, decodeEvents, decodeOperation, decodeResult, encodeOperation } from './codec.ts';
import { decodeMemberFrame } from './frame.ts';
import { MemberMessage } from './messages/message.ts';
import { RevisionEvents } from './messages/watches.ts';
import { KeyValue } from './operations/keys.ts';
import { Result } from './operations/operation.ts';
import { list } from './schema/composites.ts';
import type { Schema } from './schema/schema.ts';
import { describeAlarm, StatsResult, StatsUpdate } from './stats.ts';
import { decodeStatsUpdate, encodeStatsUpdate } from './stats-codec.ts';

const packr = new Packr({ useRecords: false, int64AsType: 'bigint' });
const pack = (value: unknown): Uint8Array => new Uint8Array(packr.pack(value));
const key = Uint8Array.of(107);

const newFields = [null, true, 2n ** 40n, 'é', key, [[], [1, ['nested']]]];
const newTag = 127;

/** Returns the MessagePack value with `newFields` at the end of every struct in it. */
function withNewFields({ shape }: Schema, value: unknown): unknown {
  if (value === null) return null;
  const elements = value as readonly unknown[];
  switch (shape.kind) {
    case 'nullable':
    case 'refined':
      return withNewFields(shape.inner, value);
    case 'list':
      return elements.map((element) => withNewFields(shape.inner, element));
    case 'union':
      return withNewFields(shape.variants.find((variant) => variant.shape.tag?.number === elements[0])!, value);
    case 'struct': {
      const schemas = [...(shape.tag === null ? [] : [undefined]), ...Object.values(shape.fields)];
      return [
        ...elements.map((element, i) => (schemas[i] ? withNewFields(schemas[i], element) : element)),
        ...newFields,
      ];
    }
    case 'boolean':
    case 'bytes':
    case 'choice':
    case 'integer':
    case 'record':
    case 'string':
      return value;
  }
}

test('a client ignores new fields in every message, result and event', () => {
  const sentByMembers = {
    'member-frames': list(MemberMessage, 1),
    results: Result,
    events: RevisionEvents,
    entries: list(KeyValue, 1),
    'stats-results': StatsResult,
    'stats-updates': StatsUpdate,
  };
  for (const [file, schema] of Object.entries(sentByMembers)) {
    for (const { hex, name, value } of readGolden(file)) {
      const extended = pack(withNewFields(schema, packr.unpack(Buffer.from(hex, 'hex'))));
      assert.deepEqual(goldenFiles[file]!.decode(extended), fromJson(value), `${file}: ${name}`);
    }
  }
});

test('a client skips new messages and events, and keeps those around them', () => {
  const pong = { type: 'pong', id: 1, hasQuorum: true };
  assert.deepEqual(decodeMemberFrame(pack([[94, 1, true], [newTag, ...newFields], [newTag], [94, 1, true]])), [
    pong,
    pong,
  ]);
  const { events } = decodeEvents(
    pack([
      5,
      [
        [newTag, ...newFields],
        [2, key, null, 1],
      ],
      null,
      null,
      0,
    ]),
  );
  assert.deepEqual(events, [{ type: 'delete', key, previous: null, cause: 'lease', leaseEnd: null }]);
});

test('a new error code arrives as INTERNAL, with its message, outcome and details', () => {
  const error = { code: 'INTERNAL', message: 'frozen', outcome: 'not-applied', details: { limit: 3 } };
  assert.deepEqual(decodeMemberFrame(pack([[66, 1, [99, 'frozen', 0, ['limit', 3]]]])), [
    { type: 'error', id: 1, error },
  ]);
});

test('a new value of any other enumeration arrives as unknown', () => {
  const { events } = decodeEvents(pack([5, [[2, key, null, 99]], null, null, 0]));
  assert.deepEqual(events, [{ type: 'delete', key, previous: null, cause: 'unknown', leaseEnd: null }]);
  assert.deepEqual(decodeMemberFrame(pack([[70, 4, 99]])), [{ type: 'sessionEnded', session: 4, cause: 'unknown' }]);
});

test('an older member can pass on a new alarm', () => {
  const received = decodeStatsUpdate(pack([[[2, [], [], [], [['fanStopped', 3, 2, 0, 'hot']]]]]));
  const { members } = decodeStatsUpdate(encodeStatsUpdate(received));
  assert.deepEqual(members[0]?.alarms, [
    { kind: 'fanStopped', severity: 'note', member: 2, sinceMs: 0, detail: 'hot' },
  ]);
  assert.equal(describeAlarm('constructor').title, 'Alarm constructor');
});

test('a client still rejects a missing field, an unknown result and a new field that is cut short', () => {
  assert.throws(() => decodeMemberFrame(pack([[94, 1]])), { code: 'PROTOCOL', message: /expected 3 elements, got 2/ });
  assert.throws(() => decodeResult(pack([newTag])), { code: 'PROTOCOL', message: /unknown result tag/ });
  assert.throws(() => decodeMemberFrame(pack([[94, 1, true, 'text']]).subarray(0, -1)), { code: 'PROTOCOL' });
});

test('a new field that is nested a million deep does not overflow the stack', () => {
  const frame = Buffer.concat([Uint8Array.of(0x91, 0x92, newTag), Buffer.alloc(1_000_000, 0x91), Uint8Array.of(0)]);
  assert.deepEqual(decodeMemberFrame(frame), []);
});

test('a member ignores no part of a request or a log entry', () => {
  const put = packr.unpack(encodeOperation({ type: 'put', key, value: key, lease: null, returnPrevious: false }));
  assert.throws(() => decodeOperation(pack([...put, true])), { code: 'INVALID_ARGUMENT', outcome: 'not-applied' });
  assert.throws(() => decodeClientFrame(pack([[3, 1, 99, 0, null, key, null, null]])), /consistency: must be one of/);
  const entry = packr.unpack(Buffer.from(readGolden('commands')[0]!.hex, 'hex'));
  assert.throws(() => decodeEntryPayload(pack([...entry, true])), { code: 'INTERNAL' });
});
