// Runs the reports of the command table in this process, through a relay that counts what the member sends.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type FileHandle, open, readFile, writeFile } from 'node:fs/promises';
import { type AddressInfo, createConnection, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { after, test } from 'node:test';
import { listCommands } from '@conclave/cli/src/command-line/command.ts';
import { parse } from '@conclave/cli/src/command-line/parser.ts';
import { loadProgram, locateCommand } from '@conclave/cli/src/commands.ts';
import { connect } from '@conclave/client';
import { createToken } from '@conclave/client/admin';
import { once as runOnce } from '@conclave/client/jobs';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { adminSocketPath, inspectSnapshot, startMember } from '@conclave/server';

const timeout = 90_000;
/** More than a pipe holds, and than any command needs besides its output. */
const valueBytes = 100_000;

const directory = temporaryDirectory();
const path = (name: string): string => join(directory.path, name);
const relay = createServer();
await once(relay.listen(0, '127.0.0.1'), 'listening');
const url = `ws://127.0.0.1:${(relay.address() as AddressInfo).port}`;
const member = await startMember({
  directory: path('member'),
  id: 1,
  cluster: 'piped',
  members: [{ id: 1, clientUrl: url, peerUrl: 'ws://127.0.0.1:1' }],
  listen: '127.0.0.1:0',
  listenPeer: '127.0.0.1:0',
  logLevel: 'silent',
});
let fetchedBytes = 0;
relay.on('connection', (socket) => {
  const upstream = createConnection(member.clientPort, '127.0.0.1');
  upstream.on('data', (bytes) => (fetchedBytes += bytes.length));
  for (const each of [socket, upstream]) each.on('error', () => {});
  socket.on('close', () => upstream.destroy());
  socket.pipe(upstream).pipe(socket);
});
after(async () => {
  relay.close();
  await member.stop();
  directory[Symbol.dispose]();
});
{
  await using client = await connect({ endpoints: [`unix:${adminSocketPath(path('member'))}`], timeoutMs: timeout });
  for (const key of ['a', 'b', 'config/a', 'config/b'])
    await client.put(key, JSON.stringify(randomBytes(valueBytes / 2).toString('hex')));
  await runOnce(client, 'job', async () => {});
  await writeFile(path('token'), (await createToken(client, 'root', { roles: ['admin'] })).token);
}

async function run(...words: readonly string[]): Promise<void> {
  await parse(await locateCommand([...words, `--endpoints=${url}`, `--token-file=${path('token')}`])).run();
}

/** Each command that reports on a cluster and needs no argument, alone and with each flag that shortens its output. */
const reports = listCommands(await loadProgram()).flatMap(({ node, path: words }) => {
  const { arguments: names = [], flags = {} } = node;
  const isReport = /\b(?:list|inspect|status|check|top|timeline|whoami)$/.test(words.join(' '));
  if (!isReport || !('endpoints' in flags) || names.some((name) => !name.startsWith('['))) return [];
  const shortening = Object.entries({ keysOnly: '--keys-only', limit: '--limit=1' }).filter(([key]) => key in flags);
  return [words, ...shortening.map(([, flag]) => [...words, flag])];
});

for (const words of reports) {
  test(`${words.join(' ')} fetches only the values that it prints, and queues them for a slow reader`, {
    timeout,
  }, async (context) => {
    let printedBytes = 0;
    context.mock.method(console, 'log', (line = '') => (printedBytes += line.length));
    context.mock.method(console, 'error', () => {});
    const stalled = new Writable({ highWaterMark: 1, write() {} });
    stalled.write('full');
    context.mock.getter(process, 'stdout', () => stalled);
    fetchedBytes = 0;
    await run(...words, '--json');
    assert.ok(printedBytes > 0, 'the output was dropped');
    assert.ok(fetchedBytes < printedBytes + valueBytes / 2, `fetched ${fetchedBytes} bytes to print ${printedBytes}`);
  });
}

test('list prints a page before it fetches the next, so that `head` can end it', { timeout }, async (context) => {
  await using client = await connect({ endpoints: [`unix:${adminSocketPath(path('member'))}`], timeoutMs: timeout });
  const keys = Array.from({ length: 2_000 }, (_, i) => `many/${i}`);
  for (let i = 0; i < keys.length; i += 100)
    await Promise.all(keys.slice(i, i + 100).map(async (key) => client.put(key, 'v'.repeat(200))));
  const fetchedByLine: number[] = [];
  context.mock.method(console, 'log', () => fetchedByLine.push(fetchedBytes));
  fetchedBytes = 0;
  await run('list', 'many/', '--timeout=1m');
  const [first = 0] = fetchedByLine;
  assert.equal(fetchedByLine.length, keys.length);
  assert.ok(first < 0.75 * fetchedBytes, `fetched ${first} of ${fetchedBytes} bytes before the first line`);
});

test('put reads standard input as a stream, which also works if it is non-blocking', { timeout }, async (context) => {
  context.mock.getter(process, 'stdin', () => Readable.from([Buffer.from('in '), Buffer.from('parts')]));
  await run('put', 'piped', '-');
  await using client = await connect({ endpoints: [`unix:${adminSocketPath(path('member'))}`], timeoutMs: timeout });
  assert.equal((await client.get('piped'))?.text(), 'in parts');
});

test('a failed backup writes its metrics to a pipe, and does not read from it', { timeout }, async (context) => {
  context.mock.method(console, 'error', () => {});
  execFileSync('mkfifo', [path('metrics')]);
  const flags = ['--once', `--metrics-file=${path('metrics')}`, `--data=${path('absent')}`, '--timeout=1ms'];
  const { run: schedule } = parse(await locateCommand(['snapshot', 'schedule', path('backups'), ...flags]));
  const failed = assert.rejects(async () => schedule(), /absent is not a member's data directory/);
  const [metrics] = await Promise.all([readFile(path('metrics'), 'utf8'), failed]);
  assert.match(metrics, /^conclave_backup_failed 1$/m);
});

test('snapshot save replaces a file only with a backup that it has read back', { timeout }, async (context) => {
  await writeFile(path('older'), 'an older backup');
  await using file = await open(path('older'));
  // The disk damages each large chunk.
  context.mock.method(Object.getPrototypeOf(file), 'writeFile', async function (this: FileHandle, data: Uint8Array) {
    await this.write(Buffer.from(data).fill(0, Math.min(data.length, valueBytes)));
  });
  await assert.rejects(run('snapshot', 'save', path('older')), /checksum/i);
  assert.ok((await readFile(path('older'), 'utf8')) === 'an older backup', 'the older backup is gone');
});

test('snapshot save is done with the member before its reader takes a byte', { timeout }, async (context) => {
  context.mock.method(console, 'error', () => {});
  execFileSync('mkfifo', [path('pipe')]);
  const disconnected = new Promise((resolve) =>
    relay.once('connection', (socket: Socket) => socket.on('close', resolve)),
  );
  const saving = run('snapshot', 'save', path('pipe'));
  await using pipe = await open(path('pipe'));
  await disconnected;
  await writeFile(path('backup'), await pipe.readFile());
  await saving;
  const { fileBytes } = await inspectSnapshot(path('backup'));
  assert.ok(fileBytes > 4 * valueBytes, `the backup has only ${fileBytes} bytes`);
});
