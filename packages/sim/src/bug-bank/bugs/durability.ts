import type { Bug } from '../bug.ts';

/** Bugs that send, count or apply state before it is durable. */
export const durabilityBugs: readonly Bug[] = [
  {
    name: 'ack-before-persist',
    what: 'a follower acknowledges entries before they are durable',
    seenIn: 'tikv #994',
    edits: [
      {
        file: 'core/src/raft.ts',
        find: 'if (raft.durability.admit(message))',
        replace: "if (message.type === 'appendAccepted' || raft.durability.admit(message))",
      },
    ],
  },
  {
    name: 'vote-before-persist',
    what: 'a vote is sent before it is durable',
    seenIn: 'Raft §5.1, figure 2',
    edits: [
      {
        file: 'core/src/raft.ts',
        find: 'if (raft.durability.admit(message))',
        replace:
          "if ((message.type === 'voteResponse' && message.to !== raft.options.id) || raft.durability.admit(message))",
      },
    ],
  },
  {
    name: 'vote-request-before-persist',
    what: 'a candidate requests votes before its term and log are durable',
    seenIn: 'etcd, asynchronous storage writes',
    edits: [
      {
        file: 'core/src/raft.ts',
        find: 'if (raft.durability.admit(message))',
        replace: "if (message.type === 'vote' || raft.durability.admit(message))",
      },
    ],
  },
  {
    name: 'vote-not-written',
    what: 'granting a vote does not trigger a write',
    seenIn: 'hashicorp/raft, vote and candidate in two writes',
    edits: [
      {
        file: 'core/src/election.ts',
        find: '    raft.vote = message.from;\n    raft.durability.stageHardState();',
        replace: '    raft.vote = message.from;',
      },
    ],
  },
  {
    name: 'term-not-written',
    what: 'adopting a higher term does not trigger a write',
    seenIn: 'Raft §5.1, figure 2',
    edits: [
      {
        file: 'core/src/raft.ts',
        find: '    raft.vote = null;\n    raft.durability.stageHardState();',
        replace: '    raft.vote = null;',
      },
    ],
  },
  {
    name: 'vote-forgotten-on-restart',
    what: 'a restarted member ignores its stored vote',
    seenIn: 'Raft §5.1, figure 2',
    onlyWith: 'leader churn',
    edits: [{ file: 'core/src/raft.ts', find: 'this.vote = boot.hardState.vote;', replace: 'this.vote = null;' }],
  },
  {
    name: 'aba-completion',
    what: 'a completed write marks indexes durable that were overwritten after it began',
    seenIn: 'etcd, async storage ABA race; openraft #1960',
    edits: [
      {
        file: 'core/src/durability.ts',
        find: '    this.#invalidateAfter((index - 1) as Index);',
        replace: '    if (this.#durableIndex >= index) this.#durableIndex = (index - 1) as Index;',
      },
    ],
  },
  {
    name: 'any-completion-releases-all',
    what: 'a completed write releases messages that are held for later writes',
    seenIn: 'openraft, out-of-order I/O completions',
    edits: [
      {
        file: 'core/src/durability.ts',
        find: 'const released = this.#held.filter(({ after }) => after <= sequence).map(({ message }) => message);',
        replace: 'const released = this.#held.map(({ message }) => message);',
      },
      {
        file: 'core/src/durability.ts',
        find: 'this.#held = this.#held.filter(({ after }) => after > sequence);',
        replace: 'this.#held = [];',
      },
    ],
  },
  {
    name: 'applied-before-own-disk',
    what: 'a member applies committed entries before they are locally durable',
    seenIn: 'etcd #14370, cockroachdb #88699',
    edits: [
      {
        file: 'core/src/node.ts',
        find: 'raft.log.takeCommitted(raft.durability.durableIndex)',
        replace: 'raft.log.takeCommitted(raft.log.lastIndex)',
      },
    ],
  },
  {
    name: 'leader-counts-unsynced-entries',
    what: 'a leader counts its own unsynced entries toward the quorum',
    seenIn: 'openraft #1125',
    edits: [
      {
        file: 'core/src/replication.ts',
        find: 'member === options.id ? durability.durableIndex : ',
        replace: 'member === options.id ? log.lastIndex : ',
      },
    ],
  },
];
