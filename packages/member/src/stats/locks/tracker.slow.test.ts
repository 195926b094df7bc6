import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { toLatin1 } from '@conclave/formats';
import { encodeMetadata } from '@conclave/protocol';
import { isStandby, type LockTransition } from '@conclave/state-machine';
import { Tracker } from './tracker.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

function heapMiB(): number {
  collect();
  return process.memoryUsage().heapUsed / 2 ** 20;
}

class Traffic {
  readonly tracker = new Tracker();
  nowMs = Date.UTC(2026, 0, 1);
  metadata = toLatin1(encodeMetadata({ host: 'web-1' }));
  #request = 0;

  /** Takes and releases a lock. A key starts with its kind, and its namespace ends at the first slash. */
  use(key: string, waitMs = 0): void {
    this.#request++;
    if (waitMs > 0) this.#step(key, 'queued', 0);
    this.#step(key, waitMs > 0 ? 'granted' : 'taken', waitMs);
    this.#step(key, 'released', 1);
  }

  grants(key: string): number | undefined {
    return (this.tracker.patterns.get(key) ?? this.tracker.find(key))?.figures(0, this.nowMs).grants;
  }

  #step(key: string, type: LockTransition['type'], ms: number): void {
    const { metadata, nowMs: sinceMs } = this;
    this.nowMs += ms;
    const fence = type === 'released' ? 1 : 0;
    const step = {
      type,
      key,
      mode: 'exclusive' as const,
      request: this.#request,
      session: 1,
      owner: null,
      metadata,
      fence,
      sinceMs,
      atMs: this.nowMs,
    };
    this.tracker.record(step, key.slice(1, key.indexOf('/') + 1), isStandby(key));
  }
}

test('a million names take no more memory, and push out neither a hot lock nor earlier leaders', (t) => {
  const traffic = new Traffic();
  traffic.use('lshop/hot', 100);
  traffic.use('eshop/outbox');
  for (let i = 0; i < 10_000; i++) traffic.use(`lshop/orders/${i}`);
  const beforeMiB = heapMiB();
  for (let i = 10_000; i < 1_000_000; i++) traffic.use(`lshop/orders/${i}`);
  const grownMiB = heapMiB() - beforeMiB;
  t.diagnostic(`grew by ${grownMiB} MiB`);
  assert.ok(grownMiB < 0.5, `the heap grew by ${grownMiB} MiB`);
  for (const key of ['lshop/hot', 'eshop/outbox']) assert.equal(traffic.tracker.find(key)?.requests.length, 1);
  assert.equal(traffic.grants('lshop/orders/*'), 1_000_000);
  traffic.use('lshop/orders/999999', 5);
  assert.equal(traffic.grants('lshop/orders/999999'), 2, 'a lock that becomes contended keeps its recent past');
});

test('200 namespaces with long names and labels fit in 8 MiB, and leave the rows of a quiet one', (t) => {
  const beforeMiB = heapMiB();
  const traffic = new Traffic();
  traffic.use('lshop/hot', 1);
  traffic.use('eshop/outbox');
  for (let i = 0; i < 12_000; i++) {
    const name = `team-${i % 199}/${i}`.padEnd(1_020, 'x');
    traffic.metadata = toLatin1(encodeMetadata({ host: name.slice(0, 1_000) }));
    traffic.use(`${i % 3 === 0 ? 'e' : 'l'}${name}/1`, i % 2 === 0 ? 1_000 : 0);
  }
  const usedMiB = heapMiB() - beforeMiB;
  t.diagnostic(`${usedMiB} MiB`);
  assert.ok(usedMiB < 8, `the statistics take ${usedMiB} MiB`);
  for (const key of ['lshop/hot', 'eshop/outbox']) assert.equal(traffic.grants(key), 1, key);
});

test('a hot lock enters a full table, and keeps exact counts among many contended names', () => {
  const traffic = new Traffic();
  for (let i = 0; i < 5_000; i++) traffic.use(`lshop/old/${i}`, 1_000);
  for (let i = 0; i < 10_000; i++) traffic.use(i % 10 === 0 ? 'lshop/hot' : `lshop/new/${i}`, 20);
  assert.equal(traffic.grants('lshop/hot'), 1_000);
});

test('a day of idleness frees the rows of locks, but not of elections', () => {
  const traffic = new Traffic();
  for (const key of ['lshop/old', 'eshop/outbox']) traffic.use(key, 1);
  traffic.nowMs += 27 * 3_600_000;
  traffic.use('lshop/new');
  assert.deepEqual([traffic.grants('lshop/old'), traffic.grants('eshop/outbox')], [undefined, 1]);
});
