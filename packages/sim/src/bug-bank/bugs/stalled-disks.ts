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
  {
    name: 'client-moves-to-stalled-member',
    what: 'after a move, a client waits for its sessions as long as the new member answers probes',
    seenIn: 'Conclave before 1.0',
    edits: [
      {
        file: 'client/src/link/liveness-probe.ts',
        find: '  #isSlowToResume(nowMs: number): boolean {\n',
        replace: '  #isSlowToResume(nowMs: number): boolean {\n    if (nowMs >= 0) return false;\n',
      },
      // Probes also reveal a stalled disk. Undo that for a resuming client alone, or staying would fail first.
      {
        file: 'client/src/link/liveness-probe.ts',
        find: 'this.#noteQuorum(message.hasQuorum, this.#respondedMs',
        replace: 'this.#noteQuorum(message.hasQuorum || this.#timing.resumeMs() !== null, this.#respondedMs',
      },
    ],
  },
];

/** Bugs that show only if a disk stalls for longer than a TTL. */
export const stalledDiskBugs: readonly Bug[] = planted.map((bug) => ({
  ...bug,
  level: 'whole members',
  onlyWith: 'disks that stall for good',
}));
