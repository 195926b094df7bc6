// The claims of docs/reference/signals.md, for real processes.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  closeSync,
  constants,
  existsSync,
  globSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { type Client, connect } from '@conclave/client';
import { inspectLock, saveSnapshot } from '@conclave/client/admin';
import { Child } from '@conclave/harness/processes/child';
import { conclave, conclaveArguments, runConclave } from '@conclave/harness/processes/conclave-program';
import { isRunning } from '@conclave/harness/processes/family';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { until } from '@conclave/member/testing/until.ts';

const linux = { skip: requires('linux') };

let cluster: ProcessCluster;
let client: Client;
let endpoints: readonly string[] = [];

before(async () => {
  cluster = await ProcessCluster.start({ members: 1 });
  client = await cluster.connect();
  endpoints = ['--endpoints', cluster.endpoints.join(',')];
  await client.put('key', 'value');
});

after(async () => {
  await client?.close();
  await cluster?.[Symbol.asyncDispose]();
});

function path(name: string): string {
  return join(cluster.directory.path, name);
}

function inShell(script: string, args: readonly string[]): Child {
  return new Child(['-c', script, 'sh', process.execPath, ...conclaveArguments(args)], { program: 'sh' });
}

/** Describes a new cluster of one member. */
async function planMember(name: string) {
  const [port, peerPort] = await stablePorts(2);
  const url = `ws://127.0.0.1:${port}`;
  const founding = ['--id', '1', '--cluster', name, '--member', `1=${url},ws://127.0.0.1:${peerPort}`];
  const get = async (route: string): Promise<string> =>
    fetch(`http://127.0.0.1:${port}${route}`, { signal: AbortSignal.timeout(5_000) }).then(
      async (response) => (response.ok ? response.text() : ''),
      () => '',
    );
  return {
    args: ['server', '--data', path(name), ...founding, '--election-timeout', '100ms', '--heartbeat-interval', '20ms'],
    ready: async () => until(async () => (await get('/readyz')) !== ''),
    hasMetric: async (pattern: RegExp) => pattern.test(await get('/metrics')),
    /** Makes the member write a log line. */
    refuse: async () => assert.rejects(connect({ endpoints: [url], credentials: 'x' }), { code: 'UNAUTHENTICATED' }),
  };
}

/** Creates a named pipe that is open for reading, but full. */
function fullPipe(name: string): Disposable & { readonly path: string } {
  execFileSync('mkfifo', [path(name)]);
  const descriptor = openSync(path(name), constants.O_RDWR | constants.O_NONBLOCK);
  writeSync(descriptor, Buffer.alloc(2 ** 20));
  return {
    path: path(name),
    [Symbol.dispose]: () => closeSync(descriptor),
  };
}

test('SIGHUP, SIGUSR1 and SIGUSR2 neither end a member nor open a debugger, and SIGQUIT stops it', async () => {
  const member = await planMember('signaled');
  // The executable installs the first handlers, so this test cannot run the command from source.
  await using child = new Child([join(import.meta.dirname, '../../../cli/bin/conclave.js'), ...member.args]);
  await until(() => existsSync(path('signaled')));
  const signalAll = (): void => {
    for (const name of ['SIGHUP', 'SIGUSR1', 'SIGUSR2'] as const) child.signal(name);
  };
  signalAll();
  await child.line(/member is running/, waitTimeoutMs);
  signalAll();
  await member.ready();
  // npm delivers a signal twice.
  child.signal('SIGQUIT');
  child.signal('SIGTERM');
  assert.deepEqual(await child.waitForExit(waitTimeoutMs), { code: 0, signal: null });
  assert.match(child.output(), /member has stopped/);
  assert.doesNotMatch(child.output(), /debugger|inspector/i);
});

test('a member on a mount point with a full log disk serves, and reports sizes and lost lines', linux, async () => {
  const member = await planMember('mounted');
  mkdirSync(path('mounted/lost+found'), { recursive: true });
  chmodSync(path('mounted/lost+found'), 0);
  const unprivileged = requires('root', 'setpriv') === false ? 'setpriv --inh-caps=-all --bounding-set=-all' : '';
  await using child = inShell(`exec ${unprivileged} "$@" 2>/dev/full`, member.args);
  await member.ready();
  await member.refuse();
  await until(async () => member.hasMetric(/^conclave_dropped_log_lines_total [1-9]/m));
  await until(async () => member.hasMetric(/^conclave_state_size_bytes [1-9]/m));
  child.signal('SIGTERM');
  assert.equal((await child.waitForExit(waitTimeoutMs)).code, 0);
  chmodSync(path('mounted/lost+found'), 0o700);
});

test('a member whose log is not read serves, and stops on SIGTERM', linux, async () => {
  const member = await planMember('unread');
  using pipe = fullPipe('unread.log');
  await using child = inShell(`exec "$@" 2>${pipe.path}`, member.args);
  await member.ready();
  await member.refuse();
  await member.ready();
  child.signal('SIGTERM');
  assert.equal((await child.waitForExit(waitTimeoutMs)).signal, 'SIGTERM');
});

test('a command that has filled standard error is still stopped when its lock is lost', linux, async () => {
  execFileSync('mkfifo', [path('shared')]);
  const script = 'echo $$; exec cat /dev/zero >&2';
  await using holder = inShell(`exec "$@" 2<>${path('shared')}`, [
    'lock',
    'loud',
    ...endpoints,
    '--',
    'sh',
    '-c',
    script,
  ]);
  const pid = Number(await holder.line(/^\d+$/, waitTimeoutMs));
  assert.equal((await runConclave(['locks', 'revoke', 'loud', ...endpoints])).code, 0);
  await until(() => !isRunning(pid));
});

test('every termination signal releases a lock and ends a watch with 0', async () => {
  const stop = async (name: NodeJS.Signals): Promise<void> => {
    await using holder = conclave(['lock', name, '--hold', ...endpoints]);
    await using watcher = conclave(['watch', 'key', '--snapshot', ...endpoints]);
    for (const child of [holder, watcher]) {
      await child.line(/acquired|snapshot/, waitTimeoutMs);
      child.signal(name);
      assert.equal((await child.waitForExit(waitTimeoutMs)).code, 0, name);
    }
    assert.deepEqual((await inspectLock(client, name)).holders, [], name);
  };
  await Promise.all((['SIGTERM', 'SIGHUP', 'SIGQUIT'] as const).map(stop));
});

test('an interrupted watch does not wait for a reader that has stalled', linux, async () => {
  await client.put('large', 'x'.repeat(500_000));
  execFileSync('mkfifo', [path('stalled')]);
  // The reader takes the first bytes, and then keeps the pipe open.
  const script = `(head -c 1; echo; exec sleep 100) <${path('stalled')} & exec "$@" >${path('stalled')}`;
  await using watcher = inShell(script, ['watch', 'large', '--snapshot', ...endpoints]);
  await watcher.line(/\d/, waitTimeoutMs);
  process.kill(watcher.pid, 'SIGTERM');
  await until(() => !isRunning(watcher.pid));
});

test('a command whose terminal hangs up exits normally', { skip: requires('linux', 'script') }, async () => {
  const command = [process.execPath, ...conclaveArguments(['watch', 'key', '--snapshot', ...endpoints])].join(' ');
  // The shell passes the hangup on, as a login shell does.
  const session = `trap 'kill -HUP $!; wait $!; echo $? >${path('status')}' HUP; ${command} & wait`;
  await using terminal = new Child(['-qc', session, '/dev/null'], { program: 'script', env: { SHELL: '/bin/sh' } });
  await terminal.line(/snapshot/, waitTimeoutMs);
  process.kill(terminal.pid, 'SIGKILL');
  await until(() => existsSync(path('status')) && statSync(path('status')).size > 0);
  assert.equal(readFileSync(path('status'), 'utf8'), '0\n');
});

test('the next backup removes the unencrypted copy that a killed one has left', linux, async () => {
  const [backups, scratch] = [path('later-backups'), path('later-scratch')];
  mkdirSync(scratch);
  const args = ['snapshot', 'schedule', backups, '--once', ...endpoints];
  const options = { env: { TMPDIR: scratch, TSX_DISABLE_CACHE: '1' } };
  await using killed = conclave(args, options);
  const findCopies = (): string[] => globSync('**/snapshot', { cwd: scratch });
  await until(() => findCopies().length > 0);
  killed.signal('SIGKILL');
  await killed.waitForExit(waitTimeoutMs);
  assert.equal(findCopies().length, 1);

  await using next = conclave(args, options);
  assert.equal((await next.waitForExit(waitTimeoutMs)).code, 0, next.output());
  assert.deepEqual(findCopies(), []);
});

test('an interrupted backup, test restore or export leaves no files behind', linux, async () => {
  const [backups, scratch] = [path('backups'), path('scratch')];
  for (const directory of [backups, scratch]) mkdirSync(directory);
  const interrupt = async (args: readonly string[], busy: string, name: NodeJS.Signals): Promise<void> => {
    await using child = conclave(args, { env: { TMPDIR: scratch, TSX_DISABLE_CACHE: '1' } });
    await until(() => readdirSync(busy).length > 0);
    child.signal(name);
    assert.equal((await child.waitForExit(waitTimeoutMs)).signal, name);
    assert.deepEqual([...readdirSync(backups), ...readdirSync(scratch)], []);
  };
  await interrupt(['snapshot', 'schedule', backups, ...endpoints], scratch, 'SIGTERM');
  // A member serves one backup at a time, so the command waits with its file open.
  const other = saveSnapshot(client);
  await other.next();
  await interrupt(['snapshot', 'save', join(backups, 'file'), ...endpoints], backups, 'SIGINT');
  await other.return();
  await client.close();
  await cluster.kill(1);
  execFileSync('mkfifo', [path('no-reader')]);
  await interrupt(['data', 'export', cluster.directoryOf(1), path('no-reader')], scratch, 'SIGHUP');
});
