import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limits } from '@conclave/protocol';
import { Harness } from '../../testing/harness.ts';
import { getCore } from '../client-handle.ts';
import { listGroups } from './list-each.ts';

test('each group is read whole and at one revision, also if it spans requests during writes', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  await client.put('large/a', 'x'.repeat(limits.maxValueBytes));
  await client.put('large/b', 'x');
  const { client: writer } = await harness.client();
  const write = async (): Promise<unknown> =>
    writer.txn({ then: ['first', 'second'].map((put) => ({ put, value: '' })) });
  const core = getCore(client);
  const query = core.query.bind(core);
  context.mock.method(core, 'query', async (...args: Parameters<typeof query>) => {
    await write();
    return query(...args);
  });
  const group = [{ key: 'first' }, { prefix: 'large/' }, { key: 'large/a' }, { key: 'second' }];
  const groups = Array.from({ length: 3 }, () => group.map((select) => ({ select })));
  const results = await listGroups(client, groups, {});
  assert.ok(new Set(results.map(({ revision }) => revision)).size > 1, 'no write came between the requests');
  for (const { lists, revision } of results) {
    assert.deepEqual(
      lists.map((entries) => entries.map(({ value }) => value.length)),
      [[0], [limits.maxValueBytes, 1], [limits.maxValueBytes], [0]],
    );
    assert.deepEqual([lists[0]![0]!.modRevision, lists[3]![0]!.modRevision], [revision, revision]);
  }
});
