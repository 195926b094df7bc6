import type { Bug } from '../bug.ts';

const planted: readonly Bug[] = [
  {
    name: 'revocation-check-skipped',
    what: 'a write that was authorized before a revocation takes effect after it',
    seenIn: 'etcd#11651',
    edits: [
      {
        file: 'state-machine/src/access/checks.ts',
        find: 'rulesIndex >= rules.revokedAt',
        replace: 'rulesIndex >= 0',
      },
    ],
  },
  {
    name: 'forbidden-wait-continues',
    what: 'a waiter is granted a lock after it has lost the permission',
    seenIn: 'level 2',
    edits: [
      {
        file: 'state-machine/src/access/forbidden-waits.ts',
        find: 'state.level.current < 3 ||',
        replace: 'state.level.current < 99 ||',
      },
    ],
  },
  {
    name: 'watches-not-rechecked',
    what: 'a watch continues after its permission was revoked',
    seenIn: 'ZooKeeper CVE-2024-23944',
    edits: [
      {
        file: 'member/src/service/service-clients.ts',
        find: 'else if (mayForbidWatches)',
        replace: 'else if (mayForbidWatches && client.isClosed)',
      },
    ],
  },
  {
    name: 'revoked-connection-stays-open',
    what: 'a connection stays open after its token was revoked or its principal was blocked',
    seenIn: 'nats-server#5477',
    edits: [
      {
        file: 'member/src/service/service-clients.ts',
        find: '      client.end(refusal, null);\n    } else if (mayForbidWatches)',
        replace: '    } else if (mayForbidWatches)',
      },
    ],
  },
  {
    name: 'no-recheck-after-snapshot',
    what: 'connections and watches outlive a revocation that their member skipped with a snapshot',
    seenIn: 'the rule that a snapshot has the same effect as the entries it replaces',
    edits: [
      // A snapshot disconnects all clients, which masks the bug. Admins are still disconnected: otherwise their watches
      // would miss events, and the bug would be caught for a reason other than access.
      {
        file: 'member/src/service/service-clients.ts',
        find: '  redirect(reason: string): void {\n    for (const client of this.all)\n',
        replace: `  skipRules(): void {
    this.#rules = this.#access.context.machine.rules;
  }

  redirect(reason: string): void {
    for (const client of this.all)
      if (!reason.includes('snapshot') || client.state === 'new' || client.caller.permissions.isAdmin)
`,
      },
      {
        file: 'member/src/service/request-service.ts',
        find: 'skipTo(index);\n    this.#clients.applyRules();',
        replace: 'skipTo(index);\n    this.#clients.skipRules();',
      },
    ],
  },
  {
    name: 'cached-response-before-owner',
    what: "a session's cached response is returned before its owner is compared",
    seenIn: 'etcd#22065',
    edits: [
      { file: 'state-machine/src/apply.ts', find: '      checkOwner(session, principalOf(command));\n', replace: '' },
      {
        file: 'state-machine/src/apply.ts',
        find: '      cached = findDuplicate(state, session, identity, operation);\n',
        replace: `      cached = findDuplicate(state, session, identity, operation);
      if (cached === null) checkOwner(session, principalOf(command));
`,
      },
    ],
  },
  {
    name: 'expiry-needs-credentials',
    what: "enforcement rejects the leader's own entries that expire leases",
    seenIn: 'etcd#13975',
    edits: [
      {
        file: 'state-machine/src/access/checks.ts',
        find: 'if (isLeaderOperation(decodeOperation(operation)))',
        replace:
          "if (isLeaderOperation(decodeOperation(operation)) && decodeOperation(operation).type !== 'leaseExpire')",
      },
    ],
  },
];

/** Bugs in access control, which show only while the rules change. */
export const accessBugs: readonly Bug[] = planted.map((bug) => ({ ...bug, mode: 'changing rules' }));
