// `conclave namespace`, and the commands that cover several namespaces.
import assert from 'node:assert/strict';
import { hostname } from 'node:os';
import { after, mock, test } from 'node:test';
import { createNamespace } from '@conclave/admin-tasks';
import { listCommands } from '@conclave/cli/src/command-line/command.ts';
import { loadProgram } from '@conclave/cli/src/commands.ts';
import type { Client } from '@conclave/client';
import { createToken, deletePrincipal, listRoles, setQuota } from '@conclave/client/admin';
import { perform } from '@conclave/client/internal';
import { once } from '@conclave/client/jobs';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';

type Environment = Readonly<Record<string, string>>;

// The SDK prints each failure of a job.
mock.method(console, 'error', () => {});
const cluster = await SecureCluster.start();
after(async () => cluster[Symbol.asyncDispose]());
const { admin } = cluster;
const teams = ['bank', 'mail', 'shop'];
await populate(admin);
const onCall = withToken((await createToken(admin, 'ann', { roles: ['bank-oncall', 'shop-oncall'] })).token);

const listings = listCommands(await loadProgram())
  .filter(({ node, path }) => /^(?:list|check)$/.test(path.at(-1) ?? '') && 'namespace' in (node.flags ?? {}))
  .map(({ path }) => path.join(' '));

/** Gives the root and each team a document, a lock and a failed job, all named like `of-shop`. */
async function populate(root: Client): Promise<void> {
  for (const team of teams) await createNamespace(root, `${team}/`);
  for (const team of ['root', ...teams]) {
    const client = team === 'root' ? root : root.namespace(`${team}/`);
    await client.put(`config/of-${team}`, '1');
    await client.lock(`of-${team}`);
    await assert.rejects(once(client, `of-${team}`, () => Promise.reject(new Error('planned failure'))));
  }
}

function withToken(token: string): Environment {
  return { ...cluster.environment, CONCLAVE_TOKEN: token, CONCLAVE_TOKEN_FILE: '' };
}

async function run(line: string, code = 0, env: Environment = cluster.environment): Promise<string> {
  const result = await runConclave(line.split(' '), { cwd: cluster.directory.path, env });
  const output = `${result.stderr}\n${result.stdout}`.trim().replaceAll(/ +/g, ' ');
  assert.equal(result.code, code, `${line}: ${output}`);
  return output;
}

async function assertCovered(env: Environment, expected: readonly string[]): Promise<void> {
  assert.notDeepEqual(listings, []);
  for (const line of listings) {
    const output = await run(line, line.endsWith('check') ? 1 : 0, env);
    assert.deepEqual(new Set(output.match(/(?<=of-)\w+/g)), new Set(expected), `${line}: ${output}`);
    assert.equal(/^shop\/.*of-shop/m.test(output), expected.length > 1, `${line}: ${output}`);
    assert.doesNotMatch(output, /warning/);
  }
}

test('every list and check shows an admin the root and all namespaces, unless one is chosen', async () => {
  await assertCovered(cluster.environment, ['root', ...teams]);
  await assertCovered({ ...cluster.environment, CONCLAVE_NAMESPACE: 'shop/' }, ['shop']);
});

test('every list and check covers all namespaces without access control', async () => {
  await using open = await ProcessCluster.start({ members: 1 });
  await using client = await open.connect();
  await populate(client);
  await assertCovered(open.environment, ['root', ...teams]);
});

test('on call in two namespaces sees both, with the hosts of their locks, and is refused nothing', async () => {
  await assertCovered(onCall, ['bank', 'shop']);
  for (const line of ['locks list', 'locks inspect shop/of-shop'])
    assert.match(await run(line, 0, onCall), new RegExp(` root ${hostname()} ${process.pid} `));
  assert.match(await run('namespace list', 0, onCall), /^NAMESPACE KEYS BYTES\nbank\/ 2 \d+\nshop\/ 2 \d+$/);
  const { entries, more } = JSON.parse(await run('list --limit 3 --json', 0, onCall));
  assert.deepEqual([entries.length, more], [3, true]);
  assert.doesNotMatch(cluster.log.join(''), /lack of permission/);
});

test('a check names a namespace that it must leave out, and a list of nothing is refused', async () => {
  const monitor = withToken(await cluster.tokenFor('monitor', 'keys read shop/jobs/', 'keys read bank/config/'));
  assert.match(await run('jobs check', 1, monitor), /namespace bank\/ is left out.*\nshop\/ of-shop Failed/);
  await run('locks list', 7, monitor);
});

test('create counts existing keys, and refuses to nest or to take the roles of another namespace', async () => {
  await admin.put('a/b/key', '123');
  assert.match(await run('namespace create a/b/'), /^namespace a\/b\/ created, with the roles a-b-app, /);
  await setQuota(admin, { prefix: 'a/b/', keys: 9 });
  assert.match(await run('namespace inspect a/b/'), /^keys 1 of 9\nbytes 10\nroles .* a-b-reader$/m);
  const before = await listRoles(admin);
  for (const prefix of ['a/', 'a/b/c/']) assert.match(await run(`namespace create ${prefix}`, 2), /cannot nest/);
  assert.match(await run('namespace create a.b/', 2), /already has the role prefix "a-b"/);
  assert.deepEqual(await listRoles(admin), before);
  assert.equal(JSON.parse(await run('namespace create a.b/ --role-prefix ab --json')).roles.owner, 'ab-owner');
});

test('delete says what ends, refuses while a role is in use, and never deletes keys', async () => {
  const before = await listRoles(admin);
  await createNamespace(admin, 'old/');
  await admin.put('old/key', 'kept');
  await createToken(admin, 'bo', { roles: ['old-oncall'] });
  assert.match(await run('namespace delete old/', 2), /has 1 key.*--keep-keys.*its quota and its history/);
  assert.match(await run('namespace delete old/ --keep-keys', 2), /still in use by the principal bo/);
  assert.equal((await listRoles(admin)).length, before.length + 6);
  await deletePrincipal(admin, 'bo');
  assert.match(await run('namespace delete old/ --keep-keys'), /its quota and its history.*Kept 1 key$/);
  assert.deepEqual([(await admin.get('old/key'))?.text(), await listRoles(admin)], ['kept', before]);
  await run('namespace inspect old/', 1);
});

test('a namespace that nobody created has its jobs checked, and its documents listed and rolled back', async () => {
  const plain = admin.namespace('plain/eu/');
  for (const value of ['10', '5000']) await plain.put('config/limits', value);
  await assert.rejects(
    once(plain, 'migration', () => Promise.reject(new Error('broken'))),
    /broken/,
  );
  assert.match(await run('jobs check', 1), /plain\/eu\/.*migration/);
  assert.match(await run('config list'), /plain\/eu\/ +limits/);
  assert.match(await run('timeline'), /plain\/eu\/.*migration/);
  await perform(admin, { type: 'compact', revision: (await admin.put('later', '')).revision, keepExtended: true });
  await run('config rollback limits --namespace plain/eu/');
  assert.equal((await plain.get('config/limits'))?.text(), '10');
});
