// What commands cost, counted in requests and in loaded files.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { setNamespace } from '@conclave/client/internal';
import { type CommandResult, runConclave } from '@conclave/harness/processes/conclave-program';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';

type Environment = Readonly<Record<string, string>>;

const cluster = await SecureCluster.start();
after(async () => cluster[Symbol.asyncDispose]());
const { admin } = cluster;
const cwd = cluster.directory.path;

async function run(line: string, env: Environment = {}): Promise<CommandResult> {
  return runConclave(line.split(' '), { cwd, env: { ...cluster.environment, ...env } });
}

async function asPrincipal(name: string, ...grants: readonly string[]): Promise<Environment> {
  return { CONCLAVE_TOKEN: await cluster.tokenFor(name, ...grants), CONCLAVE_TOKEN_FILE: '' };
}

async function countRequests(): Promise<number> {
  const { body } = await cluster.request('/metrics', { token: cluster.adminToken });
  const counts = [...body.matchAll(/^conclave_(?:read|write)_duration_seconds_count\S* (\d+)/gm)];
  return counts.reduce((sum, [, count]) => sum + Number(count), 0);
}

/** Returns the output of a command that must succeed with few reads and writes. */
async function runCheaply(line: string, env?: Environment): Promise<string> {
  const before = await countRequests();
  const { code, stderr, stdout } = await run(line, env);
  assert.equal(code, 0, `${line}: ${stderr}`);
  const requests = (await countRequests()) - before;
  assert.ok(requests > 0 && requests <= 15, `${line} made ${requests} requests`);
  return stdout;
}

/** Writes the files of documents with schemas, and returns their names in order. */
function writeDirectory(directory: string, count: number): string[] {
  const names = Array.from({ length: count }, (_, i) => `d${100 + i}`);
  for (const [folder, text] of Object.entries({ documents: '1', policies: '{"schema":{"type":"integer"}}' })) {
    mkdirSync(join(cwd, directory, folder), { recursive: true });
    for (const name of names) writeFileSync(join(cwd, directory, folder, `${name}.json`), text);
  }
  return names;
}

async function listManaged(namespace: string): Promise<string[]> {
  const prefix = `conclave/policy/${namespace}config/`;
  return (await admin.list(prefix)).entries.map(({ key }) => key.slice(prefix.length));
}

test('lists take a few requests for any number of namespaces, empty or not, with or without admin', async () => {
  const namespaces = Array.from({ length: 60 }, (_, i) => `team${i}/`);
  await Promise.all(namespaces.map(async (namespace, i) => setNamespace(admin, namespace, `team${i}`)));
  const record = JSON.stringify({
    state: 'done',
    by: 'web',
    fence: 1,
    attempt: 1,
    startedAt: new Date(0),
    endedAt: new Date(0),
  });
  const then = namespaces.slice(20).flatMap((namespace) => [
    { put: `${namespace}config/limits`, value: '1' },
    { put: `${namespace}jobs/once/migrate`, value: record },
  ]);
  await admin.txn({ then });
  for (const env of [{}, await asPrincipal('reader', 'keys read team*')]) {
    assert.equal(JSON.parse(await runCheaply('config list --json', env)).documents.length, 40);
    assert.equal(JSON.parse(await runCheaply('jobs list --json', env)).jobs.length, 40);
    assert.equal(await runCheaply('jobs check', env), 'No problems found in 40 jobs.');
    await runCheaply('timeline', env);
  }
});

test('apply and export take a few requests for many documents, new or unchanged', async () => {
  const names = writeDirectory('many', 70);
  assert.match(await runCheaply('config apply many --namespace many/'), /changed 70 documents$/);
  assert.deepEqual(await listManaged('many/'), names);
  assert.equal(await runCheaply('config apply many --namespace many/'), 'no changes');
  assert.equal(await runCheaply('config export exported --namespace many/'), 'exported 140 files to exported');
  assert.deepEqual(
    readdirSync(join(cwd, 'exported/documents')).toSorted(),
    names.map((name) => `${name}.json`),
  );
});

test('apply writes the documents before one that is refused, and none after it', async () => {
  const names = writeDirectory('refused', 40);
  const writable = ['d10*', 'd11*', 'd12*', 'd130', 'd131', 'd132', 'd133', 'd135'];
  const grants = ['', 'conclave/policy/'].flatMap((start) =>
    writable.map((name) => `keys write ${start}refused/config/${name}`),
  );
  const env = await asPrincipal('writer', 'keys read *', ...grants);
  const { stderr } = await run('config apply refused --namespace refused/', env);
  assert.match(stderr, /refused\/config\/d134.*PERMISSION_DENIED/);
  assert.deepEqual(await listManaged('refused/'), names.slice(0, 34));
});

test('apply writes the documents before one that has changed since the plan, and none after it', async () => {
  const names = writeDirectory('raced', 5);
  const pipe = join(cwd, 'raced/documents/last.json');
  execFileSync('mkfifo', [pipe]);
  const result = run('config apply raced --namespace raced/');
  {
    // The command has read the cluster when it opens its files.
    await using file = await open(pipe, 'w');
    await admin.put('raced/config/d102', '2');
    await file.write('1');
  }
  const { code, stderr } = await result;
  assert.match(stderr, /d102 has changed since the plan, so the rest was not applied/);
  assert.equal(code, 1);
  assert.deepEqual(await listManaged('raced/'), names.slice(0, 2));
  assert.equal((await admin.get('raced/config/d102'))?.text(), '2');
});

/** Returns the files of the bundle that a command loads, each as the list of its sources. */
async function listLoaded(line: string, env: Environment = {}): Promise<string[][]> {
  const folder = join(cwd, `coverage-${line.length}`);
  const { code, stderr } = await runConclave(line.split(' '), { cwd, env: { ...env, NODE_V8_COVERAGE: folder } });
  assert.equal(code, 0, stderr);
  const readJson = (path: string) => JSON.parse(readFileSync(path, 'utf8'));
  const scripts = readdirSync(folder).flatMap((name): { url: string }[] => readJson(join(folder, name)).result);
  return scripts
    .filter(({ url }) => /\/bundle\/[^/]+\.js$/.test(url))
    .map(({ url }) => fileURLToPath(url))
    .map((path) => (existsSync(`${path}.map`) ? readJson(`${path}.map`).sources : []));
}

test('conclave get loads a few files, and no other command, server code or large library', async () => {
  await admin.put('key', 'value');
  const local = `get key --data ${cluster.optionsOf(1).directory}`;
  for (const files of [await listLoaded('get key', cluster.environment), await listLoaded(local)]) {
    assert.ok(files.length <= 5, `${files.length} files`);
    const find = (pattern: RegExp): string[] =>
      [...new Set(files.flat().flatMap((source) => pattern.exec(source)?.[1] ?? []))].toSorted();
    assert.deepEqual(find(/\/src\/commands\/(.+)/), ['keys.ts']);
    assert.deepEqual(find(/.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/), [
      '@noble/hashes',
      'commander',
      'jsonc-parser',
      'oauth4webapi',
      'ws',
    ]);
    assert.deepEqual(find(/\/((?:server|member|storage|core|state-machine|config|config-server)\/src\/.+)/), [
      'server/src/clients/admin-socket.ts',
      'server/src/config/json-input.ts',
      'server/src/telemetry/line-writer.ts',
    ]);
  }
});
