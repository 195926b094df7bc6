import type { Bug } from '../bug.ts';

/** Bugs that only clients of the etcd API or the HTTP API can meet. */
const planted: readonly Bug[] = [
  {
    name: 'etcd-keepalive-reports-full-ttl',
    what: 'an etcd keepalive reports the full TTL, although part of it has passed during the request',
    seenIn: 'Conclave before 1.0',
    edits: [
      { file: 'etcd/src/calls/lease.ts', find: 'const marginMs = 500;', replace: 'const marginMs = 0;' },
      { file: 'etcd/src/calls/lease.ts', find: 'tookMs: clock.nowMs() - startedMs', replace: 'tookMs: 0' },
    ],
  },
  {
    name: 'etcd-waiter-skips-queue',
    what: 'a waiter takes the lock when the one ahead of it leaves, even if that one only waited too',
    seenIn: "the rule of ZooKeeper's lock recipe that a woken waiter reads the queue again",
    edits: [
      {
        file: 'etcd/src/calls/lock-queue.ts',
        find: "{ events: 'delete' });\n",
        replace: "{ events: 'delete' });\n      return { key, createRevision, lease, revision };\n",
      },
    ],
  },
  {
    name: 'etcd-nested-compare-unguarded',
    what: 'a nested transaction writes although the keys that it compared have changed since',
    seenIn: 'the rule that an optimistic transaction validates its reads',
    edits: [{ file: 'etcd/src/calls/txn/optimistic.ts', find: 'compares: this.#guards,', replace: 'compares: [],' }],
  },
  {
    name: 'etcd-unknown-outcome-as-refusal',
    what: 'a write that may have been applied fails with a status that invites a retry',
    seenIn: 'promise P4',
    edits: [
      {
        file: 'etcd/src/status.ts',
        find: "'unknown') return errors.timedOut;",
        replace: "'unknown') return errors.noLeader;",
      },
    ],
  },
  {
    name: 'http-keepalive-confirms-lost-lock',
    what: 'an HTTP keepalive succeeds although an operator has revoked the lock',
    seenIn: 'docs/decisions/keepalives-confirm-holds.md',
    edits: [{ file: 'server/src/http/sessions.ts', find: 'if (lost.length === 0)', replace: 'if (lost.length >= 0)' }],
  },
  {
    name: 'http-watch-resumes-at-present',
    what: 'an event stream ignores Last-Event-ID, and misses what changed while it reconnected',
    seenIn: 'promise P5',
    edits: [{ file: 'server/src/http/watch.ts', find: 'revision: after + 1 }', replace: 'revision: current + 1 }' }],
  },
  {
    name: 'http-call-not-checked',
    what: 'a reason that starts with a byte order mark reaches a codec that rejects it',
    seenIn: 'Conclave, where one HTTP write stopped every new leader',
    edits: [
      {
        file: 'member/src/service/request-service.ts',
        find: 'request.envelope.isDecoded !== true',
        replace: 'request.envelope.isDecoded === false',
      },
    ],
  },
];

export const adapterBugs: readonly Bug[] = planted.map((bug) => ({
  ...bug,
  mode: 'whole members',
  onlyWith: 'adapters',
}));
