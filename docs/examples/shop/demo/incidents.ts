// Each incident resolves when it is over, with a sentence about what happened.
import { setTimeout as sleep } from 'node:timers/promises';
import { listCronRuns } from '@conclave/client/jobs';
import { inspectRelease, updateConfig } from '@conclave/config';
import type { Cluster } from './cluster.ts';
import type { Shop } from './shop.ts';
import { until } from './until.ts';

export type IncidentName =
  'hot-order' | 'stalled-instance' | 'hung-job' | 'bad-release' | 'killed-leader' | 'lost-quorum' | 'failing-leader';

interface Incident {
  readonly summary: string;
  readonly stage: (shop: Shop, cluster: Cluster) => Promise<string>;
}

export const incidents: Readonly<Record<IncidentName, Incident>> = {
  'hot-order': { summary: 'Requests pile up behind a slow payment', stage: hotOrder },
  'stalled-instance': { summary: 'An instance freezes, loses its lock and writes late', stage: stalledInstance },
  'hung-job': { summary: 'A cron job gets no response from the bank', stage: hungJob },
  'bad-release': { summary: 'A typo in the settings reaches the canary', stage: badRelease },
  'killed-leader': { summary: 'The Raft leader crashes', stage: killedLeader },
  'lost-quorum': { summary: 'Two of the three members crash', stage: lostQuorum },
  'failing-leader': { summary: 'The leaders of the relay fail in every term', stage: failingLeader },
};

/** The instances that a shop needs for these incidents. */
export const instances: readonly string[] = ['web-1', 'web-2', 'web-3'];

/** A new leader waits five seconds before it reports that a member is down. */
const leaderDowntimeMs = 10_000;
const outageMs = 6_000;
const refusingMs = 12_000;

async function hotOrder(shop: Shop): Promise<string> {
  const payEverywhere = async () => Promise.all(instances.map(async (name) => shop.pay(name, 42)));
  const statuses = [];
  for (let wave = 0; wave < 3; wave++) {
    const slow = shop.pay('web-2', 42);
    const authorization = await shop.bank.intercept(42);
    const impatient = await Promise.all([0, 200, 400].map(async (delayMs) => sleep(delayMs).then(payEverywhere)));
    await sleep(500); // A waiter that has only just given up could still be granted the lock.
    authorization.end();
    statuses.push(...impatient.flat(), await slow);
  }
  const busy = statuses.filter((status) => status === 409).length;
  return `web-2 held order 42 while the bank was slow, and ${busy} of ${statuses.length} requests got 409.`;
}

async function stalledInstance(shop: Shop): Promise<string> {
  const late = shop.pay('web-3', 77);
  (await shop.bank.intercept(77)).setHeader('stall', 'true').end();
  await payUntilAccepted(shop, 'web-1', 77).finally(() => shop.resume('web-3'));
  return `web-3 stalled until web-1 had taken over order 77. Its late write ended in ${await late}.`;
}

async function hungJob({ bank, owner }: Shop): Promise<string> {
  const settlement = await bank.intercept('settlement');
  const hungAt = new Date();
  await until('the job gives up', () => settlement.closed);
  await until('the job succeeds again', async () => {
    const [run] = await listCronRuns(owner, 'settle', { limit: 1 });
    return run?.state === 'done' && run.startedAt > hungAt;
  });
  return 'The job settle hung until its time limit, and its next run succeeded.';
}

async function failingLeader(shop: Shop): Promise<string> {
  const { bank } = shop;
  const { refused } = bank.receipts;
  bank.refusesReceipts = true;
  await payUntilAccepted(shop, 'web-1', 3);
  await sleep(refusingMs);
  bank.refusesReceipts = false;
  const { accepted } = bank.receipts;
  await until('the relay works again', () => bank.receipts.accepted > accepted);
  return `The bank refused ${bank.receipts.refused - refused} receipts, and then the relay resumed by itself.`;
}

async function badRelease(shop: Shop): Promise<string> {
  const misspell = (settings: { currency: string }): void => {
    settings.currency = 'ERU';
  };
  await updateConfig(shop.owner, 'settings', misspell, { reason: 'charge in euros' });
  const isRolledBack = async () => (await inspectRelease(shop.owner, 'settings'))?.release.state === 'rolled-back';
  await until('the release rolls back', isRolledBack);
  await payUntilAccepted(shop, 'web-1', 1);
  return 'The bank refused the currency ERU on web-1, and the release rolled back.';
}

async function killedLeader(shop: Shop, cluster: Cluster): Promise<string> {
  const leader = await until('the cluster has a leader', async () => (await shop.owner.status()).leader);
  const status = await crash(shop, cluster, [leader], leaderDowntimeMs);
  return `Member ${leader} was killed, and is back. A payment in the meantime got ${status}.`;
}

/** Spares member 1, which serves the dashboard. */
async function lostQuorum(shop: Shop, cluster: Cluster): Promise<string> {
  const status = await crash(shop, cluster, [2, 3], outageMs);
  return `Members 2 and 3 were killed, and are back. A payment in the meantime got ${status}.`;
}

/** Kills members and restarts them. Returns the status of a payment at the end of their downtime. */
async function crash(shop: Shop, cluster: Cluster, ids: readonly number[], downtimeMs: number): Promise<number | null> {
  await Promise.all(ids.map(async (id) => cluster.kill(id)));
  await sleep(downtimeMs);
  const status = await shop.pay('web-1', 1);
  for (const id of ids) cluster.start(id);
  await until('all members are back', async () => {
    const { hasQuorum, members } = await shop.owner.status();
    return hasQuorum && members.every(({ role }) => role === 'leader' || role === 'follower');
  });
  for (const name of instances) await payUntilAccepted(shop, name, 2);
  return status;
}

async function payUntilAccepted(shop: Shop, instance: string, order: number): Promise<void> {
  await until(`${instance} accepts a payment`, async () => (await shop.pay(instance, order)) === 200);
}
