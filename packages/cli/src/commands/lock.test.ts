import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from '../command.ts';
import { UsageError } from '../exit.ts';
import { lock } from './lock.ts';

test('a priority above 255 is rejected', async () => {
  await assert.rejects(lock.run(parse(lock, ['x', '--priority', '256', '--', 'true'])), {
    name: UsageError.name,
    message: '--priority must be an integer from 0 to 255, got "256"',
  });
});

test('a flag error fits on one line', () => {
  assert.throws(() => parse(lock, ['x', '--priority', '-1']), {
    message: /^Option '--priority' argument is ambiguous\.[^\n]+$/,
  });
});
