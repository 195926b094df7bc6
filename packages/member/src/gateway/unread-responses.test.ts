import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberCluster } from '@conclave/member/in-memory';
import { type ClientMessage, encodeOperation, limits, type Operation } from '@conclave/protocol';
import { startMembers } from '../../testing/cluster.ts';
import { bytes, get, put, RawClient } from '../../testing/raw-client.ts';
import { memoryBudgets, poolLimits } from '../admission/limits.ts';

const everything: Operation = { ...get(''), range: { key: bytes('large/'), end: bytes('large0') } } as Operation;
const values = 5;
const requests = 100;

async function ready(): Promise<{
  readonly cluster: MemberCluster;
  readonly greedy: RawClient;
  readonly other: RawClient;
}> {
  const cluster = await startMembers(1);
  const member = cluster.member(1);
  assert.ok(member !== undefined, 'member 1 runs');
  const [greedy, other] = [new RawClient(member), new RawClient(member)];
  for (const client of [greedy, other]) await client.wait('welcome');
  for (let i = 0; i < values; i++) await other.call(put(`large/${i}`, 'x'.repeat(limits.maxRangeBytes / (values + 1))));
  return { cluster, greedy, other };
}

const idOf = (at: number): number => 1_000 + at;

function queries(operation: Operation): ClientMessage[] {
  return Array.from({ length: requests }, (_, i) => ({
    type: 'query',
    id: idOf(i),
    consistency: i % 2 === 0 ? 'linearizable' : 'local',
    minRevision: 0,
    deadlineMs: null,
    operation: encodeOperation(operation),
  }));
}

/** Commands that change a key and read everything. */
function commands(): ClientMessage[] {
  return Array.from({ length: requests }, (_, i) => {
    const then = [put('changed', `${i}`), everything] as Extract<Operation, { type: 'txn' }>['then'];
    const operation = encodeOperation({ type: 'txn', compares: [], then, else: [] });
    return {
      type: 'mutate',
      id: idOf(i),
      identity: { by: 'none' },
      reason: null,
      emergency: null,
      deadlineMs: null,
      operation,
    };
  });
}

for (const [name, messages] of [
  ['lists', queries(everything)],
  ['single keys', queries(get('large/1'))],
  ['transactions', commands()],
] as const) {
  test(`large responses to ${name} are produced only as the client reads, and all of them arrive`, async () => {
    const { cluster, greedy, other } = await ready();
    greedy.stopReading();
    greedy.send(...messages);
    for (let i = 0; i < 20; i++) await other.call(put('k', `${i}`));
    await other.call(everything);
    const max = poolLimits(memoryBudgets.default).output.perAccount! + limits.maxRangeBytes;
    assert.equal(greedy.unreadBytes <= max, true, `${greedy.unreadBytes} bytes`);
    greedy.readAgain();
    for (let i = 0; i < requests; i++) await greedy.response('result', idOf(i));
    await cluster.stop();
  });
}

test('a client that disconnects with large requests pending does not block others', async () => {
  const { cluster, other } = await ready();
  const member = cluster.member(1);
  assert.ok(member !== undefined, 'member 1 runs');
  for (const messages of [commands(), queries(everything)]) {
    for (let i = 0; i < 10; i++) {
      const leaving = new RawClient(member);
      await leaving.wait('welcome');
      leaving.stopReading();
      leaving.send(...messages);
      if (i % 2 === 0) await other.call(put('k', `${i}`));
      leaving.close();
    }
  }
  other.send(...commands());
  for (let i = 0; i < requests; i++) await other.response('result', idOf(i));
  await cluster.stop();
});
