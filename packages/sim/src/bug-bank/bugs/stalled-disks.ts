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
    seenIn: 'Conclave, where a reviewer found it',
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
    seenIn: 'Conclave, where a reviewer found it',
    edits: [
      {
        file: 'client/src/session/sessions.ts',
        find: "this.#link.leave('the member did not resume a session')",
        replace: 'void this.#link',
      },
      // Probes learned to reveal a stalled disk only later. Undo that for moves alone, or staying would fail first.
      {
        file: 'client/src/link/liveness-probe.ts',
        find: '    this.#noteQuorum(message.hasQuorum, this.#respondedMs',
        replace:
          '    this.#isResuming &&= isPong;\n    this.#noteQuorum(message.hasQuorum || this.#isResuming, this.#respondedMs',
      },
      {
        file: 'client/src/link/liveness-probe.ts',
        find: '  disconnected(): void {\n',
        replace:
          '  #isResuming = false;\n  moved(): void {\n    this.#isResuming = true;\n  }\n  disconnected(): void {\n    this.#isResuming = false;\n',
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
