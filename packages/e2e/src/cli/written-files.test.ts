import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { saveSnapshot } from '@conclave/client/admin';
import { fileCache } from '@conclave/client/file-cache';
import { Child } from '@conclave/harness/processes/child';
import { conclaveArguments, readOutput, runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';

const timeout = 90_000;

let cluster: ProcessCluster;
let endpoints: readonly string[] = [];

before(async () => {
  cluster = await ProcessCluster.start({ members: 1 });
  endpoints = ['--endpoints', cluster.endpoints.join(',')];
  await using client = await cluster.connect();
  for (let index = 0; index < 10; index++) await client.put(`k${index}`, 'v'.repeat(1_000));
});

after(async () => cluster?.[Symbol.asyncDispose]());

function file(name: string): string {
  return join(cluster.directory.path, name);
}

/** Runs the command as "$@" in a shell script, for pipes and redirections. */
async function runInShell(
  script: string,
  ...args: readonly string[]
): Promise<{ code: number | null; stderr: string }> {
  const command = [process.execPath, ...conclaveArguments(args)];
  await using child = new Child(['-c', script, 'sh', ...command], { program: 'sh', env: cluster.environment });
  const { code } = await child.waitForExit(waitTimeoutMs);
  return { code, stderr: readOutput(child, 'stderr') };
}

async function countKeys(path: string): Promise<number> {
  const { code, stderr, stdout } = await runConclave(['snapshot', 'inspect', path, '--json']);
  assert.equal(code, 0, stderr);
  return (JSON.parse(stdout) as { readonly keys: number }).keys;
}

test('snapshot save follows a symbolic link without replacing it', { timeout }, async () => {
  writeFileSync(file('target'), 'old');
  symlinkSync('target', file('link'));
  const { code, stderr } = await runConclave(['snapshot', 'save', file('link'), ...endpoints]);
  assert.equal(code, 0, stderr);
  assert.equal(lstatSync(file('link')).isSymbolicLink(), true);
  assert.equal(await countKeys(file('target')), 10);
});

test('snapshot save can write to stdout or a named pipe, and then reports on stderr', {
  timeout,
}, async () => {
  const piped = await runInShell(`"$@" | cat >'${file('piped')}'`, 'snapshot', 'save', '/dev/stdout', '--json');
  assert.equal((JSON.parse(piped.stderr) as { readonly file: string }).file, '/dev/stdout');
  assert.equal(await countKeys(file('piped')), 10);
  // Redirect stdout to a file that already has content.
  await runInShell(
    `printf before >'${file('appended')}'; "$@" >>'${file('appended')}'`,
    'snapshot',
    'save',
    '/dev/stdout',
  );
  const appended = readFileSync(file('appended'));
  assert.equal(appended.subarray(0, 6).toString(), 'before');
  writeFileSync(file('rest'), appended.subarray(6));
  assert.equal(await countKeys(file('rest')), 10);
  execFileSync('mkfifo', [file('pipe')]);
  const named = await runInShell(
    `cat '${file('pipe')}' >'${file('read')}' & "$@"; wait`,
    'snapshot',
    'save',
    file('pipe'),
  );
  assert.match(named.stderr, /chunks/);
  assert.equal(lstatSync(file('pipe')).isFIFO(), true);
  assert.equal(await countKeys(file('read')), 10);
  assert.equal((await runInShell(`cat '${file('read')}' | "$@"`, 'snapshot', 'inspect', '/dev/stdin')).code, 0);
});

test('a backup rejected by the cluster is not reported as a permission error', {
  timeout,
}, async () => {
  await using client = await cluster.connect();
  const other = saveSnapshot(client);
  await other.next();
  const { code, stderr } = await runConclave(['snapshot', 'save', file('second'), '--timeout', '500ms', ...endpoints]);
  await other.return();
  assert.equal(code, 3);
  assert.match(stderr, /backup/);
  assert.doesNotMatch(stderr, /permission/);
});

test('no command uses a directory that another user planted, and root does not take over a data directory', {
  skip: requires('root'),
  timeout,
}, async () => {
  const [planted, service] = [file('shared/planted'), file('service')];
  for (const directory of [planted, service]) {
    mkdirSync(directory, { recursive: true });
    chownSync(directory, 12_345, 12_345);
  }
  chmodSync(file('shared'), 0o1777);
  const member = ['--id', '1', '--cluster', 'c', '--member', '1=ws://127.0.0.1:1,ws://127.0.0.1:2'];
  const commands = [
    ['cert', 'create', planted, 'localhost'],
    ['dev', '--secure', '--data', planted],
    ['snapshot', 'schedule', planted, '--once', ...endpoints],
    ['server', '--data', join(planted, 'data'), ...member],
    ['server', '--data', file('audited'), '--audit-log', join(planted, 'audit.log'), ...member],
  ];
  for (const args of commands) assert.match((await runConclave(args)).stderr, /planted belongs to user 12345/);
  await assert.rejects(fileCache(join(planted, 'cache')).load(), /planted belongs to user 12345/);
  const { stderr } = await runConclave(['server', '--data', service, ...member]);
  assert.match(stderr, /service belongs to user 12345, but this process runs as user 0/);
  assert.deepEqual([...readdirSync(planted), ...readdirSync(service)], []);
});
