import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EventsBatch } from '@conclave/client';
import { type Change, matches, mergeChanges, toChanges } from './feed.ts';

const bytes = (key: string): Uint8Array => new TextEncoder().encode(key);
const put = (key: string, version: number): unknown => ({ type: 'put', key, entry: { keyBytes: bytes(key), version } });
const deletion = (key: string, cause: string, leaseEnd: string | null = null): unknown => ({
  type: 'delete',
  key,
  keyBytes: bytes(key),
  cause,
  leaseEnd,
});

function batch(events: readonly unknown[]): EventsBatch {
  return {
    type: 'events',
    revision: 7,
    events,
    author: 'deploy',
    reason: 'flags off',
    time: new Date(1),
  } as EventsBatch;
}

test('watch events are classified by kind of change', () => {
  const events = [
    put('a', 1),
    put('b', 4),
    deletion('c', 'delete'),
    deletion('d', 'lease', 'expired'),
    deletion('e', 'lease', 'closed'),
    deletion('\u0000e', 'release'),
  ];
  const rows = toChanges(batch(events)).map(({ id, key, kind }) => [id, key, kind]);
  assert.deepEqual(rows, [
    ['7 a', 'a', 'created'],
    ['7 b', 'b', 'updated'],
    ['7 c', 'c', 'deleted'],
    ['7 d', 'd', 'expired'],
    ['7 e', 'e', 'closed'],
    ['7 0x0065', '0x0065', 'released'],
  ]);
});

test('changes from several watches are merged newest first', () => {
  let feed: readonly Change[] = [];
  for (const revision of [3, 8, 1, 5]) feed = mergeChanges(feed, toChanges({ ...batch([put('a', 1)]), revision }));
  assert.deepEqual(
    feed.map(({ revision }) => revision),
    [8, 5, 3, 1],
  );
});

test('the filter matches key, author, reason and kind', () => {
  const [change] = toChanges(batch([put('Flags/dark', 1)]));
  assert.ok(change, 'one change');
  for (const searchText of ['', 'flags/', 'DEPLOY', 'off', 'created'])
    assert.equal(matches(change, searchText), true, searchText);
  assert.equal(matches(change, 'deleted'), false);
});
