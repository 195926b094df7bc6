import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createConnection, createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { backupName, ownerOf } from '@conclave/cli/src/backups/names.ts';
import { findExpired } from '@conclave/cli/src/backups/retention.ts';
import { openDirectory } from '@conclave/cli/src/backups/store.ts';
import { connect } from '@conclave/client';
import { createToken, setAccessMode, setRole } from '@conclave/client/admin';
import { type CommandResult, runConclave } from '@conclave/harness/processes/conclave-program';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { adminSocketPath, inspectSnapshot, startMember } from '@conclave/server';

test('scheduled backups outlast a lost connection, are verified and rotated, and a failed one erases nothing', {
  timeout: 90_000,
}, async (context) => {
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
  const endpoint = `unix:${adminSocketPath(join(directory.path, 'member'))}`;
  const backups = join(directory.path, 'backups');
  const tokenFile = join(directory.path, 'token');
  const paths = ['--data', join(directory.path, 'member')];
  const runBackup = async (...flags: string[]): Promise<CommandResult> =>
    runConclave(['snapshot', 'schedule', backups, '--once', '--keep', '2', '--json', ...flags]);
  const listBackups = (): string[] => readdirSync(backups).filter((name) => name.endsWith('.snapshot'));
  {
    await using client = await connect({ endpoints: [endpoint], identity: 'idempotency-key' });
    for (let i = 0; i < 20; i++) await client.put(`k${i}`, 'v');
    await setRole(client, 'backup', ['backups read']);
    writeFileSync(tokenFile, (await createToken(client, 'backup', { roles: ['backup'] })).token, { mode: 0o600 });
    await setAccessMode(client, 'enforce');
  }
  // Cuts the connection when the client asks for more after the first chunk with a key.
  let isCut = false;
  const relay = createServer((client) => {
    const upstream = createConnection(member.clientPort, '127.0.0.1');
    let hasKeys = false;
    upstream.on('data', (bytes) => (hasKeys ||= bytes.includes('k19')));
    client.on('data', () => {
      if (isCut || !hasKeys) return;
      isCut = true;
      client.destroy();
    });
    for (const socket of [client, upstream]) socket.on('error', () => {});
    client
      .on('close', () => upstream.destroy())
      .pipe(upstream)
      .pipe(client);
  });
  context.after(() => relay.close());
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  const relayed = [`--endpoints=ws://127.0.0.1:${(relay.address() as AddressInfo).port}`, `--token-file=${tokenFile}`];
  const results = [];
  for (const flags of [paths, relayed, paths]) {
    const { code, stderr, stdout } = await runBackup(...flags);
    assert.equal(code, 0, stderr);
    if (flags === relayed) assert.match(stderr, /trying again after a fault/);
    results.push(JSON.parse(stdout) as { file: string; keys: number; removed: string[] });
  }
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
  assert.equal((await runBackup(...paths, '--timeout=500ms')).code, 3);
  assert.equal(listBackups().length, 2);
  assert.deepEqual(
    readdirSync(backups).filter((name) => name.startsWith('.')),
    [],
  );
  assert.match(readMetrics(), /^conclave_backup_failed 1$/m);
  assert.ok(readMetrics().includes(verified), `the time of the last good backup is gone:\n${readMetrics()}`);

  // An empty file, a cut one, a pipe, a copy and a backup of another cluster do not count.
  context.mock.method(console, 'error', () => {});
  const [older = '', newer = ''] = listBackups().toSorted();
  const inspected = await inspectSnapshot(join(backups, newer));
  const [{ head }, owner] = [inspected, ownerOf(inspected)];
  const bytes = readFileSync(join(backups, newer));
  const later = (days: number): string => backupName(new Date(head.savedAtMs + days * 86_400_000), owner, false);
  const expire = async (keep: number, clusterId: string = head.clusterId): Promise<string[]> =>
    findExpired(openDirectory(backups), { name: later(5), owner, clusterId }, keep);
  writeFileSync(join(backups, later(1)), '');
  writeFileSync(join(backups, later(2)), bytes.subarray(0, -1));
  execFileSync('mkfifo', [join(backups, later(3))]);
  assert.deepEqual([await expire(2), await expire(2, 'other')], [[older], []]);
  writeFileSync(join(backups, later(4)), bytes);
  const oldest = backupName(new Date(0), owner, false);
  writeFileSync(join(backups, oldest), '');
  assert.deepEqual(await expire(3), [oldest]);
});
