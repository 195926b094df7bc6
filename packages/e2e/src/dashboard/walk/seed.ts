// Fills a cluster with one of everything that the dashboard can show or change.
import { generateKeyPairSync } from 'node:crypto';
import { createNamespace, requestRun } from '@conclave/admin-tasks';
import { type Client, grantLease } from '@conclave/client';
import {
  addMember,
  blockPrincipal,
  compact,
  createToken,
  revokeLock,
  setIssuer,
  setRole,
} from '@conclave/client/admin';
import { controlCron } from '@conclave/client/internal';
import { type CronHandle, cron, once } from '@conclave/client/jobs';
import {
  approveRelease,
  deleteConfig,
  inspectRelease,
  rollbackConfig,
  setConfigs,
  updatePolicy,
} from '@conclave/config';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { waitTimeoutMs } from '../team.ts';

/** Sessions must outlast the outages. */
const ttlMs = 300_000;
const long = 'reconcile-the-ledger-of-every-tenant-in-the-european-region-7f9c4d8b6e';
const longNamespace = 'payments-platform-production-europe-west/';

/** `author` and `reviewer` are different admins. Afterward, nothing changes by itself. */
export async function seed(author: Client, reviewer: Client, unusedUrls: readonly string[]): Promise<void> {
  for (const namespace of ['shop/', longNamespace]) await createNamespace(author, namespace);
  await seedPast(author);
  const [clientUrl = '', peerUrl = ''] = unusedUrls;
  await addMember(author, { clientUrl, peerUrl, role: 'learner' });
  await Promise.all([seedAccess(author), seedLocks(author), seedJobs(author), seedDocuments(author, reviewer)]);
  for (const value of ['one', 'two']) await author.put('greeting', value, { reason: 'a new wording' });
  await author.put(longNamespace + long, Uint8Array.of(0xff), {
    lease: await grantLease(author, { ttlMs: 10 * ttlMs }),
  });
  for (const name of ['shop/services/api/web-1', `${longNamespace}services/${long}/${long}`])
    await author.announce(name, 'http://10.0.0.7:3000', { ttlMs });
}

/** Makes the cluster an old one, whose first writes have been compacted. */
async function seedPast(client: Client): Promise<void> {
  for (const max of [1, 2]) await setConfigs(client.namespace('shop/'), [{ name: 'old', text: `{"max":${max}}` }]);
  for (const value of ['one', 'two']) await client.put('motto', value);
  await compact(client, (await client.put('greeting', 'hello')).revision);
}

async function seedAccess(client: Client): Promise<void> {
  for (const name of ['reader', 'unused']) await setRole(client, name, [`keys read ${longNamespace}`]);
  for (const name of [long.slice(0, 60), 'steve', 'zeke']) await createToken(client, name, { roles: ['reader'] });
  await blockPrincipal(client, 'steve');
  const keys = JSON.stringify({ keys: [generateKeyPairSync('ed25519').publicKey.export({ format: 'jwk' })] });
  const rules = [{ claims: { repository_id: '42' }, roles: ['reader'] }];
  await setIssuer(client, { name: 'ci', issuer: 'https://ci.example', audience: 'conclave', keys, rules });
}

async function seedLocks(client: Client): Promise<void> {
  const on = async (host: string): Promise<{ session: Awaited<ReturnType<Client['session']>> }> => ({
    session: await client.session({ ttlMs, metadata: { host } }),
  });
  for (const name of ['shop/orders/42', longNamespace + long]) {
    await client.lock(name, await on('web-1'));
    // It waits until the client closes.
    client.lock(name, await on(long)).catch(() => {});
  }
  const { fence } = await client.lock('deploy', await on('web-2'));
  await revokeLock(client, 'deploy', { fence, now: true, reason: 'it hangs' });
  const election = client.election('shop/dispatcher');
  await (await election.campaign('10.0.0.1', await on('web-1'))).resign();
  await election.campaign('10.0.0.2', await on('web-2'));
}

async function seedJobs(client: Client): Promise<void> {
  const leapDay = '0 0 29 2 *';
  const hang = async ({ signal }: { readonly signal: AbortSignal }): Promise<unknown> =>
    new Promise((stopped) => signal.addEventListener('abort', stopped));
  const fail = (): never => {
    throw new Error('the payment provider timed out');
  };
  const [shop, platform] = [client.namespace('shop/'), client.namespace(longNamespace)];
  const runOnce = async (owner: Client, name: string, run: Parameters<typeof cron>[3]): Promise<CronHandle> => {
    const instance = cron(owner, name, leapDay, run, { ttlMs, maxAttempts: 1, onError: () => {} });
    await waitFor(
      async () => owner.get(`jobs/cron/${name}`),
      waitTimeoutMs,
      () => `${name} was not registered`,
    );
    await requestRun(owner, name);
    return instance;
  };
  await runOnce(shop, 'export', hang);
  // An instance would carry out a requested run or undo a deletion, and a second one would then be no conflict.
  await (await runOnce(platform, long, fail)).close();
  await (await runOnce(shop, 'report', () => {})).close();
  await controlCron(shop, 'report', 'pause', { reason: 'until the audit is over' });
  await once(shop, 'migrate', () => 'three tables');
  for (const name of ['reindex', 'resize']) await once(shop, name, fail).catch(() => {});
}

async function seedDocuments(author: Client, reviewer: Client): Promise<void> {
  const shop = author.namespace('shop/');
  const set = async (client: Client, name: string, max: number): Promise<unknown> =>
    setConfigs(client, [{ name, text: JSON.stringify({ max }) }], { reason: 'the summer sale' });
  for (const max of [1, 2]) await set(author.namespace(longNamespace), long, max);
  await set(shop, 'retired', 1);
  await deleteConfig(shop, 'retired');
  const schema = { properties: { password: { type: 'string', writeOnly: true } } };
  const recipients = [await identityToRecipient(await generateIdentity())];
  await updatePolicy(shop, 'database', () => ({ schema, recipients }), { initialText: '{"host":"db1"}' });
  for (const name of ['proposed', 'proposed-too', 'released', 'rejected']) {
    await updatePolicy(shop, name, () => ({ approval: 'admin' }), { initialText: '{"max":1}' });
    await set(shop, name, 2);
  }
  const ifRevision = (await inspectRelease(shop, 'released'))?.revision ?? 0;
  await approveRelease(reviewer.namespace('shop/'), 'released', { ifRevision });
  await rollbackConfig(reviewer.namespace('shop/'), 'rejected', { reason: 'not before July' });
}

/** Grows the cluster to 1,000 namespaces, of which 300 have a service, a job, a document and a lock. */
export async function seedMany(client: Client, other: Client): Promise<void> {
  const session = await client.session({ ttlMs });
  const job = (await client.get('shop/jobs/cron/report'))?.text() ?? '';
  const fill = async (_: unknown, index: number): Promise<void> => {
    await createNamespace(client, `team-${index}/`, { rolePrefix: `team-${index}` });
    if (index >= 300) return;
    const team = client.namespace(`team-${index}/`);
    await team.txn({
      then: [
        { put: 'config/limits', value: '{}' },
        { put: 'jobs/cron/report', value: job },
      ],
    });
    // Each announcement takes a session, and a client has at most 256.
    await (index % 2 === 0 ? client : other).announce(`team-${index}/services/api/web-1`, 'http://10.0.0.7:3000', {
      ttlMs,
    });
    await team.lock('deploy', { session });
  };
  await Promise.all(Array.from({ length: 998 }, fill));
}
