import assert from 'node:assert/strict';
import { copyFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { type CommandResult, runConclave } from '@conclave/harness/processes/conclave-program';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { inspectSnapshot, restoreMember } from '@conclave/server';
import { LoneMember } from '../compatibility/lone-member.ts';

const encrypted = '--recipient=age1v2r7tags3950eufqvkarq2el78kk3hgygqxmetvxw7gxcm79ddyqw978jj';

interface Saved {
  readonly file: string;
  readonly cluster: string;
  readonly removed: readonly string[];
}

test('clusters with the same name and ID share a folder, and each job touches only its own files', {
  timeout: 180_000,
}, async () => {
  using temporary = temporaryDirectory();
  const path = (...names: string[]): string => join(temporary.path, ...names);
  const run = async (...args: string[]): Promise<CommandResult> => runConclave(['snapshot', ...args]);
  const schedule = (member: string): string[] => [
    'schedule',
    path('backups'),
    '--once',
    '--keep=1',
    '--data',
    path(member),
  ];
  const backUp = async (member: string, ...flags: string[]): Promise<Saved> => {
    const { code, stderr, stdout } = await run(...schedule(member), '--json', ...flags);
    assert.equal(code, 0, stderr);
    return JSON.parse(stdout) as Saved;
  };
  {
    await using _original = await LoneMember.start(path('original'));
    await run('save', path('original.snapshot'), '--data', path('original'));
  }
  // Two restores of one file with the same choices differ only in the time at which they start.
  const members = [{ id: 1, clientUrl: 'ws://127.0.0.1:1', peerUrl: 'ws://127.0.0.1:2' }];
  const options = {
    file: path('original.snapshot'),
    id: 1,
    cluster: 'frozen',
    members,
    incarnation: 2,
    reserveBytes: 0,
  };
  for (const name of ['staging', 'production']) await restoreMember({ ...options, directory: path(name) });
  await using _staging = await LoneMember.start(path('staging'));
  let production: Saved;
  {
    await using _production = await LoneMember.start(path('production'));
    production = await backUp('production');
  }
  assert.equal((await run(...schedule('production'), '--timeout=200ms')).code, 3);
  const first = await backUp('staging');
  const [a, b] = [await inspectSnapshot(production.file), await inspectSnapshot(first.file)];
  assert.equal(a.head.clusterId, b.head.clusterId);
  assert.deepEqual(first.removed, []);

  // Earlier releases left the owner out of the name.
  const oldName = (day: number): string => `backup-2020010${day}T000000000Z.snapshot`;
  copyFileSync(production.file, path('backups', oldName(1)));
  copyFileSync(first.file, path('backups', oldName(2)));
  for (const name of [oldName(3), `${oldName(4)}.age`]) writeFileSync(path('backups', name), 'unknown');
  const second = await backUp('staging', encrypted);
  assert.deepEqual(second.removed, [oldName(2), basename(first.file)]);

  const mixed = await run('list', path('backups'));
  assert.deepEqual([mixed.code, mixed.stdout], [2, '']);
  for (const { cluster, file } of [production, second]) {
    assert.ok(mixed.stderr.includes(`--cluster ${cluster}: ${file}`), mixed.stderr);
    const { stderr, stdout } = await run('list', path('backups'), '--cluster', cluster);
    assert.equal(stdout.trim().split('\n').at(-1), file);
    assert.match(stderr, /left out 2 whose cluster is unknown/);
  }

  const failures = readdirSync(path('backups'))
    .filter((name) => name.endsWith('.prom'))
    .map((name) => /^conclave_backup_failed.*$/m.exec(readFileSync(path('backups', name), 'utf8'))?.[0] ?? '');
  assert.deepEqual(failures.toSorted(), [
    'conclave_backup_failed 1',
    `conclave_backup_failed{backup_of="${second.cluster}"} 0`,
  ]);
});

test('list neither leaves out nor attributes a backup with an old name silently', { timeout: 180_000 }, async () => {
  using temporary = temporaryDirectory();
  const path = (name: string): string => join(temporary.path, name);
  const list = async (...flags: string[]): Promise<CommandResult> =>
    runConclave(['snapshot', 'list', path('backups'), ...flags]);
  await using _member = await LoneMember.start(path('data'));
  const saved = await runConclave([
    'snapshot',
    'schedule',
    path('backups'),
    '--once',
    '--json',
    '--data',
    path('data'),
  ]);
  const { file } = JSON.parse(saved.stdout) as Saved;
  const oldName = (year: number): string => path(`backups/backup-${year}0101T000000000Z.snapshot`);

  copyFileSync(file, oldName(2999));
  for (const flags of [[], ['--cluster=frozen']])
    assert.equal((await list(...flags)).stdout, `${file}\n${oldName(2999)}`);
  rmSync(oldName(2999));

  writeFileSync(`${oldName(2020)}.age`, 'unknown');
  const mixed = await list();
  assert.deepEqual([mixed.code, mixed.stdout], [2, '']);
  assert.equal((await list('--cluster=frozen')).stdout, file);
  const other = await list('--cluster=production');
  assert.ok(other.code === 2 && other.stderr.includes(oldName(2020)), other.stderr);

  writeFileSync(`${oldName(2999)}.age`, 'unknown');
  const newer = await list('--cluster=frozen');
  assert.deepEqual([newer.code, newer.stdout], [2, '']);
  for (const each of [file, oldName(2999)]) assert.ok(newer.stderr.includes(each), newer.stderr);
});

test('a job with a token and no endpoints exits with 2, and records its failure', async () => {
  using temporary = temporaryDirectory();
  const metrics = join(temporary.path, 'job.prom');
  const args = ['snapshot', 'schedule', temporary.path, '--once', '--metrics-file', metrics];
  const { code, stderr } = await runConclave(args, { env: { CONCLAVE_TOKEN: 'token' } });
  assert.equal(code, 2, stderr);
  assert.match(readFileSync(metrics, 'utf8'), /^conclave_backup_failed 1$/m);
});
