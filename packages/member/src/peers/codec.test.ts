import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EntryKind, type Index, type MemberId, type Message, type Term } from '@conclave/core';
import { type Command, decodeCommand, encodeCommand, limits, maxEntryCommands } from '@conclave/protocol';
import * as fc from 'fast-check';
import { pack } from 'msgpackr/pack';
import { decodePeerFrame, encodePeerFrames } from './codec.ts';
import { decodeHello } from './handshake.ts';
import type { PeerMessage } from './messages.ts';
import { FrameWriter, PeerProtocolError } from './wire.ts';

const from = 1 as MemberId;
const to = 2 as MemberId;

const number = fc.maxSafeNat();
const index = number.map((value) => value as Index);
const term = number.map((value) => value as Term);
const bytes = fc.uint8Array({ maxLength: 40 });
const text = fc.option(fc.string({ unit: 'binary', maxLength: 20 }));
const envelope = { from: fc.constant(from), to: fc.constant(to), term };

const append: fc.Arbitrary<Message> = fc
  .record({
    prevIndex: fc.integer({ min: 0, max: 1e9 }),
    terms: fc.array(fc.tuple(term, fc.constantFrom(...Object.values(EntryKind)), bytes), { maxLength: 5 }),
    prevTerm: term,
    commit: index,
    term,
  })
  .map(({ commit, prevIndex, prevTerm, term: now, terms }) => ({
    type: 'append',
    from,
    to,
    term: now,
    prevIndex: prevIndex as Index,
    prevTerm,
    commit,
    entries: terms.map(([own, kind, data], at) => ({ index: (prevIndex + 1 + at) as Index, term: own, kind, data })),
  }));

const raft: fc.Arbitrary<Message> = fc.oneof(
  append,
  fc.record({
    type: fc.constant('preVote' as const),
    ...envelope,
    campaignTerm: term,
    lastIndex: index,
    lastTerm: term,
    transfer: fc.boolean(),
  }),
  fc.record({ type: fc.constant('preVoteResponse' as const), ...envelope, campaignTerm: term, granted: fc.boolean() }),
  fc.record({
    type: fc.constant('vote' as const),
    ...envelope,
    lastIndex: index,
    lastTerm: term,
    transfer: fc.boolean(),
  }),
  fc.record({ type: fc.constant('voteResponse' as const), ...envelope, granted: fc.boolean() }),
  fc.record({ type: fc.constant('appendAccepted' as const), ...envelope, match: index }),
  fc.record({
    type: fc.constant('appendRejected' as const),
    ...envelope,
    rejected: index,
    hintIndex: index,
    hintTerm: term,
  }),
  fc.record({ type: fc.constant('heartbeat' as const), ...envelope, commit: index, readSequence: number }),
  fc.record({
    type: fc.constant('heartbeatResponse' as const),
    ...envelope,
    readSequence: number,
    canLead: fc.boolean(),
    hasWaiters: fc.boolean(),
  }),
  fc.record({ type: fc.constant('commitNotice' as const), ...envelope, commit: index }),
  fc.record({ type: fc.constant('readIndexRequest' as const), ...envelope, request: number }),
  fc.record({ type: fc.constant('readIndexResponse' as const), ...envelope, request: number, index }),
  fc.record({ type: fc.constant('timeoutNow' as const), ...envelope, lastIndex: index }),
);

const ttl = fc.option(fc.integer({ min: 1, max: 1e9 }));

const word = fc.string({ minLength: 1, maxLength: 20 });
const memberIds = fc.array(
  fc.integer({ min: 1, max: 2 ** 32 - 1 }).map((id) => id as MemberId),
  { maxLength: 4 },
);
const configuration = fc.record({
  voters: memberIds,
  votersOutgoing: memberIds,
  learners: memberIds,
  learnersNext: memberIds,
  leaseReads: fc.boolean(),
});

const message: fc.Arbitrary<PeerMessage> = fc.oneof(
  raft.map((item) => ({ type: 'raft' as const, message: item })),
  fc.record({
    type: fc.constant('enroll' as const),
    member: fc.constant(from),
    key: word,
    endorsements: fc.array(
      fc.record({ member: number, key: word, signature: fc.uint8Array() }, { noNullPrototype: true }),
    ),
  }),
  fc.record({
    type: fc.constant('memberKeys' as const),
    changedAt: number,
    keys: fc.array(fc.tuple(fc.constant(from), word)),
  }),
  fc.record({ type: fc.constant('forward' as const), request: number, command: bytes }),
  fc.record({
    type: fc.constant('proposed' as const),
    request: number,
    index,
    term,
    position: fc.nat(maxEntryCommands - 1),
  }),
  fc.record({
    type: fc.constant('declined' as const),
    request: number,
    code: fc.constantFrom('NOT_LEADER', 'OVERLOADED', 'NO_SPACE', 'DEADLINE_EXCEEDED'),
    message: word,
  }),
  fc.record({
    type: fc.constant('renew' as const),
    holds: fc.array(fc.record({ session: fc.nat(), sequence: fc.nat(), fence: fc.nat() }, { noNullPrototype: true })),
    request: number,
    isReadOnly: fc.boolean(),
    leases: fc.array(number, { maxLength: 9 }),
  }),
  fc.record({
    type: fc.constant('renewed' as const),
    isReprieve: fc.boolean(),
    lost: fc.array(fc.nat()),
    request: number,
    ttlsMs: fc.option(fc.array(ttl, { maxLength: 9 })),
  }),
  fc.record({
    type: fc.constant('report' as const),
    applied: number,
    commit: number,
    durable: number,
    pid: number,
    release: word,
    maxLevel: number,
    diskLow: fc.boolean(),
    diskRoomBytes: fc.option(fc.nat()),
    capacityBytes: number,
    loweredCapacityBytes: fc.option(number),
    connections: number,
    lockStatsSinceMs: number,
    isStopping: fc.boolean(),
    digests: fc.array(fc.record({ index: number, term: number, digest: fc.stringMatching(/^[0-9a-f]{24}$/) }), {
      maxLength: 8,
    }),
  }),
  fc.record({ type: fc.constant('reportRequest' as const) }),
  fc.record({ type: fc.constant('stats' as const), update: bytes, servedAtMs: number, missed: fc.constant([]) }),
  fc.record({ type: fc.constant('inspect' as const), request: number }),
  fc.record({ type: fc.constant('inspectSnapshots' as const), request: number }),
  fc.record({
    type: fc.constant('inspectLocks' as const),
    request: number,
    query: bytes,
    principal: fc.option(word),
    grants: fc.constant([{ permission: 'admin' as const, range: null }]),
  }),
  fc.record({ type: fc.constant('inspected' as const), request: number, result: bytes }),
  fc.record({ type: fc.constant('transferRequest' as const), request: number, to: fc.option(fc.constant(from)) }),
  fc.record({ type: fc.constant('transferCause' as const), cause: fc.constant('shutdown' as const) }),
  fc.record({
    type: fc.constant('transferResponse' as const),
    request: number,
    failure: fc.option(fc.constantFrom('not-leader' as const, 'transfer-timeout' as const)),
  }),
  fc.record({
    type: fc.constant('snapshotOffer' as const),
    term,
    level: number,
    oldest: fc.record({ index, term }),
    meta: fc.record({ id: word, position: fc.record({ index, term }), configuration }),
  }),
  fc.record({ type: fc.constant('snapshotChunk' as const), id: word, number, bytes }),
  fc.record({ type: fc.constant('snapshotEnd' as const), id: word, chunks: number }),
  fc.record({
    type: fc.constant('snapshotProgress' as const),
    id: word,
    next: number,
    done: fc.boolean(),
    failure: text,
  }),
);

/** Serializes messages, so that byte arrays are compared by content, and fields in any order. */
function serialize(messages: readonly PeerMessage[]): unknown {
  const replacer = (_: string, value: unknown): unknown =>
    value instanceof Uint8Array ? Buffer.from(value).toString('hex') : value;
  return JSON.parse(JSON.stringify(messages, replacer));
}

function inOneFrame(messages: readonly PeerMessage[]): Uint8Array {
  const [frame, ...more] = encodePeerFrames(messages, Number.POSITIVE_INFINITY);
  assert.ok(frame !== undefined && more.length === 0);
  return frame;
}

test('messages round-trip in order, and only the last one of a frame exceeds the target size', async () => {
  await fc.assert(
    fc.property(fc.array(message, { maxLength: 8 }), fc.integer({ min: 1, max: 500 }), (messages, targetBytes) => {
      const frames = encodePeerFrames(messages, targetBytes);
      const read = frames.map((frame) => decodePeerFrame(frame, from, to));
      assert.deepEqual(serialize(read.flat()), serialize(messages));
      for (const item of read) {
        assert.ok(item.length > 0);
        if (item.length > 1) assert.ok(inOneFrame(item.slice(0, -1)).length < targetBytes);
      }
      for (const frame of frames.slice(0, -1)) assert.ok(frame.length >= targetBytes);
    }),
    { numRuns: 500 },
  );
});

test('a leading byte order mark in a string is preserved', () => {
  const progress = { type: 'snapshotProgress', id: 's', next: 0, done: false, failure: '\ufeffno room' } as const;
  assert.deepEqual(decodePeerFrame(inOneFrame([progress]), from, to), [progress]);
});

test('a truncated or corrupt frame either decodes or throws PeerProtocolError', async () => {
  await fc.assert(
    fc.property(fc.array(message, { minLength: 1, maxLength: 4 }), fc.nat(), fc.nat(), (messages, at, bit) => {
      const frame = inOneFrame(messages);
      const cut = frame.subarray(0, at % frame.length);
      const flipped = frame.slice();
      flipped[at % frame.length] = (flipped[at % frame.length] as number) ^ (1 << (bit % 8));
      for (const damaged of [cut, flipped]) decodeOrReject(damaged);
    }),
    { numRuns: 500 },
  );
  await fc.assert(fc.property(fc.uint8Array({ maxLength: 100 }), decodeOrReject), { numRuns: 1_000 });
});

function decodeOrReject(frame: Uint8Array): void {
  for (const read of [() => decodePeerFrame(frame, from, to), () => decodeHello(frame)]) {
    try {
      read();
    } catch (error) {
      assert.ok(error instanceof PeerProtocolError, String(error));
    }
  }
}

test('a length that exceeds the frame is rejected', () => {
  const frame = inOneFrame([{ type: 'inspect', request: 1 }]);
  new DataView(frame.buffer, frame.byteOffset).setUint32(1, 0xffff_ffff);
  assert.throws(() => decodePeerFrame(frame, from, to), PeerProtocolError);
});

test('an append with an unknown tag, too many entries or an unknown kind of entry is rejected', () => {
  const [zero, one] = [0 as Index, 1 as Term];
  const entries = [{ index: 1 as Index, term: one, kind: EntryKind.Noop, data: new Uint8Array(0) }];
  const fields = { from, to, term: one, prevIndex: zero, prevTerm: one, commit: zero, entries };
  const frame = inOneFrame([{ type: 'raft', message: { type: 'append', ...fields } }]);
  for (const [offset, expected] of [
    [0, /unknown tag 3/],
    [36, /3 items at 33, 13 bytes are left/],
    [45, /kind must be less than 3, got 3/],
  ] as const)
    assert.throws(() => decodePeerFrame(frame.with(offset, 3), from, to), expected);
});

test('an append with a gap in its entries is never sent', () => {
  const [zero, one] = [0 as Index, 1 as Term];
  const entries = [{ index: 2 as Index, term: one, kind: EntryKind.Noop, data: new Uint8Array(0) }];
  const fields = { from, to, term: one, prevIndex: zero, prevTerm: one, commit: zero, entries };
  assert.throws(() => inOneFrame([{ type: 'raft', message: { type: 'append', ...fields } }]), /without a gap/);
});

function packedFrame(messagePack: Uint8Array): Uint8Array {
  const writer = new FrameWriter();
  writer.byte(0);
  writer.bytes(messagePack);
  return writer.take();
}

const hex = (digits: string): Uint8Array => Buffer.from(digits, 'hex');
const endorsement = { member: 1, key: 'k', signature: new Uint8Array(1) };
const packRaft = (raftMessage: object): Uint8Array => pack({ type: 'raft', message: raftMessage });
const notice = { type: 'commitNotice', from, to, term: 1, commit: 0 };
const malformed: Readonly<Record<string, readonly [Uint8Array, RegExp]>> = {
  'no bytes': [hex(''), /invalid peer message/],
  'null in place of a message': [pack(null), /message must be an object/],
  'an inherited name as its type': [pack({ type: 'toString' }), /type must be one of .*, got string/],
  'an unknown Raft message': [packRaft({ type: 'forward' }), /type must be one of preVote, .*, got string/],
  "another member's ID": [packRaft({ ...notice, from: 3 }), /from member 1 to 2, got 3 to 2/],
  'another receiver': [packRaft({ ...notice, to: 3 }), /from member 1 to 2, got 1 to 3/],
  'a position beyond the largest entry': [
    pack({ type: 'proposed', request: 1, index: 1, term: 1, position: maxEntryCommands }),
    /position must be less than 64, got 64/,
  ],
  'a missing field': [pack({ type: 'inspect' }), /request must be an unsigned integer, got undefined/],
  'a fraction': [pack({ type: 'inspect', request: 1.5 }), /got 1.5/],
  'a negative number': [pack({ type: 'inspect', request: -1 }), /got -1/],
  'a 64-bit integer': [pack({ type: 'inspect', request: 2n ** 60n }), /got bigint/],
  'an extension in place of bytes': [pack({ type: 'stats', update: new Date(0) }), /update must be bytes/],
  'a bad list item': [pack({ type: 'renewed', request: 1, ttlsMs: [1, 'x'] }), /ttlsMs must be .*, got string/],
  'too many endorsements': [
    pack({
      type: 'enroll',
      ...endorsement,
      endorsements: Array.from({ length: limits.maxEndorsements + 1 }, () => endorsement),
    }),
    /endorsements has \d+ items, the limit is/,
  ],
  'trailing bytes': [Uint8Array.of(...pack({ type: 'inspect', request: 1 }), 0), /end of buffer not reached/],
  // These lengths have made other decoders hang or run out of memory (msgpack-python issues 97 and 417).
  'an array of four billion items': [hex('ddff000000'), /end of MessagePack data/],
  'a map of four billion entries': [hex('dfff000000'), /end of MessagePack data/],
  'a string of four billion bytes': [hex('dbff000000'), /end of MessagePack data/],
  'a million nested arrays': [hex('91'.repeat(1_000_000)), /call stack/],
  'a reference to itself': [hex('d6690000000191d67000000001'), /Structured clone extension is disabled/],
  // Even with `useRecords: false`, this makes msgpackr read the byte 0x40 as a record instead of the integer 64.
  'a record definition': [hex('d4724091a16101'), /type must be one of/],
  'a truncated record definition': [hex('d4724091a161'), /invalid peer message/],
};
for (const [problem, [messagePack, expected]] of Object.entries(malformed)) {
  test(`a packed message with ${problem} is rejected, and does not affect the next one`, () => {
    assert.throws(() => decodePeerFrame(packedFrame(messagePack), from, to), {
      name: 'PeerProtocolError',
      message: expected,
    });
    const next = { type: 'inspect', request: 0x40 } as const;
    assert.deepEqual(decodePeerFrame(inOneFrame([next]), from, to), [next]);
  });
}

test('the unknown fields of a packed message are dropped', () => {
  const frame = packedFrame(pack({ type: 'inspect', request: 1, addedLater: true }));
  assert.deepEqual(decodePeerFrame(frame, from, to), [{ type: 'inspect', request: 1 }]);
});

test('the bytes of a packed message do not retain the frame', () => {
  const sent = { type: 'stats', update: Uint8Array.of(1, 2, 3), servedAtMs: 0, missed: [] } as const;
  const frame = Buffer.from(inOneFrame([sent]));
  const received = decodePeerFrame(frame, from, to);
  frame.fill(0);
  assert.deepEqual(received, [sent]);
});

test('a command with the most extreme values that the log accepts reaches the leader unchanged', () => {
  const max = Number.MAX_SAFE_INTEGER;
  const details = Object.fromEntries([['__proto__', max]]) as Record<string, number>;
  const sent: Command = {
    identity: { by: 'session', session: max, sequence: max, acknowledgedBelow: max, epoch: max },
    author: '\u{10ffff}'.repeat(limits.maxPrincipalBytes / 4),
    reason: '\0'.repeat(limits.maxReasonBytes),
    emergency: 'forced' as const,
    flow: { client: 'c'.repeat(limits.maxClientNameBytes), connection: 0xffff },
    rulesIndex: max,
    review: { basis: [max], refusal: { code: 'INVALID_ARGUMENT', outcome: 'not-applied', message: '', details } },
    operation: new Uint8Array(limits.maxRaisedOperationBytes).fill(0xc1),
  };
  const frame = inOneFrame([{ type: 'forward', request: max, command: encodeCommand(sent) }]);
  const [received] = decodePeerFrame(frame, from, to);
  assert.ok(received?.type === 'forward' && received.request === max, 'the request ID is unchanged');
  assert.deepEqual(decodeCommand(received.command), sent);
});
