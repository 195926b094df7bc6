// Entry point of `npm run scenarios`, which compares each scenario's output with the expected output in its file.
import { writeFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { parseArguments } from '../command-line.ts';
import { scenarioNames, scenarioPath, scenarioText } from './files.ts';
import { runScenario, type ScenarioResult } from './run.ts';

const usage = `usage: npm run scenarios -- [NAME]… [--rewrite]

  NAME       Run only the scenarios whose name contains NAME
  --rewrite  Replace the expected output with the actual output`;

const { positionals, values } = parseArguments(usage, {
  allowPositionals: true,
  options: { rewrite: { type: 'boolean', default: false } },
});
const names = scenarioNames().filter(
  (name) => positionals.length === 0 || positionals.some((part) => name.includes(part)),
);
let failed = 0;
let rewritten = 0;

for (const name of names) {
  const text = scenarioText(name);
  const result = tryScenario(name, text);
  if (result === null) continue;
  if (values.rewrite) {
    if (result.text !== text) {
      writeFileSync(scenarioPath(name), result.text);
      console.log(`rewritten: ${name}`);
      rewritten++;
    }
  } else if (result.differences.length > 0) {
    failed++;
    console.log(`${name}\n${result.differences.join('\n')}\n`);
  }
}

if (names.length === 0) console.error(`no scenario matches ${positionals.join(', ')}`);
console.log(
  values.rewrite && failed === 0
    ? `${rewritten} of ${names.length} rewritten`
    : `${names.length - failed} passed, ${failed} failed`,
);
process.exitCode = names.length === 0 || failed > 0 ? 1 : 0;

/** Runs a scenario. If it throws, prints the error and returns null. */
function tryScenario(name: string, text: string): ScenarioResult | null {
  try {
    return runScenario(text);
  } catch (error) {
    failed++;
    console.log(`${name}\n${inspect(error)}\n`);
    return null;
  }
}
