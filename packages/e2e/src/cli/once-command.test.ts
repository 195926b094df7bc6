import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { setQuota } from '@conclave/client/admin';
import { perform } from '@conclave/client/internal';
import { type CommandResult, conclave, runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';

const timeout = 60_000;

let cluster: ProcessCluster;
let endpoints: readonly string[] = [];

before(async () => {
  cluster = await ProcessCluster.start({ members: 1 });
  endpoints = ['--endpoints', cluster.endpoints.join(',')];
});

after(async () => {
  await cluster?.[Symbol.asyncDispose]();
});

async function once(name: string, script: string, ...options: string[]): Promise<CommandResult> {
  return runConclave(['once', name, ...options, '--json', ...endpoints, '--', 'sh', '-c', script]);
}

function parseOutcome({ stderr }: CommandResult): Record<string, unknown> {
  return JSON.parse(stderr) as Record<string, unknown>;
}

test('only one of several concurrent invocations runs the command, and all report its outcome', {
  timeout,
}, async () => {
  using directory = temporaryDirectory();
  const gate = join(directory.path, 'gate');
  // The command blocks until the others are queued. Otherwise they would just read its stored outcome.
  const script = `echo ran $CONCLAVE_ATTEMPT; until test -e ${gate}; do sleep 0.05; done`;
  const running = Promise.all([1, 2, 3].map(async () => once('deploy/7', script)));
  await using client = await cluster.connect();
  await waitFor(
    async () => {
      const { locks } = await perform(client, { type: 'locks', kind: 'lock', after: null, limit: 0, prefix: null });
      return locks.some(({ holding, waiting }) => holding === 1 && waiting === 2);
    },
    waitTimeoutMs,
    () => 'the other two invocations are not queued',
  );
  await writeFile(gate, '');
  const all = await running;
  assert.deepEqual(all.map(({ stdout }) => stdout).toSorted(), ['', '', 'ran 1']);
  assert.deepEqual(
    all.map(({ code }) => code),
    [0, 0, 0],
  );
  const outcomes = all.map(parseOutcome);
  assert.equal(outcomes.filter(({ ran }) => ran).length, 1);
  for (const outcome of outcomes) assert.deepEqual({ ...outcome, ran: true }, { ...outcomes[0], ran: true });
});

test('a failed command exits with its code, and runs again until it has succeeded', { timeout }, async () => {
  const all = [await once('broken', 'exit 7'), await once('broken', 'echo again'), await once('broken', 'exit 7')];
  assert.deepEqual(
    all.map((each) => [each.code, each.stdout, parseOutcome(each)['state']]),
    [
      [7, '', 'failed'],
      [0, 'again', 'done'],
      [0, '', 'done'],
    ],
  );
  assert.match(
    (await runConclave(['once', 'broken', ...endpoints, '--', 'false'])).stderr,
    /^broken already succeeded/,
  );
  assert.equal((await runConclave(['once', 'broken', ...endpoints])).code, 2);
});

test('deleting the outcome allows the command to run again', { timeout }, async () => {
  assert.equal((await once('again', 'exit 0')).code, 0);
  assert.equal((await runConclave(['delete', 'jobs/once/again', ...endpoints])).code, 0);
  assert.equal((await once('again', 'exit 7')).code, 7);
});

test('a waiting invocation reruns the command if the first one is killed', { timeout }, async () => {
  const script = 'echo attempt $CONCLAVE_ATTEMPT; test $CONCLAVE_ATTEMPT = 2 || exec sleep 20 >&- 2>&-';
  const args = ['once', 'job', '--ttl', '2s', ...endpoints, '--', 'sh', '-c', script];
  await using first = conclave(args);
  await first.line(/attempt 1/, waitTimeoutMs);
  await using second = conclave(args);
  await first.kill();
  await second.line(/attempt 2/, waitTimeoutMs);
  assert.deepEqual(await second.waitForExit(waitTimeoutMs), { code: 0, signal: null }, second.output());
});

test('a command that cannot start exits with 127 or 126, and leaves the job to the next caller', {
  timeout,
}, async () => {
  const args = ['once', 'typo', '--json', ...endpoints, '--'];
  const missing = await runConclave([...args, 'no-such-command']);
  assert.deepEqual([missing.code, missing.stderr], [127, 'conclave once: no-such-command: command not found']);
  assert.equal((await runConclave([...args, '/'])).code, 126);
  const next = await once('typo', 'echo $CONCLAVE_ATTEMPT');
  assert.deepEqual([next.code, next.stdout], [0, '3']);
});

test('an interrupted command has no recorded outcome and runs again', { timeout }, async () => {
  await using first = conclave(['once', 'interrupted', ...endpoints, '--', 'sh', '-c', 'echo begun; sleep 600']);
  await first.line(/begun/, waitTimeoutMs);
  first.signal('SIGTERM');
  assert.equal((await first.waitForExit(waitTimeoutMs)).code, 143, first.output());
  const next = await once('interrupted', 'echo $CONCLAVE_ATTEMPT');
  assert.deepEqual([next.code, next.stdout], [0, '2']);
});

test('a command is recorded as done even if a quota fills up while it runs', { timeout }, async () => {
  using directory = temporaryDirectory();
  const gate = join(directory.path, 'gate');
  const running = once('quota', `until test -e ${gate}; do sleep 0.05; done`);
  await using client = await cluster.connect();
  const key = 'jobs/once/quota';
  await waitFor(
    async () => (await client.get(key)) !== null,
    waitTimeoutMs,
    () => 'the command has not started',
  );
  await setQuota(client, { prefix: key, bytes: 1 });
  await writeFile(gate, '');
  const result = await running;
  assert.equal(result.code, 0, result.stderr);
  assert.equal(parseOutcome(result)['state'], 'done');
});
