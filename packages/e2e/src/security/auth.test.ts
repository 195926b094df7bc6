import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { connect } from '@conclave/client';
import { createToken, inspectLock, revokeToken } from '@conclave/client/admin';
import { getAccessRules } from '@conclave/client/internal';
import { Child } from '@conclave/harness/processes/child';
import { conclave, conclaveScript, readOutput, runConclave } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { adminSocketPath, restoreMember, startMember } from '@conclave/server';
import { root } from '@conclave/tooling/workspace';

const cwd = temporaryDirectory().path;
const logs = temporaryDirectory().path;
// The first test turns enforcement on, and the last one revokes the admin token.
const cluster = await SecureCluster.start({
  member: { enforceAccess: false, insecure: true, auditLog: join(logs, 'audit.log') },
});
after(async () => cluster[Symbol.asyncDispose]());
const { admin, environment: env } = cluster;

/** Runs a command line as the admin or with `token`, checks its exit code and returns its output. */
async function run(line: string, expectedCode = 0, token?: string): Promise<string> {
  const words = [...line.matchAll(/'([^']*)'|\S+/g)].map(([word, quoted]) => quoted ?? word);
  const { code, stderr, stdout } = await runConclave(words, { cwd, env: { ...env, CONCLAVE_TOKEN: token } });
  assert.equal(code, expectedCode, `${line}: ${stderr}`);
  return `${stdout}\n${stderr}`;
}

test('enforce lists the members and admins, and changes nothing without confirmation', async () => {
  await run('auth observe');
  assert.match(await run('auth enforce', 2), /members +1: voter.*\nadmins +token \w+ of root[^]*--yes/);
  assert.equal((await getAccessRules(admin)).mode, 'observe');
  await run('auth enforce --yes');
  assert.equal((await getAccessRules(admin)).mode, 'enforce');
});

test('commands present the token, and exit with 7 if it is refused or lacks a permission', async () => {
  const token = await cluster.tokenFor('nobody');
  for (const line of ['put a 1', 'check', 'lock a -- true', 'snapshot save denied']) {
    assert.match(await run(line, 7, token), /nobody lacks the permission/);
  }
  assert.match(await run('status', 7, 'wrong'), /UNAUTHENTICATED[^]*--token-file/);
  assert.match(await run(`get a --token-file ${token}`, 2), /must be a path, got a token$/);
  assert.match(await run('token create nobody --role admin', 2), /all tokens of nobody have the roles \[nobody]/);
});

test('a watch ends when its token is revoked, and an admin can revoke their own token', async () => {
  const { id, token } = await createToken(admin, 'watcher', { roles: ['admin'] });
  writeFileSync(join(cwd, 'watcher.token'), token);
  await using watch = conclave(['watch', 'a', '--token-file', 'watcher.token'], { cwd, env });
  await waitFor(
    () => cluster.member(1).member.stats.counts.watches > 0,
    waitTimeoutMs,
    () => readOutput(watch, 'stderr'),
  );
  assert.match(await run(`token revoke ${id}`, 0, token), /revoked/);
  assert.equal((await watch.waitForExit(waitTimeoutMs)).code, 7);
});

test('a revocation ends the affected waits and lists the holds, and --now ends only those', async () => {
  await using app = await cluster.connect(await cluster.tokenFor('app', 'locks hold *'));
  const ttl = { ttlMs: 300_000 };
  const [kept] = await Promise.all([app.lock('kept', ttl), app.lock('lost', ttl), admin.lock('taken')]);
  const waiting = assert.rejects(app.lock('taken'), { code: 'PERMISSION_DENIED' });
  await waitFor(
    async () => (await inspectLock(admin, 'taken')).waiting > 0,
    waitTimeoutMs,
    () => 'no waiter',
  );

  assert.match(
    await run("role set app 'locks hold kept'"),
    /STATE\nlock +lost +app .* held.*\nremoved the grant locks hold \*$/,
  );
  assert.equal(await admin.tryLock('lost'), null);
  await waiting;
  await run("role set app 'locks hold kept' --now");
  assert.notEqual(await admin.tryLock('lost'), null);
  assert.equal(kept.signal.aborted, false);
  await run('principal block app --now');
  assert.notEqual(await admin.tryLock('kept'), null);
});

test('a restore with --revoke-tokens keeps the roles, and does not mix with a restore without it', async () => {
  await run('snapshot save backup');
  const url = 'ws://127.0.0.1:1';
  const founding = { id: 1, cluster: 'restored', members: [{ id: 1, clientUrl: url, peerUrl: url }] };
  const directory = join(cwd, 'without');
  const output = await run(
    `snapshot restore backup --incarnation 2 --revoke-tokens --json --data ${directory} --id 1 --cluster restored --member 1=${url},${url}`,
  );
  const options = { ...founding, file: join(cwd, 'backup'), directory: join(cwd, 'with'), incarnation: 2 };
  const plain = await restoreMember({ ...options, revokeTokens: false });
  assert.match(output, /its clients must be restarted/);
  assert.notEqual(JSON.parse(output.split('\n')[0] ?? '').clusterId, plain.clusterId);
  await using _member = await startMember({
    ...founding,
    directory,
    listen: '127.0.0.1:0',
    listenPeer: '127.0.0.1:0',
    logLevel: 'silent',
  });
  await using local = await connect({ endpoints: [`unix:${adminSocketPath(directory)}`] });
  assert.deepEqual(await getAccessRules(local), { ...(await getAccessRules(admin)), index: 0, tokens: [] });
});

test('--data makes an admin of every administrative command', async () => {
  const { directory } = cluster.optionsOf(1);
  const commands = ['status', 'cluster inspect', 'member list', 'member update 1 --name one', 'snapshot save local'];
  for (const command of commands) await run(`${command} --data ${directory}`, 0, 'invalid');
  // The exit code of `check` depends on the machine, because a slow disk raises an alarm.
  const { stdout } = await runConclave(['check', '--data', directory], { env: { ...env, CONCLAVE_TOKEN: 'invalid' } });
  assert.match(stdout, /The cluster has 1 voter/);
  assert.match(await run(`status --data ${cwd} --endpoints ws://h:1`, 2), /--data cannot be combined with --endpoints/);
});

test('a member whose audit log fails raises an alarm and keeps serving', async () => {
  rmSync(logs, { recursive: true });
  await revokeToken(admin, (await createToken(admin, 'root')).id);
  const { alarmMonitor } = cluster.member(1).member.stats;
  await waitFor(
    () => alarmMonitor.alarms.some(({ kind }) => kind === 'auditLog'),
    waitTimeoutMs,
    () => 'no alarm',
  );
  await admin.put('a', '1');
  mkdirSync(logs);
});

test('quota shows usage and limits, and rejects flags that do not apply', async () => {
  await admin.put('small/a', 'xyz');
  assert.match(await run('quota set --prefix small/ --bytes 1KiB'), /small\/ +keys +1 +none\n.* bytes +10 +1024/);
  assert.match(await run('quota list --principal root'), /root +connections +[1-9]\d* on member 1 +2000/);
  assert.match(await run('quota set --prefix small/ --watches 1', 2), /--watches requires --principal/);
});

test('every command and program in docs/operations/quotas.md and docs/operations/security.md works', async () => {
  writeFileSync(join(cwd, 'provider.crt'), cluster.ca);
  symlinkSync(join(root, 'node_modules'), join(cwd, 'node_modules'));
  const pages = ['quotas.md', 'security.md'].map((name) => readFileSync(join(root, 'docs/operations', name), 'utf8'));
  const page = pages
    .join('')
    .replaceAll('/var/lib/conclave/member', cluster.optionsOf(1).directory)
    // The providers are unreachable here, so their keys are stored. identity-provider.test.ts covers fetching.
    .replaceAll(/--(?:keys-url|keys-ca|bearer-file) \S+/g, '')
    .replaceAll(/issuer set (?!web)\w+/g, '$& --keys-file provider.crt');
  const defaults = "```ts\nawait (await (await import('@conclave/client')).connect()).close();```";
  for (const [, language, code = ''] of (defaults + page).matchAll(/```(sh|ts)\n([^]*?)```/g)) {
    if (language === 'ts') writeFileSync(join(cwd, 'example.mts'), code);
    await using child =
      language === 'ts'
        ? new Child(['--conditions=conclave-source', 'example.mts'], { cwd, env })
        : conclaveScript(code, { cwd, env });
    assert.equal((await child.waitForExit(waitTimeoutMs)).code, 0, `${code}\n${readOutput(child, 'stderr')}`);
  }
  assert.equal(statSync(join(cwd, 'billing.token')).mode & 0o777, 0o600);
});
