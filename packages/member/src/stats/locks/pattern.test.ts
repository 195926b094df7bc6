import assert from 'node:assert/strict';
import { test } from 'node:test';
import { patternOf } from './pattern.ts';

test('names that differ only in their IDs have one pattern, which keeps the namespace', () => {
  const patterns = {
    'orders/42': 'orders/*',
    'tenant:0b9e6c1e-7a52-4c0f-9d0a-52c1f3a7be11:import': 'tenant:*:import',
    'tenant/cus_N4fJ/files/7': 'tenant/*/files/*',
    'v2/users/ana@example.com/sync': 'v2/users/*/sync',
    'tenant:acme:import': 'tenant:*',
    'order-42': 'order-*',
    '42/import': '*/import',
  };
  for (const [name, pattern] of Object.entries(patterns))
    assert.equal(patternOf(`leu1/shop/${name}`, 'eu1/shop/'), `leu1/shop/${pattern}`);
  for (const name of ['catalog', 'catalog/']) assert.equal(patternOf(`leu1/shop/${name}`, 'eu1/shop/'), '');
});
