import assert from 'node:assert/strict';
import { test } from 'node:test';
import { suggestName } from './similar-name.ts';

test('a typo gets a suggestion, but another name or another number does not', () => {
  const known = ['billing', 'web-1', 'db', 'limits-eu'];
  for (const typo of ['biling', 'bililng', 'BILLING', 'billings', 'dilling'])
    assert.equal(suggestName(typo, known), '. Did you mean billing?', typo);
  for (const other of ['shipping', 'web-2', 'dc', 'billing', 'limits-us', 'billing-2'])
    assert.equal(suggestName(other, known), '', other);
});
