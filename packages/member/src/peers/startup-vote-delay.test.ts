import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Index, MemberId, Message, Term } from '@conclave/core';
import { startMembers } from '../../testing/cluster.ts';
import { stubContext } from '../../testing/stubs.ts';
import { encodePeerFrames } from './codec.ts';
import { StartupVoteDelay } from './startup-vote-delay.ts';

const [one, two, three, four] = [1, 2, 3, 4] as MemberId[] as [MemberId, MemberId, MemberId, MemberId];
const term = 2 as Term;
const log = { from: two, to: one, term, lastIndex: 5 as Index, lastTerm: term, transfer: false } as const;
const vote: Message = { ...log, type: 'vote' };
const preVote: Message = { ...log, type: 'preVote', campaignTerm: 3 as Term };

function setUp(): {
  readonly delay: StartupVoteDelay;
  readonly voters: MemberId[];
  readonly wait: (ms: number) => void;
} {
  let nowMs = 7_000;
  const voters = [one, two, three];
  const clock = { nowMs: () => nowMs, wallMs: () => 0 };
  const delay = new StartupVoteDelay(stubContext({ clock, settings: { id: one, electionMs: 1_000 } }), { voters });
  return { delay, voters, wait: (ms) => (nowMs += ms) };
}

test('vote requests are dropped until every voter has accepted the hello', () => {
  const { delay } = setUp();
  delay.acceptedBy(two);
  delay.acceptedBy(four);
  assert.deepEqual([delay.shouldDrop(vote), delay.shouldDrop(preVote)], [true, true]);
  delay.acceptedBy(three);
  assert.deepEqual([delay.shouldDrop(vote), delay.shouldDrop(preVote)], [false, false]);
});

test('the delay ends after one election timeout', () => {
  const { delay, wait } = setUp();
  delay.acceptedBy(two);
  wait(999);
  assert.equal(delay.shouldDrop(vote), true);
  wait(1);
  assert.equal(delay.shouldDrop(vote), false);
});

test('a voter that is added later does not restart the delay', () => {
  const { delay, voters } = setUp();
  for (const peer of [two, three]) delay.acceptedBy(peer);
  assert.equal(delay.shouldDrop(vote), false);
  voters.push(four);
  assert.equal(delay.shouldDrop(vote), false);
});

test('other messages pass, but a vote request for a leadership transfer does not', () => {
  const { delay } = setUp();
  assert.equal(delay.shouldDrop({ type: 'voteResponse', from: two, to: one, term, granted: true }), false);
  assert.equal(delay.shouldDrop({ ...log, type: 'vote', transfer: true }), true);
});

test('a single voter has no delay', () => {
  const { delay, voters } = setUp();
  voters.splice(1);
  assert.equal(delay.shouldDrop(vote), false);
});

test('a dropped vote request does not advance the term', async (context) => {
  const cluster = await startMembers(3, undefined, { electionMs: 60_000 });
  context.after(() => cluster.stop());
  for (const id of [one, two, three]) await cluster.kill(id);
  await cluster.restart(one);
  const member = cluster.member(one);
  assert.ok(member !== undefined);
  const requestVote = (requestTerm: number): void => {
    const message = { ...log, type: 'vote', term: requestTerm as Term } as const;
    for (const frame of encodePeerFrames([{ type: 'raft', message }], 1)) member.receivePeer(two, frame);
  };
  requestVote(60);
  for (const peer of [two, three]) member.acceptedBy(peer);
  requestVote(50);
  while (member.raft.term < 50) await new Promise((resolve) => setImmediate(resolve));
  assert.equal(member.raft.term, 50);
});
