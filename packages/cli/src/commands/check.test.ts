import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeChange } from './check.ts';

test('a member is reported until it has its desired role', () => {
  assert.equal(describeChange('learner', 'voter'), 'still a learner, and waits to become a voter');
  assert.equal(describeChange('voter', 'removed'), 'still a voter, and waits to be removed');
  assert.equal(describeChange('learner', 'learner'), null);
});
