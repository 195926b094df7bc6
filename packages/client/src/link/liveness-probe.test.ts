import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClientMessage } from '@conclave/protocol';
import { LivenessProbe } from './liveness-probe.ts';

interface Probed {
  readonly probe: LivenessProbe;
  readonly sent: ClientMessage[];
  readonly disconnects: number[];
  /** Runs the probe's timer, and returns the time. */
  readonly check: () => number;
  readonly wait: (durationMs: number) => void;
}

const progress = { type: 'watchProgress', watches: [1], revision: 1 } as const;

function startProbe(
  silenceMs: () => number | null,
  isWaiting = (): boolean => true,
  isOnlyRenewing = (): boolean => false,
): Probed {
  let nowMs = 0;
  let fire = (): void => {};
  const sent: ClientMessage[] = [];
  const disconnects: number[] = [];
  const timers = {
    after: (delayMs: number, run: () => void) => {
      const dueMs = nowMs + delayMs;
      fire = () => {
        // Node's timers may fire a little early.
        nowMs = dueMs - 0.6;
        run();
      };
      return () => {};
    },
    soon: (run: () => void) => run(),
  };
  const link = {
    hasAlternatives: true,
    isAnswering: true,
    isReady: true,
    lastReceivedMs: 0,
    leave: () => void disconnects.push(Math.round(nowMs)),
    send: (message: ClientMessage) => void sent.push(message),
    stay: () => {},
    flush: () => {},
    patienceMs: (limitMs: number) => limitMs,
  };
  const clock = { nowMs: () => nowMs, wallMs: () => nowMs };
  const timing = { checkEveryMs: () => 250, isOnlyRenewing, isWaiting, silenceMs };
  const probe = new LivenessProbe({ clock, report: () => {}, timers }, link, timing);
  probe.connected(null, { answer: { hasQuorum: true, tookMs: 0 } });
  const check = (): number => {
    fire();
    return Math.round(nowMs);
  };
  return { probe, sent, disconnects, check, wait: (durationMs) => void (nowMs += durationMs) };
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

test('progress replaces the probes of a client that only waits for events, for as long as it arrives', () => {
  const { check, disconnects, probe, sent, wait } = startProbe(
    () => 10_000,
    () => false,
  );
  for (let i = 0; i < 10; i++) {
    wait(1_000);
    probe.handleMessage({ ...progress, hasQuorum: true });
    check();
  }
  assert.deepEqual(sent, []);
  check();
  assert.equal(sent.length, 1);
  for (let i = 0; i < 21; i++) check();
  assert.equal(disconnects.length, 1);
});

test('progress does not excuse a member that owes a response', () => {
  const { check, probe, sent } = startProbe(() => 1_000);
  for (let i = 0; i < 2; i++) {
    probe.handleMessage({ ...progress, hasQuorum: true });
    check();
  }
  assert.equal(sent.length, 1);
});

test('progress without a quorum brings the next probe forward', () => {
  const { check, probe, sent } = startProbe(
    () => 10_000,
    () => false,
  );
  probe.handleMessage({ ...progress, hasQuorum: false });
  assert.equal(probe.trustedUntilMs, 0);
  assert.equal(check(), 249);
  assert.equal(sent.length, 1);
});

test('a member that lags is left only once the client needs more than renewals', () => {
  let isOnlyRenewing = true;
  const { check, disconnects, probe } = startProbe(
    () => 2_000,
    () => true,
    () => isOnlyRenewing,
  );
  for (let i = 0; i < 20; i++) {
    probe.handleMessage({ type: 'pong', id: 0xffff_ffff, hasQuorum: false });
    check();
  }
  assert.deepEqual(disconnects, []);
  isOnlyRenewing = false;
  check();
  assert.equal(disconnects.length, 1);
});

test('the checks pause until the client waits for something', () => {
  let isWaiting = false;
  const { check, probe } = startProbe(
    () => null,
    () => isWaiting,
  );
  assert.equal(check(), 2_499);
  isWaiting = true;
  probe.wake();
  assert.equal(check(), 2_749);
});
