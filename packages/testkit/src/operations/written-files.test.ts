import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { lstatSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { Child } from '../processes/child.ts';
import { conclaveArguments, readOutput, runConclave } from '../processes/conclave-program.ts';
import { TestCluster, waitTimeoutMs } from '../processes/test-cluster.ts';

const timeout = 90_000;

let cluster: TestCluster;
let endpoints: readonly string[] = [];

before(async () => {
  cluster = await TestCluster.start({ members: 1 });
  endpoints = ['--endpoints', cluster.endpoints.join(',')];
  await using client = await cluster.connect();
  for (let at = 0; at < 10; at++) await client.put(`k${at}`, 'v'.repeat(1_000));
});

after(async () => cluster?.[Symbol.asyncDispose]());

function file(name: string): string {
  return join(cluster.directory.path, name);
}

/** Runs the command as "$@" in a shell script, for pipes and redirections. */
async function inShell(script: string, ...args: readonly string[]): Promise<{ code: number | null; stderr: string }> {
  const command = [process.execPath, ...conclaveArguments([...args, ...endpoints])];
  await using child = new Child(['-c', script, 'sh', ...command], { program: 'sh' });
  const { code } = await child.waitForExit(waitTimeoutMs);
  return { code, stderr: readOutput(child, 'stderr') };
}

async function keysIn(path: string): Promise<number> {
  const { code, stderr, stdout } = await runConclave(['snapshot', 'inspect', path, '--json']);
  assert.equal(code, 0, stderr);
  return (JSON.parse(stdout) as { readonly keys: number }).keys;
}

test('a backup goes to the file behind a symbolic link, and the link stays', { timeout }, async () => {
  writeFileSync(file('target'), 'old');
  symlinkSync('target', file('link'));
  const { code, stderr } = await runConclave(['snapshot', 'save', file('link'), ...endpoints]);
  assert.equal(code, 0, stderr);
  assert.equal(lstatSync(file('link')).isSymbolicLink(), true);
  assert.equal(await keysIn(file('target')), 10);
});

test('a backup goes through a pipe whole, whether it is standard output or has a name, and the report does not', {
  timeout,
}, async () => {
  const piped = await inShell(`"$@" | cat >'${file('piped')}'`, 'snapshot', 'save', '/dev/stdout', '--json');
  assert.equal((JSON.parse(piped.stderr) as { readonly file: string }).file, '/dev/stdout');
  assert.equal(await keysIn(file('piped')), 10);
  // Standard output that is a file, with something in it already.
  await inShell(
    `printf before >'${file('appended')}'; "$@" >>'${file('appended')}'`,
    'snapshot',
    'save',
    '/dev/stdout',
  );
  const appended = readFileSync(file('appended'));
  assert.equal(appended.subarray(0, 6).toString(), 'before');
  writeFileSync(file('rest'), appended.subarray(6));
  assert.equal(await keysIn(file('rest')), 10);
  execFileSync('mkfifo', [file('pipe')]);
  const named = await inShell(
    `cat '${file('pipe')}' >'${file('read')}' & "$@"; wait`,
    'snapshot',
    'save',
    file('pipe'),
  );
  assert.match(named.stderr, /chunks/);
  assert.equal(lstatSync(file('pipe')).isFIFO(), true);
  assert.equal(await keysIn(file('read')), 10);
  assert.equal((await inShell(`cat '${file('read')}' | "$@"`, 'snapshot', 'inspect', '/dev/stdin')).code, 0);
});

test('a backup that the cluster refuses is explained by the cluster, and not by the permissions of a folder', {
  timeout,
}, async () => {
  await using client = await cluster.connect();
  const other = client.backup();
  await other.next();
  const { code, stderr } = await runConclave(['snapshot', 'save', file('second'), '--timeout-ms', '500', ...endpoints]);
  await other.return();
  assert.equal(code, 3);
  assert.match(stderr, /backup/);
  assert.doesNotMatch(stderr, /permission/);
});
