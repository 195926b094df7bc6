import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from '@conclave/client';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { startMember } from '@conclave/server';

test('scheduled backups are verified by a restore and rotated, and a failed backup erases nothing', {
  timeout: 90_000,
}, async () => {
  using directory = temporaryDirectory();
  const url = 'ws://127.0.0.1:1';
  const member = await startMember({
    directory: join(directory.path, 'member'),
    id: 1,
    cluster: 'kept',
    members: [{ id: 1, clientUrl: url, peerUrl: url }],
    listen: '127.0.0.1:0',
    listenPeer: '127.0.0.1:0',
    logLevel: 'silent',
  });
  const endpoint = `ws://127.0.0.1:${member.clientPort}`;
  const backups = join(directory.path, 'backups');
  const paths = ['--data', join(directory.path, 'member')];
  const runBackup = async (): Promise<{ code: number | null; stdout: string }> =>
    runConclave(['snapshot', 'schedule', backups, '--once', '--keep', '2', '--json', '--timeout', '5s', ...paths]);
  const listBackups = (): string[] => readdirSync(backups).filter((name) => name.endsWith('.snapshot'));
  {
    await using client = await connect({ endpoints: [endpoint], identity: 'idempotency-key' });
    for (let i = 0; i < 20; i++) await client.put(`k${i}`, 'v');
  }
  const results = [];
  for (let i = 0; i < 3; i++)
    results.push(JSON.parse((await runBackup()).stdout) as { file: string; keys: number; removed: string[] });
  assert.deepEqual(
    results.map(({ keys, removed }) => [keys, removed.length]),
    [
      [20, 0],
      [20, 0],
      [20, 1],
    ],
  );
  assert.deepEqual(
    listBackups()
      .toSorted()
      .map((name) => join(backups, name)),
    results.slice(1).map(({ file }) => file),
  );
  const readMetrics = (): string => readFileSync(join(backups, 'conclave_backup.prom'), 'utf8');
  const verified = /^conclave_backup_verified_timestamp_seconds [1-9].*$/m.exec(readMetrics())?.[0] ?? 'no time';
  await member.stop();
  assert.equal((await runBackup()).code, 3);
  assert.equal(listBackups().length, 2);
  assert.deepEqual(
    readdirSync(backups).filter((name) => name.startsWith('.')),
    [],
  );
  assert.match(readMetrics(), /^conclave_backup_failed 1$/m);
  assert.ok(readMetrics().includes(verified), `the time of the last good backup is gone:\n${readMetrics()}`);
});
