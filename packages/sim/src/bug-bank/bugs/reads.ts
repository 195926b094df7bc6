import type { Bug } from '../bug.ts';

/** Bugs in ReadIndex and lease reads. */
export const readBugs: readonly Bug[] = [
  {
    name: 'reads-without-quorum',
    what: 'a leader serves reads without confirming its leadership',
    seenIn: 'Jepsen on etcd and consul, 2014',
    onlyWith: 'stale leaders with leases',
    edits: [
      {
        file: 'core/src/read-index.ts',
        find: 'if (holdsLease(raft, raft.now)) {',
        replace: "if (raft.role === 'leader') {",
      },
    ],
  },
  {
    name: 'skipped-voter-counts-as-confirmed',
    what: 'a voter that was left out of a round of reads counts as having acknowledged it',
    seenIn: 'the rule that only a quorum of responses confirms leadership',
    onlyWith: 'stale leaders with leases',
    edits: [
      {
        file: 'core/src/leader.ts',
        find: '    if (recipients?.includes(to) === false) continue;',
        replace:
          '    if (recipients?.includes(to) === false) {\n      progress.readSequence = readSequence;\n      continue;\n    }',
      },
    ],
  },
  {
    name: 'reads-before-own-term',
    what: 'a new leader serves reads before its first commit',
    seenIn: 'etcd #7331, tikv #6340',
    edits: [
      {
        file: 'core/src/read-index.ts',
        find: '  if (log.termAt(log.committed) !== raft.term) return;\n',
        replace: '',
      },
    ],
  },
  {
    name: 'read-joins-request-in-flight',
    what: 'a read uses an index that was requested before the read began',
    seenIn: 'etcd #20418',
    onlyWith: 'busy clients',
    edits: [
      {
        file: 'core/src/read-index.ts',
        find: '  else reads.unsent.push(id);',
        replace:
          '  else if (reads.inFlight.size > 0) {\n    const [request, ids] = [...reads.inFlight][0] as [number, readonly ReadId[]];\n    reads.inFlight.set(request, [...ids, id]);\n  } else reads.unsent.push(id);',
      },
    ],
  },
  {
    name: 'lease-too-long',
    what: 'a lease lasts one and a half election timeouts',
    seenIn: 'etcd-io/raft #166',
    onlyWith: 'stale leaders with leases',
    edits: [
      {
        file: 'core/src/read-index.ts',
        find: '(electionMs * (1 - maxClockDrift)) / (1 + maxClockDrift) - leaseMarginMs;',
        replace: '1.5 * electionMs + 0 * maxClockDrift * leaseMarginMs;',
      },
    ],
  },
  {
    name: 'lease-from-response',
    what: 'a lease starts when responses arrive instead of when heartbeats are sent',
    seenIn: 'jraft #34, openraft #1747',
    onlyWith: 'stale leaders with leases',
    edits: [
      {
        file: 'core/src/read-index.ts',
        find: '  return now < lease.sentAt(confirmed) + leaseMs;',
        replace:
          '  const contact = reachedByQuorum(configuration, (member) =>\n    member === options.id ? raft.now : (progress.get(member)?.lastContact ?? Number.NEGATIVE_INFINITY),\n  );\n  return confirmed > 0 && now < contact + leaseMs;',
      },
    ],
  },
  {
    name: 'lease-ignores-drift',
    what: 'a lease makes no allowance for clocks that run at different rates',
    seenIn: 'thesis §6.4.1',
    onlyWith: 'stale leaders with leases',
    edits: [
      {
        file: 'core/src/read-index.ts',
        find: '(electionMs * (1 - maxClockDrift)) / (1 + maxClockDrift)',
        replace: 'electionMs + 0 * maxClockDrift',
      },
    ],
  },
  {
    name: 'lease-ignores-transfer',
    what: 'a leader keeps its lease after it has asked another member to take over',
    seenIn: 'etcd-io/raft #99',
    edits: [{ file: 'core/src/read-index.ts', find: ' || lease.isRevoked || raft.transfer !== null', replace: '' }],
  },
  {
    name: 'lease-abandoned-on-disconnect',
    what: 'a voter stops honoring the lease when its connection to the leader closes',
    seenIn: 'the rule that a lease outlives a connection',
    onlyWith: 'stale leaders with leases',
    edits: [
      {
        file: 'core/src/election.ts',
        find: 'raft.leader !== member || raft.configuration.leaseReads',
        replace: 'raft.leader !== member',
      },
    ],
  },
  {
    name: 'read-request-ids-restart',
    what: 'a restarted follower numbers its read requests from 1 again',
    seenIn: 'the rule that a response from before a restart confirms no read',
    edits: [
      { file: 'core/src/reads.ts', find: 'integerBetween(prng, 1, 2 ** 52)', replace: 'integerBetween(prng, 1, 1)' },
    ],
  },
];
