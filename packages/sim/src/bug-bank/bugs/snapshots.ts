import type { Bug } from '../bug.ts';

/** Bugs in snapshots and compaction. */
export const snapshotBugs: readonly Bug[] = [
  {
    name: 'snapshot-acknowledged-early',
    what: 'a snapshot is acknowledged before it is durable',
    seenIn: 'Raft §7',
    edits: [
      {
        file: 'core/src/snapshot.ts',
        find: "  sendWhenDurable(raft, { type: 'appendAccepted', from: options.id, to, term, match: index });",
        replace: "  raft.outbox.messages.push({ type: 'appendAccepted', from: options.id, to, term, match: index });",
      },
    ],
  },
  {
    name: 'snapshot-keeps-the-configuration',
    what: 'a member keeps its old configuration after installing a snapshot',
    seenIn: 'openraft #1808, etcd #13741, canonical/raft #323',
    edits: [
      {
        file: 'core/src/snapshot.ts',
        find: 'raft.configurations.resetTo(index, snapshot.configuration);',
        replace: 'raft.configurations.resetTo(index, raft.configuration);',
      },
    ],
  },
  {
    name: 'compaction-beyond-checkpoint',
    what: 'the log is compacted to the applied index instead of the checkpoint',
    seenIn: 'braft #461, camunda #3573, logcabin #174',
    edits: [
      {
        file: 'core/src/compaction.ts',
        find: 'const target = limitCompactionForPeers(raft, tail, spareBytes);',
        replace: 'const target = Math.max(log.applied, limitCompactionForPeers(raft, tail, spareBytes)) as Index;',
      },
    ],
  },
  {
    name: 'no-snapshot-sent',
    what: 'a peer that needs compacted entries is never sent a snapshot',
    seenIn: 'openraft #1828',
    edits: [
      {
        file: 'core/src/replication.ts',
        find: 'else if (needsSnapshot(raft, progress)) sendSnapshot(raft, member, progress);',
        replace: 'else if (needsSnapshot(raft, progress) && progress.next < 0) sendSnapshot(raft, member, progress);',
      },
    ],
  },
];
