import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stubContext } from '../../../testing/stubs.ts';
import { defaultTuning } from '../../tuning.ts';
import { SendWindow } from './send-window.ts';

const { max, min } = defaultTuning.sendWindowBytes;

/** A sender that fills its window in each round. The election timeout is one second. */
class Sender {
  nowMs = 0;
  readonly window: SendWindow = new SendWindow(stubContext({ clock: { nowMs: () => this.nowMs } }));

  /** Returns the duration of the last round. */
  run(rounds: number, bytesPerSecond: number, latencyMs: number): number {
    let tookMs = 0;
    for (let round = 0; round < rounds; round++) {
      const sent = this.window.add(this.window.roomBytes);
      assert.ok(this.window.roomBytes <= 0, 'the window is full');
      tookMs = latencyMs + (1_000 * sent.bytes) / bytesPerSecond;
      this.nowMs += tookMs;
      this.window.measure(sent);
      this.window.remove(sent);
    }
    return tookMs;
  }
}

test('the window reaches its maximum within nine round trips on a fast network, even a distant one', () => {
  for (const latencyMs of [0, 1, 300]) {
    const sender = new Sender();
    sender.run(9, 125_000_000, latencyMs);
    assert.equal(sender.window.roomBytes, max);
  }
});

test('the window shrinks to an election timeout and its minimum when the network becomes slow', () => {
  for (const rate of [5_000, 20_000, 1_000_000]) {
    const sender = new Sender();
    sender.run(10, 125_000_000, 1);
    assert.equal(Math.round(sender.run(2, rate, 0)), Math.round(1_000 + (1_000 * min) / rate));
  }
});

test('an idle member forgets how fast the network was', () => {
  const sender = new Sender();
  sender.run(10, 125_000_000, 1);
  sender.nowMs += 30_000;
  assert.equal(Math.round(sender.window.roomBytes), min);
});
