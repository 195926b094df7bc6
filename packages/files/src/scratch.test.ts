import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, beforeEach, type TestContext, test } from 'node:test';
import { createScratchFolder } from './scratch.ts';

const base = mkdtempSync(join(tmpdir(), 'conclave-test-'));
after(() => rmSync(base, { recursive: true }));
beforeEach(() => {
  process.env['TMPDIR'] = mkdtempSync(join(base, 'tmp-'));
});

/** Starts a process that keeps a file in a scratch folder. Returns the process and the file. */
async function startOwner(context: TestContext): Promise<[ChildProcess, string]> {
  const program = `
    import { createScratchFolder } from ${JSON.stringify(new URL('./scratch.ts', import.meta.url).href)};
    globalThis.scratch = await createScratchFolder();
    const file = scratch.path + '/secret';
    fs.writeFileSync(file, 'secret');
    process.on('message', () => {});
    process.send(file);`;
  const child = spawn(process.execPath, ['--eval', program], { stdio: ['ignore', 1, 2, 'ipc'] });
  context.after(() => child.kill('SIGKILL'));
  const [file] = (await once(child, 'message')) as [string];
  return [child, file];
}

async function useScratch(): Promise<void> {
  await using _scratch = await createScratchFolder();
}

test('a scratch folder is private and empty, and leaves nothing behind', async () => {
  {
    await using scratch = await createScratchFolder();
    assert.deepEqual([readdirSync(scratch.path), statSync(dirname(scratch.path)).mode & 0o777], [[], 0o700]);
  }
  assert.deepEqual(readdirSync(tmpdir()), []);
});

test('the folder of a killed process is removed, and that of a running or stopped one stays', async (context) => {
  await using own = await createScratchFolder();
  const [[killed, lost], [stopped, paused]] = await Promise.all([startOwner(context), startOwner(context)]);
  stopped.kill('SIGSTOP');
  killed.kill('SIGKILL');
  await once(killed, 'exit');
  await Promise.all([useScratch(), useScratch()]);
  // Looking at its own folder must not have cost this process its lock.
  const [, running] = await startOwner(context);
  assert.deepEqual([lost, paused, running, own.path].map(existsSync), [false, true, true, true]);
});

test('a folder whose removal was interrupted is removed', async () => {
  mkdirSync(join(tmpdir(), `conclave-scratch-${'0'.repeat(16)}/data`), { recursive: true });
  await useScratch();
  assert.deepEqual(readdirSync(tmpdir()), []);
});

test("a link, another name and another user's folder stay as they are", async () => {
  const [other, foreign] = [join(tmpdir(), 'conclave-scratch-mine'), `conclave-scratch-${'1'.repeat(16)}`];
  mkdirSync(join(other, 'data'), { recursive: true });
  symlinkSync(other, join(tmpdir(), `conclave-scratch-${'0'.repeat(16)}`));
  writeFileSync(join(tmpdir(), `conclave-scratch-${'2'.repeat(16)}`), '');
  if (process.geteuid?.() === 0) {
    mkdirSync(join(tmpdir(), foreign, 'data'), { recursive: true });
    chownSync(join(tmpdir(), foreign), 65_534, 65_534);
  }
  const before = readdirSync(tmpdir(), { recursive: true });
  await useScratch();
  assert.deepEqual(readdirSync(tmpdir(), { recursive: true }), before);
});
