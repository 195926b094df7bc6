import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Index, Input, MemberId, Term } from '@conclave/core';
import type { SnapshotExport } from '@conclave/storage';
import { stubContext, stubMessenger } from '../../../testing/stubs.ts';
import type { Timers } from '../../environment.ts';
import type { PeerMessage } from '../../peers/messages.ts';
import { bounds } from '../../settings.ts';
import { defaultTuning } from '../../tuning.ts';
import { SnapshotSender } from './sender.ts';

const member = 2 as MemberId;
const term = 1 as Term;

/** A sender in virtual time, with snapshots of ten chunks. */
class Fixture {
  nowMs = 0;
  exports = 0;
  released = 0;
  readonly sent: PeerMessage[] = [];
  readonly outcomes: string[] = [];
  readonly sender: SnapshotSender;
  #timers: { readonly atMs: number; readonly run: () => void }[] = [];

  constructor() {
    const timers: Timers = {
      after: (delayMs, run) => {
        const timer = { atMs: this.nowMs + delayMs, run };
        this.#timers.push(timer);
        return () => {
          this.#timers = this.#timers.filter((other) => other !== timer);
        };
      },
      soon: (run) => run(),
    };
    const context = stubContext({
      timers,
      clock: { nowMs: () => this.nowMs },
      machine: { level: 1 },
    });
    const push = (input: Input): void => {
      if (input.type === 'snapshotProgress') this.outcomes.push(`${input.token} progressed`);
      if (input.type === 'snapshotSent') this.outcomes.push(`${input.token} sent ${input.index}`);
      if (input.type === 'snapshotFailed') this.outcomes.push(`${input.token} failed`);
    };
    this.sender = new SnapshotSender(
      context,
      { push },
      stubMessenger((message) => this.sent.push(message)),
      { exportChecked: async () => this.#export() },
    );
  }

  #export(): SnapshotExport {
    const id = `s${++this.exports}`;
    const configuration = { voters: [], votersOutgoing: [], learners: [], learnersNext: [], leaseReads: false };
    return {
      meta: { id, position: { index: 10 as Index, term }, configuration },
      async *chunks(from = 0) {
        for (let i = from; i < 10; i++) yield Uint8Array.of(i);
      },
      extent: async (next: number) => ({ bytes: 100 * next, share: next / 10 }),
      release: async () => {
        this.released++;
      },
    };
  }

  async settle(): Promise<void> {
    for (let turn = 0; turn < 20; turn++) await Promise.resolve();
  }

  async advance(durationMs: number): Promise<void> {
    const endMs = this.nowMs + durationMs;
    for (;;) {
      const due = this.#timers.filter(({ atMs }) => atMs <= endMs).toSorted((a, b) => a.atMs - b.atMs)[0];
      if (due === undefined) break;
      this.#timers = this.#timers.filter((other) => other !== due);
      this.nowMs = due.atMs;
      due.run();
      await this.settle();
    }
    this.nowMs = endMs;
  }

  async begin(token: number): Promise<void> {
    this.sender.begin({ token, member, atLeast: 10 as Index, oldest: { index: 1 as Index, term } }, term);
    await this.settle();
  }

  async receiveProgress(
    next: number,
    more: { readonly done?: boolean; readonly failure?: string } = {},
  ): Promise<void> {
    const { done = false, failure = null } = more;
    this.sender.handleProgress(member, { type: 'snapshotProgress', id: `s${this.exports}`, next, done, failure });
    await this.settle();
  }

  get chunks(): number[] {
    return this.sent.flatMap((message) => (message.type === 'snapshotChunk' ? [message.number] : []));
  }
}

test('chunks are sent one interval apart, and the window limits unacknowledged chunks', async () => {
  const fixture = new Fixture();
  await fixture.begin(1);
  assert.deepEqual(
    fixture.sent.map(({ type }) => type),
    ['snapshotOffer'],
  );
  await fixture.receiveProgress(0);
  assert.deepEqual(fixture.chunks, [0]);
  await fixture.advance(bounds.snapshotChunkIntervalMs);
  assert.deepEqual(fixture.chunks, [0, 1]);
  await fixture.advance(10 * bounds.snapshotChunkIntervalMs);
  assert.equal(fixture.chunks.length, defaultTuning.snapshotWindowChunks);
  await fixture.receiveProgress(1);
  assert.equal(fixture.chunks.length, defaultTuning.snapshotWindowChunks + 1);
});

test('after a loss, the stream resumes from the position of the receiver', async () => {
  const fixture = new Fixture();
  await fixture.begin(1);
  await fixture.receiveProgress(0);
  await fixture.advance(10 * bounds.snapshotChunkIntervalMs);
  fixture.sent.length = 0;
  // The receiver is silent, so the sender repeats its offer.
  await fixture.advance(bounds.snapshotCheckMs);
  assert.deepEqual(
    fixture.sent.map(({ type }) => type),
    ['snapshotOffer'],
  );
  await fixture.receiveProgress(1);
  await fixture.advance(10 * bounds.snapshotChunkIntervalMs);
  assert.deepEqual(fixture.chunks, [1, 2, 3, 4]);
});

test('a completed snapshot is reported with its index and released', async () => {
  const fixture = new Fixture();
  await fixture.begin(1);
  for (let next = 0; next <= 10; next++) {
    await fixture.receiveProgress(next);
    await fixture.advance(bounds.snapshotChunkIntervalMs);
  }
  assert.deepEqual(fixture.sent.at(-1), { type: 'snapshotEnd', id: 's1', chunks: 10 });
  await fixture.receiveProgress(10, { done: true });
  assert.deepEqual(fixture.outcomes, ['1 sent 10']);
  assert.equal(fixture.released, 1);
});

test('progress is reported to Raft once a second, and only if the receiver has advanced', async () => {
  const fixture = new Fixture();
  await fixture.begin(1);
  await fixture.receiveProgress(0);
  for (let next = 1; next <= 6; next++) {
    await fixture.advance(bounds.snapshotCheckMs / 2);
    await fixture.receiveProgress(next);
  }
  assert.deepEqual(fixture.outcomes.splice(0), ['1 progressed', '1 progressed', '1 progressed']);
  for (let times = 0; times < 5; times++) {
    await fixture.advance(bounds.snapshotCheckMs);
    await fixture.receiveProgress(6);
  }
  assert.deepEqual(fixture.outcomes, []);
});

test('after a failure, the next offer is delayed', async () => {
  const fixture = new Fixture();
  await fixture.begin(1);
  await fixture.receiveProgress(0, { failure: 'no space' });
  assert.deepEqual(fixture.outcomes, ['1 failed']);
  await fixture.begin(2);
  await fixture.advance(bounds.snapshotRetryMs - 1);
  assert.equal(fixture.exports, 1);
  await fixture.advance(1);
  assert.equal(fixture.exports, 2);
});

test('a stream fails when its receiver stays silent, and is canceled when leadership is lost', async () => {
  const fixture = new Fixture();
  await fixture.begin(1);
  await fixture.advance(bounds.snapshotTimeoutMs + bounds.snapshotCheckMs);
  assert.deepEqual(fixture.outcomes, ['1 failed']);
  const other = new Fixture();
  await other.begin(1);
  await other.receiveProgress(0);
  other.sender.cancelAll();
  await other.advance(bounds.snapshotTimeoutMs * 2);
  assert.deepEqual(other.outcomes, []);
  assert.equal(other.released, 1);
});

test('a new stream replaces the previous one to the same member', async () => {
  const fixture = new Fixture();
  await fixture.begin(1);
  await fixture.receiveProgress(0);
  await fixture.begin(2);
  assert.equal(fixture.sender.count, 1);
  assert.equal(fixture.released, 1);
});

/** Fails `times` offers in a row, and returns the delay before each. */
async function measureDelays(fixture: Fixture, times: number, firstToken: number): Promise<number[]> {
  const waited: number[] = [];
  for (let token = firstToken; waited.length < times; token++) {
    const before = fixture.exports;
    const sinceMs = fixture.nowMs;
    await fixture.begin(token);
    while (fixture.exports === before) await fixture.advance(500);
    waited.push(fixture.nowMs - sinceMs);
    await fixture.receiveProgress(0, { failure: 'no space' });
  }
  return waited;
}

test('the delay doubles with each failure, up to a minute', async () => {
  assert.deepEqual(await measureDelays(new Fixture(), 7, 1), [0, 5_000, 10_000, 20_000, 40_000, 60_000, 60_000]);
});

test('a reconnect resets the backoff', async () => {
  const fixture = new Fixture();
  await measureDelays(fixture, 4, 1);
  await fixture.begin(5);
  await fixture.advance(1_000);
  assert.equal(fixture.exports, 4);
  fixture.sender.peerConnected(3 as MemberId);
  await fixture.settle();
  assert.equal(fixture.exports, 4, 'another member');
  fixture.sender.peerConnected(member);
  await fixture.settle();
  assert.equal(fixture.exports, 5);
  await fixture.receiveProgress(0, { failure: 'no space' });
  assert.deepEqual(await measureDelays(fixture, 2, 6), [5_000, 10_000]);
});

test('the backoff also applies after a successful transfer', async () => {
  const fixture = new Fixture();
  await fixture.begin(1);
  await fixture.receiveProgress(10, { done: true });
  await fixture.begin(2);
  await fixture.advance(bounds.snapshotRetryMs - 1);
  assert.equal(fixture.exports, 1);
  await fixture.advance(1);
  assert.equal(fixture.exports, 2);
});

test('an idle period or a leadership change resets the backoff', async () => {
  for (const end of ['time', 'leader'] as const) {
    const fixture = new Fixture();
    await measureDelays(fixture, 3, 1);
    await fixture.begin(4);
    if (end === 'leader') fixture.sender.cancelAll();
    else {
      await fixture.advance(20_000);
      await fixture.receiveProgress(10, { done: true });
      await fixture.advance(40_000 + bounds.snapshotMaxRetryMs + 1);
    }
    assert.deepEqual(await measureDelays(fixture, 2, 5), [0, 5_000], end);
  }
});

test('deliveries show the last reported position, and no percentage during backoff', async () => {
  const fixture = new Fixture();
  await fixture.begin(1);
  await fixture.receiveProgress(0);
  await fixture.receiveProgress(4);
  assert.deepEqual(await fixture.sender.deliveries(), [{ member, bytes: 400, percent: 40 }]);
  await fixture.receiveProgress(4, { failure: 'no room' });
  assert.deepEqual(await fixture.sender.deliveries(), []);
  await fixture.begin(2);
  assert.deepEqual(await fixture.sender.deliveries(), [{ member, bytes: 0, percent: null }]);
});
