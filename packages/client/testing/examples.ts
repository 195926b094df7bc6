// Runs the code examples of a Markdown page and compares their output with the page.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { until } from '@conclave/member/testing/until.ts';
import { serveCluster } from './serve.ts';

const packageDirectory = join(import.meta.dirname, '..');

export interface Example {
  readonly code: string;
  readonly output: string;
}

/** Throws if an example is not followed by its expected output. */
export function parseExamples(document: string): Example[] {
  const matches = [...document.matchAll(/```ts\n(?<code>[^]*?)```\s+prints\s+```text\n(?<output>[^]*?)```/g)];
  assert.equal(matches.length, document.split('```ts').length - 1, 'every example must show its output');
  return matches.map(({ groups }) => ({ code: groups?.['code'] ?? '', output: groups?.['output'] ?? '' }));
}

/** Runs the examples in order over real sockets. They share one process, because startup dominates their run time. */
export async function runExamples(context: TestContext, name: string, examples: readonly Example[]): Promise<void> {
  const served = await serveCluster();
  const { cluster } = served;
  context.after(() => served.stop());
  await until(() => cluster.leader !== null);
  // The files must be inside the package to import it by name. Other tools ignore dist.
  const directory = join(packageDirectory, 'dist', `${name}-examples`);
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(join(directory, 'node_modules/@conclave'), { recursive: true });
  // A guide also uses this package, on which the client cannot depend.
  symlinkSync(join(packageDirectory, '../config'), join(directory, 'node_modules/@conclave/config'), 'junction');
  context.after(() => rmSync(directory, { recursive: true }));
  const modules = examples.map(({ code }, index) => {
    writeFileSync(join(directory, `${index}.ts`), code.replaceAll('ws://127.0.0.1:7401', cluster.endpoints[1] ?? ''));
    return `await import('./${index}.ts');\nconsole.log(${JSON.stringify(separator)});`;
  });
  writeFileSync(join(directory, 'all.ts'), `${modules.join('\n')}\nexport {};`);
  const child = spawn(process.execPath, ['--conditions=conclave-source', join(directory, 'all.ts')], {
    env: { ...process.env, CONCLAVE_ENDPOINTS: cluster.endpoints[1] },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const [stdout, stderr, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  const printed = stdout.split(`${separator}\n`);
  assert.deepEqual(
    printed.slice(0, -1),
    examples.map(({ output }) => output),
    `${printed.at(-1)}\n${stderr}`,
  );
  assert.equal(code, 0, stderr);
}

/** Separates the outputs of the examples. */
const separator = '--- the next example ---';
