import assert from 'node:assert/strict';
import { test } from 'node:test';
import { badgeOf } from './state-badge.tsx';

test('a proposal shows its approval before the leader has advanced it', () => {
  assert.equal(badgeOf({ state: 'proposed' }).text, 'Proposed');
  assert.equal(badgeOf({ state: 'proposed', approver: 'bo' }).text, 'Approved');
  assert.equal(badgeOf({ state: 'completed', approver: 'bo' }).text, 'Completed');
});
