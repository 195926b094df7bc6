import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { Packr } from 'msgpackr/pack';
import * as arbitrary from '../testing/arbitrary.ts';
import { decodeClientFrame } from '../testing/frames.ts';
import { encodeResult } from './codec.ts';
import { ProtocolError } from './error.ts';
import {
  decodeMemberFrame,
  encodeClientFrame,
  encodeClientMessage,
  encodeMemberFrame,
  encodeMemberMessage,
  encodeResultMessage,
  joinFrames,
} from './frame.ts';
import { wireLimits } from './limits.ts';
import { fromErrorBody, toErrorBody } from './messages/requests.ts';
import type { Result } from './operations/operation.ts';

const cancel = { type: 'watchCancel', watch: 7 } as const;

function assertRejected(messages: unknown, message: RegExp): void {
  assert.throws(() => decodeClientFrame(new Packr({ useRecords: false }).pack(messages)), {
    code: 'PROTOCOL',
    message,
  });
}

test('client messages survive a round trip', async () => {
  await fc.assert(
    fc.property(fc.array(arbitrary.clientMessage, { maxLength: 6 }), (messages) => {
      assert.deepEqual(decodeClientFrame(encodeClientFrame(messages)), messages);
    }),
    { numRuns: 500 },
  );
});

test('member messages survive a round trip', async () => {
  await fc.assert(
    fc.property(fc.array(arbitrary.memberMessage, { maxLength: 6 }), (messages) => {
      assert.deepEqual(decodeMemberFrame(encodeMemberFrame(messages)), messages);
    }),
    { numRuns: 500 },
  );
});

test('joining encoded messages gives the same frame as encoding them together', async () => {
  const messages = fc.array(arbitrary.clientMessage, { maxLength: 20 });
  await fc.assert(
    fc.property(messages, (sent) => {
      assert.deepEqual(joinFrames(sent.map(encodeClientMessage)), encodeClientFrame(sent));
    }),
    { numRuns: 200 },
  );
  assert.throws(() => joinFrames(Array.from({ length: 1_025 }, () => new Uint8Array([0x91]))), /1025 messages/);
});

test('encoding an invalid message reports the field and the limit', () => {
  const mutate = {
    type: 'mutate',
    emergency: null,
    id: 1,
    identity: { by: 'none' },
    deadlineMs: null,
    operation: new Uint8Array(1),
  } as const;
  assert.throws(() => encodeClientMessage({ ...mutate, reason: 'r'.repeat(513) }), {
    code: 'TOO_LARGE',
    message: 'message: mutate.reason: 513 bytes of UTF-8, the limit is 512',
  });
  assert.throws(() => encodeClientMessage({ ...mutate, reason: null, deadlineMs: -1 }), {
    code: 'INVALID_ARGUMENT',
    message: /mutate\.deadlineMs: must be at least 0, got -1/,
  });
});

test('a corrupted frame either decodes or throws a ProtocolError', async () => {
  const frames = fc.array(arbitrary.clientMessage, { maxLength: 4 }).map(encodeClientFrame);
  const changes = fc.array(fc.tuple(fc.nat(), fc.nat({ max: 255 })), { minLength: 1, maxLength: 3 });
  let rejected = 0;
  await fc.assert(
    fc.property(frames, changes, (frame, damage) => {
      for (const [at, byte] of damage) frame[at % frame.length] = byte;
      try {
        encodeClientFrame(decodeClientFrame(frame));
      } catch (error) {
        assert.ok(error instanceof ProtocolError, String(error));
        assert.equal(error.code, 'PROTOCOL');
        rejected += 1;
      }
    }),
    { numRuns: 3_000 },
  );
  assert.ok(rejected > 100);
});

test('decoding a malformed message reports its path and the problem', () => {
  assertRejected(7, /^frame: expected an array, got number/);
  assertRejected([7], /^frame: \[0\]: expected an array, got number/);
  assertRejected([[]], /^frame: \[0\]: missing client message tag/);
  assertRejected([['hello']], /^frame: \[0\]: expected a tag, got string/);
  assertRejected(
    [
      [9, 7],
      [9, '7'],
    ],
    /^frame: \[1\]\.watchCancel\.watch: expected an integer, got string/,
  );
  assertRejected([[9]], /^frame: \[0\]\.watchCancel: expected 2 elements, got 1/);
  assertRejected([[9, 7, 7]], /^frame: \[0\]\.watchCancel: expected 2 elements, got 3/);
  assertRejected([[9, 0]], /^frame: \[0\]\.watchCancel\.watch: must be at least 1, got 0/);
});

test('an unknown message type is rejected, not skipped', () => {
  assertRejected([[60, 1]], /^frame: \[0\]: unknown client message tag 60/);
});

test('a member message in a client frame is rejected', () => {
  const frame = encodeMemberFrame([{ type: 'watchSynced', watch: 1, revision: 1 }]);
  assert.throws(() => decodeClientFrame(frame), { code: 'PROTOCOL', message: /unknown client message tag 74/ });
});

test('a reserved position must be null', () => {
  assertRejected(
    [[3, 1, 0, 0, null, new Uint8Array(1), 'admin', null]],
    /query: expected null in a reserved position, got string/,
  );
});

test('a frame with too many messages or bytes is rejected', () => {
  const many = Array.from({ length: wireLimits.maxFrameMessages + 1 }, () => cancel);
  assert.throws(() => encodeClientFrame(many), { code: 'TOO_LARGE', message: /1025 elements, the limit is 1024/ });
  const long = new Uint8Array(wireLimits.maxClientFrameBytes + 1);
  assert.throws(() => decodeClientFrame(long), { code: 'PROTOCOL', message: /2097153 bytes, the limit is 2097152/ });
});

test('the largest operation fits in a client frame', () => {
  const operation = new Uint8Array(2_031_616);
  const reason = 'r'.repeat(512);
  const identity = { by: 'key', key: new Uint8Array(128) } as const;
  const mutate = { type: 'mutate', id: 1, identity, reason, emergency: null, deadlineMs: null, operation } as const;
  const frame = encodeClientFrame([mutate]);
  assert.ok(frame.length - operation.length <= wireLimits.maxRequestOverheadBytes);
});

test('an oversized error is truncated instead of failing to encode', () => {
  const details = { oldest: 2 ** 41, name: 'a', fraction: 0.5, half: '\ud800', long: 'x'.repeat(2_000), no: 1 };
  const error = new ProtocolError('COMPACTED', `\ufeff${'gone: é\udc00'.repeat(1_000)}`, 'not-applied', details);
  const frame = joinFrames([encodeMemberMessage({ type: 'error', id: 1, error: toErrorBody(error) })]);
  const [message] = decodeMemberFrame(frame);
  assert.ok(message?.type === 'error');
  const arrived = fromErrorBody(message.error);
  assert.equal(arrived.code, 'COMPACTED');
  assert.equal(arrived.outcome, 'not-applied');
  const { long, ...rest } = arrived.details;
  assert.deepEqual(rest, { oldest: 2 ** 41, name: 'a', half: '\ufffd' });
  assert.match(String(long), /^x{900,}$/);
  assert.ok(arrived.message.startsWith('\ufffdgone: é\ufffdgone: é'));
  assert.ok(arrived.message.length > 1_000);
});

test('a result that is encoded in place gives the same frame, at each length of its header', () => {
  const assertSame = (result: Result): void => {
    const head = { type: 'result', id: 300, stalenessMs: 5 } as const;
    assert.deepEqual(
      encodeResultMessage({ ...head, result }),
      encodeMemberMessage({ ...head, result: encodeResult(result) }),
    );
  };
  const entry = { key: Uint8Array.of(1), createRevision: 1, modRevision: 1, version: 1, lease: null };
  for (const limit of [0xff, 0xffff]) {
    for (let length = limit - 30; length <= limit; length++)
      assertSame({ type: 'put', revision: 2, previous: { ...entry, value: new Uint8Array(length).fill(7) } });
  }
});
