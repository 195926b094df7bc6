// The command line explains contention and lost locks after they are over.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { connect } from '@conclave/client';
import { inspectLock } from '@conclave/client/admin';
import { conclave, runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';

const cluster = await ProcessCluster.start({ members: 1 });
const env = cluster.environment;
const metadata = { host: 'web-1', pid: '', program: '' };
const client = await connect({ endpoints: cluster.endpoints, ca: cluster.ca, metadata, onError: () => {} });
after(async () => {
  await client.close();
  await cluster[Symbol.asyncDispose]();
});

async function run(line: string, expectedCode = 0): Promise<string> {
  const { code, stderr, stdout } = await runConclave(line.split(' '), { env });
  assert.equal(code, expectedCode, stderr);
  return stdout.replaceAll(/ +/g, ' ');
}

test('locks top ranks a lock and its pattern, and names the process that held it', async () => {
  assert.match(await run('locks top'), /^no waits since /);
  await client.withLock('shop/orders/1', async () => {});
  await client.withLock('shop/orders/42', async () => {
    await assert.rejects(client.lock('shop/orders/42', { timeoutMs: 1_000 }), { code: 'LOCK_BUSY' });
  });
  const table = await run('locks top --span 5m');
  assert.match(
    table,
    /^shop\/orders\/42 lock \S+s 1 1 1 0 .* web-1\n\nPATTERN .*\nshop\/orders\/\* lock \S+s 2 1 1 0 /m,
  );
  const { locks, patterns } = JSON.parse(await run('locks top --namespace shop/ --json'));
  assert.deepEqual([locks[0].name, patterns[0].name], ['orders/42', 'orders/*']);
  assert.match(await run('locks inspect shop/orders/42'), /\nRECENT .*\nreleased .* web-1\ngave-up .* web-1$/);
});

test('locks list hides the locks of jobs unless --all is given', async () => {
  await using _held = await client.lock('shop/jobs/cron/report');
  assert.doesNotMatch(await run('locks list'), /report/);
  assert.match(await run('locks list --all'), /^shop\/jobs\/cron\/report /m);
});

test("locks inspect says what the holder's session waits for", async () => {
  await using session = await client.session();
  await using _stock = await client.lock('stock');
  await client.lock('cart', { session });
  client.lock('stock', { session }).catch(() => {});
  await waitFor(
    async () => (await inspectLock(client, 'stock')).waiting === 1,
    waitTimeoutMs,
    () => 'no waiter',
  );
  assert.match(await run('locks inspect cart'), /^session \d+ also waits for the lock stock$/m);
});

test('locks revoke spares the successor of a revoked holder, but not the holder after that', async () => {
  await client.lock('stuck');
  await run('locks revoke stuck --now');
  await client.withLock('stuck', async () => run('locks revoke stuck --now', 2));
  await client.lock('stuck');
  await run('locks revoke stuck --now');
});

test('the locks commands find a semaphore by its name, even if a lock has the same one', async () => {
  const api = client.semaphore('geocoder', { permits: 1 });
  const { fence } = await api.acquire();
  assert.match(await run('locks list'), /^geocoder semaphore /m);
  await client.lock('geocoder');
  assert.match(await run('locks inspect geocoder'), /^lock geocoder\n.*\n\nsemaphore geocoder, 1 permits\n.*holds /s);
  await run('locks revoke geocoder --now', 2);
  await run(`locks revoke geocoder --now --fence ${fence}`);
  const { kind, others } = JSON.parse(await run('locks inspect geocoder --json'));
  assert.deepEqual([kind, others[0].kind, others[0].lost[0].fence], ['lock', 'semaphore', fence]);
  await client.semaphore('mailer', { permits: 1 }).acquire();
  await run('locks revoke mailer --now');
});

test('locks inspect names the process of an expired hold, even after 3,000 other locks', async () => {
  const args = ['elect', 'outbox', 'me', '--hold', '--ttl', '3s'];
  await using child = conclave(args, { env: { ...env, CONCLAVE_METADATA: 'host=web-17' } });
  const waitForHolders = async (count: number): Promise<unknown> =>
    waitFor(
      async () => (await inspectLock(client, 'outbox', { kind: 'election' })).holding === count,
      waitTimeoutMs,
      () => child.output(),
    );
  await waitForHolders(1);
  child.signal('SIGKILL');
  await waitForHolders(0);
  for (let batch = 0; batch < 30; batch++)
    await Promise.all(
      Array.from({ length: 100 }, async (_, i) => client.withLock(`order/${batch}-${i}`, async () => {})),
    );
  const output = await run('locks inspect outbox');
  assert.match(output, /^expired .* web-17 /m);
  assert.match(output, / lost fence .*\n cause expired\n client web-17 /);
});
