// Follows the README's examples, on the cluster that it starts. Only the ports differ, so that the test can run next to
// a developer's own cluster. packaging/first-install.test.ts runs the install commands.
import assert from 'node:assert/strict';
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from '@conclave/client';
import { Child } from '@conclave/harness/processes/child';
import { conclaveArguments } from '@conclave/harness/processes/conclave-program';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { root } from '@conclave/tooling/workspace';

const timeoutMs = 60_000;
const readme = readFileSync(join(root, 'README.md'), 'utf8');

const node = (args: readonly string[]): string => [process.execPath, ...args].map((word) => `'${word}'`).join(' ');
const conclave = node(conclaveArguments([]));
const nodeOnSources = node(['--conditions=conclave-source']);

const textOf = (child: Child): string => child.lines.map(({ text }) => text).join('\n');

class Reader implements AsyncDisposable {
  /** Each command that has run, with its process. */
  readonly commands: (readonly [line: string, child: Child])[] = [];
  endpoints: string[] = [];
  readonly #folder = temporaryDirectory();
  #running: Child[] = [];

  constructor() {
    symlinkSync(join(root, 'docs'), join(this.#folder.path, 'docs'));
  }

  /** Runs a line as its comment says, and checks its exit code. */
  async type(line: string): Promise<void> {
    if (line.includes('until Ctrl-C')) {
      const child = this.#spawn(`exec ${line}`);
      this.#running.push(child);
      await child.line(/^billing/, timeoutMs);
      return;
    }
    const child = this.#spawn(line);
    assert.equal((await child.waitForExit(timeoutMs)).code, 0, `${line}\n${child.output()}`);
  }

  processOf(part: string): Child {
    return this.commands.find(([line]) => line.includes(part))?.[1] ?? assert.fail(`no command has ${part}`);
  }

  /** Presses Ctrl-C in every terminal but the cluster's. */
  async stopPrograms(): Promise<void> {
    for (const child of this.#running.splice(0)) await interrupt(child);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.commands.map(async ([, child]) => child[Symbol.asyncDispose]()));
    this.#folder[Symbol.dispose]();
  }

  /** cli/dev.test.ts checks that `npm start` is `conclave dev`. */
  async startCluster(): Promise<void> {
    const cluster = this.#spawn('exec npx conclave dev --port 0');
    await cluster.line(/^Dashboard: /, timeoutMs);
    this.endpoints = [...textOf(cluster).matchAll(/member \d +(ws:\S+)/g)].map(([, url = '']) => url);
  }

  #spawn(line: string): Child {
    const script = line.replace('npx conclave', conclave).replace(/(?<=^|^exec )node\b/, nodeOnSources);
    const env = { CONCLAVE_ENDPOINTS: this.endpoints.join() };
    const child = new Child(['-ec', script], { program: 'sh', cwd: this.#folder.path, env });
    this.commands.push([line, child]);
    return child;
  }
}

async function interrupt(child: Child): Promise<void> {
  assert.ok(child.signal('SIGINT'), `a program has ended by itself\n${child.output()}`);
  assert.equal((await child.waitForExit(timeoutMs)).code, 0, child.output());
}

test('every example in the README works, in order', async () => {
  await using reader = new Reader();
  await reader.startCluster();
  const example = 'docs/examples/ten-lines.ts';
  assert.deepEqual(readme.match(/(?<=^```ts\n).*?(?=^```$)/gms), [readFileSync(join(root, example), 'utf8')]);
  await reader.type(`node ${example}`);
  for (const [, code = ''] of readme.slice(readme.indexOf('## Example')).matchAll(/^```sh\n(.*?)\n```$/gms))
    for (const line of code.split('\n')) await reader.type(line);

  assert.match(textOf(reader.processOf('ten-lines.ts')), /^release written: true, fence \d+$/);
  const worker = reader.processOf('worker.ts');
  await worker.line(/^billing 50 orders$/, timeoutMs);
  assert.match(textOf(worker), /^billing 10 orders$/m);
  await reader.stopPrograms();

  await using client = await connect({ endpoints: reader.endpoints });
  assert.equal((await client.get('release'))?.text(), '1.0.7');
  assert.equal(await client.election('billing').leader(), null, 'the leader hands over on Ctrl-C');
});
