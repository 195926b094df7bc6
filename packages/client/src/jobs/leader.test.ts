import assert from 'node:assert/strict';
import { getEventListeners, once } from 'node:events';
import { test } from 'node:test';
import { setTimeout as realSleep } from 'node:timers/promises';
import type { ConclaveError } from '@conclave/formats';
import { Harness, until } from '../../testing/harness.ts';
import type { TestNetwork } from '../../testing/network.ts';
import { startSecured } from '../../testing/secured.ts';
import { blockPrincipal, inspectLock, revokeLock, setRole, unblockPrincipal } from '../admin.ts';
import type { Client } from '../client.ts';
import { type LeaderContext, type LeaderOptions, runAsLeader } from '../jobs.ts';
import { revokeLease } from '../leases.ts';

const ttlMs = 3_000;

type Lead = (context: LeaderContext) => Promise<unknown>;

const untilAborted: Lead = async ({ signal }) => once(signal, 'abort');

/** A process that calls `runAsLeader` for the election `e`. */
class Candidate {
  readonly client: Client;
  readonly network: TestNetwork;
  readonly terms: (LeaderContext & { readonly startedMs: number })[] = [];
  readonly shutdown = new AbortController();
  readonly done: Promise<void>;
  isDone = false;

  constructor(
    { client, network }: Pick<Candidate, 'client' | 'network'>,
    lead = untilAborted,
    options?: LeaderOptions,
  ) {
    this.client = client;
    this.network = network;
    const run: Lead = async (context) => {
      this.terms.push({ ...context, startedMs: network.environment.clock.nowMs() });
      await lead(context);
    };
    this.done = runAsLeader(client, 'e', run, { ttlMs, signal: this.shutdown.signal, ...options }).finally(() => {
      this.isDone = true;
    });
  }

  /** The codes of the errors that reached the client's `onError`, or the messages of those without one. */
  get errors(): string[] {
    return (this.network.errors as ConclaveError[]).map(({ code, message }) => code ?? message);
  }

  /** Waits for the start of a term. They count from 1. */
  async term(number: number): Promise<LeaderContext> {
    await until(() => this.terms.length >= number);
    return this.terms[number - 1] as LeaderContext;
  }

  async stop(): Promise<void> {
    this.shutdown.abort();
    await this.done;
  }
}

/** Starts a leader that runs `lead`, and a standby behind it. */
async function startPair(harness: Harness, lead?: Lead): Promise<[Candidate, Candidate]> {
  const leader = new Candidate(await harness.client(), lead);
  await leader.term(1);
  const standby = new Candidate(await harness.client());
  await until(async () => (await standby.client.election('e').candidates()).length === 1);
  return [leader, standby];
}

test('the function publishes values and guards writes, and the options reach the campaign', async (context) => {
  const harness = await Harness.start(context, 1);
  const [first, standby] = await startPair(harness);
  const preferred = new Candidate(await harness.client(), untilAborted, { value: 'host-c', priority: 1 });
  const election = standby.client.election('e');
  await until(async () => (await election.candidates()).length === 2);
  await first.stop();
  const { fence, guard, proclaim } = await preferred.term(1);
  const leader = await election.leader();
  assert.deepEqual([leader?.text(), leader?.fence], ['host-c', fence]);
  await proclaim('draining');
  assert.equal((await election.leader())?.text(), 'draining');
  assert.equal((await preferred.client.txn({ if: [guard()], then: [{ put: 'k', value: 'v' }] })).ok, true);
});

// kubernetes/kubernetes#139991: client-go releases the lease while the callback is still running.
test('a shutdown keeps the leadership until the function ends, and then hands it over', async (context) => {
  const harness = await Harness.start(context, 1);
  const drained = Promise.withResolvers<void>();
  const [leader, standby] = await startPair(harness, async () => drained.promise);
  const { assertHeld, signal } = await leader.term(1);
  leader.shutdown.abort('deploy');
  assert.equal(signal.reason, 'deploy');
  await harness.sleep(10 * ttlMs);
  assertHeld();
  assert.deepEqual([leader.isDone, standby.terms.length, leader.errors], [false, 0, ['DEADLINE_EXCEEDED']]);
  drained.resolve();
  await leader.done;
  assert.equal((await inspectLock(leader.client, 'e', { kind: 'election' })).waiting, 0);
  await standby.term(1);
});

// CURATOR-337 and CURATOR-468: every clean shutdown logs an exception.
test('a shutdown reports errors of the function, except for any form of abort', async (context) => {
  const harness = await Harness.start(context, 1);
  const failAtAbort = (error: (signal: AbortSignal) => unknown): Lead => {
    return async ({ signal }) => {
      await once(signal, 'abort');
      throw error(signal);
    };
  };
  const { client } = await harness.client();
  const cases: [Lead, string[]][] = [
    [async ({ signal }) => realSleep(60_000, null, { signal }), []],
    [async ({ signal }) => (await client.watch('k', { signal })).next(), []],
    [failAtAbort(({ reason }) => reason), []],
    [failAtAbort(() => new DOMException('no cause', 'AbortError')), []],
    [failAtAbort(() => new Error('the flush failed')), ['the flush failed']],
  ];
  for (const [lead, errors] of cases) {
    const leader = new Candidate(await harness.client(), lead);
    await leader.term(1);
    await leader.stop();
    assert.deepEqual(leader.errors, errors);
  }
});

// kubernetes-sigs/controller-runtime#2719: a standby starts the leader's work while it shuts down.
test('a standby that shuts down leaves the queue and never calls the function', async (context) => {
  const harness = await Harness.start(context, 1);
  const [leader, standby] = await startPair(harness);
  await standby.stop();
  await until(async () => (await leader.client.election('e').candidates()).length === 0);
  await runAsLeader(standby.client, 'free', async () => assert.fail('it ran'), { signal: AbortSignal.abort() });
  assert.deepEqual([standby.terms, standby.errors], [[], []]);
});

test('a shutdown at any moment after the grant skips or aborts the function', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const outcomes = new Set<number>();
  for (let microtasks = 0; microtasks < 25; microtasks++) {
    const held = await client.election('e').campaign('', { ttlMs });
    const standby = new Candidate(await harness.client());
    await until(async () => (await client.election('e').candidates()).length === 1);
    await harness.sleep(10);
    const deliver = standby.network.holdBack();
    await held.resign();
    await harness.sleep(10);
    deliver();
    for (let i = 0; i < microtasks; i++) await Promise.resolve();
    await standby.stop();
    outcomes.add(standby.terms.length);
    await until(async () => (await client.election('e').leader()) === null);
    await standby.client.close();
  }
  assert.deepEqual([...outcomes], [0, 1], 'the shutdowns must fall on both sides of the call');
});

test('a shutdown ends while the cluster is unreachable, without waiting for the TTL', async (context) => {
  const harness = await Harness.start(context, 1);
  const leader = new Candidate(await harness.client(), untilAborted, { ttlMs: 60_000 });
  await leader.term(1);
  leader.network.cutOff();
  leader.shutdown.abort();
  await harness.sleep(2_100);
  assert.equal(leader.isDone, true);
});

// microsoft/etcd3#158: after an outage, one process runs several workers.
test('a function that outlives its term blocks only its own next call', async (context) => {
  const harness = await Harness.start(context, 1);
  const stuck = Promise.withResolvers<void>();
  const [leader, standby] = await startPair(harness, async () => stuck.promise);
  leader.network.cutOff();
  await standby.term(1);
  assert.equal((await leader.term(1)).signal.aborted, true);
  leader.network.down.clear();
  await standby.stop();
  await harness.sleep(10 * ttlMs);
  assert.equal(await standby.client.election('e').leader(), null);
  assert.deepEqual([leader.terms.length, leader.errors], [1, ['DEADLINE_EXCEEDED']]);
  stuck.resolve();
  await leader.term(2);
  assert.deepEqual(leader.errors, ['DEADLINE_EXCEEDED', 'LOCK_LOST']);
});

const losses: Record<string, (leader: Candidate, term: LeaderContext, harness: Harness) => Promise<unknown>> = {
  'a revocation': async ({ client }, { fence }) => revokeLock(client, 'e', { kind: 'election', fence }),
  'a pause': async ({ network }) => {
    network.skippedMs += ttlMs;
  },
  'a crash of the whole cluster': async ({ network }, _, harness) => {
    await network.kill(1);
    await harness.sleep(2 * ttlMs);
    await network.restart(1);
  },
  'a restore': async ({ network }, { guard }, harness) => {
    const { client: operator } = await harness.client();
    network.cutOff();
    await revokeLease(operator, guard().holder.session);
    network.incarnations.set(1, 2);
    network.down.clear();
  },
};

// CURATOR-16 and kuberhealthy/kuberhealthy#1533: after one loss, the process never campaigns again.
for (const [cause, lose] of Object.entries(losses)) {
  test(`after ${cause}, the function is aborted, and is called again with a larger fence`, async (context) => {
    const harness = await Harness.start(context, 1);
    const leader = new Candidate(await harness.client(), async ({ signal }) => realSleep(60_000, null, { signal }));
    const first = await leader.term(1);
    await lose(leader, first, harness);
    const second = await leader.term(2);
    assert.deepEqual([first.signal.aborted, second.fence > first.fence, leader.errors], [true, true, ['LOCK_LOST']]);
  });
}

// cagriekin/charts#326: with etcd, a standby whose session has expired waits forever without being a candidate.
test('a standby whose session expires rejoins the queue', async (context) => {
  const harness = await Harness.start(context, 1);
  const [leader, standby] = await startPair(harness);
  standby.network.cutOff();
  await until(async () => (await leader.client.election('e').candidates()).length === 0);
  await leader.stop();
  standby.network.down.clear();
  (await standby.term(1)).assertHeld();
});

test('a function that returns gives the next candidate a turn, and its signal aborts first', async (context) => {
  const harness = await Harness.start(context, 1);
  const finished = Promise.withResolvers<void>();
  const [leader, standby] = await startPair(harness, async () => finished.promise);
  finished.resolve();
  await standby.term(1);
  assert.equal((await leader.term(1)).signal.aborted, true);
  await standby.stop();
  await leader.term(20);
  assert.deepEqual(leader.errors, []);
  assert.equal(getEventListeners(leader.shutdown.signal, 'abort').length, 1);
});

test('failures in a row double the pause up to four seconds, and a return or a long term resets it', async (context) => {
  const harness = await Harness.start(context, 1);
  const longTermMs = 30_000;
  const terms = ['throw', 'throw', 'return', ...Array<string>(6).fill('throw'), 'long', 'throw'];
  const leader: Candidate = new Candidate(await harness.client(), async () => {
    const kind = terms[leader.terms.length - 1];
    if (kind === 'long') await harness.sleep(longTermMs);
    if (kind !== 'return') throw new Error('no database');
  });
  await leader.term(terms.length + 1);
  const startsMs = leader.terms.map(({ startedMs }) => startedMs);
  const backoffsMs = [1, 2, 1, 2, 4, 4, 4, 4, 4, 1, 2].map((seconds) => seconds * 1_000);
  for (const [i, backoffMs] of backoffsMs.entries()) {
    const pauseMs = (startsMs[i + 1] ?? 0) - (startsMs[i] ?? 0) - (terms[i] === 'long' ? longTermMs : 0);
    // The harness uses a tenth of the jitter.
    assert.ok(Math.abs(pauseMs - backoffMs) < backoffMs / 10, `pause ${i} took ${pauseMs} ms of virtual time`);
  }
  assert.deepEqual(new Set(leader.errors), new Set(['no database']));
});

test('an onError that throws does not end the loop', async (context) => {
  const harness = await Harness.start(context, 1);
  const onError = (error: unknown): void => {
    throw new Error(`could not log ${String(error)}`);
  };
  const leader = new Candidate(await harness.client(), async () => Promise.reject(new Error('down')), { onError });
  await leader.term(2);
  assert.deepEqual(leader.errors.slice(0, 2), ['could not log Error: down', 'down']);
});

test('closing the client ends a term, a campaign and a pause quietly, and leaves no timer', async (context) => {
  const harness = await Harness.start(context, 1);
  const failing = new Candidate(await harness.client(), async () => Promise.reject(new Error('no database')));
  await failing.term(5);
  const [leader, standby] = await startPair(harness);
  for (const candidate of [failing, standby, leader]) {
    candidate.network.errors.length = 0;
    await candidate.client.close();
    await harness.sleep(10);
    assert.deepEqual([candidate.isDone, candidate.errors, candidate.network.timersRunning], [true, [], 0]);
    await candidate.done;
  }
  await assert.rejects(runAsLeader(leader.client, 'e', untilAborted), { code: 'CLIENT_CLOSED' });
});

// CURATOR-15: a candidate that can never be elected looks like any other standby.
test('a missing permission rejects the call, but refused credentials are retried', async (context) => {
  const { admin, harness, issue } = await startSecured(context, ['wss://m1:1']);
  const { token } = await issue();
  const connection = await harness.client({ credentials: async () => token });
  await assert.rejects(new Candidate(connection).done, { code: 'PERMISSION_DENIED' });

  await setRole(admin, 'app', ['elections hold e']);
  const leader = new Candidate(connection);
  await leader.term(1);
  await blockPrincipal(admin, 'app');
  await until(() => leader.errors.includes('LOCK_LOST') && leader.errors.at(-1) === 'UNAUTHENTICATED');
  await unblockPrincipal(admin, 'app');
  await leader.term(2);
});

test('invalid arguments reject the call instead of being retried', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const cases: [string, unknown, object, RegExp][] = [
    ['', untilAborted, {}, /name/],
    ['e', undefined, {}, /run must be a function, got undefined/],
    ['e', untilAborted, { ttlMs: 5 }, /ttlMs must be an integer from 1000 to 300000, got 5/],
    ['e', untilAborted, { timeoutMs: 5 }, /unknown option timeoutMs/],
    ['e', untilAborted, { value: new Uint8Array(2_000_000) }, /value/],
  ];
  for (const [name, run, options, message] of cases) {
    await assert.rejects(runAsLeader(client, name, run as Lead, options), { message });
  }
});

test('a function that returns at once gets one warning', async (context) => {
  const harness = await Harness.start(context, 1);
  const hasty = new Candidate(await harness.client(), async () => {});
  await until(() => hasty.terms.length === 3);
  assert.equal(hasty.network.warnings.length, 1);
  assert.match(hasty.network.warnings.join(), /^election e: the function returned at once.* until its signal aborts/);
  hasty.shutdown.abort();
  const steady = new Candidate(await harness.client(), async () => harness.sleep(1_500));
  await until(() => steady.terms.length === 2);
  assert.deepEqual(steady.network.warnings, []);
});
