// The runner must collect all results and run all hooks of a file whose event loop never empties.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Child } from '@conclave/harness/processes/child';
import { readOutput } from '@conclave/harness/processes/conclave-program';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';

const bin = join(import.meta.dirname, '../../bin');
const count = 300;
const timeout = 60_000;
const nodeFlags = process.execArgv.filter((flag) => !flag.startsWith('--test'));

/** Writes a test file that never exits by itself. Its results are three times the size of a pipe buffer. */
function writeEndlessFile(folder: string, setup = ''): string {
  const file = join(folder, 'endless.test.mts');
  writeFileSync(
    file,
    `import { after, test } from 'node:test';
    import { setTimeout as sleep } from 'node:timers/promises';
    setInterval(() => {}, 1_000);
    ${setup}
    for (let nth = 0; nth < ${count}; nth++) test('number ' + nth, () => {});`,
  );
  return file;
}

test('all results of a file reach a slow reader', {
  timeout,
  skip: requires('linux'),
}, () => {
  using folder = temporaryDirectory();
  const command = [
    process.execPath,
    ...nodeFlags,
    '--import',
    join(bin, 'runner/end-of-file.mjs'),
    writeEndlessFile(folder.path),
  ];
  // The reader simulates a busy runner: it starts after the pipe has filled up.
  const written = execFileSync('sh', ['-c', '"$@" | { sleep 2; cat; }', 'sh', ...command], {
    env: { ...process.env, NODE_TEST_CONTEXT: 'child-v8' },
    encoding: 'latin1',
    timeout: timeout / 2,
  });
  assert.equal(written.match(/test:pass/g)?.length, count);
});

test('a test process exits only after its hooks have finished', { timeout }, async () => {
  using folder = temporaryDirectory();
  const file = writeEndlessFile(folder.path, "after(async () => { await sleep(300); console.log('cleaned up'); });");
  // node:test does not start a run inside a test process.
  await using child = new Child([...nodeFlags, join(bin, 'run-tests.mjs'), file], {
    env: { NODE_TEST_CONTEXT: undefined },
  });
  const { code } = await child.waitForExit(timeout / 2);
  assert.equal(code, 0, child.output());
  assert.match(readOutput(child, 'stdout'), /cleaned up/);
  assert.match(readOutput(child, 'stdout'), new RegExp(`^${count} passed, 0 failed, 0 skipped$`, 'm'));
});
