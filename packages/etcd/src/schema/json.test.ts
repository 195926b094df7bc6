import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { messageType } from './codec.ts';
import { fromJson, toJson } from './json.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;
const watchRequest = messageType('etcdserverpb.WatchRequest');

test('a long list of keys is rendered one key at a time', () => {
  const type = messageType('etcdserverpb.LeaseTimeToLiveResponse');
  const keys = Array.from({ length: 40 }, (_, i) => Buffer.alloc(4_096, i));
  const pieces = [{ TTL: 5 }, { keys: keys.slice(0, 20) }, { keys: keys.slice(20) }].map((part) => type.encode(part));
  const parts = [...toJson(type, pieces)];
  assert.deepEqual(JSON.parse(parts.join('')), { TTL: '5', keys: keys.map((key) => key.toString('base64')) });
  assert.ok(parts.every(({ length }) => length < 6_000));
});

test('a body has any number of requests, and an empty body has one', () => {
  const count = (body: string): number => [...fromJson(watchRequest, Buffer.from(body))].length;
  assert.deepEqual(['', ' ', '{}', '{} {}\n'].map(count), [1, 1, 1, 2]);
  assert.throws(() => count('{} x'), /invalid JSON/);
});

test('a stream that waits keeps no objects for the rest of its requests', () => {
  const body = Buffer.from('{}'.repeat(65_000));
  collectGarbage();
  const before = process.memoryUsage().heapUsed;
  const streams = Array.from({ length: 10 }, () => fromJson(watchRequest, body));
  for (const stream of streams) stream.next();
  collectGarbage();
  const retained = process.memoryUsage().heapUsed - before;
  assert.ok(retained < streams.length * body.length, `the streams take ${retained} bytes`);
});
