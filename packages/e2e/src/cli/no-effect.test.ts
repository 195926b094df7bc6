// A command that cannot have its effect says so, and does not exit with 0.
import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { connect } from '@conclave/client';
import * as admin from '@conclave/client/admin';
import { cron, inspectCron } from '@conclave/client/jobs';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { adminSocketPath } from '@conclave/server';

const cluster = await ProcessCluster.start({ members: 1 });
const host = await connect({
  endpoints: [`unix:${adminSocketPath(cluster.directoryOf(1))}`],
  timeoutMs: waitTimeoutMs,
});
after(async () => {
  await host.close();
  await cluster[Symbol.asyncDispose]();
});
const { token } = await admin.createToken(host, 'root', { roles: ['admin'] });
const env = { ...cluster.environment, CONCLAVE_TOKEN: token, XDG_STATE_HOME: cluster.directory.path };

async function expectResult(line: string, code: number, output: RegExp, overrides: object = {}): Promise<void> {
  const result = await runConclave(line.split(' '), { env: { ...env, ...overrides } });
  assert.match(result.stdout + result.stderr, output);
  assert.equal(result.code, code, line);
}

test('jobs run fails without an instance, and jobs stop fails without a run or a request', async () => {
  const job = cron(host, 'report', '@yearly', () => {});
  await waitFor(
    async () => inspectCron(host, 'report'),
    waitTimeoutMs,
    () => 'the job has not registered',
  );
  await job.close();
  await expectResult('jobs stop report', 1, /report is not running.*pause/);
  await expectResult('jobs run report --timeout 2s', 1, /no instance has started report.*The request stays/);
  await expectResult('jobs stop report', 0, /request for a run is withdrawn/);
  assert.equal((await inspectCron(host, 'report'))?.requestedAt, null);
});

test('check names a lock that others wait for, and its holder', async () => {
  await using _forgotten = await host.namespace('shop/').lock('invoices');
  await assert.rejects(host.lock('shop/invoices', { timeoutMs: 200 }), { code: 'LOCK_BUSY' });
  let output = '';
  const isNamed = async (): Promise<boolean> => {
    output = (await runConclave(['check'], { env })).stdout;
    return new RegExp(`lock shop/invoices.*${process.pid}`).test(output);
  };
  await waitFor(isNamed, waitTimeoutMs, () => output, 500);
});

test('taking access away says so if the access rules are not enforced', async () => {
  await expectResult('role set app admin', 0, /warning: the access rules are not enforced/);
  await expectResult('principal set app --role viewer --now', 1, /not enforced.*no hold was ended/);
  await expectResult('principal block app', 1, /not enforced.*without credentials/);
});

test('token create refuses a blocked principal', async () => {
  await admin.setPrincipal(host, 'leaked', ['viewer']);
  await admin.blockPrincipal(host, 'leaked');
  await expectResult('token create leaked', 1, /leaked is blocked/);
});

test('principal unblock fails if a similar name stays blocked', async () => {
  const { publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const keys = JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] });
  const rules = [{ roles: ['viewer'], claims: { sub: 'alice' } }];
  await admin.setIssuer(host, { name: 'sso', issuer: 'https://sso', audience: 'conclave', keys, rules });
  await admin.blockPrincipal(host, 'sso/alice');
  await expectResult('principal unblock sso/alcie', 1, /Did you mean sso\/alice\?/);
  await expectResult('principal unblock sso/alice', 0, /unblocked/);
  await expectResult('principal unblock sso/alice', 0, /was not blocked/);
});

test('logout fails if only other endpoints have a login', async () => {
  mkdirSync(join(env.XDG_STATE_HOME, 'conclave'));
  writeFileSync(join(env.XDG_STATE_HOME, 'conclave/logins.json'), '[{"endpoints":["wss://prod.example"]}]');
  await expectResult('logout', 1, /--endpoints wss:\/\/prod\.example/);
});

test('member promote fails while the learner is not running', async () => {
  const [clientUrl = '', peerUrl = ''] = (await cluster.allocateAddress()).urls.split(',');
  const { id } = await admin.addMember(host, { clientUrl, peerUrl, role: 'learner' });
  await expectResult(`member promote ${id}`, 1, /is not running/);
  await admin.removeMember(host, id);
});

test('a report that you may not see is refused, and does not look empty', async () => {
  await admin.setRole(host, 'writer', ['keys write logs/']);
  const writer = { CONCLAVE_TOKEN: (await admin.createToken(host, 'writer', { roles: ['writer'] })).token };
  await admin.setAccessMode(host, 'enforce');
  await expectResult('locks top', 7, /locks read/, writer);
  await expectResult('timeline', 7, /cluster read/, writer);
});
