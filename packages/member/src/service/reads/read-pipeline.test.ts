import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Index, ReadId } from '@conclave/core';
import type { Leadership, MemberContext } from '../../component.ts';
import { ReadBarrier } from '../../replication/read-barrier.ts';
import type { Job } from '../job.ts';
import type { ServiceClient } from '../service-client.ts';
import { ReadPipeline } from './read-pipeline.ts';

/** A pipeline with one client and the real barrier. The test plays the part of Raft. */
class Reads {
  readonly outcomes: string[] = [];
  nowMs = 0;
  failureMs = 0;
  readonly barrier: ReadBarrier;
  readonly pipeline: ReadPipeline;
  readonly #client = { isClosed: false, admitReads: (jobs: Job[]) => jobs.map((job) => job.execute()) };

  constructor() {
    const clock = { nowMs: () => this.nowMs };
    const context = { clock, machine: { applied: { index: 0 }, revision: 0 } } as MemberContext;
    this.barrier = new ReadBarrier(context, { push: () => {} });
    this.pipeline = new ReadPipeline(context, this.barrier);
    this.elect();
  }

  elect(): void {
    this.pipeline.leadershipChanged({ leaderId: 1 } as Leadership);
  }

  read(name: string, deadlineMs = 1_000): void {
    const fail = (): void => {
      this.outcomes.push(`${name} failed`);
      this.nowMs += this.failureMs;
    };
    this.pipeline.wait(this.#client as unknown as ServiceClient, {
      request: { bytes: 0, deadlineMs, outputBytes: 0, writeUs: 0, fail },
      consistency: 'linearizable',
      execute: () => void this.outcomes.push(name),
    });
  }

  confirm(id: ReadId): void {
    this.barrier.confirmed([{ id, index: 0 as Index }]);
  }
}

test('a read does not join a round that has started', () => {
  const reads = new Reads();
  reads.read('a');
  reads.read('b');
  reads.barrier.sealRound();
  reads.read('c');
  reads.barrier.sealRound();
  reads.confirm(1);
  assert.deepEqual(reads.outcomes, ['a', 'b']);
  reads.confirm(2);
  assert.deepEqual(reads.outcomes, ['a', 'b', 'c']);
});

test('a read is answered if it arrives after an election that outlasted an earlier read', () => {
  const reads = new Reads();
  reads.read('old', 10);
  reads.barrier.sealRound();
  reads.pipeline.sweep(10);
  reads.barrier.rejected(1);
  reads.elect();
  reads.read('new');
  reads.barrier.sealRound();
  reads.confirm(2);
  assert.deepEqual(reads.outcomes, ['old failed', 'new']);
});

test('a sweep that takes long leaves overdue reads to the next one', () => {
  const reads = new Reads();
  for (const name of ['a', 'b']) {
    reads.read(name, 0);
    reads.barrier.sealRound();
  }
  reads.failureMs = 1_000;
  reads.pipeline.sweep(reads.nowMs);
  assert.deepEqual(reads.outcomes, ['a failed']);
  reads.pipeline.sweep(reads.nowMs);
  assert.deepEqual(reads.outcomes, ['a failed', 'b failed']);
});
