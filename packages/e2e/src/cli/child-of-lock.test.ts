// How `conclave lock NAME -- COMMAND` starts, signals and kills its command.
import assert from 'node:assert/strict';
import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { Client } from '@conclave/client';
import { inspectLock } from '@conclave/client/admin';
import { inspectOnce } from '@conclave/client/jobs';
import { Child } from '@conclave/harness/processes/child';
import { conclave, conclaveArguments, readOutput, runConclave } from '@conclave/harness/processes/conclave-program';
import { isRunning } from '@conclave/harness/processes/family';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { type TemporaryDirectory, temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';

const timeout = 60_000;
/** Longer than the test timeout, so no test can pass by waiting for the session to expire. */
const longTtlMs = 120_000;

let directory: TemporaryDirectory;
let cluster: ProcessCluster;
let client: Client;
let endpoints: readonly string[] = [];

before(async () => {
  directory = temporaryDirectory();
  // One test runs its command as another user.
  chmodSync(directory.path, 0o755);
  cluster = await ProcessCluster.start({ members: 1 });
  client = await cluster.connect();
  endpoints = ['--endpoints', cluster.endpoints.join(',')];
});

after(async () => {
  await client?.close();
  await cluster?.[Symbol.asyncDispose]();
  directory?.[Symbol.dispose]();
});

function lock(name: string, options: readonly string[], script: string): Child {
  return conclave(['lock', name, ...options, ...endpoints, '--', 'sh', '-c', script]);
}

async function release(name: string, ...options: string[]): Promise<void> {
  const { code, stderr } = await runConclave(['locks', 'revoke', name, ...options, ...endpoints]);
  assert.equal(code, 0, stderr);
}

const exitsOnTerm = 'trap "echo TERM; sleep 0.2; echo cleaned; exit 0" TERM; echo pid $$; while :; do sleep 0.05; done';
const ignoresTerm = 'trap "" TERM; echo pid $$; while :; do echo beat; sleep 0.05; done';

async function readPid(child: Child): Promise<number> {
  return Number((await child.line(/^pid \d+$/, waitTimeoutMs)).slice('pid '.length));
}

/** Waits for state `T`. A shell that is stopped during vfork shows `D` instead, as it waits for its stopped child. */
async function waitUntilStopped(pid: number): Promise<void> {
  const state = (): string => readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.[0] ?? '';
  await waitFor(() => state() === 'T' || state() === 'D', waitTimeoutMs, state);
}

test('lock exits with 127 if the command is missing and 126 if it is not executable', {
  timeout,
}, async () => {
  const missing = await runConclave(['lock', 'typo', ...endpoints, '--', 'no-such-command']);
  assert.equal(missing.code, 127, missing.stderr);
  assert.match(missing.stderr, /^conclave lock: no-such-command: command not found$/m);
  assert.equal((await runConclave(['lock', 'typo', ...endpoints, '--', '/'])).code, 126);
});

test("a revocation gives the command its grace period and prints the operator's reason", { timeout }, async () => {
  await using holder = lock('taken', ['--ttl', `${longTtlMs}ms`, '--kill-after', '10s'], exitsOnTerm);
  await readPid(holder);
  await release('taken', '--reason', 'ticket 4711');
  assert.equal((await holder.waitForExit(waitTimeoutMs)).code, 6, holder.output());
  assert.match(readOutput(holder, 'stdout'), /^TERM\ncleaned$/m);
  assert.match(readOutput(holder, 'stderr'), /taken: lost: .*ticket 4711; .*SIGTERM, then SIGKILL in (9(\.\d+)?|10)s/);
});

test('a revoked session gives the command its grace period, followed by SIGKILL', { timeout }, async () => {
  await using holder = lock('session', ['--ttl', `${longTtlMs}ms`, '--kill-after', '300ms'], ignoresTerm);
  await readPid(holder);
  const [hold] = (await inspectLock(client, 'session')).holders;
  const { code } = await runConclave(['session', 'revoke', `${hold?.session}`, ...endpoints]);
  assert.equal(code, 0);
  assert.equal((await holder.waitForExit(waitTimeoutMs)).code, 6, holder.output());
  assert.match(readOutput(holder, 'stderr'), /has ended: revoked; sending SIGTERM, then SIGKILL in (2\d\d|300)ms/);
});

test('release --now kills the command without a grace period', { timeout }, async () => {
  await using holder = lock('now', ['--ttl', `${longTtlMs}ms`, '--kill-after', '10s'], exitsOnTerm);
  await readPid(holder);
  await release('now', '--now');
  assert.equal((await holder.waitForExit(waitTimeoutMs)).code, 6, holder.output());
  assert.doesNotMatch(readOutput(holder, 'stdout'), /TERM/);
  assert.match(readOutput(holder, 'stderr'), /another client may already hold it; sending SIGKILL$/m);
});

test('--kill-after above half the TTL is rejected, because it could stop a healthy holder', {
  timeout,
}, async () => {
  const args = ['lock', 'x', '--ttl', '2s', '--kill-after', '1001ms', ...endpoints, '--', 'true'];
  const { code, stderr } = await runConclave(args);
  assert.equal(code, 2);
  assert.match(stderr, /--kill-after must be at most 1s \(half the TTL\), got 1s1ms/);
});

test('if the command cannot be signaled, lock warns and keeps the lock while the command runs', {
  timeout,
  skip: requires('root', 'setpriv'),
}, async () => {
  const gate = join(directory.path, 'gate');
  const withoutCapKill = ['--bounding-set', '-kill', '--inh-caps', '-kill', process.execPath];
  const args = ['lock', 'foreign', '--ttl', `${longTtlMs}ms`, '--kill-after', '100ms', ...endpoints, '--'];
  const script = `echo pid $$; until test -e ${gate}; do sleep 0.05; done; echo over`;
  const asOtherUser = ['setpriv', '--reuid', '65534', '--clear-groups', 'sh', '-c', script];
  await using holder = new Child([...withoutCapKill, ...conclaveArguments([...args, ...asOtherUser])], {
    program: 'setpriv',
  });
  await readPid(holder);
  holder.signal('SIGTERM');
  await holder.line(/cannot send SIGTERM to a command owned by another user \(EPERM\)$/, waitTimeoutMs);
  assert.equal(await client.tryLock('foreign'), null, 'it is held');
  await release('foreign');
  await holder.line(/cannot send SIGKILL .* only the fence protects against late writes$/, waitTimeoutMs);
  writeFileSync(gate, '');
  assert.equal((await holder.waitForExit(waitTimeoutMs)).code, 6, holder.output());
  assert.match(readOutput(holder, 'stdout'), /^over$/m);
});

test('killing the lock process also kills the command and its children', { timeout }, async () => {
  const child = 'trap \\"echo ignored\\" TERM; echo pid \\$\\$; while :; do sleep 0.05; done';
  const script = `trap : TERM; sh -c "${child}" & wait; wait`;
  await using holder = lock('killed', ['--ttl', `${longTtlMs}ms`], script);
  const pid = await readPid(holder);
  // The command can start before the watchdog knows of it. A signal is forwarded only after that.
  holder.signal('SIGTERM');
  await holder.line(/^ignored$/, waitTimeoutMs);
  await holder.kill();
  await waitFor(
    () => !isRunning(pid),
    waitTimeoutMs,
    () => `${pid} is still running`,
  );
});

/** Each starts a job in the background, further from the script than the one before. */
const escapes = {
  'its own process group': 'timeout 60',
  'its own session': 'setsid',
  'its own session and an empty environment': 'env -i setsid',
  'its own session and no parent': 'setsid -f',
};

for (const [index, [place, prefix]] of Object.entries(escapes).entries()) {
  for (const end of ['a revocation', 'an interruption', 'SIGKILL'] as const) {
    test(`a job with ${place} does not outlive ${end}`, { timeout, skip: requires('linux') }, async () => {
      const job = `${prefix} sh -c 'trap "" QUIT; trap "echo job got HUP" HUP; echo pid $$; while :; do sleep 0.05; done'`;
      const script = `trap : HUP; ${job} & while :; do sleep 0.05; done`;
      const name = `escape ${index}, ${end}`;
      await using holder = lock(name, ['--ttl', `${longTtlMs}ms`, '--kill-after', '100ms'], script);
      const pid = await readPid(holder);
      // The watchdog knows of the command once a signal is forwarded.
      holder.signal('SIGHUP');
      await holder.line(/^job got HUP$/, waitTimeoutMs);
      if (end === 'a revocation') await release(name, '--now');
      else holder.signal(end === 'an interruption' ? 'SIGQUIT' : end);
      await waitFor(
        () => !isRunning(pid),
        waitTimeoutMs,
        () => `${pid} is still running`,
      );
    });
  }
}

for (const [command, prefix, ...options] of [
  ['lock', ''],
  ['lock', 'setsid -f'],
  ['lock', '', '--foreground'],
  ['once', 'env -i timeout 60'],
] as const) {
  const name = [command, ...options, prefix].join(' ').trim();
  test(`${name}: the lock is held until the last process has ended`, { timeout, skip: requires('linux') }, async () => {
    const gate = join(directory.path, `gate of ${name}`);
    const script = `${prefix} sh -c 'until test -e "$0"; do sleep 0.05; done; echo finished' "${gate}" &`;
    await using holder = conclave([command, 'last', ...options, ...endpoints, '--', 'sh', '-c', script]);
    await holder.line(/: last: the command has exited; waiting for .*sh \(PID \d+\).* left running$/, waitTimeoutMs);
    assert.equal(await client.tryLock(command === 'once' ? 'jobs/once/last' : 'last'), null, 'it is held');
    writeFileSync(gate, '');
    assert.equal((await holder.waitForExit(waitTimeoutMs)).code, 0, holder.output());
    assert.equal(readOutput(holder, 'stdout'), 'finished');
  });
}

for (const prefix of ['', 'setsid']) {
  test(`the lock is held for a chain of short processes, each started by "${prefix} sh &"`, {
    timeout,
    skip: requires('linux'),
  }, async () => {
    const [chain, done] = [join(directory.path, `chain${prefix}`), join(directory.path, `done${prefix}`)];
    writeFileSync(chain, `if [ $1 -gt 0 ]; then ${prefix} sh "$0" $(($1 - 1)) & else : > "${done}"; fi`);
    await using holder = lock('chain', [], `exec sh "${chain}" 1000 > /dev/null 2>&1`);
    assert.equal((await holder.waitForExit(waitTimeoutMs)).code, 0, holder.output());
    assert.equal(existsSync(done), true);
  });
}

for (const [command, end, code] of [
  ['lock', 'SIGTERM', 143],
  ['lock', 'SIGINT', 130],
  ['lock', 'a revocation', 6],
  ['once', 'SIGTERM', 143],
] as const) {
  test(`${command}: work that ${end} cuts short after the script has succeeded is no success`, {
    timeout,
  }, async () => {
    const name = `cut-${code}`;
    const flags = ['--ttl', `${longTtlMs}ms`, '--kill-after', '100ms', ...endpoints];
    await using holder = conclave([command, name, ...flags, '--', 'sh', '-c', 'sleep 600 & echo pid $!']);
    const pid = await readPid(holder);
    await holder.line(/waiting for sleep/, waitTimeoutMs);
    if (end === 'a revocation') await release(name);
    else holder.signal(end);
    assert.equal((await holder.waitForExit(waitTimeoutMs)).code, code, holder.output());
    assert.equal(isRunning(pid), false);
    if (command === 'once') assert.equal((await inspectOnce(client, name))?.state, 'running');
  });
}

test('a command under two locks gets each signal once', { timeout, skip: requires('linux') }, async () => {
  const script = 'trap "echo got HUP" HUP; trap "exit 50" TERM; echo pid $$; while :; do sleep 0.01; done';
  const inner = conclaveArguments(['lock', 'inner', ...endpoints, '--', 'sh', '-c', script]);
  await using holder = conclave(['lock', 'outer', ...endpoints, '--', process.execPath, ...inner]);
  await readPid(holder);
  holder.signal('SIGHUP');
  await holder.line(/^got HUP$/, waitTimeoutMs);
  holder.signal('SIGTERM');
  assert.equal((await holder.waitForExit(waitTimeoutMs)).code, 50, holder.output());
  assert.equal(readOutput(holder, 'stdout').match(/got HUP/g)?.length, 1);
});

test('SIGQUIT and SIGHUP are forwarded to the command', { timeout }, async () => {
  for (const [index, name] of (['QUIT', 'HUP'] as const).entries()) {
    const script = `trap "exit ${50 + index}" ${name}; echo pid $$; while :; do sleep 0.05; done`;
    await using holder = lock(name, [], script);
    await readPid(holder);
    holder.signal(`SIG${name}`);
    assert.equal((await holder.waitForExit(waitTimeoutMs)).code, 50 + index, holder.output());
  }
});

test('Ctrl-Z suspends the command too, and it resumes only if the lock is still held', {
  timeout,
  skip: requires('linux'),
}, async () => {
  await using holder = lock('stopped', ['--ttl', '3s'], ignoresTerm);
  const pid = await readPid(holder);
  const beats = (): number => holder.lines.filter(({ text }) => text === 'beat').length;
  holder.signal('SIGTSTP');
  await Promise.all([waitUntilStopped(pid), waitUntilStopped(holder.pid)]);
  const earlier = beats();
  holder.resume();
  await waitFor(
    () => beats() > earlier + 1,
    waitTimeoutMs,
    () => holder.output(),
  );
  holder.signal('SIGTSTP');
  await Promise.all([waitUntilStopped(pid), waitUntilStopped(holder.pid)]);
  await using next = await client.lock('stopped');
  const late = beats();
  holder.resume();
  assert.equal((await holder.waitForExit(waitTimeoutMs)).code, 6, holder.output());
  assert.equal(beats(), late, 'the command ran after the lock was lost');
  next.assertHeld();
});

test('the command can use the terminal only with --foreground', {
  timeout,
  skip: requires('script'),
}, async () => {
  const inTerminal = async (...options: string[]): Promise<string> => {
    const args = ['lock', 'terminal', ...options, ...endpoints, '--', 'sh', '-c', 'echo reached >/dev/tty'];
    const line = [process.execPath, ...conclaveArguments(args)].map((word) => `'${word}'`).join(' ');
    await using terminal = new Child(['-qec', line, '/dev/null'], { program: 'script' });
    await terminal.waitForExit(waitTimeoutMs);
    return terminal.output();
  };
  assert.match(await inTerminal('--foreground'), /reached/);
  assert.doesNotMatch(await inTerminal(), /reached/);
});
