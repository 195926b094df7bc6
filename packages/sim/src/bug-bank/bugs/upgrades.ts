import type { Bug } from '../bug.ts';

const checkpointer = 'member/src/replication/checkpointer.ts';
const raise = 'if (machine.level > store.level) await raiseDirectoryLevel(this.#context, machine.level);';

const planted: readonly Bug[] = [
  {
    name: 'new-format-before-finalization',
    what: 'an upgraded member stores the format of its release, so the previous release cannot open the directory',
    seenIn: 'the rule that an upgrade is reversible until it is finalized',
    edits: [
      {
        file: checkpointer,
        find: raise,
        replace: `const level = Math.max(machine.level, this.#context.levels.maxLevel);
    if (level > store.level) await raiseDirectoryLevel(this.#context, level);`,
      },
    ],
  },
  {
    name: 'directory-keeps-old-level',
    what: 'a checkpoint stores state of the new level in a directory that the previous release still opens',
    seenIn: 'CockroachDB #27639, where a joining store recorded too old a version',
    edits: [{ file: checkpointer, find: raise, replace: raise.replace('> store.level', '> store.level + 1') }],
  },
  {
    name: 'snapshot-keeps-old-level',
    what: 'a member installs a snapshot of the new level in a directory that the previous release still opens',
    seenIn: 'the rule that a directory names the level of its data',
    edits: [
      {
        file: 'member/src/replication/snapshot/receiver.ts',
        find: 'if (level > this.#context.store.level)',
        replace: 'if (level > this.#context.store.level + 1)',
      },
    ],
  },
  {
    name: 'finalized-without-unreachable-member',
    what: 'an upgrade is finalized although a member that is down still has the old release',
    seenIn: 'a concern raised in CockroachDB #26852',
    edits: [
      {
        file: 'member/src/leader/level-guard.ts',
        find: 'if (report === null) return `',
        replace: 'if (report === null) continue;\n      if (level < 0) return `',
      },
    ],
  },
];

export const upgradeBugs: readonly Bug[] = planted.map((bug) => ({
  ...bug,
  mode: 'whole members',
  onlyWith: 'upgrades',
}));
