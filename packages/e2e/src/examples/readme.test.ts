import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { root } from '@conclave/tooling/workspace';
import { program } from './program.ts';

const examples = join(root, 'docs/examples');
const runTimeoutMs = 30_000;

let cluster: ProcessCluster;
before(async () => {
  cluster = await ProcessCluster.start();
});
after(async () => cluster[Symbol.asyncDispose]());

/** Runs an example against the test cluster and returns its output lines. */
async function run(name: string): Promise<string[]> {
  await using child = program(name, [], { CONCLAVE_ENDPOINTS: cluster.endpoints.join() });
  const { code } = await child.waitForExit(runTimeoutMs);
  assert.equal(code, 0, child.output());
  return child.lines.map(({ text: line }) => line);
}

test('the README sample matches ten-lines.ts and runs', async () => {
  const readme = readFileSync(join(root, 'README.md'), 'utf8');
  const block = /```ts\n(?<code>[^]*?)```/.exec(readme)?.groups?.['code'];
  const file = readFileSync(join(examples, 'ten-lines.ts'), 'utf8');
  assert.equal(block, file);
  assert.ok(file.trimEnd().split('\n').length <= 10);
  const lines = await run('ten-lines.ts');
  assert.match(lines.join('\n'), /^release written: true, fence \d+$/, 'a successful run prints nothing else');
  await using client = await cluster.connect();
  assert.equal((await client.get('release'))?.text(), '1.0.7');
});

test('the second README sample matches leader.ts, and hands over on a signal', async () => {
  const file = readFileSync(join(examples, 'leader.ts'), 'utf8');
  assert.ok(readFileSync(join(root, 'README.md'), 'utf8').includes(`\`\`\`ts\n${file}\`\`\``), 'the README differs');
  await using client = await cluster.connect();
  await using child = program('leader.ts', [], cluster.environment);
  await child.line(/^billing with fence \d+$/, runTimeoutMs);
  child.signal('SIGINT');
  assert.equal((await child.waitForExit(runTimeoutMs)).code, 0, child.output());
  assert.equal(await client.election('billing').leader(), null);
  assert.doesNotMatch(child.output(), /error/i);
});

test('thirty lines use a document, a lock, an election and a watch', async () => {
  const file = readFileSync(join(examples, 'thirty-lines.ts'), 'utf8');
  assert.ok(file.trimEnd().split('\n').length <= 30);
  const [limit, ...lines] = await run('thirty-lines.ts');
  assert.equal(limit, '10 per second');
  assert.match(lines[0] ?? '', /^host-a:8080 leads, fence \d+$/);
  assert.match(lines[1] ?? '', /^orders\/42: paid, fence \d+$/);
  assert.deepEqual(lines.slice(2), []);
  await using client = await cluster.connect();
  assert.equal(await client.election('scheduler').leader(), null, 'it resigned when it ended');
});
