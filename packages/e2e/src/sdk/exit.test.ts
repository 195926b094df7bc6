// Real processes end in every way while they lead, over TLS. The TTL is longer than any wait of these tests.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Client } from '@conclave/client';
import { inspectLock } from '@conclave/client/admin';
import { listLostLocks } from '@conclave/client/internal';
import { Child } from '@conclave/harness/processes/child';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { root } from '@conclave/tooling/workspace';

let cluster: ProcessCluster;
let successor: Client;
before(async () => {
  cluster = await ProcessCluster.start({ members: 1, tls: true });
  successor = await cluster.connect();
});
after(async () => {
  await successor.close();
  await cluster[Symbol.asyncDispose]();
});

/** Runs the built SDK, because tsx would start esbuild as a child process. */
async function leadAndEnd(name: string, ending: string, setup = ''): Promise<Child> {
  const source = `import { spawn } from 'node:child_process';
    import { Worker } from 'node:worker_threads';
    import { connect } from '@conclave/client';
    ${setup}
    const client = await connect(${JSON.stringify({ endpoints: cluster.endpoints, ca: cluster.ca })});
    const term = await client.election('${name}').campaign('', { ttlMs: 300_000 });
    term.signal.addEventListener('abort', () => console.log('aborted'));
    setTimeout(async () => { ${ending} }, 50);`;
  const leader = new Child(['--input-type=module', '-e', source], { cwd: root, env: { NODE_OPTIONS: undefined } });
  await leader.waitForExit(waitTimeoutMs);
  return leader;
}

const endings: Readonly<Record<string, readonly [source: string, code: number]>> = {
  'process.exit()': ['process.exit(0)', 0],
  'an uncaught exception': ['setImmediate(() => { throw new Error("a bug") })', 1],
  'an unhandled rejection': ['throw new Error("a bug")', 1],
  'a signal handler that exits': ['process.on("SIGTERM", () => process.exit(143)).kill(process.pid)', 143],
  'an exit right after a write': ['await client.put("k", "1"); void client.put("k", "2"); process.exit(2)', 2],
  'an exit after a child has ended': ['spawn("true").on("close", () => process.exit(0))', 0],
  'an exit whose abort listener exits too': ['term.signal.onabort = () => process.exit(1); process.exit()', 0],
  'a crash whose abort listener exits': ['term.signal.onabort = () => process.exit(0); throw new Error("a bug")', 1],
  'an exit whose listener uses the lock': [
    'process.on("exit", () => term.assertHeld()); setTimeout(() => process.exit(4))',
    4,
  ],
};

for (const [name, [source, code]] of Object.entries(endings)) {
  test(`after ${name}, the next candidate leads, and the loss has its cause`, async () => {
    await using leader = await leadAndEnd(name, source);
    assert.deepEqual([leader.end?.code, leader.lines.some(({ text }) => text === 'aborted')], [code, true]);
    await using _next = await successor.election(name).campaign('', { timeoutMs: waitTimeoutMs });
    const losses = await listLostLocks(successor, { lock: { kind: 'election', name } });
    assert.partialDeepStrictEqual(losses, [{ cause: 'exited', explanation: `exit code ${code}` }]);
  });
}

const child = 'spawn("sleep", ["60"], { stdio: "ignore" })';
const inWorker = `import('node:child_process').then(({ spawn }) => ${child})
  .then(() => import('node:worker_threads')).then(({ parentPort }) => parentPort.postMessage(0))`;
const lasting: Readonly<Record<string, readonly [source: string, setup?: string]>> = {
  'leaves a child running': [`${child}; process.exit(0)`],
  'has detached a child before it connected': ['process.exit(0)', `${child}.unref();`],
  'has a child in a worker thread': [
    `new Worker(${JSON.stringify(inWorker)}, { eval: true }).on('message', () => process.exit(0))`,
  ],
  'gets SIGTERM without a handler': ['process.kill(process.pid)'],
};

for (const [name, [source, setup]] of Object.entries(lasting)) {
  test(`a process that ${name} keeps its TTL`, async () => {
    await using leader = await leadAndEnd(name, source, setup);
    assert.ok(leader.end?.code === 0 || leader.end?.signal === 'SIGTERM', leader.output());
    // The member has handled the end of the earlier connection by the time that it frees this term.
    await using _later = await leadAndEnd(`after ${name}`, 'process.exit(0)');
    await using _next = await successor.election(`after ${name}`).campaign('', { timeoutMs: waitTimeoutMs });
    assert.partialDeepStrictEqual((await inspectLock(successor, name, { kind: 'election' })).holders, [
      { delayMs: null },
    ]);
  });
}
