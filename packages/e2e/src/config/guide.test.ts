// Follows the configuration guides on a secured cluster, in a namespace, as an editor and a reviewer.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { listConfigHistory, listInstances } from '@conclave/config';
import { Child } from '@conclave/harness/processes/child';
import { conclaveArguments } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { root } from '@conclave/tooling/workspace';

const quote = (words: readonly string[]): string => words.map((word) => `'${word}'`).join(' ');
const prelude = `
conclave() { ${quote([process.execPath, ...conclaveArguments([])])} "$@"; }
node() { ${quote([process.execPath, '--conditions=conclave-source'])} "$@"; }
npx() { "$@"; }
`;

/** Revisions and the widths of columns differ from run to run. */
function normalize(line: string): string {
  return line.replaceAll(/(revision +)\d+/g, '$1N').replaceAll(/ +/g, ' ');
}

const readGuide = (name: string): string => readFileSync(join(root, `docs/guides/${name}.md`), 'utf8');
const sectionOf = (name: string, heading: string): string =>
  readGuide(name)
    .split(/^## /m)
    .find((section) => section.startsWith(heading)) ?? assert.fail(`${name}.md has no section ${heading}`);
const setup = sectionOf('releases', 'Set up an application');

test('every command in docs/guides/releases.md works and prints what the guide shows', async (context) => {
  const shop = (await follow(readGuide('releases'), context)).admin.namespace('shop/');
  assert.equal((await shop.get('config/limits'))?.text(), '{"perSecond":200}\n');
  assert.equal((await listConfigHistory(shop, 'limits')).revisions.at(-1)?.author, 'ann');
});

test('every command in docs/guides/secrets.md works too', { skip: requires('age') }, async (context) => {
  await follow(setup + readGuide('secrets'), context);
});

test('docs/guides/environments.md promotes a change and rolls it back', async (context) => {
  await follow(readGuide('environments'), context);
});

test('docs/guides/environment-variables.md moves settings into a document', async (context) => {
  await follow(setup + readGuide('environment-variables'), context);
});

test('an editor can run the examples in docs/guides/configuration.md', async (context) => {
  const examples = readGuide('configuration').matchAll(/```ts\n([^]*?)```\s+prints\s+(```text\n[^]*?```)/g);
  const steps = Array.from(examples, ([, code, output]) => {
    return `${fence('ts', `// example.ts\n${code}`)}${fence('sh', 'node example.ts\n')}${output}\n`;
  });
  assert.ok(steps.length > 0, 'the guide has no examples');
  await follow(setup + steps.join(''), context);
});

function fence(language: string, code: string): string {
  return `\`\`\`${language}\n${code}\`\`\`\n\n`;
}

/** Saves the programs of a guide and runs its commands on a new cluster. The reader starts as the admin. */
async function follow(guide: string, context: TestContext): Promise<SecureCluster> {
  const cluster = await SecureCluster.start();
  const children: Child[] = [];
  context.after(async () => {
    for (const child of children) await child[Symbol.asyncDispose]();
    await cluster[Symbol.asyncDispose]();
  });
  // From source, the validator can take longer to start than a command waits.
  await cluster.admin.put('conclave/policy/config/warm-up', '{"schema":true}', { timeoutMs: waitTimeoutMs });
  const cwd = temporaryDirectory().path;
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(join(root, 'packages'), join(cwd, 'node_modules/@conclave'));
  symlinkSync(join(root, 'node_modules/zod'), join(cwd, 'node_modules/zod'));
  symlinkSync(join(root, 'packages/openfeature/node_modules/@openfeature'), join(cwd, 'node_modules/@openfeature'));
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
  const printed: string[] = [];
  /** Each block has its own shell, which repeats the earlier `export` commands. */
  const exported: string[] = [];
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
    const script = [prelude, ...exported, commands.replace(/--if-revision \d+/, proposal)].join('\n');
    exported.push(...(code.match(/^export .*/gm) ?? []));
    const child = new Child(['-ec', script], { cwd, env: cluster.environment, program: 'sh' });
    children.push(child);
    if (code.endsWith('&\n')) {
      const hasStarted = async (): Promise<boolean> =>
        child.lines.length >= 3 && (await listInstances(cluster.admin.namespace('shop/'), 'limits')).length === 3;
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
  return cluster;
}
