// The runner must count every test, and fail each file that node:test alone would let pass.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readOutput } from '@conclave/harness/processes/conclave-program';
import { NestedWorkspace } from './nested-workspace.ts';

const runTimeoutMs = 90_000;
const options = { timeout: 120_000 };

/** `core` shares test processes, `cli` does not. */
const shared = 'packages/core/src';
const separate = 'packages/cli/src';

interface Run {
  readonly code: number | null;
  readonly stdout: string;
  readonly totals: string | undefined;
}

/** Runs test files that are given as the bodies of their modules, which can use `test`, `after` and `assert`. */
async function runFiles(
  files: Readonly<Record<string, string>>,

  env: Readonly<Record<string, string>> = {},
): Promise<Run> {
  using workspace = new NestedWorkspace();
  const imports = "import assert from 'node:assert/strict';\nimport { after, test } from 'node:test';";
  for (const [path, body] of Object.entries(files)) workspace.write({ [path]: `${imports}\n${body}\n` });
  await using runner = workspace.start('packages/tooling/bin/run-tests.mjs', [], env);
  const { code } = await runner.waitForExit(runTimeoutMs);
  const stdout = readOutput(runner, 'stdout');
  return { code, stdout, totals: stdout.split('\n').at(-1) };
}

test('a file whose event loop never empties reports all its tests, and runs its hooks', options, async () => {
  // The results are several times the size of a pipe's buffer.
  const { code, stdout, totals } = await runFiles({
    [`${separate}/a.test.ts`]: `setInterval(() => {}, 1_000);
after(async () => { await new Promise((resolve) => setTimeout(resolve, 300)); console.log('cleaned up'); });
for (let nth = 0; nth < 1_000; nth++) test('number ' + nth, () => {});`,
  });
  assert.match(stdout, /^cleaned up$/m);
  assert.equal(totals, '1000 passed, 0 failed, 0 skipped');
  assert.equal(code, 0);
});

test('a test that follows a top-level await runs', options, async () => {
  const body = `test('before', () => {});
await new Promise((resolve) => setTimeout(resolve, 500));
test('after', () => {});`;
  const { totals } = await runFiles({ [`${shared}/a.test.ts`]: body, [`${separate}/a.test.ts`]: body });
  assert.equal(totals, '4 passed, 0 failed, 0 skipped');
});

test('a failure in a shared bundle names its source file and line', options, async () => {
  const { code, stdout, totals } = await runFiles({
    [`${shared}/a.test.ts`]: "test('knows its file', () => assert.match(import.meta.filename, /src.a.test.ts$/));",
    [`${shared}/b.test.ts`]: "test('is bundled', () => assert.equal(process.argv[1], import.meta.filename));",
  });
  assert.match(stdout, /^FAIL packages\/core\/src\/b\.test\.ts: is bundled\n[^]*\/core\/src\/b\.test\.ts:3:/m);
  assert.equal(totals, '1 passed, 1 failed, 0 skipped');
  assert.equal(code, 1);
});

test('a file fails if it has no test, exits early, throws outside a test or causes a warning', options, async () => {
  const bodies = {
    empty: '',
    exits: "test('exits', () => process.exit(0));\ntest('never runs', () => {});",
    hook: "after(() => assert.fail('on purpose'));\ntest('passes', () => {});",
    late: `test('ends early', () => void setTimeout(() => assert.fail('on purpose'), 1));
test('waits', async () => new Promise((resolve) => setTimeout(resolve, 200)));`,
    throws: "throw new Error('on purpose');",
    warns: "test('warns', async () => { process.emitWarning('on purpose'); await new Promise(setImmediate); });",
  };
  const files = Object.entries({ ...bodies, passes: "test('mocks', (context) => context.mock.timers.enable());" });
  const { code, stdout } = await runFiles(
    Object.fromEntries(files.map(([name, body]) => [`${separate}/${name}.test.ts`, body])),
  );
  const failed = Array.from(stdout.matchAll(/^FAILED: packages\/cli\/src\/(\w+)\.test\.ts/gm), ([, name]) => name);
  assert.deepEqual(new Set(failed), new Set(Object.keys(bodies)), stdout);
  assert.equal(code, 1);
});

test('a skipped test fails the run only in CI', options, async () => {
  const files = { [`${separate}/a.test.ts`]: "test('runs', () => {});\ntest('b', { skip: 'a reason' }, () => {});" };
  const { code, stdout, totals } = await runFiles(files);
  assert.match(stdout, /^SKIP packages\/cli\/src\/a\.test\.ts: b: a reason$/m);
  assert.equal(totals, '1 passed, 0 failed, 1 skipped');
  assert.equal(code, 0);
  assert.equal((await runFiles(files, { CONCLAVE_TEST_REQUIRE: 'all' })).code, 1);
});
