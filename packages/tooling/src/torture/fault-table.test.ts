import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Outcome, outcomeOf, parseFaults } from './fault-table.ts';

const document = `
| Event | What result | Test |
|---|---|---|
| Power loss | it is there | *after a loss of \${size} bytes, all (or nothing)* |
| Rain | \`wet\`, and nothing else | *it rains* |
`;

test("a fault's outcome is the worst among the tests that its row names", () => {
  const [loss, rain] = parseFaults(document);
  assert.deepEqual(rain, { fault: 'Rain', result: '`wet`, and nothing else', test: 'it rains' });
  assert.ok(loss !== undefined);
  const outcomes = new Map<string, Outcome>([
    ['after a loss of 1 bytes, all (or nothing)', 'passed'],
    ['after a loss of 2 bytes, all (or nothing)', 'passed'],
    ['it rains no more', 'FAILED'],
  ]);
  assert.equal(outcomeOf(loss, outcomes), 'passed');
  assert.equal(outcomeOf(rain, outcomes), 'not run');
  outcomes.set('after a loss of 3 bytes, all (or nothing)', 'skipped: no root');
  assert.equal(outcomeOf(loss, outcomes), 'skipped: no root');
  outcomes.set('after a loss of 4 bytes, all (or nothing)', 'FAILED');
  assert.equal(outcomeOf(loss, outcomes), 'FAILED');
});
