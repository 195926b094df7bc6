import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Prng } from '@conclave/core';
import { encodeMetadata, type LeaseId } from '@conclave/protocol';
import { LeaseCluster } from '../../testing/lease-cluster.ts';
import { defaultTuning } from '../tuning.ts';

const ttlMs = 300_000;
const seeds = process.env['CONCLAVE_TEST_SOAK'] ? 200 : 50;
const secretHash = new Uint8Array(32).fill(7);

function prngOf(seed: number): Prng {
  let state = seed >>> 0;
  return {
    next: () => {
      state = (state + 0x6d2b79f5) >>> 0;
      let mixed = Math.imul(state ^ (state >>> 15), state | 1);
      mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
      return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
    },
  };
}

function startCluster(seed = 1): LeaseCluster {
  const cluster = new LeaseCluster({
    heartbeatMs: 1_000,
    pace: defaultTuning.leaseCheckpoints,
    delayMs: 5,
    prng: prngOf(seed),
  });
  cluster.elect();
  cluster.runFor(100);
  assert.ok(cluster.isLeaderReady);
  return cluster;
}

/** Elects a new leader every `everyMs`. */
function changeOften(cluster: LeaseCluster, everyMs: number, forMs: number): void {
  for (let passedMs = 0; passedMs < forMs; passedMs += everyMs) {
    cluster.elect();
    cluster.runFor(everyMs);
  }
}

/** A model of how the SDK tracks its session's deadline (docs/guides/sessions.md). */
class Client {
  readonly #cluster: LeaseCluster;
  readonly session: LeaseId;
  readonly ttlMs: number;
  deadlineMs: number;
  isLost = false;
  confirmations = 0;
  #silentUntilMs = 0;
  #sequence = 0;
  #epoch = 0;

  constructor(cluster: LeaseCluster, session: LeaseId, ttl: number, sentMs: number) {
    this.#cluster = cluster;
    this.session = session;
    this.ttlMs = ttl;
    this.deadlineMs = sentMs + ttl - ttl / 100;
  }

  check(): void {
    this.isLost ||= this.#cluster.nowMs >= this.deadlineMs;
  }

  renew(done: (confirmed: boolean) => void = () => {}): void {
    const sentMs = this.#cluster.nowMs;
    this.#cluster.renew(this.session, (left, confirmed) => {
      if (confirmed && left !== null) this.#confirmed(sentMs);
      done(confirmed);
    });
  }

  /** Renews every third of the TTL, and retries after a twelfth. */
  keepAlive(): void {
    this.renew((confirmed) => void this.#cluster.after(this.ttlMs / (confirmed ? 3 : 12), () => this.keepAlive()));
  }

  /** Alternates between bursts of activity and silences that are long enough for a checkpoint. */
  actNow(prng: Prng): void {
    if (this.#cluster.nowMs < this.#silentUntilMs) return;
    if (prng.next() < 0.5) this.renew();
    else this.mutate();
    if (prng.next() < 0.7) this.#silentUntilMs = this.#cluster.nowMs + prng.next() * this.ttlMs * 0.95;
  }

  mutate(): void {
    const sentMs = this.#cluster.nowMs;
    const sequence = ++this.#sequence;
    const identity = {
      by: 'session',
      session: this.session,
      sequence,
      acknowledgedBelow: sequence,
      epoch: this.#epoch,
    } as const;
    // The operation itself fails, but any applied command counts as a keepalive.
    this.#cluster.mutate({ type: 'compact', revision: 1, keepExtended: false }, identity, () =>
      this.#confirmed(sentMs),
    );
  }

  #confirmed(sentMs: number): void {
    this.check();
    this.confirmations++;
    if (!this.isLost) this.deadlineMs = Math.max(this.deadlineMs, sentMs + this.ttlMs - this.ttlMs / 100);
  }
}

test('an abandoned long lease expires even if terms are shorter than its TTL', () => {
  for (const termMs of [25_000, 70_000, 200_000]) {
    const cluster = startCluster();
    cluster.mutate({ type: 'leaseGrant', ttlMs }, { by: 'none' }, () => {});
    cluster.runFor(100);
    changeOften(cluster, termMs, 6 * ttlMs);
    const endedMs = cluster.expired.get(1);
    assert.ok(endedMs !== undefined, `with terms of ${termMs} ms the lease never expired`);
    assert.ok(endedMs >= ttlMs, `with terms of ${termMs} ms the lease expired after ${endedMs} ms`);
  }
});

test('an abandoned lease of an hour expires on time although every term is stable', () => {
  const [hourMs, termMs] = [3_600_000, 600_000];
  const cluster = startCluster();
  cluster.mutate({ type: 'leaseGrant', ttlMs: hourMs }, { by: 'none' }, () => {});
  cluster.runFor(100);
  changeOften(cluster, termMs, 2 * hourMs);
  const endedMs = cluster.expired.get(1) ?? Number.POSITIVE_INFINITY;
  assert.ok(endedMs >= hourMs && endedMs < 1.5 * hourMs, `the lease expired after ${endedMs} ms`);
});

test('a long session that is kept alive never expires, however often the leader changes', () => {
  for (const [seed, termMs] of [25_000, 70_000, 200_000].entries()) {
    const cluster = startCluster(seed);
    cluster.mutate({ type: 'sessionOpen', ttlMs, secretHash, metadata: encodeMetadata({}) }, { by: 'none' }, () => {});
    cluster.runFor(1_000);
    const client = new Client(cluster, 1, ttlMs, 0);
    client.keepAlive();
    changeOften(cluster, termMs, 12 * ttlMs);
    assert.deepEqual([...cluster.expired], []);
    assert.ok(cluster.checkpoints > 0, 'no checkpoint was written');
  }
});

test('under stable leadership, leases that are renewed on time are not checkpointed', () => {
  const cluster = startCluster();
  for (const ttl of [ttlMs, 60_000]) cluster.mutate({ type: 'leaseGrant', ttlMs: ttl }, { by: 'none' }, () => {});
  cluster.runFor(100);
  const renewals = (): void => {
    for (const lease of [1, 2]) cluster.renew(lease, () => {});
    // Only commands advance cluster time.
    cluster.mutate({ type: 'compact', revision: 1, keepExtended: false }, { by: 'none' }, () => {});
    cluster.after(20_000, renewals);
  };
  renewals();
  // Leadership counts as stable after the longest TTL of a session.
  cluster.runFor(ttlMs + 1_000);
  const before = cluster.checkpoints;
  cluster.runFor(3 * ttlMs);
  assert.equal(cluster.checkpoints - before, 0);
  cluster.elect();
  cluster.runFor(100_000);
  assert.equal(cluster.checkpoints - before, 0, 'the previous term was long');
  cluster.elect();
  cluster.runFor(100_000);
  assert.ok(cluster.checkpoints > before, 'the previous term was short');
});

test('a renewal is confirmed only after the checkpoint of its lease is cleared', () => {
  const cluster = startCluster();
  cluster.mutate({ type: 'leaseGrant', ttlMs }, { by: 'none' }, () => {});
  cluster.runFor(60_000);
  assert.ok((cluster.machine.deadlines().leases[0]?.remainingMs ?? ttlMs) < ttlMs - 40_000);
  let remainingMs: number | null | undefined;
  cluster.renew(1, () => {
    remainingMs = cluster.machine.deadlines().leases[0]?.remainingMs;
  });
  cluster.runFor(1_000);
  assert.equal(remainingMs, null);
});

/** Frequent checkpoints and a short TTL, to provoke races. */
const fastSchedule = { aboveTtlMs: 1_000, everyMs: 250, quietAfterMs: 20_000 };
const shortTtlMs = 6_000;
const maxDelayMs = 2_400;

/** Returns a session that has been idle for `idleMs`, and is therefore checkpointed. */
function idleSession(idleMs: number): { readonly cluster: LeaseCluster; readonly client: Client } {
  const cluster = new LeaseCluster({ heartbeatMs: 50, pace: fastSchedule, delayMs: 1, prng: prngOf(1) });
  cluster.elect();
  cluster.runFor(20);
  cluster.mutate(
    { type: 'sessionOpen', ttlMs: shortTtlMs, secretHash, metadata: encodeMetadata({}) },
    { by: 'none' },
    () => {},
  );
  cluster.runFor(idleMs);
  return { cluster, client: new Client(cluster, 1, shortTtlMs, 0) };
}

test('a checkpoint in flight blocks a renewal, even after a write cleared the previous checkpoint', () => {
  const { client, cluster } = idleSession(5_500);
  assert.equal(cluster.machine.deadlines().leases[0]?.remainingMs, 1_000);
  client.renew();
  cluster.runFor(20);
  cluster.runFor(2_000);
  assert.ok((cluster.machine.deadlines().leases[0]?.remainingMs ?? shortTtlMs) < shortTtlMs);
  cluster.isCommitPaused = true;
  client.mutate();
  cluster.runFor(3_000);
  assert.equal(cluster.uncommitted, 2, 'the write, followed by a new checkpoint');
  cluster.commitOne();
  assert.equal(cluster.machine.deadlines().leases[0]?.remainingMs, null);
  let confirmed = false;
  client.renew((done) => {
    confirmed = done;
  });
  cluster.runFor(200);
  assert.equal(confirmed, false);
  cluster.resumeCommits();
  cluster.runFor(200);
  assert.equal(confirmed, true);
});

/** Returns a new leader that loaded a checkpoint after it had proposed a write of that session. */
function leaderWithEarlyWrite(): { readonly cluster: LeaseCluster; readonly client: Client } {
  const { client, cluster } = idleSession(3_000);
  cluster.isCommitPaused = true;
  cluster.elect();
  client.mutate();
  cluster.runFor(10);
  cluster.commitOne();
  assert.ok(cluster.isLeaderReady, 'only the write is uncommitted');
  return { cluster, client };
}

test('a write that a new leader proposes before it loads its leases is included in its checkpoints', () => {
  const { client, cluster } = leaderWithEarlyWrite();
  cluster.runFor(500);
  cluster.resumeCommits();
  cluster.runFor(20);
  assert.equal(client.confirmations, 1);
  cluster.elect();
  cluster.runFor(client.deadlineMs - cluster.nowMs);
  assert.deepEqual([...cluster.expired], []);
});

test('a write that a new leader proposes before it loads its leases is not followed by an early expiry', () => {
  const { client, cluster } = leaderWithEarlyWrite();
  cluster.runFor(4_000);
  cluster.resumeCommits();
  cluster.runFor(20);
  // A paused SDK can read this response before its timer fires, and then counts a full TTL from the write.
  assert.equal(client.confirmations, 1);
  assert.deepEqual([...cluster.expired], []);
});

test('no session expires before its client considers it lost, under random renewals and elections', () => {
  let confirmed = 0;
  for (let seed = 0; seed < seeds; seed++) {
    const prng = prngOf(seed);
    const cluster = new LeaseCluster({
      heartbeatMs: 50,
      pace: fastSchedule,
      delayMs: 20 + maxDelayMs * prng.next() ** 2,
      prng,
    });
    cluster.elect();
    const clients: Client[] = [];
    const sentMs = cluster.nowMs;
    for (let n = 1; n <= 4; n++) {
      const open = {
        type: 'sessionOpen',
        ttlMs: shortTtlMs,
        secretHash: new Uint8Array(32).fill(n),
        metadata: encodeMetadata({}),
      } as const;
      cluster.mutate(open, { by: 'none' }, () => {
        clients.push(new Client(cluster, n, shortTtlMs, sentMs));
      });
    }
    const untilMs = cluster.nowMs + 60_000;
    let electionMs = shortTtlMs;
    while (cluster.nowMs < untilMs) {
      cluster.runFor(prng.next() * 100);
      if (cluster.nowMs >= electionMs) {
        cluster.elect();
        electionMs = cluster.nowMs + (0.2 + prng.next() ** 2) * shortTtlMs;
      }
      for (const client of clients) {
        client.check();
        if (client.isLost) continue;
        const endedMs = cluster.expired.get(client.session);
        assert.equal(
          endedMs,
          undefined,
          `seed ${seed}: session ${client.session} expired before its client's deadline`,
        );
        client.actNow(prng);
      }
    }
    confirmed += clients.reduce((sum, client) => sum + client.confirmations, 0);
  }
  assert.ok(confirmed > seeds * 10, `only ${confirmed} confirmations`);
});
