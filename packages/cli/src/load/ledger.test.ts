import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledger } from './ledger.ts';

/** A fake store that can lose or repeat writes. */
class Store {
  readonly ledger = new Ledger(4);
  readonly stored = new Map<number, { value: Uint8Array; version: number }>();

  /** Performs an acknowledged write. With `lost`, the write is not stored. */
  acknowledge(key: number, { lost = false } = {}): void {
    const { sequence, value } = this.begin(key);
    if (!lost) this.apply(key, value);
    this.ledger.acknowledge(key, sequence);
  }

  begin(key: number): { sequence: number; value: Uint8Array } {
    const value = new Uint8Array(32);
    return { sequence: this.ledger.begin(key, value), value };
  }

  apply(key: number, value: Uint8Array): void {
    this.stored.set(key, { value, version: (this.stored.get(key)?.version ?? 0) + 1 });
  }

  get verdict(): object {
    return this.ledger.compare(this.stored);
  }
}

test('verification passes if every write was applied', () => {
  const store = new Store();
  for (const key of [0, 1, 1, 2]) store.acknowledge(key);
  assert.deepEqual(store.verdict, { acknowledged: 4, missing: 0, repeated: 0, unchecked: 0 });
});

test('a lost write is reported as missing', () => {
  const store = new Store();
  store.acknowledge(0);
  store.acknowledge(1, { lost: true });
  store.acknowledge(1, { lost: true });
  assert.deepEqual(store.verdict, { acknowledged: 3, missing: 2, repeated: 0, unchecked: 0 });
});

test('a lost write is detected even after the key is overwritten', () => {
  const store = new Store();
  store.acknowledge(0, { lost: true });
  store.acknowledge(0);
  assert.deepEqual(store.verdict, { acknowledged: 2, missing: 1, repeated: 0, unchecked: 0 });
});

test('a stale value is reported as a missing write', () => {
  const store = new Store();
  store.acknowledge(0);
  const old = store.stored.get(0)?.value as Uint8Array;
  store.acknowledge(0);
  store.stored.set(0, { value: old, version: 2 });
  assert.deepEqual(store.verdict, { acknowledged: 2, missing: 1, repeated: 0, unchecked: 0 });
});

test('a value from outside the run is reported as a missing write', () => {
  const store = new Store();
  store.acknowledge(0);
  store.stored.set(0, { value: new Uint8Array(32), version: 1 });
  assert.deepEqual(store.verdict, { acknowledged: 1, missing: 1, repeated: 0, unchecked: 0 });
});

test('a write with unknown outcome may be applied on time, late or never', () => {
  for (const takesEffect of ['never', 'before the next one', 'after the next one']) {
    const store = new Store();
    store.acknowledge(0);
    const { sequence, value } = store.begin(0);
    store.ledger.recordUnknown(0, sequence);
    if (takesEffect === 'before the next one') store.apply(0, value);
    store.acknowledge(0);
    if (takesEffect === 'after the next one') store.apply(0, value);
    assert.deepEqual(store.verdict, { acknowledged: 2, missing: 0, repeated: 0, unchecked: 0 }, takesEffect);
  }
});

test('a write applied twice is reported as repeated', () => {
  const store = new Store();
  const { sequence, value } = store.begin(0);
  store.apply(0, value);
  store.apply(0, value);
  store.ledger.acknowledge(0, sequence);
  assert.deepEqual(store.verdict, { acknowledged: 1, missing: 0, repeated: 1, unchecked: 0 });
});
