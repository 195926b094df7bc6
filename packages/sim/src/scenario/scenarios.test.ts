import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { scenarioFolder, scenarioNames, scenarioText } from './files.ts';
import { runScenario } from './run.ts';
import { parseScript } from './script.ts';

for (const name of scenarioNames()) {
  test(`scenario: ${claimOf(scenarioText(name))}`, () => {
    const { differences } = runScenario(scenarioText(name));
    assert.deepEqual(differences, [], `run npm run scenarios -- ${name}, with --rewrite if the new output is correct`);
  });
}

test('each scenario starts with a claim and a rationale', () => {
  const bare = scenarioNames().filter((name) => {
    const [first] = parseScript(scenarioText(name));
    return first?.kind !== 'comment' || !first.comments.includes('#');
  });
  assert.deepEqual(bare, []);
});

test('the README lists every scenario, and every lesson has a scenario or a reason for having none', () => {
  const readme = readFileSync(join(scenarioFolder, 'README.md'), 'utf8');
  const rows = readme.split('\n').filter((line) => /^\| \d+ \|/.test(line));
  assert.deepEqual(
    rows.map((row) => Number(/^\| (\d+) \|/.exec(row)?.[1])),
    Array.from({ length: lessonCount }, (_, i) => i + 1),
  );
  const named = (row: string): string[] => [...row.matchAll(/\]\(([a-z-]+)\.txt\)/g)].map((match) => match[1] ?? '');
  const uncovered = rows.filter((row) => named(row).length === 0 && !row.includes('| not in core: '));
  assert.deepEqual(uncovered, []);
  assert.deepEqual([...new Set(rows.flatMap(named))].toSorted(), scenarioNames());
});

/** Number of rows in the lessons table of packages/sim/scenarios/README.md. */
const lessonCount = 43;

function claimOf(text: string): string {
  const end = text.indexOf('\n#\n');
  return text.slice(0, end).replaceAll(/\n?# /g, ' ').trim();
}
