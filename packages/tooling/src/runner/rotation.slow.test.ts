// CI leaves out a suite only if its inputs have not changed and it does not have its turn.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readOutput } from '@conclave/harness/processes/conclave-program';
import { requires } from '@conclave/harness/processes/requires';
import { NestedWorkspace } from './nested-workspace.ts';

const options = { timeout: 120_000, skip: requires('git') };
const folder = 'packages/e2e/src';
const all = ['always', 'a', 'b', 'c'];
const atHour = (hour: number): Date => new Date(Date.UTC(2026, 0, 1, hour));

/** The first commit has turn 1. The suites `a`, `b` and `c` have the turns 0, 1 and 2. */
function createWorkspace(): { workspace: NestedWorkspace; first: string } {
  const workspace = new NestedWorkspace();
  const suites = ['a', 'b', 'c'].map((name, turn) => ({
    name,
    turn,
    tests: [`${folder}/${name}.test.ts`],
    inputs: [`pages/${name}.md`],
  }));
  const files = {
    'packages/tooling/bin/runner/suites.mjs': `export const turns = 3, commonInputs = ['pnpm-lock.yaml'];
      export const suites = ${JSON.stringify(suites)};`,
    'select.mjs': `import { selectInRotation } from './packages/tooling/bin/runner/rotation.mjs';
      console.log(JSON.stringify(selectInRotation(process.argv.slice(2))));`,
    'packages/e2e/package.json': '{}',
    [`${folder}/always.test.ts`]: "import './cluster.ts';",
    [`${folder}/a.test.ts`]: '',
    [`${folder}/b.test.ts`]: "import './cluster.ts';\nimport './browser.ts';",
    [`${folder}/c.test.ts`]: '',
  };
  return { workspace, first: workspace.commit(files, atHour(0)) };
}

async function select(workspace: NestedWorkspace, base?: string): Promise<{ names: string[]; notes: string[] }> {
  const candidates = all.map((name) => `${folder}/${name}.test.ts`);
  await using child = workspace.start('select.mjs', candidates, { CONCLAVE_TEST_BASE: base });
  assert.equal((await child.waitForExit(options.timeout)).code, 0, child.output());
  const { notes, paths } = JSON.parse(readOutput(child, 'stdout')) as { notes: string[]; paths: string[] };
  return { names: paths.map((path) => all[candidates.indexOf(path)] ?? path), notes };
}

test('three commits in a row run every suite once, and each run lists what it left out', options, async () => {
  using workspace = createWorkspace().workspace;
  for (const [index, name] of ['c', 'a', 'b'].entries()) {
    workspace.commit({ [`${folder}/cluster.ts`]: `// ${index}` }, atHour(5 + index));
    const { names, notes } = await select(workspace);
    assert.deepEqual(names, ['always', name]);
    assert.equal(notes.filter((note) => note.startsWith('Left out')).length, 2);
  }
});

test('a suite runs out of turn for four hours after its page or its own helper has changed', options, async () => {
  using workspace = createWorkspace().workspace;
  workspace.commit({ 'pages/c.md': '' }, atHour(5));
  workspace.commit({ [`${folder}/browser.ts`]: '' }, atHour(8));
  assert.deepEqual((await select(workspace)).names, all);
  workspace.commit({}, atHour(10));
  assert.deepEqual((await select(workspace)).names, ['always', 'b']);
});

test('everything runs if the lockfile has changed, or the base is unknown', options, async () => {
  const created = createWorkspace();
  using workspace = created.workspace;
  assert.deepEqual((await select(workspace)).names, all);
  assert.deepEqual((await select(workspace, '0'.repeat(40))).names, all);
  assert.deepEqual((await select(workspace, created.first)).names, ['always', 'b']);
  workspace.commit({ 'pnpm-lock.yaml': '' }, atHour(5));
  assert.deepEqual((await select(workspace)).names, all);
});
