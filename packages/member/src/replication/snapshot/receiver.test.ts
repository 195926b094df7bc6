import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Index, MemberId, SnapshotMeta, Term } from '@conclave/core';
import type { SnapshotStore } from '@conclave/storage';
import { stubContext, stubMessenger } from '../../../testing/stubs.ts';
import type { PeerMessage } from '../../peers/messages.ts';
import { SnapshotReceiver } from './receiver.ts';

const leader = 2 as MemberId;
const term = 1 as Term;
const configuration = { voters: [], votersOutgoing: [], learners: [], learnersNext: [], leaseReads: false };

function metaAt(index: number): SnapshotMeta {
  return { id: `s${index}`, position: { index: index as Index, term }, configuration };
}

/** A receiver with a store that accepts any snapshot. */
class Fixture {
  readonly applied = { index: 0 };
  readonly calls: string[] = [];
  readonly receiver: SnapshotReceiver;

  constructor() {
    const store: SnapshotStore = {
      exports: [],
      staging: null,
      export: async () => Promise.reject(new Error('none')),
      stage: async (meta) => {
        this.calls.push(`stages ${meta.id}`);
        const staging = {
          meta,
          next: 0,
          finished: false,
          write: async () => {},
          finish: async () => {
            await Promise.resolve();
            staging.finished = true;
          },
          abort: async () => void this.calls.push(`aborts ${meta.id}`),
        };
        return staging;
      },
    };
    this.receiver = new SnapshotReceiver(
      stubContext({
        store: { snapshots: store, level: 1 },
        machine: { applied: this.applied },
        events: { unavailable: () => this.calls.push('fell behind') },
      }),
      { push: (input) => input.type === 'snapshotReceived' && this.calls.push(`received ${input.snapshot.id}`) },
      stubMessenger((message) => this.calls.push(describe(message))),
    );
  }

  async offer(index: number): Promise<void> {
    const meta = metaAt(index);
    this.receiver.receive(leader, { type: 'snapshotOffer', term, level: 1, oldest: meta.position, meta });
    await this.settle();
  }

  async settle(): Promise<void> {
    for (let turn = 0; turn < 20; turn++) await Promise.resolve();
  }

  apply(index: number): void {
    this.applied.index = index;
    this.receiver.appliedUpTo(index);
  }

  takeCalls(): string[] {
    return this.calls.splice(0);
  }
}

function describe(message: PeerMessage): string {
  return message.type === 'snapshotProgress' ? `${message.id} ${message.done ? 'done' : message.next}` : message.type;
}

test('an offer of an applied index is reported as done, and the member stays ready', async () => {
  const fixture = new Fixture();
  fixture.apply(10);
  for (const index of [9, 10]) {
    await fixture.offer(index);
    assert.equal(fixture.receiver.isBehind, false, `offered ${index}`);
    assert.deepEqual(fixture.takeCalls(), [`s${index} done`]);
  }
  await fixture.offer(11);
  assert.equal(fixture.receiver.isBehind, true);
  assert.deepEqual(fixture.takeCalls(), ['fell behind', 'stages s11', 's11 0']);
});

test('a repeated offer that the log has overtaken ends the transfer and deletes the staged data', async () => {
  const fixture = new Fixture();
  await fixture.offer(5);
  fixture.apply(6);
  assert.equal(fixture.receiver.isBehind, false);
  fixture.takeCalls();
  await fixture.offer(5);
  assert.equal(fixture.receiver.isBehind, false);
  assert.deepEqual(fixture.takeCalls(), ['aborts s5', 's5 done']);
});

test('a late offer of an old snapshot does not disturb the transfer of a newer one', async () => {
  const fixture = new Fixture();
  fixture.apply(5);
  await fixture.offer(20);
  fixture.takeCalls();
  await fixture.offer(5);
  assert.equal(fixture.receiver.isBehind, true);
  assert.deepEqual(fixture.takeCalls(), ['s5 done']);
  await fixture.offer(20);
  assert.deepEqual(fixture.takeCalls(), ['s20 0'], 'the transfer continues');
});

test('other offers are ignored until Raft has installed or discarded a received snapshot', async () => {
  for (const end of ['installed', 'discarded'] as const) {
    const fixture = new Fixture();
    await fixture.offer(5);
    fixture.takeCalls();
    fixture.receiver.receive(leader, { type: 'snapshotEnd', id: 's5', chunks: 0 });
    // The next leader's offer arrives while the first snapshot is being synced.
    await fixture.offer(9);
    assert.deepEqual(fixture.takeCalls(), ['received s5', 's5 done']);
    await fixture.offer(9);
    fixture.applied.index = 5;
    await fixture.offer(5);
    assert.deepEqual(fixture.takeCalls(), ['s5 done']);
    if (end === 'installed') fixture.receiver.installed();
    else fixture.receiver.discard('s5');
    await fixture.settle();
    fixture.takeCalls();
    await fixture.offer(9);
    assert.deepEqual(fixture.takeCalls(), ['fell behind', 'stages s9', 's9 0'], end);
  }
});
