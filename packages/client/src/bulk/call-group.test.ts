import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClientMessage } from '@conclave/protocol';
import { Harness, until } from '../../testing/harness.ts';
import { largeText } from '../../testing/large-text.ts';
import { getCore } from '../client-handle.ts';
import { CallGroup } from './call-group.ts';

const keyed = { identity: 'idempotency-key' } as const;

test('a withdrawn write is not applied, even if it arrives afterward', async (context) => {
  const { client, network } = await (await Harness.start(context)).client(keyed);
  const delayed: ClientMessage[] = [];
  network.filters.toMember = (message) => message.type !== 'mutate' || delayed.push(structuredClone(message)) > 1;
  const calls = new CallGroup(client);
  const put = assert.rejects(client.put('a', '1', { signal: calls.signal }), { code: 'CANCELLED', outcome: 'unknown' });
  await until(() => delayed.length === 1);
  assert.equal(calls.mayHaveWritten, true);
  assert.equal(await calls.withdraw(), false);
  await put;
  getCore(client).link.send(delayed[0]!);
  await client.put('b', '1');
  assert.equal(await client.get('a'), null);
});

for (const [ifRevision, hadEffect] of [
  [0, true],
  [99, false],
] as const) {
  test(`a write whose response is lost and whose condition is ${hadEffect} reports its effect`, async (context) => {
    const { client, network } = await (await Harness.start(context)).client(keyed);
    let results = 0;
    network.filters.toClient = (message) => message.type !== 'result' || ++results > 1;
    const calls = new CallGroup(client);
    const put = assert.rejects(client.put('a', largeText('a'), { ifRevision, signal: calls.signal }), {
      code: 'CANCELLED',
    });
    await until(() => results === 1);
    assert.equal(await calls.withdraw(), hadEffect);
    await put;
    assert.equal((await client.get('a'))?.version, hadEffect ? 1 : undefined);
  });
}

test('a group counts only the requests with its signal, and reads leave nothing to withdraw', async (context) => {
  const { client } = await (await Harness.start(context)).client(keyed);
  const calls = new CallGroup(client);
  await Promise.all([client.get('a', { signal: calls.signal }), client.put('b', '1')]);
  assert.deepEqual([calls.requests, calls.mayHaveWritten, await calls.withdraw()], [1, false, false]);
});
