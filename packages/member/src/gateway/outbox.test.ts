import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeMemberFrame, type MemberMessage, ProtocolError, wireLimits } from '@conclave/protocol';
import { disabledThrottle } from '../../testing/stubs.ts';
import type { ClientSocket, Timers } from '../environment.ts';
import { bounds } from '../settings.ts';
import { Outbox } from './outbox.ts';
import { OutboxFlusher } from './outbox-flusher.ts';

interface Fixture {
  readonly outbox: Outbox;
  readonly flusher: OutboxFlusher;
  readonly frames: Uint8Array[];
  buffered: number;
  overflows: number;
  readonly turn: () => void;
}

function setUp(): Fixture {
  const soon: (() => void)[] = [];
  const frames: Uint8Array[] = [];
  const clock = { nowMs: () => 0, wallMs: () => 0 };
  const timers: Timers = { after: () => () => {}, soon: (run) => soon.push(run) };
  const socket: ClientSocket = {
    send: (frame) => frames.push(frame),
    get bufferedBytes() {
      return result.buffered;
    },
    pause: () => {},
    resume: () => {},
    close: () => {},
  };
  const services = { flusher: new OutboxFlusher(clock, timers), throttle: disabledThrottle() };
  const outbox = new Outbox(services, {
    socket,
    client: { client: 'test', connection: 1 },
    onOverflow: () => result.overflows++,
  });
  const turn = (): void => {
    for (const run of soon.splice(0)) run();
  };
  const result: Fixture = { outbox, flusher: services.flusher, frames, buffered: 0, overflows: 0, turn };
  return result;
}

const progress = (revision: number): MemberMessage => ({ type: 'watchProgress', watches: [1], revision });
const keepalive = (id: number): MemberMessage => ({
  type: 'keepaliveResponse',
  lost: [],
  id,
  leases: Array.from({ length: wireLimits.maxLeasesPerKeepalive }, (_, i) => ({
    lease: 2 ** 40 + i,
    ttlMs: 300_000,
  })),
});

test('all messages of one turn are sent in one frame, in order', () => {
  const { frames, outbox, turn } = setUp();
  for (const revision of [1, 2, 3]) outbox.add(progress(revision));
  assert.equal(frames.length, 0);
  turn();
  assert.equal(frames.length, 1);
  assert.deepEqual(decodeMemberFrame(frames[0] as Uint8Array), [progress(1), progress(2), progress(3)]);
});

test('a very large turn is split into frames within the limits, and loses no message', () => {
  const { frames, outbox, turn } = setUp();
  for (let id = 1; id <= 600; id++) outbox.add(keepalive(id));
  for (let revision = 1; revision <= 3_000; revision++) outbox.add(progress(revision));
  turn();
  assert.ok(frames.every((frame) => frame.length <= wireLimits.maxMemberFrameBytes));
  assert.equal(
    frames.reduce((count, frame) => count + decodeMemberFrame(frame).length, 0),
    3_600,
  );
});

test('a message that cannot be encoded throws in add, and the other messages are still sent', () => {
  const { frames, outbox, turn } = setUp();
  outbox.add(progress(1));
  assert.throws(() => outbox.add(progress(-1)), ProtocolError);
  turn();
  assert.deepEqual(decodeMemberFrame(frames[0] as Uint8Array), [progress(1)]);
});

test('an unread outbox first becomes congested and then overflows, and a closed one sends nothing', () => {
  const fixture = setUp();
  fixture.buffered = bounds.maxClientBufferedBytes + 1;
  assert.ok(fixture.outbox.isCongested);
  fixture.outbox.add(progress(1));
  fixture.turn();
  assert.equal(fixture.overflows, 0);
  fixture.buffered = bounds.maxClientBacklogBytes + 1;
  fixture.outbox.add(progress(2));
  fixture.turn();
  assert.equal(fixture.overflows, 1);
  fixture.outbox.add(progress(3));
  fixture.outbox.close();
  fixture.turn();
  assert.equal(fixture.frames.length, 2);
});

test('when all clients together have too much unsent, the heaviest client loses its largest backlog', () => {
  const { flusher, turn } = setUp();
  const closed: string[] = [];
  const backlogsMib = { heavy: [40, 45, 40, 1], other: [55, 40], third: [60, 50] };
  for (const [host, sizes] of Object.entries(backlogsMib)) {
    for (const [port, mib] of sizes.entries()) {
      const ignore = (): void => {};
      const socket = { send: ignore, bufferedBytes: mib * 2 ** 20, pause: ignore, resume: ignore, close: ignore };
      const onOverflow = (): number => closed.push(`${host} ${mib}`);
      const services = { flusher, throttle: disabledThrottle() };
      new Outbox(services, { socket, client: { client: host, connection: port + 1 }, onOverflow }).add(progress(1));
      assert.deepEqual(closed, []);
      turn();
    }
  }
  assert.deepEqual(closed, ['heavy 45']);
});
