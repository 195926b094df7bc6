// CI fills its time with the tests that always run, those of the change, and the others in turn.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readOutput } from '@conclave/harness/processes/conclave-program';
import { requires } from '@conclave/harness/processes/requires';
import { NestedWorkspace } from './nested-workspace.ts';

const options = { timeout: 120_000, skip: requires('git') };
const timesFile = 'packages/tooling/test-times.json';
const pathOf = (name: string): string => `packages/e2e/src/${name}.test.ts`;
const atHour = (hour: number): Date => new Date(Date.UTC(2026, 0, 1, hour));

/** Each takes four minutes of both cores, so two make a turn. */
const rotating = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
const all = ['always', ...rotating];

/** Plays a run with 23 minutes, in which each batch takes `slowdown` times as long as recorded. */
const playRun = `import { selectWithinBudget } from './packages/tooling/bin/runner/budget.mjs';
import { estimateSeconds } from './packages/tooling/bin/runner/recorded-times.mjs';
const [slowdown, ...paths] = process.argv.slice(2);
let secondsLeft = 23 * 60;
const selection = selectWithinBudget(paths, () => secondsLeft);
for (let batch = selection.paths; batch.length > 0; batch = selection.nextBatch()) {
  secondsLeft -= slowdown * estimateSeconds(batch);
  console.log(batch.join());
}
if (secondsLeft < 0) throw new Error('the run exceeded its budget');`;

function createWorkspace(): NestedWorkspace {
  const workspace = new NestedWorkspace();
  const files = {
    ...Object.fromEntries(all.map((name) => [pathOf(name), "import './cluster.ts';"])),
    [timesFile]: JSON.stringify(Object.fromEntries(all.map((name) => [pathOf(name), [240, 408]]))),
    'packages/tooling/bin/runner/suites.mjs': `export const alwaysRun = { P1: '${pathOf('always')}' };
      export const suites = [{ tests: ['${pathOf('g')}'], inputs: ['page.md'] }];`,
    'packages/tooling/bin/bundled-command.mjs': "export const bundleCommand = () => '';",
    'packages/e2e/package.json': '{ "type": "module" }',
    'play-run.mjs': playRun,
  };
  workspace.commit(files, atHour(0));
  return workspace;
}

/** Returns the names of the tests that a run selects, in order of priority. */
async function select(workspace: NestedWorkspace, { names = all, run = 0, slowdown = 1 } = {}): Promise<string> {
  const env = { GITHUB_RUN_NUMBER: `${run}` };
  await using child = workspace.start('play-run.mjs', [`${slowdown}`, ...names.map(pathOf)], env);
  assert.equal((await child.waitForExit(options.timeout)).code, 0, child.output());
  return (readOutput(child, 'stdout').match(/\w+(?=\.test)/g) ?? []).join(' ');
}

test('without a change, a run takes its turn, and fills the rest of its time from the next ones', options, async () => {
  using workspace = createWorkspace();
  assert.equal(await select(workspace), 'always a b c d');
  assert.equal(await select(workspace, { run: 3 }), 'always g h a b');
});

test('for four hours, a test comes first if it or its page has changed', options, async () => {
  using workspace = createWorkspace();
  workspace.commit({ 'page.md': '', 'packages/e2e/src/cluster.ts': '' }, atHour(5));
  assert.equal(await select(workspace), 'always g a b c');
  workspace.commit({ [pathOf('f')]: '' }, atHour(10));
  assert.equal(await select(workspace), 'always f a b c');
});

test('every test has its turn, even if each change affects more tests than fit', options, async () => {
  using workspace = createWorkspace();
  workspace.commit(Object.fromEntries(rotating.slice(0, 6).map((name) => [pathOf(name), ''])), atHour(5));
  const selected: string[] = [];
  for (const run of [0, 1, 2, 3]) selected.push(...(await select(workspace, { run })).split(' '));
  assert.deepEqual(new Set(selected), new Set(all));
});

test('neither new tests nor a slow machine make a run longer', options, async () => {
  using workspace = createWorkspace();
  const added = Array.from({ length: 100 }, (_, i) => `new${i}`);
  workspace.commit(Object.fromEntries(added.map((name) => [pathOf(name), ''])), atHour(5));
  assert.match(await select(workspace, { names: [...all, ...added] }), /^always new0 /);
  assert.equal(await select(workspace, { slowdown: 2 }), 'always a');
});

test(
  'a test that overruns the budget is stopped and named, and only finished tests are recorded',
  options,
  async () => {
    using workspace = createWorkspace();
    const testFile = (body: string): string => `import { test } from 'node:test';\ntest('it', () => { ${body} });`;
    workspace.write({
      [pathOf('always')]: testFile(''),
      [pathOf('a')]: testFile('return new Promise(() => setInterval(() => {}, 1_000));'),
      [timesFile]: JSON.stringify({ [pathOf('always')]: [99, 99], [pathOf('a')]: [0, 0] }),
    });
    const flags = ['--slow', '--record', '--budget-seconds=25'];
    await using runner = workspace.start('packages/tooling/bin/run-tests.mjs', flags);
    assert.equal((await runner.waitForExit(options.timeout)).code, 0, runner.output());
    assert.match(runner.output(), /Left out: \S+\/b\.test\.ts[^]*STOPPED .*\/a\.test\.ts/);
    const times = JSON.parse(readFileSync(join(workspace.path, timesFile), 'utf8'));
    assert.notDeepEqual(times[pathOf('always')], [99, 99]);
    assert.deepEqual(times[pathOf('a')], [0, 0]);
  },
);
