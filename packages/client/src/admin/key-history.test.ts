import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { Harness } from '../../testing/harness.ts';
import { compact } from '../admin.ts';
import { listKeyHistory } from './key-history.ts';

interface Change {
  readonly revision: number;
  readonly text: string | null;
  readonly reason: string | null;
}

const action = fc.oneof(
  { arbitrary: fc.constant('put' as const), weight: 6 },
  { arbitrary: fc.constant('delete' as const), weight: 3 },
  { arbitrary: fc.constant('other' as const), weight: 4 },
  { arbitrary: fc.constant('compact' as const), weight: 1 },
);

test('listKeyHistory returns every change that was not compacted, across pages', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client({ author: 'ann' });
  const { client: reader, network } = await harness.client();
  let nth = 0;
  await fc.assert(
    fc.property(
      fc.array(action, { minLength: 1, maxLength: 25 }),
      fc.integer({ min: 1, max: 5 }),
      async (actions, limit) => {
        const key = `k/${nth++}`;
        const changes: Change[] = [];
        let compacted = 0;
        for (const [i, kind] of actions.entries()) {
          const reason = `${kind} ${i}`;
          if (kind === 'put')
            changes.unshift({ revision: (await client.put(key, reason, { reason })).revision, text: reason, reason });
          else if (kind === 'delete') {
            const { deleted, revision } = await client.delete(key, { reason });
            if (deleted === 1) changes.unshift({ revision, text: null, reason });
          } else if (kind === 'other') await client.put(`${key}/other`, reason, { reason });
          else if (changes[0] !== undefined) {
            const revision = changes[0].revision + (i % 2);
            await client.put(`${key}/other`, '');
            await compact(client, revision);
            // The compaction point never moves backward.
            compacted = Math.max(compacted, revision);
          }
        }
        if (nth % 5 === 0) network.current?.cut();
        // The value at the compaction point survives without its metadata. An earlier deletion does not.
        const retained = changes.flatMap((item): Change[] => {
          if (item.revision >= compacted) return [item];
          const isPresent = changes.find(({ revision }) => revision <= compacted) === item && item.text !== null;
          return isPresent ? [{ ...item, reason: null }] : [];
        });
        const found: Change[] = [];
        let before: number | null = Number.MAX_SAFE_INTEGER;
        let oldest: number | null = null;
        while (before !== null) {
          const page = await listKeyHistory(reader, key, { limit, before });
          assert.ok(page.revisions.length <= limit && (page.next === null || page.revisions.length === limit));
          for (const { author, entry, reason, revision, time } of page.revisions) {
            found.push({ revision, text: entry?.text() ?? null, reason });
            assert.deepEqual([author, time === null], reason === null ? [null, true] : ['ann', false]);
          }
          before = page.next;
          oldest = page.compacted;
        }
        assert.deepEqual(found, retained);
        if (changes.length > retained.length) assert.ok(oldest !== null && oldest >= compacted);
      },
    ),
    { numRuns: 40, examples: [[['put', 'compact', 'compact', 'delete'], 1]] },
  );
});

test("the size of a key's history does not depend on writes to other keys", async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const { client: reader, network } = await harness.client();
  let bytes = 0;
  network.filters.replace = (message) => {
    if (message.type === 'result') bytes += message.result.length;
    return message;
  };
  for (let round = 0; round < 4; round++) {
    await client.put('k', `${round}`);
    if (round === 1) await client.delete('k');
    await Promise.all(Array.from({ length: 2_000 }, async (_, n) => client.put(`other/${n}`, 'x'.repeat(200))));
  }
  const { compacted, next, revisions } = await listKeyHistory(reader, 'k');
  assert.deepEqual(
    revisions.map(({ entry }) => entry?.text() ?? null),
    ['3', '2', null, '1', '0'],
  );
  assert.deepEqual([next, compacted], [null, null]);
  assert.ok(bytes < 2_000, `${bytes} bytes for five revisions`);
});

test('listKeyHistory validates its limit and honors its timeout and signal', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  await client.put('k', '');
  await assert.rejects(listKeyHistory(client, 'k', { limit: 0 }), { code: 'INVALID_ARGUMENT' });
  await assert.rejects(listKeyHistory(client, 'k', { signal: AbortSignal.abort('enough') }), { code: 'CANCELLED' });
  network.filters.toMember = (message) => {
    if (message.type !== 'query') return true;
    network.cutOff();
    return false;
  };
  await assert.rejects(listKeyHistory(client, 'k', { timeoutMs: 50 }), { code: 'DEADLINE_EXCEEDED' });
  network.filters.toMember = () => true;
  network.down.clear();
});
