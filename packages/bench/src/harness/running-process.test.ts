import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { RunningProcess, runCommand } from './running-process.ts';

function start(context: TestContext, program: string): RunningProcess {
  const directory = mkdtempSync(join(tmpdir(), 'conclave-bench-test-'));
  const child = new RunningProcess(process.execPath, ['-e', program], join(directory, 'log'));
  context.after(async () => {
    await child.stop();
    rmSync(directory, { recursive: true });
  });
  return child;
}

test('a process reports its first line and runs until stopped', async (context) => {
  const child = start(context, "console.log('ready'); setInterval(() => {}, 1000)");
  assert.equal(await child.firstLine(), 'ready');
  assert.equal(child.hasExited, false);
  await child.stop();
  assert.equal(child.hasExited, true);
});

test('an early exit rejects with the end of the log', async (context) => {
  const child = start(context, "console.error('the port is in use'); process.exit(1)");
  await assert.rejects(child.firstLine(), /the port is in use/);
});

test('a failed command rejects with its stderr', async () => {
  assert.equal(await runCommand(process.execPath, ['-p', '1+1']), '2\n');
  await assert.rejects(
    runCommand(process.execPath, ['-e', "console.error('no such flag'); process.exit(3)"]),
    /no such flag/,
  );
});
