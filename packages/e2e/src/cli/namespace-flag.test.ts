import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { rootCertificates } from 'node:tls';
import type { Client } from '@conclave/client';
import { once } from '@conclave/client/jobs';
import { type CommandResult, conclaveArguments, runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';

const timeout = 60_000;

let cluster: ProcessCluster;
let root: Client;
/** An application with the namespace `shop/`. */
let shop: Client;

before(async () => {
  cluster = await ProcessCluster.start({ members: 1 });
  root = await cluster.connect();
  shop = root.namespace('shop/');
});

after(async () => {
  await root?.close();
  await cluster?.[Symbol.asyncDispose]();
});

async function run(line: string, namespace?: string, ...rest: string[]): Promise<CommandResult> {
  return runConclave([...line.split(' '), ...rest], { env: { ...cluster.environment, CONCLAVE_NAMESPACE: namespace } });
}

test('keys are relative to the namespace, and --all ends at its border', { timeout }, async () => {
  await root.put('shopping', 'outside');
  await run('--namespace shop/ put a 1', 'overridden/');
  assert.equal((await shop.get('a'))?.text(), '1');
  assert.deepEqual(await run('list', 'shop/'), { code: 0, stdout: 'a\t1', stderr: '' });
  assert.equal((await run('delete --all', '')).code, 2);
  assert.equal((await run('delete --all', 'shop/')).stdout, '1 deleted');
  await Promise.all([shop.put('a', '1'), shop.put('b', '2')]);
  assert.equal((await run('delete --all --in-batches', 'shop/')).stdout, '2 deleted');
  assert.equal((await root.get('shopping'))?.text(), 'outside');
});

test('documents and jobs in a namespace are those of the application', { timeout }, async () => {
  const { revision } = await shop.put('config/limits', '1');
  const { stdout } = await run('config set limits 2', 'shop/');
  assert.equal((await shop.get('config/limits'))?.text(), '2');
  assert.ok(stdout.endsWith(`conclave config rollback limits --to ${revision} --namespace shop/`), stdout);
  await once(shop, 'migrate', async () => null);
  assert.match((await run('once migrate -- false', 'shop/')).stderr, /^migrate already succeeded/);
});

test('locks in a namespace are those of the application, also for a nested command', { timeout }, async () => {
  await using _outside = await root.lockAll(['a', 'z']);
  const held = await shop.lock('b');
  const list = conclaveArguments(['locks', 'list', '--json']);
  const { stdout } = await run('lock c --namespace shop/ --', undefined, process.execPath, ...list);
  const { locks } = JSON.parse(stdout) as { locks: { name: string }[] };
  assert.deepEqual(
    locks.map(({ name }) => name),
    ['b', 'c'],
  );
  assert.match((await run('locks inspect b', 'shop/')).stdout, new RegExp(`^lock b\\n.*\\nholds .* ${held.fence} `));
  assert.equal((await run('locks revoke b --now', 'shop/')).code, 0);
});

test('a namespace in the name of a document or job gets a warning, but a known name does not', {
  timeout,
}, async () => {
  const warning = /warning: .*pass --namespace shop\/ and the name flags$/;
  assert.match((await run('config set shop/flags 1')).stderr, warning);
  assert.equal((await run('config set shop/flags 2')).stderr, '');
  await shop.put('config/flags', '3');
  assert.match((await run('config get shop/flags')).stderr, warning);
  assert.match((await run('once shop/flags -- true')).stderr, warning);
});

test('a namespace that is repeated, lacks its slash or does not apply gets a warning', { timeout }, async () => {
  assert.match((await run('get shop/a', 'shop/')).stderr, /shop\/a already starts with the namespace/);
  assert.match((await run('config get config/a')).stderr, /config\/a already starts with config\//);
  assert.match((await run('get a', 'shop')).stderr, /Did you mean shop\/\?/);
  const ignored = /\$CONCLAVE_NAMESPACE does not apply/;
  assert.match((await run('quota set --prefix config/ --keys 9', 'shop/')).stderr, ignored);
  assert.match((await run('role set reader', 'shop/', 'keys read config/')).stderr, ignored);
  assert.match((await run('quota set --all --keys 1000', 'shop/')).stderr, ignored);
  assert.match((await run('get a', '"shop/"')).stderr, /is taken literally/);
});

test('compact refuses to discard the history of other namespaces', { timeout }, async () => {
  const { revision } = await root.put('old', '1');
  await root.put('old', '2');
  assert.equal((await run('compact --keep 0', 'shop/')).code, 2);
  assert.equal((await root.get('old', { revision }))?.text(), '1');
});

test('--ca gets a warning if the connection is not encrypted', { timeout }, async () => {
  const ca = join(cluster.directory.path, 'ca.crt');
  await writeFile(ca, rootCertificates[0] ?? '');
  assert.match((await run('list --ca', undefined, ca)).stderr, /not encrypted/);
});

test('--version does not swallow a command, and help skips global flags', { timeout }, async () => {
  assert.equal((await run('--version put a 1')).code, 2);
  assert.match((await run('--json help put')).stdout, /^Usage: conclave put/);
});

test('a quota can cover all keys', { timeout }, async () => {
  assert.match((await run('quota set --all --keys 1000')).stdout, /^prefix "" +keys +\d+ +1000$/m);
});
