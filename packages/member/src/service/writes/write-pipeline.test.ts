import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberId } from '@conclave/core';
import { encodeCommand, encodeOperation, rangeQuery } from '@conclave/protocol';
import { leadership, stub, stubContext, stubMessenger } from '../../../testing/stubs.ts';
import type { Caller } from '../../access/caller.ts';
import type { Admission } from '../../admission/admission.ts';
import type { Clock } from '../../environment.ts';
import type { PeerMessage } from '../../peers/messages.ts';
import { defaultTuning } from '../../tuning.ts';
import { type Intent, Mutation, type MutationResult, type WriteWindow } from './mutation.ts';
import { refusals } from './pending-writes.ts';
import { WritePipeline } from './write-pipeline.ts';

const bytesOfEach = 100_000;
const count = 100;
const ignore = (): void => {};

/** The send window is as wide as on a fast network. */
function leaderPipeline(clock: Clock, wake: () => void, onSend?: (message: PeerMessage) => void): WritePipeline {
  const stamp = { clusterTimeMs: 0, wallTimeMs: 0 };
  const { max } = defaultTuning.sendWindowBytes;
  const context = stubContext({
    clock,
    tuning: { sendWindowBytes: { min: max, max } },
    machine: { level: 1, estimateDeletions: () => 0, estimateResponseBytes: () => 0 },
  });
  const writes = new WritePipeline(context, {
    checkpointer: { roomBytes: Number.POSITIVE_INFINITY },
    driver: { wake },
    transfers: { isInProgress: false },
    messenger: stubMessenger(onSend),
    admission: stub<Admission>({}),
  });
  writes.leadershipChanged(
    leadership(1, { clock: { stamp: () => stamp }, space: { headroomBytes: Infinity, refusal: () => null } }),
  );
  return writes;
}

/** Returns bytes that begin like a delete. The pipeline reads only the tag. */
function operationOf(bytes: number): Uint8Array {
  const operation = new Uint8Array(bytes);
  operation.set([0x93, 2]);
  return operation;
}

function intentOf(operation: Uint8Array): Intent {
  const absent = { author: null, reason: null, emergency: null, flow: null, rulesIndex: null, review: null };
  return { ...absent, identity: { by: 'none' }, operation };
}

function forward(writes: WritePipeline, peer: number, operation: Uint8Array): void {
  writes.proposer.handleForward(peer as MemberId, {
    type: 'forward',
    request: 1,
    command: encodeCommand(intentOf(operation)),
  });
}

/** Submits a write on a new connection. */
function submit(
  writes: WritePipeline,
  operation: Uint8Array,
  deadlineMs: number,
  respond: (result: MutationResult) => void,
  principal = '@app',
): void {
  const client = { flow: { client: principal, connection: 0 } };
  writes.pending.submit(
    new Mutation(
      intentOf(operation),
      { from: 'client', caller: stub<Caller>({}), window: stub<WriteWindow>({}), client, respond },
      deadlineMs,
    ),
  );
}

test('a leader limits the bytes that it proposes per turn, and schedules more turns for the rest', () => {
  let wakes = 0;
  const writes = leaderPipeline({ nowMs: () => 0, wallMs: () => 0 }, () => wakes++);
  for (let i = 0; i < count; i++) forward(writes, 2 + (i % 2), operationOf(bytesOfEach));
  const turns: number[] = [];
  for (let proposed = 0; proposed < count;) {
    wakes = 0;
    const taken = writes.takeProposals(defaultTuning.maxProposalsPerTurn);
    const bytes = taken.reduce((sum, { data }) => sum + data.length, 0);
    // An entry is a little larger than its operation.
    const overhead = taken.length * 100;
    assert.ok(bytes <= defaultTuning.sendWindowBytes.max + bytesOfEach + overhead, `${bytes} bytes in one turn`);
    proposed += taken.length;
    turns.push(taken.length);
    assert.equal(wakes > 0, proposed < count, 'there is another turn as long as something waits');
  }
  assert.deepEqual(turns, [42, 42, 16]);
});

test("the leader's own commands keep their order if Raft has no room for the first ones", () => {
  const writes = leaderPipeline({ nowMs: () => 0, wallMs: () => 0 }, ignore);
  const built: number[] = [];
  for (const number of [1, 2, 3]) {
    writes.proposer.proposeInternal(() => {
      built.push(number);
      return { type: 'retentionApply' };
    });
  }
  for (const max of [2, 1]) for (const { id } of writes.takeProposals(max)) writes.rejected(id, 'overloaded');
  writes.takeProposals(3);
  assert.deepEqual(built, [1, 2, 1, 1, 2, 3]);
});

test("the leader's own commands get half of the turns, however many clients write and however small a batch is", () => {
  for (const max of [1, 10, count]) {
    const writes = leaderPipeline({ nowMs: () => 0, wallMs: () => 0 }, ignore);
    for (let i = 0; i < 1_000; i++) submit(writes, operationOf(100), 1_000, ignore, `@app-${i}`);
    let commands = 0;
    for (let i = 0; i < count; i++) {
      writes.proposer.proposeInternal(() => {
        commands++;
        return { type: 'retentionApply' };
      });
    }
    for (let taken = 0; taken < count; taken += max) writes.takeProposals(max);
    assert.equal(commands, count / 2, `in batches of ${max}`);
  }
});

test('a leader declines what a peer forwards beyond two windows, and still accepts the writes of other peers', () => {
  const sent: PeerMessage[] = [];
  const writes = leaderPipeline({ nowMs: () => 0, wallMs: () => 0 }, ignore, (message) => sent.push(message));
  for (let i = 0; i < count; i++) forward(writes, 2, operationOf(1_000_000));
  forward(writes, 3, operationOf(1_000_000));
  assert.equal(writes.pending.count, 9 + 1);
  const declined = { type: 'declined', request: 1, code: 'OVERLOADED', message: '' };
  assert.deepEqual(
    sent,
    Array.from({ length: count - 9 }, () => declined),
  );
});

test('a client with many connections gets no more of a batch than a peer or another client', () => {
  const writes = leaderPipeline({ nowMs: () => 0, wallMs: () => 0 }, ignore);
  for (let i = 0; i < 1_000; i++) submit(writes, operationOf(bytesOfEach), 1_000, ignore);
  submit(writes, operationOf(1_000), 1_000, ignore, '@other');
  for (let i = 0; i < 10; i++) forward(writes, 2, operationOf(1_000));
  const batch = writes.takeProposals(defaultTuning.maxProposalsPerTurn);
  assert.equal(batch.filter(({ data }) => data.length < bytesOfEach).length, 1 + 10);
});

test('a transaction that reads a range counts as large in both windows, although the range is empty now', () => {
  const read = rangeQuery({ key: Uint8Array.of(1), end: Uint8Array.of(2) }, { limit: 1 });
  const operation = encodeOperation({ type: 'txn', compares: [], then: [read], else: [] });
  const pass = (leads: boolean): number => {
    let forwarded = 0;
    const writes = leaderPipeline({ nowMs: () => 0, wallMs: () => 0 }, ignore, () => forwarded++);
    if (!leads) writes.leadershipChanged(leadership(2));
    for (let i = 0; i < count; i++) submit(writes, operation, 1_000, ignore);
    return writes.takeProposals(defaultTuning.maxProposalsPerTurn).length + forwarded;
  };
  assert.deepEqual({ proposed: pass(true), forwarded: pass(false) }, { proposed: 29, forwarded: 15 });
});

test('an overdue write is not proposed, even before the sweep has run', () => {
  let nowMs = 0;
  const writes = leaderPipeline({ nowMs: () => nowMs, wallMs: () => 0 }, () => {});
  const responses: MutationResult[] = [];
  for (const deadlineMs of [1_000, 3_000])
    submit(writes, operationOf(100), deadlineMs, (result) => responses.push(result));
  nowMs = 2_000;
  assert.equal(writes.takeProposals(defaultTuning.maxProposalsPerTurn).length, 1);
  assert.deepEqual(
    responses.map((result) => 'error' in result && [result.error.code, result.error.outcome]),
    [['DEADLINE_EXCEEDED', 'not-applied']],
  );
});

test('a leader declines a forwarded write that it cannot decode', () => {
  const sent: PeerMessage[] = [];
  const writes = leaderPipeline(
    { nowMs: () => 0, wallMs: () => 0 },
    () => {},
    (message) => sent.push(message),
  );
  writes.proposer.handleForward(2 as MemberId, { type: 'forward', request: 7, command: Uint8Array.of(0xc1) });
  assert.deepEqual(sent, [{ type: 'declined', request: 7, code: 'INTERNAL', message: '' }]);
  assert.equal(writes.pending.count, 0);
});

test('a write cannot end twice, or vanish without ending', () => {
  const writes = leaderPipeline({ nowMs: () => 0, wallMs: () => 0 }, ignore);
  for (let i = 0; i < 2; i++) submit(writes, operationOf(100), 1_000, ignore);
  const [ended] = writes.pending.queue.remove(() => true);
  writes.pending.end(ended!, refusals.overloaded);
  assert.throws(() => writes.pending.end(ended!, refusals.overloaded), /from the stage ended to ended/);
  assert.throws(() => writes.sweep(0), /1 writes have not ended, but the stages have 0/);
});
