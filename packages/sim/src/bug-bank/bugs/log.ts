import type { Bug } from '../bug.ts';

/** Bugs in replication, log repair and the commit rule. */
export const logBugs: readonly Bug[] = [
  {
    name: 'earlier-term-committed-by-counting',
    what: 'an entry of an earlier term counts as committed once a majority holds it',
    seenIn: 'Raft figure 8; logcabin #44',
    onlyWith: 'leader churn',
    edits: [
      {
        file: 'core/src/replication.ts',
        find: 'if (quorumIndex > log.committed && log.termAt(quorumIndex) === raft.term)',
        replace: 'if (quorumIndex > log.committed)',
      },
    ],
  },
  {
    name: 'commits-unverified-entries',
    what: 'a follower commits entries that the append did not verify',
    seenIn: 'cockroachdb #122100',
    onlyWith: 'leader churn',
    edits: [
      {
        file: 'core/src/follower.ts',
        find: 'log.commitTo(Math.min(message.commit, match) as Index);',
        replace: 'log.commitTo(Math.min(message.commit, log.lastIndex) as Index);',
      },
    ],
  },
  {
    name: 'heartbeat-commits-unverified',
    what: 'heartbeats do not cap the commit index at the match index',
    seenIn: 'cockroachdb #122100',
    edits: [
      {
        file: 'core/src/leader.ts',
        find: 'const commit = Math.min(raft.log.committed, progress.match) as Index;',
        replace: 'const commit = raft.log.committed;',
      },
      {
        file: 'core/src/node.ts',
        find: 'return handleHeartbeat(raft, message);',
        replace:
          'return handleHeartbeat(raft, { ...message, commit: Math.min(message.commit, raft.log.lastIndex) as typeof message.commit });',
      },
    ],
  },
  {
    name: 'acknowledges-unverified-entries',
    what: 'a follower acknowledges entries that the append did not verify',
    seenIn: 'CCF #5674, #6016',
    edits: [
      {
        file: 'core/src/follower.ts',
        find: '  accept(raft, message, match);',
        replace: '  accept(raft, message, log.lastIndex);',
      },
    ],
  },
  {
    name: 'truncates-unconditionally',
    what: 'an append truncates the log even without a conflict',
    seenIn: 'async-raft 9540c904, skiff',
    edits: [
      {
        file: 'core/src/follower.ts',
        find: 'const first = raft.log.firstNew(entries);',
        replace: 'const first = entries.find(({ index }) => index > raft.log.committed) ?? null;',
      },
    ],
  },
  {
    name: 'consistency-check-without-term',
    what: 'the consistency check ignores the term of the previous entry',
    seenIn: 'Raft §5.3',
    edits: [
      {
        file: 'core/src/follower.ts',
        find: 'if (message.prevIndex >= log.committed && !log.matches(previous)) {',
        replace: 'if (message.prevIndex >= log.committed && log.termAt(previous.index) === null) {',
      },
    ],
  },
  {
    name: 'half-is-a-majority',
    what: 'two of four voters count as a majority',
    seenIn: 'the classic n / 2',
    edits: [
      {
        file: 'core/src/quorum.ts',
        find: 'return Math.floor(size / 2) + 1;',
        replace: 'return Math.ceil(size / 2);',
      },
    ],
  },
  {
    name: 'largest-instead-of-quorum',
    what: 'a single member counts as a quorum',
    seenIn: 'openraft #1802: committed without a quorum',
    edits: [
      {
        file: 'core/src/quorum.ts',
        find: 'descending[majorityOf(members.length) - 1]',
        replace: 'descending[0]',
      },
    ],
  },
  {
    name: 'progress-of-an-earlier-term',
    what: 'a re-elected leader reuses match indexes from its earlier term',
    seenIn: 'openraft #1500, jraft',
    edits: [{ file: 'core/src/raft.ts', find: '  raft.progress.clear();\n', replace: '' }],
  },
  {
    name: 'probe-not-repeated',
    what: 'a probe that was lost is never sent again',
    seenIn: 'etcd, paused probes',
    edits: [
      {
        file: 'core/src/leader.ts',
        find: 'if (progress.isProbeDue(raft.log)) progress.probeSent = false;',
        replace: 'if (progress.isProbeDue(raft.log)) return;',
      },
    ],
  },
  {
    name: 'acknowledgement-of-an-earlier-term',
    what: 'a re-elected leader counts a late acknowledgement from its earlier term',
    seenIn: 'scylla #29264, openraft #1500',
    edits: [
      {
        file: 'core/src/node.ts',
        find: "message.term < raft.term && message.type !== 'preVoteResponse'",
        replace: "message.term < raft.term && message.type !== 'preVoteResponse' && message.type !== 'appendAccepted'",
      },
    ],
  },
];
