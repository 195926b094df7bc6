// The contents of the cluster that `npm run freeze` saves, and that the upgrade test carries along. A new kind of
// stored data belongs here, with a command that shows it.

import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { createNamespace } from '@conclave/admin-tasks';
import { type Client, connect, grantLease } from '@conclave/client';
import * as admin from '@conclave/client/admin';
import { listIncidents } from '@conclave/client/internal';
import { cron, once } from '@conclave/client/jobs';
import { approveRelease, inspectConfig, rollbackConfig, setConfigs, updatePolicy } from '@conclave/config';
import { encryptSecret } from '@conclave/config/internal';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import type { ClusterAccess } from './cluster-access.ts';
import type { Credentials } from './frozen-release.ts';

export const password = 'correct horse';

/** Large enough for a blob file. From level 3 on, it is stored compressed. */
export const largeValue: Uint8Array = new Uint8Array(262_144);

/** The longest TTL of a session. It starts anew whenever a member runs on the frozen data. */
const ttlMs = 300_000;

/** Commands that show what a restore keeps. */
export const lastingQueries: readonly string[] = [
  'list',
  'cluster inspect',
  'auth status',
  'role list',
  'principal list',
  'token list',
  'issuer list',
  'quota list',
  'namespace list',
  'config status limits',
];

/** Commands that show the rest. Those with experimental JSON do not belong in either list. */
export const otherQueries: readonly string[] = [
  'audit list',
  'config history limits',
  'config history banner --namespace logged/',
  'member list',
  'session list',
  'lease list',
  'locks list',
];

/**
 * Sets up access rules and enforces them. Nothing expires, because later releases read this years from now. The learner
 * never runs, so a cluster that has it cannot finalize an upgrade.
 */
export async function storeSettings(
  cluster: ClusterAccess,
  { hasLearner = true }: { hasLearner?: boolean } = {},
): Promise<Credentials> {
  await using anonymous = await cluster.connect();
  await admin.setRole(anonymous, 'reviewer', ['keys read,write config/', 'keys read,write conclave/']);
  const ann = await admin.createToken(anonymous, 'ann', { roles: ['admin'], ttlMs: null, note: 'frozen' });
  const bo = await admin.createToken(anonymous, 'bo', { roles: ['reviewer'], ttlMs: null });
  await using client = await cluster.connect(ann.token);
  await admin.setAccessMode(client, 'enforce');
  await admin.setCluster(client, { historyMs: 0, extendedMs: 0 });
  const keys = JSON.stringify({ keys: [generateKeyPairSync('ed25519').publicKey.export({ format: 'jwk' })] });
  const rules = [{ claims: { groups: 'sre' }, roles: ['viewer'] }];
  await admin.setIssuer(client, { name: 'acme', issuer: 'https://id.example', audience: 'conclave', keys, rules });
  await admin.blockPrincipal(client, 'acme/mallory');
  await admin.setQuota(client, { principal: 'bo', watches: 7 });
  await admin.setQuota(client, { cluster: true, txnOps: 256 });
  if (hasLearner)
    await admin.addMember(client, { clientUrl: 'ws://127.0.0.1:3', peerUrl: 'ws://127.0.0.1:4', role: 'learner' });
  await client.put('compacted', 'old');
  await admin.compact(client, (await client.put('compacted', 'new')).revision);
  return { admin: ann.token, reviewer: bo.token };
}

/** Stores a secret, and releases that have completed, were rejected and wait for approval. */
export async function storeDocuments(author: Client, reviewer: Client, recipient: string): Promise<void> {
  const secret = await encryptSecret({ key: 'config/db', path: '/password' }, password, [recipient]);
  const secretPolicy = {
    schema: { properties: { password: { type: 'string', writeOnly: true } } },
    recipients: [recipient],
  };
  await updatePolicy(author, 'db', () => secretPolicy, { initialText: JSON.stringify({ password: secret }) });

  await updatePolicy(author, 'limits', () => ({ schema: { type: 'integer' }, approval: 'reviewer' }), {
    initialText: '1',
  });
  await setConfigs(author, [{ name: 'limits', text: '2' }], { reason: 'completes' });
  await approve(reviewer);
  await setConfigs(author, [{ name: 'limits', text: '3' }], { reason: 'is rejected' });
  await rollbackConfig(reviewer, 'limits');
  await setConfigs(author, [{ name: 'limits', text: '4' }], { reason: 'waits' });
  const revision = (await inspectConfig(author, 'limits')).revisions.release;
  const isDelivered = async (): Promise<boolean> => {
    const cursor = (await author.get('conclave/webhooks/test'))?.json() as
      | { position: { revision: number } }
      | undefined;
    return cursor !== undefined && cursor.position.revision >= revision;
  };
  await waitFor(isDelivered, waitTimeoutMs, () => 'the webhook has not received the last proposal');
}

/** Approves the release of `limits`, and waits until it has completed. */
export async function approve(reviewer: Client): Promise<void> {
  const { revisions } = await inspectConfig(reviewer, 'limits');
  await approveRelease(reviewer, 'limits', { ifRevision: revisions.release });
  const isCompleted = async (): Promise<boolean> =>
    (await inspectConfig(reviewer, 'limits')).release?.state === 'completed';
  await waitFor(isCompleted, waitTimeoutMs, () => 'the release has not completed');
}

export async function storeJobs(client: Client): Promise<void> {
  await once(client, 'migrate', () => 'migrated');
  let hasRun = false;
  await using _job = cron(client, 'report', '* * * * * *', () => {}, { onRun: () => (hasRun = true) });
  await waitFor(
    () => hasRun,
    waitTimeoutMs,
    () => 'the scheduled job has not run',
  );
}

/** Stores keys, leases, sessions and locks in a new namespace. The sessions stay open until the result is disposed. */
export async function storeKeysAndLocks(
  cluster: ClusterAccess,
  token: string,
  prefix: string,
): Promise<AsyncDisposable> {
  await storeKeys(cluster, token, prefix);
  const [client, rival] = [await cluster.connect(token), await cluster.connect(token)];
  const scoped = client.namespace(prefix);
  const session = await client.session({ ttlMs, metadata: { host: 'frozen' } });
  const { fence } = await scoped.lock('lock', { session });
  await cluster.run(token, ['locks', 'revoke', `${prefix}lock`, '--fence', `${fence}`, '--now', '--reason', 'is lost']);
  await scoped.lock('lock', { session });
  await scoped.lock('shared', { session, mode: 'shared' });
  await scoped.semaphore('semaphore', { permits: 3 }).acquire({ session });
  await scoped.election('election').campaign('candidate', { session });
  // It fails when the client closes.
  rival.lock(`${prefix}lock`, { ttlMs }).catch(() => {});
  const isQueued = async (): Promise<boolean> => (await admin.inspectLock(client, `${prefix}lock`)).waiting > 0;
  await waitFor(isQueued, waitTimeoutMs, () => 'the second request does not wait');
  return { [Symbol.asyncDispose]: async () => void (await Promise.all([rival.close(), client.close()])) };
}

/** Leaves `largeValue` in the history, and returns its revision. The backup causes a checkpoint. */
export async function storeBlob(cluster: ClusterAccess, token: string, backup: string): Promise<number> {
  await using client = await cluster.connect(token);
  const { revision } = await client.put('large', largeValue);
  // Random bytes need a blob file at every level.
  await client.put('large', randomBytes(largeValue.length));
  await client.delete('large');
  await cluster.run(token, ['snapshot', 'save', backup]);
  return revision;
}

/** Waits until the sessions of a member's previous process have expired, and its restart is an incident. */
export async function settleAfterRestart(cluster: ClusterAccess, token: string): Promise<void> {
  await using client = await cluster.connect(token);
  const isEmpty = async (): Promise<boolean> => (await admin.listSessions(client).next()).done === true;
  await waitFor(isEmpty, waitTimeoutMs, () => 'a session is left', 200);
  const isRecorded = async (): Promise<boolean> => (await listIncidents(client)).some(({ kind }) => kind === 'restart');
  await waitFor(isRecorded, waitTimeoutMs, () => 'the restart is not recorded', 200);
}

/** Closes its clients, because a default session would expire while a test reads the frozen data. */
async function storeKeys(cluster: ClusterAccess, token: string, prefix: string): Promise<void> {
  await using client = await cluster.connect(token);
  await createNamespace(client, prefix);
  await admin.setQuota(client, { prefix, keys: 100 });
  await admin.setQuota(client, { prefix: `${prefix}key`, bytes: 1_000 });
  await admin.setRole(client, prefix.replace('/', ''), [`locks hold ${prefix}`]);
  const scoped = client.namespace(prefix);
  for (const value of ['first', 'second']) await scoped.put('key', value, { reason: 'because' });
  for (const value of ['1', '2']) await scoped.put('config/banner', value);
  await scoped.put('deleted', '');
  await scoped.txn({ then: [{ delete: 'deleted' }, { put: 'größe', value: '☃' }] });
  await scoped.put('leased', '', { lease: await grantLease(client, { ttlMs: 86_400_000 }) });
  await using keyed = await connect({ endpoints: cluster.endpoints, credentials: token, identity: 'idempotency-key' });
  await keyed.put(`${prefix}binary`, Uint8Array.of(0, 255));
}
