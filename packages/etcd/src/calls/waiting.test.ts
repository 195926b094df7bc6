// Thousands of calls can wait for the member at once, so each may keep only what it has reserved.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { entryOverheadBytes } from '@conclave/member';
import type { Call } from '../call.ts';
import { campaign } from './election.ts';
import { leaseLeases, leaseTimeToLive } from './lease.ts';
import { toEtcdLease } from './lease-id.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

const cluster = { clusterId: 'test', incarnation: 1 } as Call['cluster'];
const lease = toEtcdLease(cluster, 1);
const name = Buffer.from('a');

/** Runs a handler until it waits for the request after the `replies`. Each of them can contain the `large` bytes. */
async function suspend(
  handle: (call: Call) => Promise<unknown>,
  replies: ((large: Uint8Array) => object)[],
): Promise<{ keepsReply: boolean; reservedBytes: number }> {
  const sent: WeakRef<Uint8Array>[] = [];
  const waiting: unknown[] = [];
  let reservedBytes = 0;
  const request = async (_operation: unknown, _options: unknown, render = (result: object) => result) => {
    const reply = replies.shift();
    if (reply === undefined) return new Promise((resolve) => waiting.push(resolve));
    const large = new Uint8Array(9);
    sent.push(new WeakRef(large));
    return render(reply(large));
  };
  const inTurn = async (_: number, work: () => unknown): Promise<unknown> => work();
  const reserve = (bytes: number): void => void (reservedBytes += bytes);
  const call = { cluster, query: request, mutate: request, inTurn, reserve, keep: () => {}, onAbort: () => {} };
  void handle(call as unknown as Call);
  await setImmediate();
  collectGarbage();
  assert.equal(waiting.length, 1);
  return { keepsReply: sent.some((large) => large.deref() !== undefined), reservedBytes };
}

test('LeaseLeases keeps no metadata while it waits for the next page', async () => {
  const { keepsReply } = await suspend(
    (call) => leaseLeases(call, {}),
    [(metadata) => ({ leases: [{ lease: 1, isSession: true, metadata }], more: true })],
  );
  assert.equal(keepsReply, false);
});

test('Campaign does not keep the value that it replaces', async () => {
  const { keepsReply } = await suspend(
    (call) => campaign(call, { name, lease, value: name }),
    [() => ({ entries: [] }), (value) => ({ results: [{ type: 'range', entries: [{ value, createRevision: 2 }] }] })],
  );
  assert.equal(keepsReply, false);
});

test('LeaseTimeToLive reserves the memory of a byte array for each key', async () => {
  const { reservedBytes } = await suspend(
    (call) => leaseTimeToLive(call, { ID: lease, keys: true }),
    [() => ({ lease: {} }), () => ({ keys: [name], more: true })],
  );
  assert.equal(reservedBytes, entryOverheadBytes + name.length);
});
