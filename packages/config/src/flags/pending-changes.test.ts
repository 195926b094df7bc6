import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findPendingChanges } from './pending-changes.ts';

test('a flag is pending if it or its shared rule changes, and a retired one can be on', () => {
  const off = { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'off' };
  const on = { ...off, defaultVariant: 'on' };
  const kept = { same: on, shared: { ...off, targeting: { if: [{ $ref: 'staff' }, 'on'] } } };
  const stable = { flags: { ...kept, up: off, down: on, retired: off }, $evaluators: { staff: { var: 'a' } } };
  const candidate = { flags: { ...kept, up: on, down: off }, $evaluators: { staff: { var: 'b' } } };
  const changes = findPendingChanges(JSON.stringify(stable), JSON.stringify(candidate, null, 2));
  const canBeOn = Object.fromEntries([...changes].map(([name, change]) => [name, change.canBeOn]));
  assert.deepEqual(canBeOn, { shared: true, up: true, down: false, retired: true });
});
