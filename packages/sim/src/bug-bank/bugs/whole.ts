import type { Bug } from '../bug.ts';

/** Bugs above the consensus layer: in the member, the state machine and the SDK. */
const planted: readonly Bug[] = [
  {
    name: 'waiting-request-pins-results',
    what: 'a queued acquire keeps its sequence number open, so the cluster keeps all later results',
    seenIn: 'Conclave before 1.0',
    edits: [
      {
        file: 'client/src/session/identity.ts',
        find: 'if (slot.sequence !== null) this.#settle(slot.sequence, resultBytes);',
        replace:
          'const { sequence } = slot;\n' +
          'if (sequence !== null && !this.grantWaiters.has(sequence)) this.#settle(sequence, resultBytes);',
      },
    ],
  },
  {
    name: 'quiet-session-keeps-results',
    what: 'only the next write of a session acknowledges its last results',
    seenIn: 'Conclave before 1.0',
    edits: [
      {
        file: 'client/src/session/sequence-ledger.ts',
        find: 'this.#keptBytes > maxKeptBytes &&',
        replace: 'this.#keptBytes < 0 &&',
      },
    ],
  },
  {
    name: 'repeated-command-applied-again',
    what: 'a duplicate request is applied again',
    seenIn: 'Raft dissertation §6.3',
    edits: [
      {
        file: 'state-machine/src/sessions/deduplication.ts',
        find: '  if (entry !== undefined) {\n',
        replace: '  if (entry !== undefined && sequence < 0) {\n',
      },
    ],
  },
  {
    name: 'responses-lost-on-restart',
    what: 'loading a checkpoint loses the deduplication table',
    seenIn: 'Raft dissertation §6.3: the table is part of the state',
    edits: [
      {
        file: 'state-machine/src/sessions/tables.ts',
        find: '      if (revision > 0) addToRing(',
        replace: '      if (revision < 0) addToRing(',
      },
      {
        file: 'state-machine/src/sessions/tables.ts',
        find: '    return addResponse(state, lease, row.sequence, row);\n',
        replace: `    return row.bytes < 0 ? addResponse(state, lease, row.sequence, row) : { ...row, table: 'responses' as const, checksum: null };\n`,
      },
      {
        file: 'state-machine/src/sessions/idempotency-keys.ts',
        find: 'records.toSorted((a, b) => a.order - b.order)',
        replace: 'records.slice(0, 0)',
      },
    ],
  },
  {
    name: 'block-unpinned-early',
    what: 'a checkpoint also frees the history blocks that were written after it began',
    seenIn: 'values stay in memory until they are durable',
    edits: [
      {
        file: 'state-machine/src/mvcc/block-store.ts',
        find: '    this.#firstPinned += this.#pinned.splice(0, nextBlock - this.#firstPinned).length;\n',
        replace: '    this.#close();\n    if (nextBlock > 0) this.#firstPinned += this.#pinned.splice(0).length;\n',
      },
    ],
  },
  {
    name: 'reused-row-keeps-cached-value',
    what: 'a new key is read with the cached value of a compacted version',
    seenIn: 'the rule that a reused row inherits nothing from its previous version',
    edits: [
      { file: 'state-machine/src/mvcc/version-store.ts', find: '    this.#cache?.forget(version);\n', replace: '' },
    ],
  },
  {
    name: 'block-number-reused',
    what: 'after a restart, the first new history block overwrites the last stored one',
    seenIn: 'an off-by-one in a recovered counter',
    edits: [
      {
        file: 'state-machine/src/mvcc/block-store.ts',
        find: '    this.#nextNumber = number + 1;\n    this.#firstPinned = number + 1;\n',
        replace: '    this.#nextNumber = number;\n    this.#firstPinned = number;\n',
      },
    ],
  },
  {
    name: 'removed-versions-return',
    what: 'a restart loads versions that compaction had removed',
    seenIn: 'Cassandra, deleted data that returns after its tombstone is purged',
    edits: [
      {
        file: 'state-machine/src/mvcc/removed-slots.ts',
        find: '{ removedSlots }',
        replace: '{ removedSlots: removedSlots & 1 }',
      },
    ],
  },
  {
    name: 'lease-keys-lost-on-load',
    what: 'keys that were loaded from a checkpoint outlive their lease',
    seenIn: 'loading rebuilds all derived state',
    edits: [
      {
        file: 'state-machine/src/sessions/tables.ts',
        find: 'if (state.keys.isLatest(version)) attachToLease',
        replace: 'if (position < 0) attachToLease',
      },
    ],
  },
  {
    name: 'ring-wraps-around',
    what: 'a new command gets the response of an older one in the same ring slot',
    seenIn: 'Raft dissertation §6.3',
    edits: [
      {
        file: 'state-machine/src/sessions/response-ring.ts',
        find: 'offset >= 0 && offset < this.#length ?',
        replace: 'offset >= 0 ?',
      },
    ],
  },
  {
    name: 'watch-skips-one',
    what: 'a resumed watch skips one revision',
    seenIn: 'kubernetes, watches resumed after a gap',
    edits: [
      {
        file: 'client/src/watch/watch-stream.ts',
        find: 'revision: this.#position + 1 };',
        replace: 'revision: this.#position + 2 };',
      },
    ],
  },
  {
    name: 'watch-repeats-one',
    what: 'a resumed watch repeats its last revision',
    seenIn: 'etcd clientv3, watchers after a reconnect',
    edits: [
      {
        file: 'client/src/watch/watch-stream.ts',
        find: 'revision: this.#position + 1 };',
        replace: 'revision: this.#position };',
      },
      {
        file: 'client/src/watch/watch-stream.ts',
        find: 'revision <= this.#position) return',
        replace: 'revision < this.#position) return',
      },
    ],
  },
  {
    name: 'difference-from-unsent-value',
    what: 'a watch gets the difference from a value that was written before it began',
    seenIn: 'the rule that a watcher has the base of each difference',
    onlyWith: 'large values',
    edits: [{ file: 'member/src/watch/watch.ts', find: 'this.sentSince = this.next;', replace: 'this.sentSince = 0;' }],
  },
  {
    name: 'wrong-base-unverified',
    what: 'a client applies a difference to an older value, and nothing verifies the result',
    seenIn: 'the rule that a watcher never builds a wrong value',
    onlyWith: 'large values',
    edits: [
      {
        file: 'client/src/watch/bases.ts',
        find: '    const name = toLatin1(key);\n',
        replace:
          '    const name = toLatin1(key);\n    if (isLarge && (this.#values.get(name)?.length ?? 0) > value.length) return;\n',
      },
      { file: 'protocol/src/compression.ts', find: "checksumFlag']!]: 1", replace: "checksumFlag']!]: 0" },
      { file: 'protocol/src/compression.ts', find: '!isSingleFrame(frame)', replace: 'isSingleFrame(frame)' },
    ],
  },
  {
    name: 'fence-counted-per-lock',
    what: 'fences are counted per lock and restart when the lock is unused',
    seenIn: 'ZooKeeper recipes, sequence of a parent that was deleted',
    edits: [
      {
        file: 'state-machine/src/locks/grant.ts',
        find: '  request.fence = context.revision;\n',
        replace: '  request.lock.grants += 1;\n  request.fence = request.lock.grants;\n',
      },
      {
        file: 'state-machine/src/locks/lock.ts',
        find: '  taken = 0;\n',
        replace: '  taken = 0;\n  grants = 0;\n',
      },
    ],
  },
  {
    name: 'no-grace-from-a-new-leader',
    what: 'a new leader gives sessions only half of their TTL',
    seenIn: 'etcd, leases after a change of leader',
    edits: [
      {
        file: 'member/src/leader/lessor.ts',
        find: 'this.#track(lease, ttlMs, nowMs + leftMs);\n',
        replace: 'this.#track(lease, ttlMs, nowMs + leftMs / 2);\n',
      },
    ],
  },
  {
    name: 'read-before-applied',
    what: 'a linearizable read is served before its read index is applied',
    seenIn: 'Raft dissertation §6.4, step 4',
    edits: [
      {
        file: 'member/src/replication/read-barrier.ts',
        find: '      if (index <= this.#applied) this.#release(round);\n',
        replace: '      if (index >= 0) this.#release(round);\n',
      },
    ],
  },
  {
    name: 'hold-outlives-its-session',
    what: "a hold's signal does not abort when the session's TTL passes unconfirmed",
    seenIn: 'HBase, ZooKeeper clients that keep working after a pause',
    edits: [
      {
        file: 'client/src/session/liveness.ts',
        find: 'if (this.lease.isExpired(nowMs)) return this.#expire();\n',
        replace: '',
      },
      // A hold has a deadline of its own, which masks the bug.
      {
        file: 'client/src/session/liveness.ts',
        find: '    for (const hold of this.#holds) hold.checkDeadline(nowMs);\n',
        replace: '',
      },
    ],
  },
  {
    name: 'local-reads-go-back',
    what: 'a local read omits the highest revision the client has seen',
    seenIn: 'ZooKeeper, zxid seen by the client; PACELC sessions',
    edits: [
      {
        file: 'client/src/exchange/exchange.ts',
        find: '        const { minRevision = this.#revision } = options;\n',
        replace: '        const { minRevision = 0 } = options;\n',
      },
    ],
  },
  {
    name: 'no-lock-delay-after-revoke',
    what: 'a revoked lock is granted again without a lock delay',
    seenIn: 'Chubby §2.4, the lock-delay',
    edits: [
      {
        file: 'state-machine/src/locks/grant.ts',
        find: '  if (options.delayMs > 0) {',
        replace: '  if (options.delayMs > 60_000) {',
      },
    ],
  },
  {
    name: 'full-cluster-rejects-release',
    what: 'a cluster without memory rejects the release of a lock',
    seenIn: 'the rule that the way out is always open',
    onlyWith: 'full memory',
    edits: [
      {
        file: 'member/src/leader/growth.ts',
        find: '  lockRelease: false,\n',
        replace: '  lockRelease: true,\n',
      },
    ],
  },
  {
    name: 'progress-to-unsynced-watch',
    what: 'an unsynced watch is notified that it is up to date',
    seenIn: 'etcd #15220, progress notifications of unsynced watchers',
    edits: [
      {
        file: 'member/src/watch/watch-hub.ts',
        find: "if (watch.phase !== 'live' || watch.next > revision + 1 ||",
        replace: 'if (',
      },
    ],
  },
  {
    name: 'slow-watchers-lose-events',
    what: 'events are dropped when a watcher is slow',
    seenIn: 'etcd, slow watchers and victims',
    edits: [
      {
        file: 'member/src/watch/watch-hub.ts',
        find: '            this.#markUnsynced(watch, fanout.revision);\n',
        replace: '            continue;\n',
      },
    ],
  },
];

export const wholeBugs: readonly Bug[] = planted.map((bug) => ({ ...bug, mode: 'whole members' }));
