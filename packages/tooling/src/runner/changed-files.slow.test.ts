// `npm test` repeats only the test files that a change can affect, and so does the watch mode.
import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readOutput } from '@conclave/harness/processes/conclave-program';
import { requires } from '@conclave/harness/processes/requires';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { NestedWorkspace } from './nested-workspace.ts';

const runTimeoutMs = 90_000;
const options = { timeout: 240_000, skip: requires('git') };

/** Returns a test file that prints its name when it runs. */
function testFile(name: string, imports = '', body = ''): string {
  return `import { test } from 'node:test';
${imports}
test('${name}', () => { console.log('ran ${name}'); ${body} });`;
}

/** The package `core` has the tests, and can import the package `protocol`. */
function createWorkspace(files: Readonly<Record<string, string>>): NestedWorkspace {
  const workspace = new NestedWorkspace();
  workspace.commit({
    'packages/core/package.json': '{ "type": "module" }',
    'packages/protocol/package.json': '{ "type": "module", "exports": { "conclave-source": "./src/index.ts" } }',
    ...files,
  });
  const scope = join(workspace.path, 'packages/core/node_modules/@conclave');
  mkdirSync(scope, { recursive: true });
  symlinkSync('../../../protocol', join(scope, 'protocol'));
  return workspace;
}

function testsIn(output: string): string[] {
  return Array.from(output.matchAll(/^ran (\w+)$/gm), ([, name = '']) => name);
}

/** Writes the files, and returns the tests that then run. */
async function runAfter(workspace: NestedWorkspace, files: Record<string, string>, exitCode = 0): Promise<string[]> {
  workspace.write(files);
  await using runner = workspace.start('packages/tooling/bin/run-tests.mjs', ['--changed']);
  assert.equal((await runner.waitForExit(runTimeoutMs)).code, exitCode, runner.output());
  return testsIn(readOutput(runner, 'stdout')).toSorted();
}

test('a change reruns exactly the tests that reach the file, however indirectly', options, async () => {
  const meta = 'import.meta';
  using workspace = createWorkspace({
    'packages/protocol/src/index.ts': "export * from './limits.ts';",
    'packages/protocol/src/limits.ts': 'export const limit = 1;',
    'packages/core/src/log.ts': "export { limit } from '@conclave/protocol';",
    'packages/core/src/imports.test.ts': testFile('imports', "import './log.ts';"),
    'packages/core/src/starts.test.ts': testFile('starts', "import '../testing/worker.ts';"),
    'packages/core/testing/worker.ts': `export const program = new URL('worker.process.ts', ${meta}.url);`,
    'packages/core/testing/worker.process.ts': "await import('./steps.ts');",
    'packages/core/testing/steps.ts': '',
    'packages/core/src/reads.test.ts': testFile('reads', `const pages = new URL('../../../pages', ${meta}.url);`),
    'pages/first.md': '',
  });
  const all = ['imports', 'reads', 'starts'];
  assert.deepEqual(await runAfter(workspace, {}), all);
  assert.deepEqual(await runAfter(workspace, { 'packages/core/src/unused.ts': '' }), []);
  const limits = { 'packages/protocol/src/limits.ts': 'export const limit = 2;' };
  assert.deepEqual(await runAfter(workspace, limits), ['imports']);
  assert.deepEqual(await runAfter(workspace, { 'packages/core/testing/steps.ts': '// Changed.' }), ['starts']);
  assert.deepEqual(await runAfter(workspace, { 'pages/second.md': '' }), ['reads']);
  assert.deepEqual(await runAfter(workspace, { 'pnpm-lock.yaml': '' }), all);
});

test('a change to the etcd adapter reruns only the tests that turn it on', options, async () => {
  const member = "import '../../server/src/start-member.ts';";
  using workspace = createWorkspace({
    'packages/server/package.json': '{ "type": "module" }',
    'packages/server/src/start-member.ts': "export const load = () => import('../../etcd/src/index.ts');",
    'packages/etcd/src/index.ts': '',
    'packages/core/src/on.test.ts': testFile('on', member, 'const options = { etcd: true };'),
    'packages/core/src/off.test.ts': testFile('off', member),
  });
  assert.deepEqual(await runAfter(workspace, {}), ['off', 'on']);
  assert.deepEqual(await runAfter(workspace, { 'packages/etcd/src/index.ts': '// Changed.' }), ['on']);
});

test('a file runs again if it failed, skipped a test, or was edited while it ran', options, async () => {
  const edit = "process.getBuiltinModule('node:fs').appendFileSync('packages/core/src/edited.ts', ';');";
  const edited = { 'packages/core/src/edited.ts': '' };
  using workspace = createWorkspace({
    ...edited,
    'packages/core/src/edits.test.ts': testFile('edits', "import './edited.ts';", edit),
    'packages/core/src/fails.test.ts': testFile('fails', '', "throw new Error('on purpose');"),
    'packages/core/src/passes.test.ts': testFile('passes'),
    'packages/core/src/skips.test.ts': testFile('skips', "test('skipped', { skip: true }, () => {});"),
  });
  assert.deepEqual(await runAfter(workspace, {}, 1), ['edits', 'fails', 'passes', 'skips']);
  assert.deepEqual(await runAfter(workspace, edited, 1), ['edits', 'fails', 'skips']);
});

test('the watch mode runs the affected tests after each change', options, async () => {
  using workspace = createWorkspace({
    'packages/core/src/log.ts': '',
    'packages/core/src/log.test.ts': testFile('log', "import './log.ts';"),
    'packages/core/src/other.test.ts': testFile('other'),
  });
  await using watcher = workspace.start('packages/tooling/bin/watch-tests.mjs');
  const afterRuns = async (count: number): Promise<string[]> => {
    const hasRun = (): boolean => watcher.lines.filter(({ text }) => text.startsWith('Waiting')).length >= count;
    await waitFor(hasRun, runTimeoutMs, () => watcher.output());
    return testsIn(readOutput(watcher, 'stdout'));
  };
  assert.deepEqual(await afterRuns(1), ['log', 'other']);
  workspace.write({ 'packages/core/src/log.ts': '// Changed.' });
  assert.deepEqual(await afterRuns(2), ['log', 'other', 'log']);
});
