import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limitsSchema, numberSchema } from '../../testing/documents.ts';
import { Harness, until } from '../../testing/harness.ts';

const documents = {
  limits: { name: 'limits', schema: limitsSchema },
  rollout: { name: 'flags/rollout', schema: numberSchema('percent'), default: { percent: 0 } },
};
const putBoth = (limits: number, percent: number): { put: string; value: string }[] => [
  { put: 'config/limits', value: JSON.stringify({ perSecond: limits }) },
  { put: 'config/flags/rollout', value: JSON.stringify({ percent }) },
];

test('documents that are written together change together', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: writer } = await harness.client();
  await assert.rejects(client.config(documents), { code: 'NOT_FOUND' });
  await writer.put('config/limits', '{"perSecond":0}');
  await using config = await client.config(documents);
  assert.deepEqual(config.value, { limits: { perSecond: 0 }, rollout: { percent: 0 } });
  const seen: number[] = [];
  config.on('change', ({ value }) => {
    assert.equal(value.limits.perSecond, value.rollout.percent);
    seen.push(value.rollout.percent);
  });
  for (let n = 1; n <= 30; n++) {
    await writer.txn({ then: putBoth(n, n) });
    if (n % 10 === 5) network.current?.cut();
  }
  await until(() => config.value.limits.perSecond === 30);
  assert.deepEqual(
    seen,
    Array.from({ length: 30 }, (_, i) => i + 1),
  );
});

test('no document advances while any of them is invalid', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  await client.txn({ then: putBoth(1, 1) });
  await using config = await client.config(documents);
  const invalid: unknown[] = [];
  const values: unknown[] = [];
  config.on('invalid', (issues, revision, name) => invalid.push([issues.length, revision, name]));
  config.on('change', ({ value }) => values.push(value));
  const { revision } = await client.txn({
    then: [putBoth(2, 2)[0]!, { put: 'config/flags/rollout', value: '"all"' }],
  });
  await client.put('config/limits', '{"perSecond":3}');
  await client.put('config/flags/rollout', '{"percent":3}');
  await until(() => config.value.rollout.percent === 3);
  assert.deepEqual(invalid, [[1, revision, 'flags/rollout']]);
  assert.deepEqual(values, [{ limits: { perSecond: 3 }, rollout: { percent: 3 } }]);
});

test('duplicate names and too many documents are rejected', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const { limits } = documents;
  await assert.rejects(client.config({ a: limits, b: limits }), { code: 'INVALID_ARGUMENT' });
  const many = Array.from({ length: 65 }, (_, i) => [`d${i}`, { ...limits, name: `d${i}` }] as const);
  await assert.rejects(client.config(Object.fromEntries(many)), { code: 'INVALID_ARGUMENT' });
});
