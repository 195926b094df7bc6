import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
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
import { createScratchFolder, rethrowScratchError } from './scratch.ts';

const base = mkdtempSync(join(tmpdir(), 'conclave-test-'));
after(() => rmSync(base, { recursive: true }));
let parent: string;
beforeEach(() => {
  process.env['TMPDIR'] = parent = mkdtempSync(join(base, 'tmp-'));
});

const newFolder = (): string => join(parent, `conclave-scratch-${randomUUID()}`);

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
  assert.deepEqual(readdirSync(parent), []);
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
  mkdirSync(join(newFolder(), 'data'), { recursive: true });
  await useScratch();
  assert.deepEqual(readdirSync(parent), []);
});

test("a link, another name and another user's folder stay as they are", async () => {
  const [other, foreign] = [join(parent, 'conclave-scratch-mine'), newFolder()];
  mkdirSync(join(other, 'data'), { recursive: true });
  symlinkSync(other, newFolder());
  writeFileSync(newFolder(), '');
  if (process.geteuid?.() === 0) {
    mkdirSync(join(foreign, 'data'), { recursive: true });
    chownSync(foreign, 65_534, 65_534);
  }
  const before = readdirSync(parent, { recursive: true });
  await useScratch();
  assert.deepEqual(readdirSync(parent, { recursive: true }), before);
});

test('an error names the temporary directory, and the variable that sets it', async () => {
  writeFileSync(join(parent, 'file'), '');
  for (const name of ['missing', 'file']) {
    process.env['TMPDIR'] = join(parent, name);
    await assert.rejects(useScratch(), new RegExp(`/${name}: set TMPDIR to another folder \\(ENO`));
  }
  for (const code of ['ENOSPC', 'no-space']) {
    const error = new Error('cannot write', { cause: Object.assign(new Error('full'), { code }) });
    assert.throws(() => rethrowScratchError(error, 'two copies'), /\/file is full: set TMPDIR .* two copies/);
  }
  assert.throws(() => rethrowScratchError(new Error('other'), 'two copies'), { message: 'other' });
});
