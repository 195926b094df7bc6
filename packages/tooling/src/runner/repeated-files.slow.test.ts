// The runner retries a failed file once, alone. Each test here starts the runner in its own small workspace.
import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { Child } from '@conclave/testkit/processes/child';
import { readOutput } from '@conclave/testkit/processes/conclave-program';
import { temporaryDirectory } from '@conclave/testkit/processes/temporary-directory';

const tooling = join(import.meta.dirname, '../..');
const nodeFlags = process.execArgv.filter((flag) => !flag.startsWith('--test'));
const runTimeoutMs = 90_000;
const timeout = 120_000;

/** `core` shares test processes, `cli` does not. */
const shared = 'packages/core/src';
const separate = 'packages/cli/src';

interface Run {
  readonly code: number | null;
  readonly lines: readonly string[];
  /** Name of each test file, once for each time that it was loaded. */
  readonly loaded: readonly string[];
}

/**
 * Runs test files that are given as the bodies of their modules. In a body, `isFirst` is true until the file is
 * retried, `failurePrinted()` resolves when the runner has printed a failure, and `test`, `assert` and `spawn` are
 * imported.
 */
async function runFiles(files: Readonly<Record<string, string>>): Promise<Run> {
  using workspace = temporaryDirectory();
  const log = join(workspace.path, 'loaded');
  const failure = join(workspace.path, 'failure');
  cpSync(join(tooling, 'bin'), join(workspace.path, 'packages/tooling/bin'), { recursive: true });
  symlinkSync(join(tooling, 'node_modules'), join(workspace.path, 'packages/tooling/node_modules'));
  writeFileSync(join(workspace.path, 'package.json'), '{ "type": "module" }');
  symlinkSync(join(tooling, '../../node_modules'), join(workspace.path, 'node_modules'));
  for (const [path, body] of Object.entries(files)) {
    const file = join(workspace.path, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(
      file,
      `import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
appendFileSync(${JSON.stringify(log)}, ${JSON.stringify(`${path}\n`)});
const isFirst = readFileSync(${JSON.stringify(log)}, 'utf8').split(${JSON.stringify(path)}).length === 2;
const failurePrinted = async () => { while (!existsSync(${JSON.stringify(failure)})) await delay(10); };
${body}
`,
    );
  }
  // node:test does not start a run inside a test process.
  await using runner = new Child([...nodeFlags, join(workspace.path, 'packages/tooling/bin/run-tests.mjs')], {
    env: { NODE_TEST_CONTEXT: undefined, CONCLAVE_TEST_REQUIRE: undefined },
    cwd: workspace.path,
  });
  const printedFailure = runner.line(/^FAIL /, runTimeoutMs).then(
    () => writeFileSync(failure, ''),
    () => {},
  );
  const { code } = await runner.waitForExit(runTimeoutMs);
  await printedFailure;
  return {
    code,
    lines: readOutput(runner, 'stdout').split('\n'),
    loaded: existsSync(log) ? readFileSync(log, 'utf8').trim().split('\n') : [],
  };
}

test('a test that fails once and passes on retry is listed as flaky before the totals', {
  timeout,
}, async () => {
  const { code, lines, loaded } = await runFiles({
    [`${separate}/a.test.ts`]: `
test('by chance', () => assert.equal(isFirst, false, 'the first failure'));
test('steady', () => {});
test('left out', { skip: 'a reason' }, () => {});`,
    [`${separate}/b.test.ts`]: `test('other', () => {});`,
  });
  assert.match(lines.join('\n'), /^FAIL packages\/cli\/src\/a\.test\.ts: by chance\n.*the first failure/m);
  assert.deepEqual(lines.slice(-2), ['FLAKY: packages/cli/src/a.test.ts, by chance', '3 passed, 0 failed, 1 skipped']);
  assert.equal(lines.filter((line) => line.startsWith('SKIP')).length, 1);
  assert.deepEqual(loaded.slice(2), [`${separate}/a.test.ts`]);
  assert.equal(code, 0);
});

test('a file that fails twice fails the run, and both failures are printed but only one is counted', {
  timeout,
}, async () => {
  const { code, lines } = await runFiles({
    [`${separate}/a.test.ts`]: `
test('one', () => assert.equal(isFirst, false, 'the first failure'));
test('two', () => assert.equal(isFirst, true, 'the second failure'));`,
  });
  assert.match(lines.join('\n'), /a\.test\.ts: one\n.*the first failure[^]*a\.test\.ts: two\n.*the second failure/);
  assert.equal(lines.at(-1), '1 passed, 1 failed, 0 skipped');
  assert.doesNotMatch(lines.join('\n'), /FLAKY/);
  assert.equal(code, 1);
});

test('a test that fails and is skipped on retry still counts as failed', { timeout }, async () => {
  const { code, lines } = await runFiles({
    [`${separate}/a.test.ts`]: `
test('gone', { skip: !isFirst }, () => assert.fail('the first failure'));
test('other', () => {});`,
  });
  assert.match(
    lines.join('\n'),
    /a\.test\.ts: gone\n {5}failed, and was skipped or missing when its file was repeated/,
  );
  assert.equal(lines.at(-1), '1 passed, 1 failed, 1 skipped');
  assert.equal(code, 1);
});

test('a bundled test knows its source file, its failure points there, and it is retried from source', {
  timeout,
}, async () => {
  const { code, lines } = await runFiles({
    [`${separate}/a.test.ts`]: `
test('location', () => {
  assert.match(import.meta.filename, /src.a.test.ts$/);
  assert.equal(process.argv[1], import.meta.filename, 'it is bundled');
});`,
  });
  assert.match(lines.join('\n'), /it is bundled[^]*\/cli\/src\/a\.test\.ts:12:/);
  assert.equal(lines.at(-1), '1 passed, 0 failed, 0 skipped');
  assert.equal(code, 0);
});

test('a file that shared its process is retried alone', { timeout }, async () => {
  const { code, lines, loaded } = await runFiles({
    [`${shared}/a.test.ts`]: `globalThis.disturbed = true;\ntest('disturbs', () => {});`,
    [`${shared}/b.test.ts`]: `test('is disturbed', () => assert.equal(globalThis.disturbed, undefined));`,
  });
  assert.deepEqual(lines.slice(-2), [
    'FLAKY: packages/core/src/b.test.ts, is disturbed',
    '2 passed, 0 failed, 0 skipped',
  ]);
  assert.deepEqual(
    loaded,
    ['a', 'b', 'b'].map((name) => `${shared}/${name}.test.ts`),
  );
  assert.equal(code, 0);
});

test('after a crash, all files in the process are retried, even if a test had already failed', {
  timeout,
}, async () => {
  const { code, lines, loaded } = await runFiles({
    [`${shared}/a.test.ts`]: `test('fails', () => assert.equal(isFirst, false, 'the first failure'));`,
    [`${shared}/b.test.ts`]: `
test('crashes', async () => {
  await failurePrinted();
  if (isFirst) process.kill(process.pid, 'SIGKILL');
});`,
    [`${shared}/c.test.ts`]: `test('is late', () => {});`,
  });
  assert.match(lines.join('\n'), /^ {5}the test process was killed by SIGKILL$/m);
  assert.deepEqual(lines.slice(-3), [
    'FLAKY: packages/core/src/a.test.ts, fails',
    'FLAKY: packages/core/src/b.test.ts (or 2 others in its process), test process',
    '3 passed, 0 failed, 0 skipped',
  ]);
  assert.deepEqual(
    loaded.slice(-3),
    ['a', 'b', 'c'].map((name) => `${shared}/${name}.test.ts`),
  );
  assert.equal(code, 0);
});

test('a leaked process fails the file that started it', { timeout }, async () => {
  const { code, lines } = await runFiles({
    [`${separate}/a.test.ts`]: `
test('leaves a process', () => {
  if (isFirst) spawn('sleep', ['600'], { detached: true, stdio: 'ignore' }).unref();
});`,
    [`${separate}/b.test.ts`]: `test('other', () => {});`,
  });
  assert.match(lines.join('\n'), /^FAIL packages\/cli\/src\/a\.test\.ts\n {5}left running .*\n {5}\d+ sleep 600$/m);
  assert.deepEqual(lines.slice(-2), [
    'FLAKY: packages/cli/src/a.test.ts, test process',
    '2 passed, 0 failed, 0 skipped',
  ]);
  assert.equal(code, 0);
});

test('a Node.js warning fails its file, but mock timers cause none', { timeout }, async () => {
  const { code, lines } = await runFiles({
    [`${separate}/a.test.ts`]: `test('warns', () => process.emitWarning('on purpose'));`,
    [`${separate}/b.test.ts`]: `test('mocks timers', (context) => context.mock.timers.enable());`,
  });
  assert.match(lines.join('\n'), /^FAIL packages\/cli\/src\/a\.test\.ts\n {5}\(node:\d+\) Warning: on purpose$/m);
  assert.equal(lines.at(-1), '2 passed, 1 failed, 0 skipped');
  assert.equal(code, 1);
});

test('no file is retried if too many fail', { timeout }, async () => {
  const names = Array.from({ length: 25 }, (_, nth) => `${shared}/${nth}.test.ts`);
  const body = `test('broken', () => assert.fail('broken'));`;
  const { code, lines, loaded } = await runFiles(Object.fromEntries(names.map((name) => [name, body])));
  assert.match(lines.join('\n'), /^25 files failed\. None is repeated, because that is more than 24\.$/m);
  assert.equal(lines.at(-1), '0 passed, 25 failed, 0 skipped');
  assert.equal(loaded.length, 25);
  assert.equal(code, 1);
});
