import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { bounds } from '../bounds.ts';
import { TaskQueue } from '../net/task-queue.ts';
import { HandshakeGate } from './handshake-gate.ts';

/** A gate in virtual time, where each handshake has one record that takes `costMs`. */
function openGate(context: TestContext, costMs = 1) {
  let nowMs = 0;
  // The mock timers of Node.js cannot let time pass inside a callback.
  const timers: { readonly atMs: number; readonly run: () => void }[] = [];
  for (const name of ['setTimeout', 'setImmediate'] as const) {
    context.mock.method(globalThis, name, (run: () => void, delayMs = 0) =>
      timers.push({ atMs: nowMs + delayMs, run }),
    );
  }
  context.mock.method(performance, 'now', () => nowMs);
  const tasks = new TaskQueue(bounds.handshakeShare, bounds.handshakeSliceMs);
  const gate = new HandshakeGate(tasks);
  const started: string[] = [];
  const record = (client: string): void => tasks.add(client, () => (nowMs += costMs));
  return {
    started,
    record,
    enter: (client: string) =>
      gate.enter(client, () => {
        started.push(client);
        record(client);
      }),
    advance: (durationMs: number): void => {
      for (const endMs = nowMs + durationMs; nowMs < endMs; ) {
        timers.sort((a, b) => a.atMs - b.atMs);
        const next = timers.shift();
        nowMs = Math.max(nowMs, next?.atMs ?? endMs);
        next?.run();
      }
    },
  };
}

for (const costMs of [1, 10]) {
  test(`handshakes of ${costMs} ms get one burst and then their share of the time`, (context) => {
    const { advance, enter, started } = openGate(context, costMs);
    for (let i = 0; i < 2_000; i++) enter(`client ${i}`);
    advance(1_000);
    const expected = ((1_000 + bounds.taskBurstMs) * bounds.handshakeShare) / costMs;
    assert.ok(Math.abs(started.length / expected - 1) < 0.1, `started ${started.length}, expected ${expected}`);
  });
}

test('a client does not wait behind the flood of another', (context) => {
  const { advance, enter, started } = openGate(context);
  for (let i = 0; i < 2_000; i++) enter('flood');
  enter('other');
  advance(1);
  assert.deepEqual(started.slice(0, 3), ['flood', 'other', 'flood']);
});

test('a backlog of records holds up only the handshakes of its sender', (context) => {
  const { advance, enter, record, started } = openGate(context);
  for (let i = 0; i < 2_000; i++) record('flood');
  for (let i = 0; i < 2_000; i++) enter('flood');
  enter('other');
  advance(20);
  assert.deepEqual(started, ['other']);
});

test('a client has a limited number of unfinished handshakes, and a canceled one never starts', (context) => {
  const { advance, enter, started } = openGate(context);
  const leave = Array.from({ length: bounds.maxHandshakesPerClient + 2 }, () => enter('a'));
  advance(2_000);
  assert.equal(started.length, bounds.maxHandshakesPerClient);
  for (const i of [-1, 0, 1]) leave.at(i)?.();
  advance(100);
  assert.equal(started.length, bounds.maxHandshakesPerClient + 1);
});
