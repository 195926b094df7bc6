import type { Bug } from '../bug.ts';

/** Bugs in sessions, locks and elections. */
const planted: readonly Bug[] = [
  {
    name: 'stale-epoch-applied',
    what: 'the state machine applies requests from a superseded connection',
    seenIn: 'ZooKeeper, session moved (ZOOKEEPER-710)',
    edits: [
      {
        file: 'state-machine/src/sessions/deduplication.ts',
        find: '  if (epoch >= session.epoch) return;\n',
        replace: '  if (epoch >= 0) return;\n',
      },
    ],
  },
  {
    name: 'session-owner-not-checked',
    what: "a member accepts a session's requests on any connection",
    seenIn: 'ZooKeeper, session moved (ZOOKEEPER-710)',
    edits: [
      {
        file: 'member/src/service/sessions/client-sessions.ts',
        find: '    if (current === epoch) return;\n',
        replace: '    if (current === epoch || epoch >= 0) return;\n',
      },
    ],
  },
  {
    name: 'old-connection-keeps-alive',
    what: 'a superseded connection can renew its session',
    seenIn: 'ZooKeeper, pings of a client that was moved',
    edits: [
      {
        file: 'member/src/service/sessions/session-requests.ts',
        find: '      renewable = leases.filter((lease) => !isForeign(lease));\n',
        replace: '',
      },
    ],
  },
  {
    name: 'release-by-name',
    what: "a stale release ends the session's current hold",
    seenIn: 'etcd #22082, unlock deleting a newer lock',
    edits: [
      {
        file: 'state-machine/src/locks/release.ts',
        find: '  const hold = lease.session.requests.get(operation.sequence);\n  if (hold === undefined || hold.isWaiting || hold.fence !== operation.fence) return',
        replace:
          '  const hold = lease.session.requests.get(operation.sequence) ?? [...lease.session.requests.values()].find((one) => !one.isWaiting);\n  if (hold === undefined || hold.isWaiting) return',
      },
    ],
  },
  {
    name: 'cancel-leaves-the-grant',
    what: 'a cancel that races with the grant leaves the lock held',
    seenIn: 'Consul, ZooKeeper recipes: a cancelled acquire that holds',
    edits: [
      {
        file: 'state-machine/src/locks/release.ts',
        find: "    endHold(state, context, request, { end, cause: 'release', delayMs: 0, successor: null });\n    notifyReleased(context, request);\n    return { type: 'lockCancel', revision: context.currentRevision, was: 'held' };",
        replace: "    return { type: 'lockCancel', revision: context.currentRevision, was: 'held' };",
      },
    ],
  },
  {
    name: 'cancel-before-its-acquire',
    what: 'a cancel that overtakes its acquire is forgotten',
    seenIn: 'etcd clientv3 concurrency, a key left behind by a cancelled lock',
    edits: [
      {
        file: 'state-machine/src/locks/release.ts',
        find: '      state.tracker.markDirty(addResponse(',
        replace: '      if (sequence < 0) state.tracker.markDirty(addResponse(',
      },
    ],
  },
  {
    name: 'granted-to-ended-session',
    what: 'an ended session stays queued and is later granted the lock',
    seenIn: 'etcd #11456, granted after waiting, to a lease long gone',
    edits: [
      {
        file: 'state-machine/src/sessions/session-expiry.ts',
        find: '  for (const request of waiting) cancelWaiting(state, request);\n',
        replace: '  if (waiting.length > 100) for (const request of waiting) cancelWaiting(state, request);\n',
      },
      {
        file: 'state-machine/src/locks/grant.ts',
        find: "  invariant(state.leases.get(session.id) === session, 'granted to a session that has ended');\n",
        replace: '',
      },
    ],
  },
  {
    name: 'readers-overtake-a-writer',
    what: 'a shared request overtakes a waiting exclusive request',
    seenIn: 'Curator, InterProcessReadWriteLock; the textbook',
    edits: [
      {
        file: 'state-machine/src/locks/grant.ts',
        find: 'claims.every((claim) => claim.lock.queue.isFirst(priority) && fits(claim))',
        replace:
          "claims.every((claim) => (claim.lock.queue.isFirst(priority) || claim.mode === 'shared') && fits(claim))",
      },
    ],
  },
  {
    name: 'latest-priority-first',
    what: 'a new request can overtake waiters of a higher priority',
    seenIn: 'the textbook',
    edits: [
      {
        file: 'state-machine/src/locks/queue.ts',
        find: 'findIndex((tier) => tier.priority <= priority)',
        replace: 'findIndex(() => true)',
      },
    ],
  },
  {
    name: 'reader-beside-a-writer',
    what: 'a shared request is granted while the lock is held exclusively',
    seenIn: 'the textbook',
    edits: [
      {
        file: 'state-machine/src/locks/lock.ts',
        find: "      return !lock.isExclusive;\n    case 'permits':",
        replace: "      return lock.holders.size < 2;\n    case 'permits':",
      },
    ],
  },
  {
    name: 'no-grant-after-cancel',
    what: 'canceling a waiter does not grant the requests it was blocking',
    seenIn: 'ZooKeeper recipes, a watch on a predecessor that left',
    edits: [
      {
        file: 'state-machine/src/locks/release.ts',
        find: '  // The canceled request may have been blocking others.\n  grantWaiting(state, context, locksOf(request));\n',
        replace: '',
      },
    ],
  },
  {
    name: 'deadlines-of-an-earlier-term',
    what: 'a re-elected leader reuses lease deadlines from its earlier term',
    seenIn: 'etcd #15247, an old leader that revokes everything',
    edits: [
      {
        file: 'member/src/leader/lessor.ts',
        find: 'function delayKey(',
        replace: 'const earlierTerm = new WeakMap<MemberContext, DeadlineHeap<LeaseId>>();\n\nfunction delayKey(',
      },
      {
        file: 'member/src/leader/lessor.ts',
        find: '    this.#checkpoints.stop();\n',
        replace: '    this.#checkpoints.stop();\n    earlierTerm.set(this.#context, this.#deadlines);\n',
      },
      {
        file: 'member/src/leader/lessor.ts',
        find: 'nowMs + leftMs',
        replace: 'earlierTerm.get(this.#context)?.deadlineOf(lease) ?? nowMs + leftMs',
      },
    ],
  },
  {
    name: 'responses-evicted-early',
    what: 'a session keeps only its last two responses, acknowledged or not',
    seenIn: 'Raft dissertation §6.3, sessions of bounded size',
    edits: [
      {
        file: 'state-machine/src/sessions/response-ring.ts',
        find: '    this.#length = Math.max(this.#length, offset + 1);\n',
        replace:
          '    this.#length = Math.max(this.#length, offset + 1);\n    let size = this.toArray().filter(Boolean).length;\n    for (const [i, old] of this.toArray().entries()) {\n      if (size <= 2 || old === undefined || (typeof old === "object" && old.cached.form === "request")) continue;\n      this.#slots[this.#slotOf(this.#start + i)] = undefined;\n      size--;\n    }\n',
      },
    ],
  },
  {
    name: 'fence-from-the-keys',
    what: 'loading a checkpoint resets the revision to the last key change, so fences repeat',
    seenIn: 'etcd, a revision that goes back after a restore (#16028)',
    edits: [
      {
        file: 'state-machine/src/checkpoint/load.ts',
        find: '    return new StateMachine({ values: this.#options.values }, { state, applied });\n',
        replace:
          '    const { byRevision } = state.keys;\n    state.counters.revision = byRevision.end === 0 ? 0 : state.keys.revision(byRevision.at(byRevision.end - 1));\n    return new StateMachine({ values: this.#options.values }, { state, applied });\n',
      },
    ],
  },
  {
    name: 'response-matched-by-index',
    what: 'a client gets the response of the entry that overwrote its own',
    seenIn: 'etcd, applied waiters; Raft §8',
    edits: [
      {
        file: 'member/src/service/writes/commit-waiters.ts',
        find: '    if (position === 0) this.#dropOverwritten(entry);\n',
        replace: '',
      },
      {
        file: 'member/src/service/writes/commit-waiters.ts',
        find: 'mutation === undefined) return;',
        replace: 'mutation === undefined) return;\n    if (response === null) return this.#dropOverwritten(entry);',
      },
    ],
  },
  {
    name: 'renewed-without-a-quorum',
    what: 'a leader renews leases without confirming its leadership',
    seenIn: 'etcd #15247',
    onlyWith: 'severed leaders',
    maxSeeds: 8_000,
    edits: [
      {
        file: 'member/src/leader/lessor.ts',
        find: 'this.#barrier.wait((confirmed) => (confirmed ? settle() : done(null)));',
        replace: 'settle();',
      },
    ],
  },
  {
    name: 'session-ttl-from-response',
    what: "a client counts its session's TTL from the response instead of the request",
    seenIn: 'Chubby §2.8; etcd clientv3 keepalives',
    edits: [
      {
        file: 'client/src/session/liveness.ts',
        find: '  confirm(sentMs: number): void {\n    this.lease.confirm(sentMs);\n',
        replace: '  confirm(_sentMs: number): void {\n    this.lease.confirm(this.#clock.nowMs());\n',
      },
    ],
  },
  {
    name: 'default-ttl-assumed',
    what: 'a client assumes the long default TTL, although it was granted the short one',
    seenIn: 'opcua #27, a client that ignores the timeout that the server chose',
    edits: [
      {
        file: 'client/src/session/identity.ts',
        find: 'this.ttl.opened(ttlMs);',
        replace: 'this.ttl.opened(this.ttl.requestedMs ?? 60_000);',
      },
    ],
  },
  {
    name: 'write-overtakes-expiry',
    what: 'an acquire enters the log before the queued expiry of its session, and both take effect',
    seenIn: 'Conclave before 1.0',
    onlyWith: 'writes that race with expiries',
    edits: [
      {
        file: 'member/src/leader/lessor.ts',
        find: '  touch(lease: LeaseId): void {\n',
        replace: '  touch(lease: LeaseId): void {\n    if (this.#expiring.has(lease)) return;\n',
      },
      {
        file: 'member/src/leader/lessor.ts',
        find: '      if (isOverdue && !this.isRenewedSince(lease, confirmedMs - ttlMs))\n',
        replace: '      if (confirmedMs + ttlMs > 0)\n',
      },
    ],
  },
  {
    name: 'revoked-hold-trusted-too-long',
    what: 'a client trusts an unconfirmed hold for half a TTL longer than a revocation delays the next grant',
    seenIn: 'Chubby §2.4, the lock delay',
    onlyWith: 'lost revocations',
    edits: [
      {
        file: 'client/src/session/hold.ts',
        find: 'new LocalLease(owner.ttl)',
        replace: 'new LocalLease(new SessionTtl(1.5 * owner.lease.ttlMs))',
      },
      {
        file: 'client/src/session/hold.ts',
        find: 'type SessionTtl }',
        replace: 'SessionTtl }',
      },
    ],
  },
  {
    name: 'renewed-before-checkpoint-cleared',
    what: "a renewal is acknowledged before the entry that clears the lease's checkpoint commits",
    seenIn: 'etcd #9888, checkpoints of leases',
    edits: [
      {
        file: 'member/src/leader/lessor.ts',
        find: '      if (checkpointed.length === 0) done(ttlsMs);\n      else this.#checkpoints.clear(checkpointed, retry);\n',
        replace: '      this.#checkpoints.clear(checkpointed, () => {});\n      done(ttlsMs);\n',
      },
    ],
  },
];

export const lockBugs: readonly Bug[] = planted.map((bug) => ({ ...bug, mode: 'whole members' }));
