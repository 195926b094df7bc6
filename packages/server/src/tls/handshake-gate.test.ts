import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { bounds } from '../bounds.ts';
import { HandshakeGate } from './handshake-gate.ts';

function openGate(context: TestContext) {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  let nowMs = 0;
  const gate = new HandshakeGate(() => nowMs);
  const started: string[] = [];
  return {
    started,
    enter: (client: string) => gate.enter(client, () => started.push(client)),
    advance: (durationMs: number): void => {
      for (const endMs = nowMs + durationMs; nowMs < endMs; nowMs++) context.mock.timers.tick(1);
    },
  };
}

test('a second starts one burst and then handshakes at the fixed rate', (context) => {
  const { advance, enter, started } = openGate(context);
  for (let i = 0; i < 2_000; i++) enter(`client ${i}`);
  advance(1_001);
  assert.equal(started.length, bounds.handshakeBurst + bounds.handshakesPerSecond);
});

test('a client does not wait behind the flood of another', (context) => {
  const { advance, enter, started } = openGate(context);
  for (let i = 0; i < 2_000; i++) enter('flood');
  enter('other');
  advance(1);
  assert.deepEqual(started.slice(0, 3), ['flood', 'other', 'flood']);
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
