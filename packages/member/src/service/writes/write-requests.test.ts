import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ClientMessage, encodeOperation, type Operation, type Txn } from '@conclave/protocol';
import { startMembers } from '../../../testing/cluster.ts';
import { get, put, RawClient } from '../../../testing/raw-client.ts';
import { PendingWrites } from './pending-writes.ts';

const large = 'x'.repeat(1_000_000);
const count = 50;

function mutate(id: number, operation: Operation): ClientMessage {
  const fields = { identity: { by: 'none' }, reason: null, emergency: null, deadlineMs: null } as const;
  return { type: 'mutate', id, ...fields, operation: encodeOperation(operation) };
}

function txn(read: Operation): Txn {
  return { type: 'txn', compares: [], then: [put('changed', ''), read] as Txn['then'], else: [] };
}

test('a write that has waited is priced by the state in which it starts', async (context) => {
  const cluster = await startMembers(1);
  const [parked, other] = [new RawClient(cluster.member(1)!), new RawClient(cluster.member(1)!)];
  for (const client of [parked, other]) await client.wait('welcome');
  await other.call(put('blocker', large));
  parked.stopReading();
  const ids = Array.from({ length: count }, (_, i) => i + 1);
  parked.send(...ids.map((id) => mutate(id, txn(get(id <= 20 ? 'blocker' : 'grows')))));
  for (let i = 0; i < 20; i++) await other.call(put('k', ''));
  await other.call(put('grows', large));
  let maxInFlight = 0;
  const { writes } = cluster.member(1)!.service;
  const submit = writes.pending.submit.bind(writes.pending);
  context.mock.method(PendingWrites.prototype, 'submit', (...args: Parameters<typeof submit>) => {
    submit(...args);
    maxInFlight = Math.max(maxInFlight, writes.pending.count);
  });
  parked.readAgain();
  await parked.response('result', count);
  await cluster.stop();
  assert.ok(maxInFlight > 0 && maxInFlight <= 4, `${maxInFlight} writes were in flight`);
});
