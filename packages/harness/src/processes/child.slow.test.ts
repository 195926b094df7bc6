import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Child } from './child.ts';
import { isRunning } from './family.ts';
import { programPath, requires } from './requires.ts';
import { temporaryDirectory } from './temporary-directory.ts';
import { waitFor } from './wait-for.ts';

const waitTimeoutMs = 20_000;
const stayAlive = 'setInterval(() => {}, 1000);';

function script(source: string): string[] {
  return ['--input-type=module', '--eval', source];
}

test('line() matches either stream, including lines printed before the call', async () => {
  await using child = new Child(script(`console.log('ready on 7401'); console.error('warned'); ${stayAlive}`));
  assert.equal(await child.line(/ready on \d+/, waitTimeoutMs), 'ready on 7401');
  assert.equal(await child.line(/warned/, waitTimeoutMs), 'warned');
  assert.equal(await child.line(/ready/, waitTimeoutMs), 'ready on 7401');
});

test('a bug that a member survives, or a crash under conclave dev, fails the test', async ({ mock }) => {
  // The runner must not take these lines for real ones.
  mock.method(console, 'error', () => {});
  const dispose = async (line: string): Promise<void> => {
    await using child = new Child(['-c', `echo '${line}'`], { program: 'sh' });
    await child.waitForExit(waitTimeoutMs);
  };
  await assert.rejects(dispose('{"msg":"a request failed because of a bug"}'), /a member has a bug: /);
  await assert.rejects(dispose('member 2 exited (exit code 1). To restart it:'), /a member has a bug: /);
  await dispose('member 2 exited (SIGKILL). To restart it:');
});

test('line() rejects with the output if the process exits or the timeout passes', async () => {
  await using exited = new Child(script(`console.log('so far'); console.error('bad disk'); process.exitCode = 3;`));
  await assert.rejects(
    exited.line(/ready/, waitTimeoutMs),
    /exited without printing \/ready\/ \(exit 3\)\n(.*\n)*.*! bad disk/,
  );
  assert.deepEqual(await exited.waitForExit(waitTimeoutMs), { code: 3, signal: null });
  await using silent = new Child(script(stayAlive));
  await assert.rejects(silent.line(/ready/, 50), /did not print \/ready\/ within 50 ms\n {2}\(no output\)/);
});

test('a missing program is reported with ENOENT as the cause', async () => {
  await using child = new Child([], { program: 'conclave-no-such-program' });
  await assert.rejects(child.line(/ready/, waitTimeoutMs), (error: Error) => /ENOENT/.test(String(error.cause)));
});

test('kill() kills the whole process group', async () => {
  const grandchild = `import { spawn } from 'node:child_process';
    console.log(spawn(process.execPath, ['--eval', '${stayAlive}']).pid); ${stayAlive}`;
  await using child = new Child(script(grandchild));
  const pid = Number(await child.line(/^\d+$/, waitTimeoutMs));
  assert.ok(isRunning(pid));
  assert.deepEqual(await child.kill(), { code: null, signal: 'SIGKILL' });
  await waitFor(
    () => !isRunning(pid),
    waitTimeoutMs,
    () => `${pid} is still running`,
  );
});

test('a paused process does nothing until it is resumed', { skip: requires('linux') }, async () => {
  await using child = new Child(script(`console.log('ready'); ${stayAlive}`));
  await child.line(/ready/, waitTimeoutMs);
  const state = (): string => /^State:\s+(\S)/m.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8'))?.[1] ?? '';
  child.pause();
  await waitFor(() => state() === 'T', waitTimeoutMs, state);
  child.resume();
  await waitFor(() => state() !== 'T', waitTimeoutMs, state);
});

test('children do not outlive a test process that is killed', async () => {
  const module = JSON.stringify(join(import.meta.dirname, 'child.ts'));
  const source = `const { Child } = await import(${module});
    console.log(new Child(['--eval', '${stayAlive}']).pid); ${stayAlive}`;
  await using parent = new Child([...process.execArgv, ...script(source)]);
  const pid = Number(await parent.line(/^\d+$/, waitTimeoutMs));
  assert.ok(isRunning(pid));
  process.kill(parent.pid, 'SIGKILL');
  await parent.waitForExit(waitTimeoutMs);
  await waitFor(
    () => !isRunning(pid),
    waitTimeoutMs,
    () => `${pid} is still running`,
  );
});

test('a temporary directory is removed when it is disposed', () => {
  let path: string;
  {
    using directory = temporaryDirectory();
    ({ path } = directory);
    assert.ok(existsSync(path));
  }
  assert.ok(!existsSync(path));
});

test('waitFor() describes the current state when it times out', async () => {
  await assert.rejects(
    waitFor(
      () => false,
      20,
      () => 'the leader was null',
    ),
    /condition not met within 20 ms: the leader was null/,
  );
});

test('requires() names missing programs and finds installed ones', () => {
  const path = process.env['PATH'];
  process.env['PATH'] = '';
  try {
    assert.equal(requires('strace', 'promtool'), 'this machine has no strace and no promtool');
  } finally {
    process.env['PATH'] = path;
  }
  assert.equal(requires('git'), programPath('git') === undefined ? 'this machine has no git' : false);
});
