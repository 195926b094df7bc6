import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stubContext } from '../../../testing/stubs.ts';
import { InvariantError } from '../../errors.ts';
import { defaultTuning } from '../../tuning.ts';
import { InFlight } from './in-flight.ts';

const { max, min } = defaultTuning.sendWindowBytes;
const load = (bytes: number, workMs = 0) => ({ bytes, worstCost: { workMs, memoryBytes: 0 } });

/** A leader in virtual time. The election timeout is one second. */
class Sender {
  nowMs = 0;
  readonly inFlight: InFlight = new InFlight(stubContext({ clock: { nowMs: () => this.nowMs } }));

  get roomBytes(): number {
    return 1 / (this.inFlight.roomToPropose(Infinity, Infinity)?.(load(1)) ?? Infinity);
  }

  get roomMs(): number {
    return Math.round(1 / (this.inFlight.roomToPropose(Infinity, Infinity)?.(load(0, 1)) ?? Infinity));
  }

  /** Fills the window in each round. Returns the duration of the last one. */
  run(rounds: number, bytesPerSecond: number, latencyMs: number): number {
    let tookMs = 0;
    for (let round = 0; round < rounds; round++) {
      const flight = this.inFlight.add([load(Math.ceil(this.roomBytes))]);
      assert.equal(this.roomBytes, 0, 'the window is full');
      tookMs = latencyMs + (1_000 * flight.bytes) / bytesPerSecond;
      this.nowMs += tookMs;
      this.inFlight.deliver(flight);
      this.inFlight.remove(flight);
    }
    return tookMs;
  }

  /** Runs one entry of 400 ms through the log. Returns the room afterward, and after a further minute. */
  roomAfter(commitMs: number, applyMs: number): number[] {
    const flight = this.inFlight.add([load(0, 400)]);
    assert.equal(this.roomMs, 100);
    this.nowMs += commitMs;
    this.inFlight.deliver(flight);
    this.nowMs += applyMs;
    this.inFlight.remove(flight);
    this.inFlight.measureApplying(flight);
    const { roomMs } = this;
    this.nowMs += 60_000;
    return [roomMs, this.roomMs];
  }
}

test('the window reaches its maximum within nine round trips on a fast network, even a distant one', () => {
  for (const latencyMs of [0, 1, 300]) {
    const sender = new Sender();
    sender.run(9, 125_000_000, latencyMs);
    assert.equal(Math.round(sender.roomBytes), max);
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
  assert.equal(Math.round(sender.roomBytes), min);
});

test('there is less room for a while after entries took longer to apply than estimated', () => {
  assert.deepEqual(new Sender().roomAfter(1, 8_000), [25, 500]);
});

test('fast applying adds no room, and a slow commit takes none', () => {
  assert.deepEqual(new Sender().roomAfter(8_000, 1), [500, 500]);
});

test('writes cannot be delivered or removed twice', () => {
  const { inFlight } = new Sender();
  const flight = inFlight.add([load(1)]);
  inFlight.deliver(flight);
  assert.throws(() => inFlight.deliver(flight), InvariantError);
  inFlight.remove(flight);
  assert.throws(() => inFlight.remove(flight), InvariantError);
});
