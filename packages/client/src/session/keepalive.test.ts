import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConclaveError } from '@conclave/formats';
import { type ClientMessage, wireLimits } from '@conclave/protocol';
import { Harness, until } from '../../testing/harness.ts';
import type { TestNetwork } from '../../testing/network.ts';
import { listSessions } from '../admin.ts';
import { perform } from '../internal.ts';
import type { Lock } from '../lock/handle.ts';

const shortTtlMs = 1_500;

/** Acquires two locks, revokes one and drops the notification. `rewrite` can alter the member's other messages. */
async function revokeSilently(
  harness: Harness,
  earlierHolds: number,
): Promise<{ readonly network: TestNetwork; readonly lost: Lock; readonly kept: Lock }> {
  const { client, network } = await harness.client();
  const { client: operator } = await harness.client();
  network.filters.replace = (message) =>
    message.type === 'revoked' ? { type: 'contended', session: 999_999, sequence: 1 } : message;
  network.current?.cut();
  await until(() => client.state === 'ready');
  const session = await client.session({ ttlMs: shortTtlMs });
  await Promise.all(Array.from({ length: earlierHolds }, async (_, i) => client.lock(`${i}`, { session })));
  const lost = await client.lock('lost', { session });
  const kept = await client.lock('kept', { session });
  network.framesSent.length = 0;
  const name = { kind: 'lock', name: new TextEncoder().encode('lost') } as const;
  await perform(operator, { type: 'lockRevoke', name, fence: lost.fence, holder: null, now: false });
  await until(() => lost.signal.aborted);
  assert.ok(ConclaveError.is(lost.signal.reason, 'LOCK_LOST'));
  assert.match(lost.signal.reason.message, /revoked/);
  kept.assertHeld();
  return { network, lost, kept };
}

/** Returns the types of all sent messages except liveness probes. */
function sentTypes(network: TestNetwork): ReadonlySet<ClientMessage['type']> {
  const types = network.framesSent.flat().map(({ type }) => type);
  return new Set(types.filter((type) => type !== 'ping'));
}

/** Asserts that the lock is still held after more than one TTL. */
async function assertOutlivesTtl({ cluster }: Harness, kept: Lock): Promise<void> {
  const sinceMs = cluster.world.clock.nowMs();
  await until(() => cluster.world.clock.nowMs() - sinceMs > 1.5 * shortTtlMs);
  kept.assertHeld();
}

test('a keepalive detects a revoked hold without an extra query', async (context) => {
  const harness = await Harness.start(context);
  const { kept, network } = await revokeSilently(harness, 0);
  await assertOutlivesTtl(harness, kept);
  assert.deepEqual([...sentTypes(network)], ['keepalive']);
});

test('the holds that do not fit into a keepalive are confirmed by a query', async (context) => {
  const harness = await Harness.start(context);
  const late = await revokeSilently(harness, wireLimits.maxHoldsPerKeepalive);
  await assertOutlivesTtl(harness, late.kept);
  assert.deepEqual([...sentTypes(late.network)].toSorted(), ['keepalive', 'query']);
});

test('clients whose keepalives are handled in one batch stay in step', async (context) => {
  const harness = await Harness.start(context, 1);
  const ttlMs = 10_000;
  const sessions = [];
  for (let count = 0; count < 20; count++) {
    const { client } = await harness.client();
    sessions.push(await client.session({ ttlMs }));
    await harness.sleep(20);
  }
  await harness.sleep(6 * ttlMs);
  // Equal deadlines mean that the last keepalives were sent at the same time.
  const deadlines = sessions.map((session) => session.remainingMs()).toSorted((a, b) => a - b);
  const groups = 1 + deadlines.filter((deadline, i) => deadline - (deadlines[i - 1] ?? deadline) > 10).length;
  assert.ok(groups <= 3, `the keepalives form ${groups} groups`);
});

async function assertAbortsAtDeadline({ cluster }: Harness, held: Pick<Lock, 'signal' | 'remainingMs'>): Promise<void> {
  const deadlineMs = cluster.world.clock.nowMs() + held.remainingMs();
  const abortedMs = await new Promise<number>((resolve) => {
    held.signal.addEventListener('abort', () => resolve(cluster.world.clock.nowMs()));
  });
  assert.ok(abortedMs <= deadlineMs + 2, `the signal aborted ${Math.round(abortedMs - deadlineMs)} ms late`);
}

/** Each leaves less of the TTL than the time between two keepalives. */
const lateResponsesMs = [1_050, 1_150, 1_250, 1_350];

async function lockSlowly(harness: Harness, delayMs: number): Promise<{ lock: Lock; network: TestNetwork }> {
  const { client, network } = await harness.client();
  const session = await client.session({ ttlMs: shortTtlMs });
  network.filters.delay = ({ type }) => (type === 'result' ? delayMs : 0);
  return { lock: await client.lock(`late by ${delayMs}`, { session }), network };
}

test('the signal of a lock aborts on time if the grant arrived shortly before its deadline', async (context) => {
  const harness = await Harness.start(context, 1);
  for (const delayMs of lateResponsesMs) {
    const { lock, network } = await lockSlowly(harness, delayMs);
    network.cutOff();
    await assertAbortsAtDeadline(harness, lock);
  }
});

test('a lock whose grant arrived shortly before its deadline is confirmed in time', async (context) => {
  const harness = await Harness.start(context, 1);
  for (const delayMs of lateResponsesMs) await assertOutlivesTtl(harness, (await lockSlowly(harness, delayMs)).lock);
});

test('many slow grants share their keepalives, each of which lists all holds', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  const session = await client.session({ ttlMs: shortTtlMs });
  let keepalives = 0;
  network.filters.toMember = ({ type }) => {
    if (type === 'keepalive') keepalives++;
    return true;
  };
  network.filters.delay = ({ type }) => (type === 'result' ? 0.6 * shortTtlMs : 0);
  const pending: Promise<Lock>[] = [];
  for (let i = 0; i < 100; i++) {
    pending.push(client.lock(`slow ${i}`, { session }));
    await new Promise<void>((resolve) => harness.cluster.world.timers.after(3, resolve));
  }
  const locks = await Promise.all(pending);
  assert.ok(keepalives <= 10, `100 grants caused ${keepalives} keepalives`);
  await assertOutlivesTtl(harness, locks.at(-1) as Lock);
  assert.equal(locks.filter(({ signal }) => signal.aborted).length, 0);
});

test('the signal of a session aborts on time if it was opened shortly before its deadline', async (context) => {
  const harness = await Harness.start(context, 1);
  for (const delayMs of lateResponsesMs) {
    const { client, network } = await harness.client();
    // The client follows a slow open with a keepalive, and counts the TTL from that.
    network.filters.delay = ({ type }) =>
      type === 'result' ? shortTtlMs / 2 : type === 'keepaliveResponse' ? delayMs : 0;
    const session = await client.session({ ttlMs: shortTtlMs });
    network.cutOff();
    await assertAbortsAtDeadline(harness, session);
  }
});

test('computed TTLs share sessions, which close once no lock needs them', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const countSessions = async (): Promise<number> => {
    let count = 0;
    for await (const _ of listSessions(client)) count++;
    return count;
  };
  const ttlsMs = Array.from({ length: 300 }, (_, i) => 30_001 + 10 * i);
  const [kept, ...others] = await Promise.all(ttlsMs.map(async (ttlMs) => client.lock(`${ttlMs}`, { ttlMs })));
  assert.equal(await countSessions(), 3);
  await Promise.all(others.map(async (lock) => lock.release()));
  await harness.sleep(60_000);
  assert.equal(await countSessions(), 1);
  kept?.assertHeld();
});
