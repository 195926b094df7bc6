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

test('the README links to every scenario', () => {
  const readme = readFileSync(join(scenarioFolder, 'README.md'), 'utf8');
  const linked = new Set(readme.match(/(?<=\]\()[a-z-]+(?=\.txt\))/g));
  assert.deepEqual([...linked].toSorted(), scenarioNames());
});

function claimOf(text: string): string {
  const end = text.indexOf('\n#\n');
  return text.slice(0, end).replaceAll(/\n?# /g, ' ').trim();
}
