// Tests how commands show leaders and shards to a user who has only the on-call roles of a namespace.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, before, test } from 'node:test';
import { createNamespace } from '@conclave/admin-tasks';
import { type Client, connect } from '@conclave/client';
import { createToken, setAccessMode } from '@conclave/client/admin';
import { type LeaderContext, runAsLeader, runShards } from '@conclave/client/jobs';
import { type CommandResult, runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';

const error = 'the database refused the \u001b[31mpassword';
const shown = 'the database refused the .*password';

let cluster: ProcessCluster;
let app: Client;
let onCallToken: string;
let isBroken = true;

before(async () => {
  cluster = await ProcessCluster.start({ members: 1 });
  const { endpoints } = cluster;
  await using founder = await cluster.connect();
  await using admin = await connect({
    endpoints,
    credentials: (await createToken(founder, 'ana', { roles: ['admin'] })).token,
  });
  for (const prefix of ['shop/', 'bank/']) await createNamespace(admin, prefix);
  onCallToken = (await createToken(admin, 'bo', { roles: ['shop-oncall', 'bank-oncall'] })).token;
  const { token } = await createToken(admin, 'shop', { roles: ['shop-app'] });
  await admin.put('shop/config/limits', '{}');
  await setAccessMode(admin, 'enforce');
  app = await connect({ endpoints, credentials: token, namespace: 'shop/', onError: () => {} });
  const work = async ({ name, signal }: LeaderContext): Promise<unknown> =>
    isBroken && !name.endsWith('/0') ? Promise.reject(new Error(error)) : once(signal, 'abort');
  void runAsLeader(app, 'shipping', work);
  void runShards(app, 'outbox', 4, work);
  await app.put('motd', 'hello');
  const isRecorded = async (): Promise<boolean> =>
    (await app.list('jobs/terms/')).entries.filter(({ version }) => version > 1).length === 4;
  await waitFor(isRecorded, waitTimeoutMs, () => 'the failures are not recorded');
});
after(async () => {
  await app.close();
  await cluster[Symbol.asyncDispose]();
});

async function run(line: string): Promise<CommandResult> {
  const result = await runConclave(line.split(' '), { env: { ...cluster.environment, CONCLAVE_TOKEN: onCallToken } });
  assert.ok(!result.stdout.includes('\u001b'), `${line} prints an escape sequence of the application`);
  return result;
}

test('check, the timeline and a metric show each failure once, with its error and since when', async () => {
  const { code, stdout } = await run('check');
  assert.equal(code, 1);
  assert.match(stdout, new RegExp(`Since 20.*Z, the leader of shop/shipping failed in every term.*: ${shown}`));
  assert.match(stdout, /the leaders of shop\/outbox\/[1-3] and 2 other shards failed/);
  const { stdout: timeline } = await run('timeline');
  assert.match(timeline, new RegExp(`The leader of shop/shipping failed repeatedly.*${shown}`, 's'));
  assert.equal(timeline.match(/failed repeatedly/g)?.length, 2);
  const headers = { authorization: `Bearer ${onCallToken}` };
  const metrics = await fetch(`${cluster.endpoint(1).replace('ws', 'http')}/metrics`, { headers });
  assert.match(await metrics.text(), /^conclave_elections_failing\{.*namespace="shop\/".*\} 4$/m);
});

test('locks inspect shows the failure of an election, and the owners and failures of shards', async () => {
  assert.match((await run('locks inspect shop/shipping')).stdout, new RegExp(`since 20.*error +${shown}`, 's'));
  const { stdout } = await run('locks inspect outbox --namespace shop/');
  assert.match(stdout, /and 2 other shards failed in every term/);
  assert.deepEqual(stdout.match(/(?<=^shop\/outbox\/)\d(?= +election)/gm), ['0', '1', '2', '3']);
  const { failing, shards } = JSON.parse((await run('locks inspect shop/outbox/ --json')).stdout);
  assert.deepEqual([shards.length, failing.length, failing[0].error], [4, 3, error]);
  assert.doesNotMatch((await run('locks list')).stdout, /jobs\/shards/);
});

test('a command that does not find a name points to the namespace that has it', async () => {
  const lines = ['locks inspect shipping', 'locks inspect outbox', 'locks inspect outbox/0', 'locks revoke outbox/0'];
  for (const line of [...lines, 'get motd', 'config get limits']) {
    const { stderr, stdout } = await run(`${line} --namespace bank/`);
    assert.match(stdout + stderr, /It is in the namespace shop\/: pass --namespace shop\//, line);
    assert.doesNotMatch(stdout, /no holders/);
  }
  assert.match((await run('locks revoke shop/outbox')).stderr, /name it, as in shop\/outbox\/0/);
  assert.match((await run('locks inspect ping --namespace bank/')).stdout, /no holders/);
});

test('once the cause is gone, check no longer names it, and the timeline keeps the incident', async () => {
  isBroken = false;
  // On a busy machine, a slow disk is a problem too.
  await waitFor(
    async () => /^(?!.*failed in every term).*The cluster has 1 voter/s.test((await run('check')).stdout),
    waitTimeoutMs,
    () => 'check still fails',
    1_000,
  );
  const { entries } = JSON.parse((await run('timeline --json')).stdout);
  assert.partialDeepStrictEqual(entries, [{ kind: 'leader', isOngoing: false }]);
});
