import assert from 'node:assert/strict';
import { test } from 'node:test';
import { member } from './conformance/entries.ts';
import { findRegression, type VotingState } from './pledge.ts';

const votingState = (term: number, vote: number | null, ackTerm: number, ackIndex: number): VotingState =>
  ({
    term,
    vote: vote === null ? null : member(vote),
    acknowledged: { term: ackTerm, index: ackIndex },
  }) as VotingState;

test('a log that is ahead of its witness, or equal to it, keeps its word', () => {
  const witness = votingState(5, 2, 5, 10);
  for (const held of [
    witness,
    votingState(6, null, 5, 10),
    votingState(6, 3, 5, 11),
    votingState(5, 2, 5, 11),
    votingState(7, null, 6, 1),
  ]) {
    assert.equal(findRegression(held, witness), null);
  }
  assert.equal(findRegression(votingState(5, 3, 5, 10), votingState(5, null, 5, 10)), null);
});

test('a lower term, another vote in the term, or less acknowledged is a broken votingState, and said in words', () => {
  const witness = votingState(5, 2, 4, 10);
  assert.match(findRegression(votingState(4, 2, 4, 10), witness)!, /its term is 4, and it once was in term 5/);
  assert.match(
    findRegression(votingState(5, 3, 4, 10), witness)!,
    /voted for member 3, and it once voted for member 2/,
  );
  assert.match(findRegression(votingState(5, null, 4, 10), witness)!, /has not voted, and it once voted for member 2/);
  assert.match(
    findRegression(votingState(5, 2, 4, 9), witness)!,
    /up to index 9 in term 4, and it once acknowledged index 10/,
  );
  // The term counts first: a long log of an old term is no match for a short one of a later term.
  assert.match(findRegression(votingState(6, null, 3, 1000), witness)!, /index 1000 in term 3/);
});
