import type { Bug } from '../bug.ts';

const planted: readonly Bug[] = [
  {
    name: 'leader-ignores-stalled-disk',
    what: 'a leader whose disk has stalled keeps leading',
    seenIn: 'hashicorp/raft #503, #614',
    edits: [
      {
        file: 'core/src/leader.ts',
        find: 'if (isDiskStalled(raft)) {',
        replace: 'if (isDiskStalled(raft) && raft.term < 0) {',
      },
    ],
  },
  {
    name: 'client-stays-on-stalled-follower',
    what: 'a follower that applies nothing passes the probes of its clients',
    seenIn: 'Conclave before 1.0',
    edits: [
      {
        file: 'member/src/service/admin-requests.ts',
        find: 'return this.#hasLeader && !isStuck',
        replace: 'return this.#hasLeader && (isStuck || !isStuck)',
      },
    ],
  },
];

/** Bugs that show only if a disk stalls for longer than a TTL. */
export const stalledDiskBugs: readonly Bug[] = planted.map((bug) => ({
  ...bug,
  mode: 'whole members',
  onlyWith: 'disks that stall for good',
}));
