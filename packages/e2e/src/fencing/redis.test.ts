import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RedisServer } from '@conclave/harness/processes/redis-server';
import { requires } from '@conclave/harness/processes/requires';
import { createClient } from '@redis/client';
import { getFenced, setFenced } from '../../../../docs/examples/fencing/redis.ts';
import { StaleFence } from '../../../../docs/examples/fencing/stale-fence.ts';

const skip = requires('redis');
const earlier = { name: 'orders/42', fence: 5 };
const later = { name: 'orders/42', fence: 6 };

async function connectRedis({ url }: RedisServer) {
  const redis = createClient({ url });
  // The client emits errors while the server restarts. Commands wait for the reconnect.
  redis.on('error', () => {});
  await redis.connect();
  return Object.assign(redis, { [Symbol.asyncDispose]: async () => redis.close() });
}

test('a fenced read locks out the previous holder', {
  skip,
}, async () => {
  await using server = await RedisServer.start();
  await using redis = await connectRedis(server);
  await setFenced(redis, earlier, 'count', '1');
  assert.equal(await getFenced(redis, later, 'count'), '1');
  await assert.rejects(setFenced(redis, earlier, 'count', '2'), StaleFence);
  await assert.rejects(getFenced(redis, earlier, 'count'), StaleFence);
  await setFenced(redis, later, 'count', '11');
  assert.equal(await getFenced(redis, later, 'count'), '11');
});

test('an unfenced read allows a lost update', { skip }, async () => {
  await using server = await RedisServer.start();
  await using redis = await connectRedis(server);
  await setFenced(redis, earlier, 'count', '1');
  const read = Number(await redis.get('{orders/42}:count'));
  await setFenced(redis, earlier, 'count', '2');
  await setFenced(redis, later, 'count', `${read + 10}`);
  assert.equal(await redis.get('{orders/42}:count'), '11', 'the write of 2 was accepted and then lost');
});

test('each lock has one fence for all its keys', { skip }, async () => {
  await using server = await RedisServer.start();
  await using redis = await connectRedis(server);
  await setFenced(redis, later, 'a', '1');
  await setFenced(redis, { name: 'orders/43', fence: 1 }, 'a', '2');
  await assert.rejects(setFenced(redis, earlier, 'b', '3'), StaleFence);
});

for (const durable of [true, false]) {
  const title = durable
    ? 'with appendfsync always, the fence survives a crash'
    : 'without persistence, a crash loses the fence and a late write is accepted';
  test(title, { skip }, async () => {
    await using server = await RedisServer.start({ durable });
    await using redis = await connectRedis(server);
    await setFenced(redis, later, 'text', 'in time');
    await server.restart();
    const late = setFenced(redis, earlier, 'text', 'late');
    if (durable) await assert.rejects(late, StaleFence);
    else await late;
    assert.equal(await redis.get('{orders/42}:text'), durable ? 'in time' : 'late');
  });
}
