// The runner retries a file that timed out once, alone. Each test here starts the runner in its own small workspace.
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readOutput } from '@conclave/harness/processes/conclave-program';
import { NestedWorkspace } from './nested-workspace.ts';

const processes = join(import.meta.dirname, '../../../harness/src/processes');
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
async function runFiles(
  files: Readonly<Record<string, string>>,
  { isSoak = false, isStrict = false } = {},
): Promise<Run> {
  using workspace = new NestedWorkspace();
  const log = join(workspace.path, 'loaded');
  for (const [path, body] of Object.entries(files)) {
    workspace.write({
      [path]: `import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { appendFileSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
appendFileSync(${JSON.stringify(log)}, ${JSON.stringify(`${path}\n`)});
const isFirst = readFileSync(${JSON.stringify(log)}, 'utf8').split(${JSON.stringify(path)}).length === 2;
const timeOutIf = (isLate, what) => { if (isLate) throw new Error(what + ' timed out'); };
${body}
`,
    });
  }
  const env = { CONCLAVE_TEST_SOAK: isSoak ? '1' : '' };
  await using runner = workspace.start('packages/tooling/bin/run-tests.mjs', isStrict ? ['--strict'] : [], env);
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

test('a flaky test fails test:all and a release', { timeout }, async () => {
  const files = { [`${separate}/a.test.ts`]: `test('by chance', () => timeOutIf(isFirst, 'it'));` };
  for (const mode of [{ isStrict: true }, { isSoak: true }]) {
    const { code, lines } = await runFiles(files, mode);
    assert.equal(lines.at(-2), 'FLAKY: packages/cli/src/a.test.ts, by chance');
    assert.equal(code, 1);
  }
});

test('a wrong result fails the run even if it would not occur again', { timeout }, async () => {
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
    [`${separate}/program.test.ts`]: `${thirdParty}
test('is accepted', { skip }, () => assert.equal(isFirst, false));`,
    [`${separate}/wording.test.ts`]: `test('gets the wrong error', () => assert.ok(!isFirst, 'the write timed out'));`,
  };
  const { code, lines, loaded } = await runFiles(files);
  assert.match(lines.join('\n'), /history\.test\.ts: loses a write\n.*HistoryViolation/);
  assert.ok(lines.includes('A member has failed: fatal'), lines.join('\n'));
  assert.deepEqual(loaded.toSorted(), Object.keys(files).toSorted());
  assert.equal(lines.at(-1), '0 passed, 6 failed, 0 skipped');
  assert.equal(code, 1);
});

test('a file is retried if a third-party program did not start', { timeout }, async () => {
  const { code, lines } = await runFiles({
    [`${separate}/a.test.ts`]: `
import { startThirdParty } from '${processes}/third-party.ts';
test('needs a server', async () => isFirst && startThirdParty('postgres', Promise.reject(new Error('no memory'))));`,
  });
  assert.equal(lines.at(-2), 'FLAKY: packages/cli/src/a.test.ts, needs a server');
  assert.equal(code, 0);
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
  assert.deepEqual(lines.slice(-2), ['FAILED: packages/cli/src/a.test.ts, two', '1 passed, 1 failed, 0 skipped']);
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
  timeOutIf(process.argv[1] !== import.meta.filename, 'it is bundled, and');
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
