import type { Bug } from '../bug.ts';

/** Bugs in the exit of a process, and in shards. */
const planted: readonly Bug[] = [
  {
    name: 'exit-keeps-signals',
    what: 'a process says that it is exiting, and still trusts its locks',
    seenIn: 'P3: the signal aborts before the next grant',
    onlyWith: 'exits',
    edits: [
      {
        file: 'client/src/session/identity.ts',
        find: '    const message = `${this.liveness.label} has ended: its process',
        replace:
          '    if (secret !== null) return secret;\n    const message = `${this.liveness.label} has ended: its process',
      },
    ],
  },
  {
    name: 'exit-frees-lock-at-once',
    what: 'the lock of a process that has exited is granted while its last requests may still land',
    seenIn: 'Chubby §2.4, the lock delay',
    onlyWith: 'exits',
    edits: [
      {
        file: 'state-machine/src/sessions/session-expiry.ts',
        find: 'Math.max(hold.lockDelayMs, exitDelayMs)',
        replace: 'Math.min(hold.lockDelayMs, exitDelayMs)',
      },
    ],
  },
  {
    name: 'shard-trusts-the-plan',
    what: 'an instance runs a shard because the plan says so, without waiting for its previous owner',
    seenIn: 'a plan is outdated as soon as it is read',
    onlyWith: 'shards',
    edits: [
      {
        file: 'client/src/jobs/shards.ts',
        find: '`${this.#name}/${shard}`, lead',
        replace: '`${this.#name}/${shard}/${session.id}`, lead',
      },
    ],
  },
  {
    name: 'shard-counts-side-by-side',
    what: 'instances with different counts share a name',
    seenIn: 'a rolling deployment that changes the count',
    onlyWith: 'shards',
    edits: [
      {
        file: 'client/src/jobs/shard-group.ts',
        find: '[shardsKey(name), limits.maxLockQueue + count]',
        replace: '[`${shardsKey(name)}${count}`, limits.maxLockQueue + count]',
      },
    ],
  },
  {
    name: 'shards-stay-with-dead-instance',
    what: 'the plan changes only when an instance joins',
    seenIn: 'every shard has an owner within a TTL',
    onlyWith: 'shards',
    edits: [
      {
        file: 'client/src/jobs/shard-group.ts',
        find: 'if (plan.join() === previous.join()) {',
        replace: 'if (plan.every((id) => previous.includes(id))) {',
      },
    ],
  },
];

export const leaderBugs: readonly Bug[] = planted.map((bug) => ({ ...bug, mode: 'whole members' }));
