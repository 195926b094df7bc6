import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import { listInstances } from '@conclave/config';
import { Child } from '@conclave/harness/processes/child';
import { conclaveArguments } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { root } from '@conclave/tooling/workspace';

const cluster = await SecureCluster.start();
after(async () => cluster[Symbol.asyncDispose]());

const quote = (words: readonly string[]): string => words.map((word) => `'${word}'`).join(' ');
const prelude = `
conclave() { ${quote([process.execPath, ...conclaveArguments([])])} "$@"; }
tsx() { ${quote([process.execPath, '--import', import.meta.resolve('tsx'), '--conditions=conclave-source'])} "$@"; }
npx() { "$@"; }
`;

/** Revisions and the widths of columns differ from run to run. */
function normalize(line: string): string {
  return line.replaceAll(/(revision +)\d+/g, '$1N').replaceAll(/ +/g, ' ');
}

test('every command in docs/guides/releases.md works and prints what the guide shows', async (context) => {
  await followGuide('releases', context);
  assert.equal((await cluster.admin.get('config/limits'))?.text(), '{"perSecond":200}\n');
});

test('every command in docs/guides/secrets.md works too', { skip: requires('age') }, async (context) => {
  await followGuide('secrets', context);
});

async function followGuide(name: string, context: TestContext): Promise<void> {
  const cwd = temporaryDirectory().path;
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(join(root, 'packages'), join(cwd, 'node_modules/@conclave'));
  symlinkSync(join(root, 'node_modules/zod'), join(cwd, 'node_modules/zod'));
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
  const guide = readFileSync(join(root, `docs/guides/${name}.md`), 'utf8');
  const printed: string[] = [];
  const blocks = /```(?<language>ts|sh|yaml)\n(?<code>[^]*?)```(?:\n\n```text\n(?<output>[^]*?)```)?/g;
  for (const { groups: { code = '', language, output = '' } = {} } of guide.matchAll(blocks)) {
    if (language === 'ts') {
      writeFileSync(join(cwd, /^\/\/ (\S+)/.exec(code)?.[1] ?? ''), code);
      continue;
    }
    const proposal =
      printed
        .join('\n')
        .match(/--if-revision \d+/g)
        ?.at(-1) ?? '';
    const commands = language === 'yaml' ? (code.match(/npx conclave .*/g) ?? []).join('\n') : code;
    const script = prelude + commands.replace(/--if-revision \d+/, proposal);
    const child = new Child(['-ec', script], { cwd, env: cluster.environment, program: 'sh' });
    context.after(async () => child[Symbol.asyncDispose]());
    if (code.endsWith('&\n')) {
      const hasStarted = async (): Promise<boolean> =>
        child.lines.length >= 3 && (await listInstances(cluster.admin, 'limits')).length === 3;
      await waitFor(hasStarted, waitTimeoutMs, () => child.output());
    } else {
      const expected = code.includes('# Exits with 1') ? 1 : 0;
      assert.equal((await child.waitForExit(2 * waitTimeoutMs)).code, expected, `${code}\n${child.output()}`);
    }
    const lines = child.lines.map(({ text }) => text);
    for (const line of output.split('\n').filter(Boolean))
      assert.ok(lines.map(normalize).includes(normalize(line)), `${code} did not print\n${line}\n${child.output()}`);
    printed.push(...lines);
  }
}
