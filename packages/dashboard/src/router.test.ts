import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hrefTo, parseRoute } from './router.ts';

test('a route with special characters round-trips through the URL', () => {
  const query = { prefix: 'config/a?b&c=d#e ü', key: '%2F' };
  assert.deepEqual(parseRoute(hrefTo('keys', { ...query, none: null })), { page: 'keys', query });
});

test('an unknown route names no page', () => {
  for (const hash of ['', '#', '#/', '#/nothing', '#/constructor'])
    assert.deepEqual(parseRoute(hash), { page: null, query: {} });
});
