import type { Bug } from '../bug.ts';

/** Bugs in membership changes. */
export const membershipBugs: readonly Bug[] = [
  {
    name: 'learners-count',
    what: 'learners count toward the commit quorum',
    seenIn: 'thesis §4.2.1; redpanda #8495',
    edits: [
      {
        file: 'core/src/quorum.ts',
        find: 'reachedByMajority(configuration.voters, valueOf),',
        replace: 'reachedByMajority([...configuration.voters, ...configuration.learners], valueOf),',
      },
    ],
  },
  {
    name: 'commit-ignores-outgoing-voters',
    what: 'a joint configuration commits without the outgoing majority',
    seenIn: 'Raft §6',
    edits: [
      {
        file: 'core/src/quorum.ts',
        find: '    reachedByMajority(configuration.votersOutgoing, valueOf),\n',
        replace: '',
      },
    ],
  },
  {
    name: 'election-ignores-outgoing-voters',
    what: 'a joint configuration elects without the outgoing majority',
    seenIn: 'Raft §6',
    edits: [
      {
        file: 'core/src/quorum.ts',
        find: 'const outgoing = tallyMajority(configuration.votersOutgoing, votes);',
        replace: 'const outgoing = tallyMajority([], votes);',
      },
    ],
  },
  {
    name: 'no-joint-configuration',
    what: 'several voters change in one step',
    seenIn: 'Raft §6; etcd-io/raft #80, #81',
    edits: [
      {
        file: 'core/src/configuration-change.ts',
        find: 'return { voters, votersOutgoing: configuration.voters, learners, learnersNext: sorted(demote), leaseReads };',
        replace:
          'return { voters, votersOutgoing: [], learners: sorted([...learners, ...demote]), learnersNext: [], leaseReads };',
      },
    ],
  },
  {
    name: 'joint-left-early',
    what: 'the joint configuration is left before it is committed',
    seenIn: 'Raft §6',
    edits: [
      {
        file: 'core/src/membership.ts',
        find: "if (raft.role !== 'leader' || !isJoint(configuration) || configurations.latestIndex > log.committed) return;",
        replace: "if (raft.role !== 'leader' || !isJoint(configuration)) return;",
      },
    ],
  },
  {
    name: 'inherited-joint-never-left',
    what: 'a leader that finds a joint configuration in its log never leaves it',
    seenIn: 'raft-rs, automatic leaving',
    edits: [
      {
        file: 'core/src/membership.ts',
        find: 'if (log.termAt(log.committed) === raft.term) appendConfiguration(',
        replace: 'if (configurations.latestIndex >= raft.termStart) appendConfiguration(',
      },
    ],
  },
  {
    name: 'second-change-early',
    what: 'a change is accepted while the last one is not committed',
    seenIn: 'Raft §6; etcd #12359',
    edits: [
      {
        file: 'core/src/membership.ts',
        find: 'const isPending = isJoint(configuration) || configurations.latestIndex > log.committed;',
        replace: 'const isPending = isJoint(configuration);',
      },
    ],
  },
  {
    name: 'configuration-on-commit',
    what: 'a configuration takes effect on commit instead of on append',
    seenIn: 'etcd #7280, #11284, #12359',
    edits: [
      {
        file: 'core/src/raft.ts',
        find: 'return this.configurations.latest;',
        replace: 'return this.configurations.at(this.log.committed);',
      },
    ],
  },
  {
    name: 'truncation-keeps-configuration',
    what: 'a configuration stays in effect after its entry is truncated',
    seenIn: 'Raft §6',
    edits: [
      {
        file: 'core/src/follower.ts',
        find: '    raft.configurations.truncateFrom(first.index);\n',
        replace: '',
      },
      {
        file: 'core/src/configuration-history.ts',
        find: '    assert(entry.index > this.latestIndex, `configuration index ${entry.index} must exceed ${this.latestIndex}`);\n',
        replace: '',
      },
    ],
  },
  {
    name: 'steps-down-early',
    what: 'a leader steps down before its removal is committed',
    seenIn: 'cockroachdb #105578',
    edits: [
      {
        file: 'core/src/membership.ts',
        find: 'const isSettled = !isJoint(configuration) && configurations.latestIndex <= log.committed;',
        replace: 'const isSettled = configurations.latestIndex >= 0 && log.lastIndex >= 0;',
      },
      {
        file: 'core/src/membership.ts',
        find: 'if (isSettled && !isVoter(configuration, options.id)) resign(raft);',
        replace: 'if (isSettled && !configuration.voters.includes(options.id)) resign(raft);',
      },
    ],
  },
  {
    name: 'change-before-first-commit',
    what: 'a leader adds or removes a voter before it has committed an entry of its term',
    seenIn: 'Ongaro on raft-dev, 2015',
    onlyWith: 'changes under leader churn',
    maxSeeds: 10_000,
    edits: [
      {
        file: 'core/src/membership.ts',
        find: "  if (log.termAt(log.committed) !== raft.term) return { reason: 'no-commit-in-term', detail: null };\n",
        replace: '',
      },
      // Joint consensus hides this bug. Change single voters in one step, as in thesis §4.1, which alone is safe.
      {
        file: 'core/src/configuration-change.ts',
        find: '  return { voters, votersOutgoing: configuration.voters,',
        replace:
          '  const old = configuration.voters;\n  if (2 * new Set([...voters, ...old]).size - voters.length - old.length === 1)\n    return { voters, votersOutgoing: [], learners: sorted([...learners, ...demote]), learnersNext: [], leaseReads };\n  return { voters, votersOutgoing: configuration.voters,',
      },
    ],
  },
];
