// The `session`, `lease` and `lock` commands against a real cluster.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Client, ConclaveError } from '@conclave/client';
import { perform } from '@conclave/client/internal';
import { Child } from '@conclave/harness/processes/child';
import {
  type CommandResult,
  conclave,
  conclaveArguments,
  readOutput,
  runConclave,
} from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { decodeMetadata } from '@conclave/protocol';

const timeout = 60_000;
const noDefaults = { host: '', pid: '', program: '' };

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
  return runConclave([...args, ...endpoints]);
}

/** Runs a command that must succeed and returns its `--json` output. */
async function json(...args: string[]): Promise<Record<string, unknown>> {
  const { code, stderr, stdout } = await run(...args, '--json');
  assert.equal(code, 0, `${args.join(' ')}: ${stderr}`);
  return JSON.parse(stdout) as Record<string, unknown>;
}

async function runForExitCodes(...commands: readonly (readonly string[])[]): Promise<(number | null)[]> {
  return Promise.all(commands.map(async (args) => (await run(...args)).code));
}

async function waitForGrant(holder: Child): Promise<Record<string, unknown>> {
  return JSON.parse(await holder.line(/fence/, waitTimeoutMs)) as Record<string, unknown>;
}

test('session list and inspect print the metadata, and session revoke notifies the client', {
  timeout,
}, async () => {
  const session = await client.session({ ttlMs: 60_000, metadata: { ...noDefaults, app: 'billing' } });
  const lock = await client.lock('in/session', { session });
  await client.put('of/session', '', { lease: session.id });
  const shown = { id: session.id, ttlMs: 60_000, keys: 1, holds: 1, owner: null, metadata: { app: 'billing' } };
  assert.deepEqual(await json('session', 'inspect', `${session.id}`), shown);
  const { sessions } = await json('session', 'list');
  assert.deepEqual(
    (sessions as (typeof shown)[]).find(({ id }) => id === session.id),
    shown,
  );
  assert.match((await run('session', 'list')).stdout, new RegExp(`^${session.id} +1m +1 +1 +- +app=billing$`, 'm'));
  const ended = await json('session', 'revoke', `${session.id}`, '--reason', 'stuck');
  assert.deepEqual(ended, { id: session.id, revoked: true });
  await waitFor(
    async () => lock.signal.aborted,
    waitTimeoutMs,
    () => 'the client was not notified',
  );
  assert.equal((lock.signal.reason as ConclaveError).code, 'LOCK_LOST');
  assert.equal(session.state, 'expired');
  const lease = await perform(client, { type: 'leaseGrant', ttlMs: 60_000 });
  const [id, other] = [`${session.id}`, `${lease.lease}`];
  const codes = await runForExitCodes(
    ['session', 'revoke', id],
    ['session', 'inspect', id],
    ['session', 'inspect', other],
    ['session', 'revoke', other],
    ['session', 'inspect', 'x'],
    ['session'],
  );
  assert.deepEqual(codes, [1, 1, 1, 1, 2, 2]);
});

test('lease commands grant, inspect, renew and revoke a lease with its keys', { timeout }, async () => {
  const { id, ttlMs } = (await json('lease', 'grant', '--ttl', '1m')) as { id: number; ttlMs: number };
  assert.equal(ttlMs, 60_000);
  await client.put('of/lease', '', { lease: id });
  const shown = await json('lease', 'inspect', `${id}`);
  const remainingMs = shown['remainingMs'] as number;
  assert.ok(remainingMs > 0 && remainingMs <= ttlMs, `${remainingMs} ms are left`);
  assert.deepEqual(shown, { id, ttlMs, remainingMs, keys: 1, attached: [{ key: 'of/lease' }] });
  const { leases } = await json('lease', 'list');
  const listed = (leases as { id: number; remainingMs: number }[]).find((lease) => lease.id === id);
  assert.deepEqual(listed, { id, ttlMs, remainingMs: listed?.remainingMs, keys: 1 });
  assert.ok((listed?.remainingMs ?? 0) > 0, 'the listed lease must have time remaining');
  assert.deepEqual(await json('lease', 'renew', `${id}`), { id, ttlMs });
  assert.deepEqual(await json('lease', 'revoke', `${id}`), { id, revoked: true });
  assert.equal(await client.get('of/lease'), null);
  const session = await client.session({ ttlMs: 60_000 });
  const revoked = `${id}`;
  const codes = await runForExitCodes(
    ['lease', 'revoke', revoked],
    ['lease', 'inspect', revoked],
    ['lease', 'renew', revoked],
    ['lease', 'renew', `${session.id}`],
    ['lease', 'revoke', `${session.id}`],
    ['lease', 'grant'],
    ['lease', 'grant', '--ttl', '10ms'],
  );
  assert.deepEqual(codes, [1, 1, 1, 1, 1, 2, 2]);
  assert.equal(session.state, 'active', 'lease commands must not affect a session');
});

test('locks list and inspect show holders and waiters, and revoke takes the lock away', {
  timeout,
}, async () => {
  await using holder = conclave(['lock', 'stuck', '--hold', '--json', ...endpoints]);
  const { fence } = (await waitForGrant(holder)) as { fence: number };
  await using next = conclave(['lock', 'stuck', '--hold', '--json', ...endpoints]);
  let info: Record<string, unknown> = {};
  await waitFor(
    async () => (info = await json('locks', 'inspect', 'stuck'))['waiting'] === 1,
    waitTimeoutMs,
    () => 'the lock has no waiter',
  );
  assert.deepEqual(Object.keys(info), [
    'kind',
    'name',
    'permits',
    'holding',
    'holders',
    'waiting',
    'queue',
    'requests',
    'lost',
    'failing',
  ]);
  const [first] = info['holders'] as { fence: number; mode: string; metadata: Record<string, string> }[];
  assert.deepEqual([first?.fence, first?.mode, first?.metadata['program']], [fence, 'exclusive', 'conclave lock']);
  assert.match(
    (await run('locks', 'inspect', 'stuck')).stdout,
    /^lock stuck\n.*\nholds .*program='conclave lock'\nwaits /,
  );
  const { locks } = await json('locks', 'list');
  const listed = (locks as { name: string; holder: { fence: number } | null }[]).find(({ name }) => name === 'stuck');
  assert.deepEqual(
    [listed?.holder?.fence, Object.keys(listed ?? {})],
    [fence, ['kind', 'name', 'holder', 'holding', 'waiting', 'delayed']],
  );
  const refused = await runForExitCodes(
    ['lock', 'revoke', 'stuck'],
    ['locks', 'revoke', 'stuck', '--fence', `${fence - 1}`],
    ['locks', 'revoke', 'unheld'],
  );
  assert.deepEqual(refused, [2, 1, 1]);
  const released = await json('locks', 'revoke', 'stuck', '--now', '--reason', 'it hangs');
  assert.deepEqual(released, { name: 'stuck', fence, revoked: true, delayMs: 0 });
  assert.ok(((await waitForGrant(next))['fence'] as number) > fence);
  assert.deepEqual(await holder.waitForExit(waitTimeoutMs), { code: 6, signal: null }, holder.output());
  const shown = await json('locks', 'inspect', 'stuck');
  assert.equal((shown['requests'] as { end: string }[])[0]?.end, 'revoked');
  next.signal('SIGINT');
  assert.equal((await next.waitForExit(waitTimeoutMs)).code, 0);
});

test('shared locks, multiple locks and semaphores admit exactly the allowed holders', { timeout }, async () => {
  const hold = (...args: string[]): Child => conclave(['lock', ...args, '--hold', '--json', ...endpoints]);
  await using reader = hold('--shared', 'table');
  await using other = hold('--shared', 'table');
  await Promise.all([waitForGrant(reader), waitForGrant(other)]);
  assert.deepEqual(
    await runForExitCodes(
      ['lock', '--max-wait=0', 'table', '--hold'],
      ['lock', 'table', 'free', '--hold', '--max-wait', '50ms'],
    ),
    [1, 1],
  );
  await using both = hold('a', 'b');
  const { names } = await waitForGrant(both);
  assert.deepEqual(names, ['a', 'b']);
  assert.deepEqual(
    await runForExitCodes(['lock', '--max-wait=0', 'a', '--hold'], ['lock', '--max-wait=0', 'b', '--hold']),
    [1, 1],
  );
  await using firstPermit = hold('--permits', '2', 'pool');
  await waitForGrant(firstPermit);
  const program = [process.execPath, '--eval', 'process.stdout.write(process.env.CONCLAVE_LOCK)'];
  const one = await runConclave(['lock', '--max-wait=0', '--permits', '2', 'pool', ...endpoints, '--', ...program]);
  assert.deepEqual([one.code, one.stdout], [0, 'pool']);
  await using secondPermit = hold('--permits', '2', 'pool');
  await waitForGrant(secondPermit);
  const codes = await runForExitCodes(
    ['lock', '--max-wait=0', '--permits', '2', 'pool', '--hold'],
    ['lock', '--permits', '3', '--shared', 'pool', '--hold'],
    ['lock', '--force', 'c'],
    ['lock', '--max-wait=0', 'a', 'c', '--hold'],
    ['lock', '--max-wait', '0', 'c', 'b', '--hold'],
    ['elect', '--max-wait', '0', 'e', 'v', '--hold'],
  );
  assert.deepEqual(codes, [1, 2, 2, 1, 1, 2]);
  for (const free of [
    ['--max-wait=0', 'c', 'd'],
    ['--max-wait', '0', 'c'],
  ]) {
    assert.equal((await runConclave(['lock', ...free, ...endpoints, '--', 'true'])).code, 0, free.join(' '));
  }
  const several = await runConclave(['lock', 'c', 'd', ...endpoints, '--', ...program]);
  assert.deepEqual([several.code, several.stdout], [0, 'c\nd']);
});

test('revoke needs the fence of one of several holders, and inspect still names their process', {
  timeout,
}, async () => {
  const session = await client.session({ ttlMs: 60_000, metadata: { ...noDefaults, program: 'reports' } });
  const holds = await Promise.all([1, 2].map(async () => client.lock('readers', { session, mode: 'shared' })));
  assert.deepEqual(await runForExitCodes(['locks', 'revoke', 'readers']), [2]);
  for (const { fence } of holds) {
    const revoked = await json('locks', 'revoke', 'readers', '--fence', `${fence}`, '--now');
    assert.deepEqual(revoked, { name: 'readers', fence, revoked: true, delayMs: 0 });
  }
  const { lost } = (await json('locks', 'inspect', 'readers')) as { lost: { process: string }[] };
  assert.deepEqual(
    lost.map(({ process }) => process),
    ['reports', 'reports'],
  );
  assert.deepEqual(await runForExitCodes(['locks', 'revoke', 'readers']), [1]);
  await session.close();
});

test('an empty name exits with 2, and an overlong name with 5', { timeout }, async () => {
  const long = 'x'.repeat(1_025);
  const codes = await runForExitCodes(
    ['lock', ''],
    ['elect', '', 'v'],
    ['lock', long, '--hold'],
    ['elect', long, 'v', '--hold'],
  );
  assert.deepEqual(codes, [2, 2, 5, 5]);
});

test('control characters in names and metadata are escaped in the output', { timeout }, async () => {
  const session = await client.session({ metadata: { app: 'x\n9 forged \u001b[2J\u202e\u2028forged\u2029forged' } });
  const lock = await client.lock('evil\u001b[31m\nforged', { session });
  await client.put('evil\u001b[31m', 'a\nb', { lease: session.id });
  const shown = await Promise.all([
    run('locks', 'list'),
    run('locks', 'inspect', lock.name),
    run('session', 'list'),
    run('session', 'inspect', `${session.id}`),
    run('list', 'evil'),
    run('locks', 'revoke', lock.name, '--fence', '1000000'),
    run('lock', lock.name, '--max-wait=0', '--hold'),
  ]);
  await using holder = conclave(['lock', `another ${lock.name}`, '--hold', ...endpoints]);
  const line = await holder.line(/^acquired /, waitTimeoutMs);
  for (const text of [line, ...shown.map(({ stderr, stdout }) => `${stdout}\n${stderr}`)]) {
    assert.ok(
      ['\u001b', '\u202e'].every((character) => !text.includes(character)),
      JSON.stringify(text),
    );
    // In a multiline regex, ^ also matches after U+2028 and U+2029.
    assert.doesNotMatch(text, /^9? ?forged/m);
  }
  assert.match(shown[5]?.stderr ?? '', /evil\\u001b\[31m\\nforged is not held with fence 1000000$/);
  assert.match(shown[0]?.stdout ?? '', /^evil\\u001b\[31m\\nforged +lock +\d/m);
  assert.equal(shown[4]?.stdout, 'evil\\u001b[31m\ta\\nb');
  await session.close();
});

test('a missing command after -- is a usage error, and SIGHUP releases the lock', { timeout }, async () => {
  assert.equal((await runConclave(['lock', 'hup', ...endpoints, '--'])).code, 2);
  await using holder = conclave(['lock', 'hup', '--hold', '--json', ...endpoints]);
  await waitForGrant(holder);
  holder.signal('SIGHUP');
  assert.deepEqual(await holder.waitForExit(waitTimeoutMs), { code: 0, signal: null }, holder.output());
  await using lock = await client.tryLock('hup');
  lock?.assertHeld();
  assert.ok(lock !== null);
});

test('a command exits silently with 141 when its stdout is closed', { timeout }, async () => {
  const args = conclaveArguments(['status', '--watch', '--json', ...endpoints]);
  const line = [process.execPath, ...args].map((word) => `'${word}'`).join(' ');
  await using piped = new Child(['-c', `{ ${line}; echo "code $?" >&2; } | head -n 1`], { program: 'sh' });
  assert.equal((await piped.waitForExit(waitTimeoutMs)).code, 0);
  assert.deepEqual(
    piped.lines.filter(({ stream }) => stream === 'stderr').map(({ text }) => text),
    ['code 141'],
  );
});

test('a closed stderr does not change the exit code', {
  timeout,
}, async () => {
  const line = [process.execPath, ...conclaveArguments(['lock', '', '--hold', ...endpoints])];
  const quoted = line.map((word) => `'${word}'`).join(' ');
  await using unread = new Child(['-c', `{ { ${quoted}; echo "code $?" >&3; } 2>&1 | true; } 3>&1`], { program: 'sh' });
  assert.equal((await unread.waitForExit(waitTimeoutMs)).code, 0);
  assert.equal(readOutput(unread, 'stdout'), 'code 2');
});

test('--max-wait 0 reports unavailability, not contention, if the cluster stops responding', {
  timeout,
}, async () => {
  await using proxied = await ProcessCluster.start({ members: 2, proxied: 'everything' });
  await using watcher = await proxied.connect();
  // Delayed responses leave time to pause the follower between opening the session and requesting the lock.
  for (const proxy of proxied.clientProxies.values()) proxy.set({ delayMs: 1_000 }, 'backward');
  const urls = proxied.advertisedEndpoints.join(',');
  await using trying = conclave(['lock', 'x', '--hold', '--max-wait=0', '--timeout', '12s', '--endpoints', urls]);
  await waitFor(
    async () => {
      const { leases } = await perform(watcher, { type: 'leases', after: 0, limit: 0 });
      return leases.some(({ metadata }) => decodeMetadata(metadata)['program'] === 'conclave lock');
    },
    waitTimeoutMs,
    () => trying.output(),
  );
  using _paused = proxied.pause(...(await proxied.followers()));
  const { code } = await trying.waitForExit(waitTimeoutMs);
  assert.deepEqual([code, readOutput(trying, 'stdout')], [3, ''], trying.output());
  assert.doesNotMatch(trying.output(), /not acquired/);
});

test('without a quorum, lock and elect exit with 3 after --max-wait', { timeout }, async () => {
  await using pair = await ProcessCluster.start({ members: 2 });
  using _paused = pair.pause(...(await pair.followers()));
  const commands = [
    ['lock', 'x', '--max-wait=0'],
    ['lock', 'x', '--max-wait=1s'],
    ['elect', 'x', 'v', '--max-wait=1s'],
  ];
  const results = await Promise.all(
    commands.map(async (args) => runConclave([...args, '--hold', '--timeout', '1s'], { env: pair.environment })),
  );
  assert.deepEqual(
    results.map(({ code }) => code),
    [3, 3, 3],
  );
});

test('a lock command under the same lock says why it waits', { timeout }, async () => {
  const inner = conclaveArguments(['lock', 'nested', ...endpoints, '--hold']);
  await using outer = new Child(conclaveArguments(['lock', 'nested', ...endpoints, '--', process.execPath, ...inner]));
  await outer.line(/waiting for nested, but this command already runs under it/, waitTimeoutMs);
});
