import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { ConclaveError } from '@conclave/formats';
import { Harness } from '../../testing/harness.ts';

test('console.log and JSON loggers show entries, events, leaders, locks and errors as text', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client({ namespace: 'shop/' });
  const { revision } = await client.put('price', '{"é":1}');
  const entry = await client.get('price');
  await client.delete('price');
  await using watcher = await client.watch('price', { from: revision, previous: true });
  const batches = [(await watcher.next()).value, (await watcher.next()).value];
  const leadership = await client.election('boss').campaign('web-1');
  const leader = await client.election('boss').leader();
  const error = new ConclaveError('UNAVAILABLE', 'no leader');

  const fields = { key: 'price', value: '{"é":1}', createRevision: revision, modRevision: revision, version: 1 };
  assert.deepEqual(JSON.parse(JSON.stringify(entry)), { ...fields, lease: null });
  for (const log of [JSON.stringify, (value: unknown) => inspect(value, { depth: null })]) {
    assert.doesNotMatch(log([entry, batches, leader, leadership]), /"0":|Uint8Array|core/);
    assert.match(log(batches[1]), /delete.*price.*é/s);
    assert.match(log(leader), /web-1/);
    assert.match(log(leadership), /shop\/boss.*fence/s);
    assert.match(log(error), /no leader/);
  }
});
