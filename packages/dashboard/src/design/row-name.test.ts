import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RowName } from './row-name.tsx';

/** Returns the part that a narrow row never cuts. */
function pinned(name: string, others: readonly string[]): unknown {
  return (RowName({ name, others }).props as { children: unknown[] }).children[1];
}

test('a long name keeps the part in which it differs from a similar one, and otherwise its end', () => {
  const names = ['eu', 'us'].map((region) => `reconcile-invoices-for-${region}-and-send-the-nightly-report`);
  assert.deepEqual(
    names.map((name) => pinned(name, names)),
    ['for-eu-and-s', 'for-us-and-s'],
  );
  assert.equal(pinned(names[0]!, ['deploy']), 'ghtly-report');
  assert.equal(pinned('deploy', names), 'deploy');
});
