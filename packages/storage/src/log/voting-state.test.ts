import assert from 'node:assert/strict';
import { test } from 'node:test';
import { member } from '../../testing/conformance/fixtures.ts';
import { findRegression, type VotingState } from './voting-state.ts';

const votingState = (term: number, vote: number | null, ackTerm: number, ackIndex: number): VotingState =>
  ({
    term,
    vote: vote === null ? null : member(vote),
    acknowledged: { term: ackTerm, index: ackIndex },
  }) as VotingState;

test('a log equal to or ahead of its anchor is not a regression', () => {
  const anchor = votingState(5, 2, 5, 10);
  for (const log of [
    anchor,
    votingState(6, null, 5, 10),
    votingState(6, 3, 5, 11),
    votingState(5, 2, 5, 11),
    votingState(7, null, 6, 1),
  ]) {
    assert.equal(findRegression(log, anchor), null);
  }
  assert.equal(findRegression(votingState(5, 3, 5, 10), votingState(5, null, 5, 10)), null);
});

test('a lower term, a different vote or a lower acknowledgement is a regression', () => {
  const anchor = votingState(5, 2, 4, 10);
  assert.match(findRegression(votingState(4, 2, 4, 10), anchor)!, /its term is 4, but the anchor has term 5/);
  assert.match(
    findRegression(votingState(5, 3, 4, 10), anchor)!,
    /a vote for member 3, but the anchor has a vote for member 2/,
  );
  assert.match(findRegression(votingState(5, null, 4, 10), anchor)!, /no vote, but the anchor has a vote for member 2/);
  assert.match(findRegression(votingState(5, 2, 4, 9), anchor)!, /index 9 in term 4, but the anchor has index 10/);
  // Terms are compared before indexes.
  assert.match(findRegression(votingState(6, null, 3, 1000), anchor)!, /index 1000 in term 3/);
});
