import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProtocolError } from './error.ts';

test('a ProtocolError captures no stack trace, and other errors keep theirs', () => {
  const before = new Error('other').stack?.split('\n').length;
  assert.equal(new ProtocolError('OVERLOADED', 'busy').stack, 'ProtocolError: busy');
  assert.equal(new Error('other').stack?.split('\n').length, before);
});
