// Attacks that keep a lock without the permission to hold it, and hide that from the admin.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { inspectLock, setAccessMode } from '@conclave/client/admin';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';

const cluster = await SecureCluster.start({ member: { enforceAccess: false, insecure: true } });
after(async () => cluster[Symbol.asyncDispose]());
const { admin } = cluster;
const ttl = { ttlMs: 300_000 };

async function run(...words: readonly string[]): Promise<string> {
  const { code, stderr, stdout } = await runConclave(words, { env: cluster.environment });
  assert.equal(code, 0, stderr);
  return stdout;
}

test('squatted-lock: enforce lists the holds that no role allows, and --now ends only those', async () => {
  await setAccessMode(admin, 'observe');
  const squatter = await cluster.connect(await cluster.tokenFor('squatter', 'locks hold own'));
  await Promise.all([squatter.lock('own', ttl), squatter.lock('foreign', ttl), admin.lock('admin', ttl)]);
  assert.match(await run('auth', 'enforce', '--yes'), /STATE\nlock +foreign +squatter .* held.*$/);
  await run('auth', 'enforce', '--yes', '--now');
  assert.equal((await inspectLock(admin, 'foreign')).holding, 0);
  assert.equal((await inspectLock(admin, 'own')).holding, 1);
});

test('dodged-revocation: a holder cannot escape --now by changing its fence with a downgrade', async () => {
  await setAccessMode(admin, 'enforce');
  const dodger = await cluster.connect(await cluster.tokenFor('dodger', 'locks hold *'));
  // Holds are revoked in the order of their names, so the first one warns the holder and the others buy it time.
  const [bait, target] = await Promise.all([dodger.lock('bait', ttl), dodger.lock('target', ttl)]);
  await Promise.all(Array.from({ length: 8 }, async (_, i) => dodger.lock(`filler-${i}`, ttl)));
  const dodged = new Promise((resolve) => bait.signal.addEventListener('abort', () => resolve(target.downgrade())));
  await Promise.all([run('role', 'set', 'dodger', 'locks hold other', '--now'), dodged]);
  assert.equal((await inspectLock(admin, 'target')).holding, 0);
});

test('crowded-queue: --now fails if it cannot see all holders of a lock', async () => {
  await setAccessMode(admin, 'enforce');
  const reader = await cluster.connect(await cluster.tokenFor('reader', 'locks hold *'));
  await Promise.all(Array.from({ length: 1_001 }, async () => reader.lock('crowded', { ...ttl, mode: 'shared' })));
  const narrow = ['role', 'set', 'reader', 'locks hold other', '--now'];
  const { code, stderr } = await runConclave(narrow, { env: cluster.environment });
  assert.match(stderr, /lock crowded has more holders or waiters than/);
  assert.equal(code, 1);
  await run(...narrow);
  assert.equal((await inspectLock(admin, 'crowded')).holding, 0);
});
