import type { Bug } from '../bug.ts';

/** Bugs in voting and leadership. */
export const electionBugs: readonly Bug[] = [
  {
    name: 'two-votes-in-a-term',
    what: 'a member votes for several candidates in one term',
    seenIn: 'liferaft: an await between check and set',
    edits: [
      {
        file: 'core/src/election.ts',
        find: 'const isVoteAvailable = raft.vote === null ? mayVote : raft.vote === message.from;',
        replace: "const isVoteAvailable = raft.role !== 'leader' && raft.leader === null;",
      },
    ],
  },
  {
    name: 'up-to-date-by-term',
    what: 'the up-to-date check ignores the length of the log',
    seenIn: 'Raft §5.4.1',
    edits: [
      {
        file: 'core/src/log.ts',
        find: 'return other.term > this.lastTerm || (other.term === this.lastTerm && other.index >= this.lastIndex);',
        replace: 'return other.term >= this.lastTerm;',
      },
    ],
  },
  {
    name: 'no-check-quorum',
    what: 'a leader without a quorum never steps down',
    seenIn: 'openraft #2080; Cloudflare, November 2020',
    edits: [
      {
        file: 'core/src/leader.ts',
        find: 'if (raft.unansweredRounds * raft.options.heartbeatMs >= raft.options.electionMs) {',
        replace: 'if (raft.unansweredRounds < 0) {',
      },
    ],
  },
  {
    name: 'pre-vote-raises-term',
    what: "a pre-vote advances the receiver's term",
    seenIn: 'etcd #8243, hashicorp/raft #609',
    edits: [
      {
        file: 'core/src/election.ts',
        find: '  if (hasLiveLeader(raft) && !message.transfer) return;\n  const isWilling',
        replace:
          "  if (message.campaignTerm > raft.term && raft.role !== 'leader') becomeFollower(raft, message.campaignTerm, null);\n  const isWilling",
      },
    ],
  },
];
