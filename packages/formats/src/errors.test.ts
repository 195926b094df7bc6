import assert from 'node:assert/strict';
import { test } from 'node:test';
import { messageOf } from './errors.ts';

test('an error keeps its message if disposals fail after it', () => {
  const failing = { [Symbol.dispose]: (): never => assert.fail('the disposal') };
  const work = (): never => {
    using _first = failing;
    using _second = failing;
    throw new Error('the work');
  };
  assert.throws(work, (error) => messageOf(error) === 'the work');
});
