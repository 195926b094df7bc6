import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberId, Proposal } from '@conclave/core';
import { disabledThrottle } from '../../../testing/throttle.ts';
import { WriteWindow } from '../../admission/write-window.ts';
import type { Clock } from '../../environment.ts';
import type { PeerLinks } from '../../peers/links.ts';
import { bounds } from '../../settings.ts';
import { Mutation, type Settled, Writer } from './mutation.ts';
import { Mutations } from './write-pipeline.ts';

const bytesOfEach = 100_000;
const count = 100;

function leading(clock: Clock, wake: () => void): Mutations {
  const stamp = { clusterTimeMs: 0, wallTimeMs: 0 };
  const mutations = new Mutations(
    {} as PeerLinks,
    clock,
    new WriteWindow(disabledThrottle()),
    () => stamp,
    () => 1,
    wake,
    () => {},
    () => false,
  );
  mutations.leadership(1 as MemberId, true);
  return mutations;
}

/** Of a client of its own. */
function submit(mutations: Mutations, bytes: number, deadlineMs: number, settle: (settled: Settled) => void): void {
  const operation = new Uint8Array(bytes);
  const intent = { identity: { by: 'none' }, author: null, reason: null, client: null, operation } as const;
  mutations.submit(new Mutation(intent, { from: 'client', writer: new Writer('a'), settle }, deadlineMs));
}

test('a leader proposes so many bytes a turn, the last of which may go beyond it, and the rest in the turns that follow', () => {
  let wakes = 0;
  const mutations = leading({ nowMs: () => 0, wallMs: () => 0 }, () => wakes++);
  const operation = new Uint8Array(bytesOfEach);
  const intent = { identity: { by: 'none' }, author: null, reason: null, client: null, operation } as const;
  for (let request = 0; request < count; request++) {
    mutations.forwarded(2 as MemberId, { type: 'forward', request, ...intent }, Number.POSITIVE_INFINITY);
  }
  const turns: number[] = [];
  for (let proposed = 0; proposed < count; ) {
    wakes = 0;
    const taken = mutations.takeProposals(bounds.maxProposalsPerTurn);
    const bytes = taken.reduce((sum, { data }) => sum + data.length, 0);
    // An entry is a little larger than its operation.
    const overhead = taken.length * 100;
    assert.ok(bytes <= bounds.maxProposedBytesPerTurn + bytesOfEach + overhead, `${bytes} bytes in one turn`);
    proposed += taken.length;
    turns.push(taken.length);
    assert.equal(wakes > 0, proposed < count, 'there is another turn as long as something waits');
  }
  assert.deepEqual(turns, [42, 42, 16]);
});

test('what nobody waits for any more is not proposed, although the deadlines have not been looked at since', () => {
  let nowMs = 0;
  const mutations = leading({ nowMs: () => nowMs, wallMs: () => 0 }, () => {});
  const answers: Settled[] = [];
  for (const deadlineMs of [1_000, 3_000]) submit(mutations, 100, deadlineMs, (settled) => answers.push(settled));
  nowMs = 2_000;
  assert.equal(mutations.takeProposals(bounds.maxProposalsPerTurn).length, 1);
  assert.deepEqual(
    answers.map((settled) => 'error' in settled && [settled.error.code, settled.error.outcome]),
    [['DEADLINE_EXCEEDED', 'not-applied']],
  );
});

test('writes beyond the write window are proposed when earlier ones end, or refused at their deadline', () => {
  const mutations = leading({ nowMs: () => 0, wallMs: () => 0 }, () => {});
  const codes: unknown[] = [];
  for (const deadlineMs of [9_000, 9_000, 9_000, 1_000, 9_000]) {
    submit(mutations, 1_000_000, deadlineMs, (settled) => codes.push('error' in settled && settled.error.code));
  }
  const propose = (): readonly Proposal[] => mutations.takeProposals(bounds.maxProposalsPerTurn);
  const first = propose();
  assert.deepEqual([first.length, propose().length], [3, 0]);
  mutations.expire(2_000);
  assert.deepEqual(codes, ['DEADLINE_EXCEEDED']);
  for (const { id } of first) mutations.refused(id, 'overloaded');
  assert.equal(propose().length, 1);
});
