import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { messageType } from './codec.ts';
import { fromJson } from './json.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;
const watchRequest = messageType('etcdserverpb.WatchRequest');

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
