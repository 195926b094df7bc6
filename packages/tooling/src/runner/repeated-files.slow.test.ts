// The runner retries a file that timed out once, alone. Each test here starts the runner in its own small workspace.
import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { Child } from '@conclave/harness/processes/child';
import { readOutput } from '@conclave/harness/processes/conclave-program';
import { scriptArguments } from '@conclave/harness/processes/script';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';

const tooling = join(import.meta.dirname, '../..');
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
 * retried, `timeOutIf(condition, what)` fails as a timeout does, and `test`, `assert` and `spawn` are imported.
 */
async function runFiles(files: Readonly<Record<string, string>>, { isSoak = false } = {}): Promise<Run> {
  using workspace = temporaryDirectory();
  const log = join(workspace.path, 'loaded');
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
import { appendFileSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
appendFileSync(${JSON.stringify(log)}, ${JSON.stringify(`${path}\n`)});
const isFirst = readFileSync(${JSON.stringify(log)}, 'utf8').split(${JSON.stringify(path)}).length === 2;
const timeOutIf = (isLate, what) => assert.ok(!isLate, what + ' timed out')
${body}
`,
    );
  }
  // node:test does not start a run inside a test process.
  await using runner = new Child(scriptArguments(join(workspace.path, 'packages/tooling/bin/run-tests.mjs')), {
    env: { NODE_TEST_CONTEXT: undefined, CONCLAVE_TEST_REQUIRE: undefined, CONCLAVE_TEST_SOAK: isSoak ? '1' : '' },
    cwd: workspace.path,
  });
  const { code } = await runner.waitForExit(runTimeoutMs);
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
test('by chance', () => timeOutIf(isFirst, 'the first failure'));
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

test('a flaky test fails a soak run, and therefore a release', { timeout }, async () => {
  const files = { [`${separate}/a.test.ts`]: `test('by chance', () => timeOutIf(isFirst, 'it'));` };
  const { code, lines } = await runFiles(files, { isSoak: true });
  assert.equal(lines.at(-2), 'FLAKY: packages/cli/src/a.test.ts, by chance');
  assert.equal(code, 1);
});

test('a broken promise fails the run even if it would not occur again', { timeout }, async () => {
  const processes = join(tooling, '../harness/src/processes');
  const thirdParty = `import { requires } from '${processes}/requires.ts';\nconst skip = requires('npm');`;
  const files = {
    [`${separate}/history.test.ts`]: `${thirdParty}
import { assertHistory } from '${processes}/../history/checkers.ts';
const call = { client: 'a', key: 'k', status: 'ok' };
test('loses a write', { skip }, () => isFirst && assertHistory([
  { ...call, op: 'put', in: { value: 'v' }, out: { rev: 2 }, call_ns: 1, return_ns: 2 },
  { ...call, op: 'get', in: {}, out: { value: null, rev: 2 }, call_ns: 3, return_ns: 4 },
]));
test('is also late', () => timeOutIf(isFirst, 'it'));`,
    [`${separate}/exit.test.ts`]: `
import { Child } from '${processes}/child.ts';
test('waits for a member that has crashed', async () => {
  if (isFirst) await new Child(['-c', 'echo fatal', 'server'], { program: 'sh' }).line(/ready/, 60_000).catch(() => {});
  timeOutIf(isFirst, 'it');
});`,
    [`${separate}/assertion.test.ts`]: `test('reads a wrong value', () => assert.equal(isFirst, false));`,
    [`${separate}/program.test.ts`]: `${thirdParty}\ntest('is let down', { skip }, () => assert.equal(isFirst, false));`,
  };
  const { code, lines, loaded } = await runFiles(files);
  assert.match(lines.join('\n'), /history\.test\.ts: loses a write\n.*HistoryViolation/);
  assert.ok(lines.includes('A member has failed: fatal'), lines.join('\n'));
  assert.deepEqual(loaded.slice(4), [`${separate}/program.test.ts`]);
  assert.equal(lines.at(-1), '1 passed, 4 failed, 0 skipped');
  assert.equal(code, 1);
});

test('a file that fails twice fails the run, and both failures are printed but only one is counted', {
  timeout,
}, async () => {
  const { code, lines } = await runFiles({
    [`${separate}/a.test.ts`]: `
test('one', () => timeOutIf(isFirst, 'the first failure'));
test('two', () => timeOutIf(!isFirst, 'the second failure'));`,
  });
  assert.match(lines.join('\n'), /a\.test\.ts: one\n.*the first failure[^]*a\.test\.ts: two\n.*the second failure/);
  assert.equal(lines.at(-1), '1 passed, 1 failed, 0 skipped');
  assert.doesNotMatch(lines.join('\n'), /FLAKY/);
  assert.equal(code, 1);
});

test('a test that fails and is skipped on retry still counts as failed', { timeout }, async () => {
  const { code, lines } = await runFiles({
    [`${separate}/a.test.ts`]: `
test('gone', { skip: !isFirst }, () => timeOutIf(true, 'the first failure'));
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
  assert.equal(process.argv[1], import.meta.filename, 'it is bundled, and timed out');
});`,
  });
  assert.match(lines.join('\n'), /it is bundled[^]*\/cli\/src\/a\.test\.ts:11:/);
  assert.equal(lines.at(-1), '1 passed, 0 failed, 0 skipped');
  assert.equal(code, 0);
});

test('a file that shared its process is retried alone', { timeout }, async () => {
  const { code, lines, loaded } = await runFiles({
    [`${shared}/a.test.ts`]: `globalThis.disturbed = true;\ntest('disturbs', () => {});`,
    [`${shared}/b.test.ts`]: `test('is disturbed', () => timeOutIf(globalThis.disturbed, 'it'));`,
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

test('a leaked process fails the file that started it', { timeout }, async () => {
  const { code, lines } = await runFiles({
    [`${separate}/a.test.ts`]: `
test('leaves a process', () => {
  if (isFirst) spawn('sleep', ['600'], { detached: true, stdio: 'ignore' }).unref();
});`,
    [`${separate}/b.test.ts`]: `test('other', () => {});`,
  });
  assert.match(lines.join('\n'), /^FAIL packages\/cli\/src\/a\.test\.ts\n {5}left running .*\n {5}\d+ sleep 600$/m);
  assert.equal(lines.at(-1), '2 passed, 1 failed, 0 skipped');
  assert.equal(code, 1);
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
  const body = `test('broken', () => timeOutIf(true, 'broken'));`;
  const { code, lines, loaded } = await runFiles(Object.fromEntries(names.map((name) => [name, body])));
  assert.match(lines.join('\n'), /^25 files failed\. None is repeated, because that is more than 24\.$/m);
  assert.equal(lines.at(-1), '0 passed, 25 failed, 0 skipped');
  assert.equal(loaded.length, 25);
  assert.equal(code, 1);
});
