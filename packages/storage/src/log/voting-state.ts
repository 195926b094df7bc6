import type { Acknowledged, HardState } from '@conclave/core';
import { compareAcknowledged } from '../storage.ts';

/** State that peers rely on, so it must never go backward. Stored in the log's meta record and in the anchor. */
export interface VotingState extends Pick<HardState, 'term' | 'vote'> {
  readonly acknowledged: Acknowledged;
}

export const initialVotingState: VotingState = {
  term: 0 as VotingState['term'],
  vote: null,
  acknowledged: { term: 0 as Acknowledged['term'], index: 0 as Acknowledged['index'] },
};

/**
 * Describes how the log is behind the anchor, or returns `null` if it is not. A log ahead of the anchor is normal,
 * because the anchor is written second.
 */
export function findRegression(log: VotingState, anchor: VotingState): string | null {
  if (log.term < anchor.term) return `its term is ${log.term}, but the anchor has term ${anchor.term}`;
  if (log.term === anchor.term && anchor.vote !== null && log.vote !== anchor.vote) {
    return `in term ${log.term} it has ${describeVote(log)}, but the anchor has ${describeVote(anchor)}`;
  }
  if (compareAcknowledged(log.acknowledged, anchor.acknowledged) < 0) {
    return `its last acknowledgement is ${describeAcknowledged(log)}, but the anchor has ${describeAcknowledged(anchor)}`;
  }
  return null;
}

function describeVote({ vote }: VotingState): string {
  return vote === null ? 'no vote' : `a vote for member ${vote}`;
}

function describeAcknowledged({ acknowledged }: VotingState): string {
  return `index ${acknowledged.index} in term ${acknowledged.term}`;
}
