// Runs deliberately failing tests in a nested runner, which must report them and clean up after them.
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Child } from '@conclave/harness/processes/child';
import { readOutput } from '@conclave/harness/processes/conclave-program';
import { isRunning } from '@conclave/harness/processes/family';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';

const runner = join(import.meta.dirname, '../../bin/run-tests.mjs');
const runTimeoutMs = 60_000;
const cleanupTimeoutMs = 10_000;
const timeout = 90_000;

interface Resources {
  readonly pids: readonly number[];
  readonly directory: string;
}

interface Run {
  readonly code: number | null;
  readonly output: string;
  readonly resources: Resources;
}

/** Starts a cluster and pauses its followers. */
const cluster = `
  const cluster = await ProcessCluster.start();
  cluster.pause(...(await cluster.followers()));
  const members = cluster.ids.map((id) => cluster.member(id).pid);
`;
const stray = `
  const { pid } = spawn(process.execPath, ['--eval', 'setInterval(() => {}, 1000)'], { detached: true, stdio: 'inherit' });
`;
/** Starts a grandchild the way `conclave lock` does: in its own process group, with inherited streams. */
const holder = `
  const child = new Child(['--eval', \`
    const { spawn } = require('node:child_process');
    const held = spawn(process.execPath, ['--eval', 'setInterval(() => {}, 1000)'], { detached: true, stdio: 'inherit' });
    console.log(held.pid);
    setInterval(() => {}, 1000);\`]);
  const held = Number(await child.line(/^\\d+$/, 20_000));
`;
/** Blocks the event loop as `for (;;);` would, without using the CPU. */
const busyLoop = 'for (;;) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);';

interface NestedRun {
  readonly runner: Child;
  /** Returns null until the nested test has reported its resources. */
  readonly resources: () => Resources | null;
}

/** Starts the runner on one test with this body. */
function startRun(folder: string, body: string, ...flags: readonly string[]): NestedRun {
  const file = join(folder, 'nested.test.mts');
  const resources = join(folder, 'facts.json');
  const specifier = (name: string): string =>
    JSON.stringify(import.meta.resolve(`@conclave/harness/processes/${name}`));
  writeFileSync(
    file,
    `import assert from 'node:assert/strict';
    import { spawn } from 'node:child_process';
    import { renameSync, writeFileSync } from 'node:fs';
    import { test } from 'node:test';
    import { Child } from ${specifier('child')};
    import { temporaryDirectory } from ${specifier('temporary-directory')};
    import { ProcessCluster } from ${specifier('process-cluster')};
    const report = (pids, directory) => {
      writeFileSync(${JSON.stringify(`${resources}.new`)}, JSON.stringify({ pids, directory }));
      renameSync(${JSON.stringify(`${resources}.new`)}, ${JSON.stringify(resources)});
    };
    test('nested test', async () => {
      ${body}
    });`,
  );
  // node:test does not start a run inside a test process.
  const env = { NODE_TEST_CONTEXT: undefined };
  const nodeFlags = process.execArgv.filter((flag) => !flag.startsWith('--test'));
  return {
    runner: new Child([...nodeFlags, runner, ...flags, file], { env }),
    resources: () => (existsSync(resources) ? (JSON.parse(readFileSync(resources, 'utf8')) as Resources) : null),
  };
}

async function runTest(body: string, ...flags: readonly string[]): Promise<Run> {
  using folder = temporaryDirectory();
  const nested = startRun(folder.path, body, ...flags);
  await using child = nested.runner;
  const { code } = await child.waitForExit(runTimeoutMs);
  const output = `${readOutput(child, 'stdout')}\n${readOutput(child, 'stderr')}`;
  const resources = nested.resources();
  assert.ok(resources !== null, output);
  return { code, output, resources };
}

/** The guardian may take a moment longer than the run. */
async function waitForCleanup({ directory, pids }: Resources): Promise<void> {
  assert.ok(pids.length > 0 && pids.every((pid) => pid > 0));
  await waitFor(
    () => pids.every((pid) => !isRunning(pid)) && !existsSync(directory),
    cleanupTimeoutMs,
    () =>
      `still running: ${pids.filter((pid) => isRunning(pid)).join()}; ${directory} exists: ${existsSync(directory)}`,
  );
}

test('a failed assertion fails the run and leaves no paused member or detached process behind', {
  timeout,
}, async () => {
  const run = await runTest(`
    ${cluster.replace('const cluster', 'await using cluster')}
    ${holder.replace('const child', 'await using child')}
    report([...members, child.pid, held], cluster.directory.path);
    assert.fail('on purpose');`);
  assert.match(run.output, /on purpose/);
  assert.match(run.output, /^0 passed, 1 failed, 0 skipped$/m);
  assert.equal(run.code, 1);
  await waitForCleanup(run.resources);
  assert.doesNotMatch(run.output, /left behind/);
});

test('a test that does not dispose its processes fails, and they are killed', { timeout }, async () => {
  const run = await runTest(`${cluster}${holder} report([...members, child.pid, held], cluster.directory.path);`);
  assert.match(run.output, /left behind by a test:\n( {2}\d+ .*\n)+/);
  assert.equal(run.code, 1);
  await waitForCleanup(run.resources);
});

test('a file that exceeds its time limit in a busy loop is killed with its children, and the run completes', {
  timeout,
}, async () => {
  const body = `
    process.on('SIGTERM', () => {});
    const directory = temporaryDirectory();
    ${holder}
    report([process.pid, child.pid, held], directory.path);
    ${busyLoop}`;
  const run = await runTest(body, '--file-seconds', '8');
  assert.match(run.output, /timed out after 8000ms/);
  assert.match(run.output, /^0 passed, 1 failed, 0 skipped$/m);
  assert.equal(run.code, 1);
  await waitForCleanup(run.resources);
});

test('a process that a test spawned directly and left running is reported as a failure and killed', {
  timeout,
}, async () => {
  const run = await runTest(`${stray.replace("'inherit'", "'ignore'")} report([pid], '/nowhere');`);
  assert.match(run.output, /FAIL a test left processes running.*\n {5}\d+ .*setInterval/);
  assert.match(run.output, /^1 passed, 1 failed, 0 skipped$/m);
  assert.equal(run.code, 1);
  await waitForCleanup(run.resources);
});

test('killing the runner cleans up after the tests in progress', { timeout }, async () => {
  using folder = temporaryDirectory();
  const body = `
    const directory = temporaryDirectory();
    ${holder}
    report([process.pid, child.pid, held], directory.path);
    ${busyLoop}`;
  const nested = startRun(folder.path, body);
  await using child = nested.runner;
  const resources = await waitFor(nested.resources, runTimeoutMs, () => child.output());
  process.kill(child.pid, 'SIGKILL');
  await waitForCleanup(resources);
});
