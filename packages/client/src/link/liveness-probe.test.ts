import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClientMessage } from '@conclave/protocol';
import { LivenessProbe } from './liveness-probe.ts';

function startProbe(silenceMs: () => number | null): {
  readonly sent: ClientMessage[];
  readonly disconnects: number[];
  readonly check: () => void;
} {
  let nowMs = 0;
  let fire = (): void => {};
  const sent: ClientMessage[] = [];
  const disconnects: number[] = [];
  const timers = {
    after: (delayMs: number, run: () => void) => {
      fire = () => {
        // Node's timers may fire a little early.
        nowMs += delayMs - 0.6;
        run();
      };
      return () => {};
    },
    soon: (run: () => void) => run(),
  };
  const link = {
    hasAlternatives: true,
    isReady: true,
    lastReceivedMs: 0,
    leave: () => void disconnects.push(Math.round(nowMs)),
    send: (message: ClientMessage) => void sent.push(message),
  };
  const clock = { nowMs: () => nowMs, wallMs: () => nowMs };
  const probe = new LivenessProbe({ clock, report: () => {}, timers }, link, { checkEveryMs: () => 250, silenceMs });
  probe.connected({ leaderId: 1 });
  return { sent, disconnects, check: () => fire() };
}

test('the client disconnects if a probe gets no response for half the silence limit, even if timers fire early', () => {
  const { check, disconnects, sent } = startProbe(() => 1_000);
  check();
  assert.equal(sent.length, 0);
  check();
  assert.deepEqual(
    sent.map(({ type }) => type),
    ['ping'],
  );
  check();
  assert.deepEqual(disconnects, []);
  check();
  assert.deepEqual(disconnects, [998]);
});

test('an idle client neither probes nor disconnects', () => {
  const { check, disconnects, sent } = startProbe(() => null);
  for (let i = 0; i < 100; i++) check();
  assert.deepEqual([sent, disconnects], [[], []]);
});
