import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { stub, stubContext } from '../../../testing/stubs.ts';
import type { Admission } from '../../admission/admission.ts';
import { type Intent, Mutation, type Origin } from './mutation.ts';
import { Reviews } from './reviews.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

test('a slow review does not keep the writes in memory that have timed out behind it', async () => {
  const slow = new Promise<never>(() => {});
  const reviews = new Reviews(stubContext({}), stub<Admission>({ scheduler: { inTurn: async () => slow } }), () => {});
  const client = {};
  const add = (deadlineMs: number): WeakRef<Mutation> => {
    const origin = stub<Origin>({ from: 'client', caller: { shareName: '@editor' }, window: {} });
    const mutation = new Mutation(stub<Intent>({ operation: new Uint8Array(1) }), origin, deadlineMs);
    reviews.add(mutation, client);
    return new WeakRef(mutation);
  };
  add(Number.POSITIVE_INFINITY);
  const writes = Array.from({ length: 100 }, (_, nowMs) => {
    reviews.remove(({ deadlineMs }) => deadlineMs <= nowMs);
    return add(nowMs + 2);
  });
  await turn();
  collect();
  assert.equal(writes.filter((write) => write.deref() !== undefined).length, 2);
  assert.equal([...reviews.items()].length, 3);
  assert.equal(await Promise.race([slow, Promise.resolve('pending')]), 'pending');
});
