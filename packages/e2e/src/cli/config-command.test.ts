import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Client } from '@conclave/client';
import { compact } from '@conclave/client/admin';
import { type CommandResult, runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';

const timeout = 60_000;

let cluster: ProcessCluster;
let client: Client;
let endpoints: readonly string[] = [];

before(async () => {
  cluster = await ProcessCluster.start({ members: 1 });
  client = await cluster.connect();
  endpoints = ['--endpoints', cluster.endpoints.join(',')];
});

after(async () => {
  await client?.close();
  await cluster?.[Symbol.asyncDispose]();
});

async function run(...args: string[]): Promise<CommandResult> {
  return runConclave(['config', ...args, ...endpoints]);
}

async function json(...args: string[]): Promise<Record<string, unknown>> {
  const { code, stderr, stdout } = await run(...args, '--json');
  assert.equal(code, 0, `${args.join(' ')}: ${stderr}`);
  return JSON.parse(stdout) as Record<string, unknown>;
}

test('config set stores the exact text, and config get reads it with global flags in front', { timeout }, async () => {
  const value = '{ "id": 9007199254740993 }';
  assert.equal((await run('get', 'exact')).code, 1);
  const { revision } = await json('set', 'exact', value, '--if-revision', '0');
  assert.equal((await run('set', 'exact', '{}', '--if-revision', '0')).code, 1);
  assert.equal((await client.get('config/exact'))?.text(), value);
  assert.equal((await runConclave([...endpoints, 'config', 'get', 'exact'])).stdout, value);
  assert.deepEqual(await json('get', 'exact'), { name: 'exact', revision, version: 1, value });
});

test('config set shows what it changed and how to undo it', { timeout }, async () => {
  const { revision } = await client.put('config/typo', '{"sale":true}');
  const { stdout } = await run('set', 'typo', '{"sael":true}');
  for (const text of ['- /sale  true', '+ /sael  true', `rollback typo --to ${revision}`])
    assert.ok(stdout.includes(text), stdout);
});

test('config history, diff and rollback work across a member restart', {
  timeout,
}, async () => {
  const { revision: first } = await client.put('config/limits', '{"perSecond":5}', { reason: 'begin' });
  const { revision: second } = await client.put('config/limits', '{"perSecond":"many","x":1}', { reason: 'a mistake' });
  await cluster.kill(1);
  cluster.run(1);
  await cluster.ready(1);

  assert.deepEqual(await json('diff', 'limits'), {
    name: 'limits',
    from: first,
    to: second,
    differences: [
      { op: 'replace', path: '/perSecond', previous: 5, previousText: '5', value: 'many', valueText: '"many"' },
      { op: 'add', path: '/x', value: 1, valueText: '1' },
    ],
  });
  const { stdout } = await run('diff', 'limits', '--from', `${second}`, '--to', `${first}`);
  assert.equal(stdout, '~ /perSecond  "many" → 5\n- /x  1');
  assert.match((await run('history', 'limits', '--limit', '1')).stdout, /a mistake +\/perSecond changed; \/x added$/);

  const { changed, restored, revision } = await json('rollback', 'limits', '--to', `${first}`, '--reason', 'as before');
  assert.deepEqual([changed, restored, Number(revision) > second], [true, first, true]);
  assert.equal((await client.get('config/limits'))?.text(), '{"perSecond":5}');
  assert.deepEqual(await json('rollback', 'limits', '--to', `${first}`), {
    name: 'limits',
    revision,
    changed: false,
    proposed: false,
    documents: ['config/limits'],
    restored: first,
    ended: [],
    previous: null,
  });

  const { compacted, next, revisions } = await json('history', 'limits');
  const rows = (revisions as { author: string; reason: string; revision: number; time: string; value: string }[]).map(
    (entry) => [
      entry.revision,
      entry.value,
      entry.reason,
      /^.* \(conclave\)$/.test(entry.author),
      Date.parse(entry.time) > 0,
    ],
  );
  assert.deepEqual(rows, [
    [revision, '{"perSecond":5}', 'as before', true, true],
    [second, '{"perSecond":"many","x":1}', 'a mistake', false, true],
    [first, '{"perSecond":5}', 'begin', false, true],
  ]);
  assert.deepEqual([next, compacted], [null, null]);
  const page = await run('history', 'limits', '--limit', '1', '--before', `${second}`);
  assert.match(page.stdout, new RegExp(`^REVISION .*\\n${first} +\\S+ +\\S+ +begin +\\{"perSecond":5\\}$`));
});

test('config: a difference in the last digit of a long number is shown exactly', { timeout }, async () => {
  await client.put('config/long', '{"account":9007199254740992}');
  await client.put('config/long', '{"account":9007199254740993}');
  assert.equal((await run('diff', 'long')).stdout, '~ /account  9007199254740992 → 9007199254740993');
});

test('config uses the standard exit codes for missing documents, usage errors and compacted revisions', {
  timeout,
}, async () => {
  const { revision } = await client.put('config/codes', '1');
  await client.put('config/codes', '2');
  const code = async (...args: string[]): Promise<number | null> => (await run(...args)).code;
  assert.deepEqual(
    await Promise.all([
      code('history', 'none'),
      code('diff', 'none'),
      code('rollback', 'none', '--to', '1'),
      code('rollback', 'codes', '--force'),
      code('forget', 'codes'),
      code('diff', 'codes', '--from', 'x'),
    ]),
    [1, 1, 1, 2, 2, 2],
  );
  await compact(client, revision + 1);
  const forgotten = await run('rollback', 'codes', '--to', `${revision}`);
  assert.equal(forgotten.code, 1);
  assert.match(forgotten.stderr, /COMPACTED/);
});
