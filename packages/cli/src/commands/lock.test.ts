import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from '../command.ts';
import { UsageError } from '../exit.ts';
import { lock } from './lock.ts';

async function assertUsageError(line: string, expected: RegExp): Promise<void> {
  await assert.rejects(lock.run(parse(lock, line.split(' '))), (error: Error) => {
    assert.ok(error instanceof UsageError, `${line}: ${error.stack}`);
    assert.match(error.message, expected);
    return true;
  });
}

test('a flag that does not apply to the subcommand is rejected', async () => {
  await assertUsageError('inspect x --priority 3', /^--priority applies only to acquiring a lock$/);
  await assertUsageError('list --shared', /^--shared applies only to acquiring a lock$/);
  await assertUsageError('inspect x --now', /^--now applies only to lock release, not to lock inspect$/);
  await assertUsageError('x --fence 3 -- true', /^--fence applies only to lock release, not to acquiring a lock$/);
  await assertUsageError('x --kind election -- true', /^--kind applies only to lock list, inspect or release$/);
  await assertUsageError('x --priority 256 -- true', /^--priority must be an integer from 0 to 255, got "256"$/);
});

test('a flag error fits on one line', () => {
  assert.throws(() => parse(lock, ['x', '--priority', '-1']), {
    message: /^Option '--priority' argument is ambiguous\.[^\n]+$/,
  });
});
