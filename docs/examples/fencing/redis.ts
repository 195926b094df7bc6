// Fencing in Redis: a Lua script checks the fence, stores it, and writes, all atomically.
//
// It protects the keys that are written only through `setFenced` with the same lock, as long as Redis keeps the fence.
// Set `maxmemory-policy noeviction`, `appendonly yes` and `appendfsync always`. A failover can still lose the fence,
// because replication is asynchronous.
import type { createClient } from '@redis/client';
import { type FencedBy, StaleFence } from './stale-fence.ts';

type Redis = Pick<ReturnType<typeof createClient>, 'eval'>;

/** Compares numbers, because as strings "9" sorts after "10". Fences are below 2^53, so they are exact in Lua. */
const claim = `
  if tonumber(redis.call('GET', KEYS[1]) or '0') > tonumber(ARGV[1]) then return {0} end
  redis.call('SET', KEYS[1], ARGV[1])`;
const claimAndSet = `${claim}
  redis.call('SET', KEYS[2], ARGV[2])
  return {1}`;
const claimAndGet = `${claim}
  return {1, redis.call('GET', KEYS[2])}`;

/** The hash tag keeps both keys on one Redis Cluster node. Never set a TTL on the fence key. */
function keysOf(lock: FencedBy, key: string): string[] {
  return [`{${lock.name}}:fence`, `{${lock.name}}:${key}`];
}

/** Writes, or throws StaleFence. */
export async function setFenced(redis: Redis, lock: FencedBy, key: string, value: string): Promise<void> {
  await run(redis, claimAndSet, lock, key, value);
}

/** Claims the fence and reads, so that no earlier holder can change the value afterward. Throws `StaleFence`. */
export async function getFenced(redis: Redis, lock: FencedBy, key: string): Promise<string | null> {
  const [value] = await run(redis, claimAndGet, lock, key);
  return typeof value === 'string' ? value : null;
}

async function run(redis: Redis, script: string, lock: FencedBy, key: string, ...values: string[]): Promise<unknown[]> {
  const reply = await redis.eval(script, {
    keys: keysOf(lock, key),
    arguments: [String(lock.fence), ...values],
  });
  const [isAccepted, ...results] = reply as [number, ...unknown[]];
  if (isAccepted === 0) throw new StaleFence(lock);
  return results;
}
