// Runs the examples in docs/guides/testing-your-code.md.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';

const folder = join(import.meta.dirname, '..');
const guide = readFileSync(join(folder, '../../docs/guides/testing-your-code.md'), 'utf8');

/** Returns the versions of a file that the guide shows. */
function versionsOf(name: string): string[] {
  return guide
    .split(`\`\`\`ts\n// ${name}\n`)
    .slice(1)
    .map((rest) => rest.slice(0, rest.indexOf('```')));
}

const expected = /```text\n(?<expected>[^]*?)\n```/.exec(guide)?.groups?.['expected'] ?? '';

// The examples must be inside the package to import it by name.
const place = join(folder, 'dist/guide');
mkdirSync(place, { recursive: true });
after(() => rmSync(place, { recursive: true }));

async function run(name: string, code = ''): Promise<{ readonly exitCode: unknown; readonly output: string }> {
  writeFileSync(join(place, name), code);
  // Keep the child from reporting to this test runner.
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  const child = spawn(process.execPath, ['--conditions=conclave-source', join(place, name)], { env });
  const [output, [exitCode]] = await Promise.all([text(child.stdout), once(child, 'close')]);
  assert.match(output, /tests 1$/m);
  return { exitCode, output };
}

test("the guide's test catches the double leader and passes after the fix", async () => {
  const [wrong = '', right = ''] = versionsOf('reports.ts');
  const [check] = versionsOf('reports.test.ts');

  writeFileSync(join(place, 'reports.ts'), wrong);
  const found = await run('reports.test.ts', check);
  assert.equal(found.exitCode, 1, found.output);
  assert.ok(expected.length > 0 && found.output.includes(expected), found.output);

  writeFileSync(join(place, 'reports.ts'), right);
  const gone = await run('reports.test.ts', check);
  assert.equal(gone.exitCode, 0, gone.output);
});

test("the guide's health check rolls a release back, and without it the value spreads", async () => {
  const [check = ''] = versionsOf('rollout.test.ts');
  const stopped = await run('rollout.test.ts', check);
  assert.equal(stopped.exitCode, 0, stopped.output);

  const spread = await run('rollout.test.ts', check.replace(', health })', ' })'));
  assert.match(spread.output, /\+ 'completed'/);
});

test("the guide's loop sleeps in virtual time, but only after the exports are synced", async () => {
  const [check = ''] = versionsOf('relay.test.ts');
  const { exitCode, output } = await run('relay.test.ts', check);
  assert.equal(exitCode, 0, output);
  assert.equal((await run('relay.test.ts', check.replace('  syncBuiltinESMExports();\n', ''))).exitCode, 1);
});

test("the guide's nightly job runs within seconds of the start time", async () => {
  const [check = ''] = versionsOf('nightly.test.ts');
  const { exitCode, output } = await run('nightly.test.ts', check);
  assert.equal(exitCode, 0, output);
});
