import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { inPageWords } from './wording.ts';

const packages = new URL('../../../', import.meta.url);
const sources = ['{config,config-server,operator}/src/**/*.ts', 'member/src/service/writes/*.ts'];

test('no refusal of a write sends a person from the page to a command', () => {
  const files = globSync(sources, { cwd: packages }).filter((path) => !path.includes('.test.'));
  const lines = files
    .flatMap((path) => readFileSync(new URL(path, packages), 'utf8').replaceAll('\\`', '`').split('\n'))
    .filter((line) => !/^\s*(?:\/\/|\/?\*)/.test(line) && /`conclave (?:config|jobs) /.test(line));
  assert.notEqual(lines.length, 0);
  for (const line of lines) assert.doesNotMatch(inPageWords(line), /`conclave /);
});
