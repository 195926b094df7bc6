import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { limitsSchema } from '../../testing/documents.ts';
import { Harness } from '../../testing/harness.ts';
import { compact } from '../admin.ts';
import { configDiff, configHistory, rollbackConfig } from './config-history.ts';
import { type Difference, differences, type Json } from './difference.ts';
import { keyHistory } from './key-history.ts';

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

test('keyHistory returns every change that was not compacted, across pages', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client({ author: 'ann' });
  const { client: reader, network } = await harness.client();
  let nth = 0;
  await fc.assert(
    fc.asyncProperty(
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
          const page = await keyHistory(reader, key, { limit, before });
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
  const { compacted, next, revisions } = await keyHistory(reader, 'k');
  assert.deepEqual(
    revisions.map(({ entry }) => entry?.text() ?? null),
    ['3', '2', null, '1', '0'],
  );
  assert.deepEqual([next, compacted], [null, null]);
  assert.ok(bytes < 2_000, `${bytes} bytes for five revisions`);
});

test('keyHistory validates its limit and honors its timeout and signal', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  await client.put('k', '');
  await assert.rejects(keyHistory(client, 'k', { limit: 0 }), { code: 'INVALID_ARGUMENT' });
  await assert.rejects(keyHistory(client, 'k', { signal: AbortSignal.abort('enough') }), { code: 'CANCELLED' });
  network.filters.toMember = (message) => {
    if (message.type !== 'query') return true;
    network.cutOff();
    return false;
  };
  await assert.rejects(keyHistory(client, 'k', { timeoutMs: 50 }), { code: 'DEADLINE_EXCEEDED' });
  network.filters.toMember = () => true;
  network.down.clear();
});

test('configDiff compares versions, and rollbackConfig writes a new revision with a reason', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client({ author: 'ann' });
  const { client: later } = await harness.client({ author: 'bob' });
  await assert.rejects(configDiff(later, 'limits'), { code: 'NOT_FOUND' });
  const { revision: first } = await client.put('config/limits', '{"perSecond":5,"burst":[1]}', { reason: 'begin' });
  const { revision: second } = await client.put('config/limits', '{"perSecond":7,"burst":[1,2]}', { reason: 'more' });
  assert.deepEqual(await configDiff(later, 'limits'), {
    from: first,
    to: second,
    differences: [
      { op: 'replace', path: '/perSecond', previous: 5, previousText: '5', value: 7, valueText: '7' },
      { op: 'add', path: '/burst/1', value: 2, valueText: '2' },
    ],
  });
  assert.deepEqual((await configDiff(later, 'limits', { to: first })).from, null);
  const back = await rollbackConfig(later, 'limits', { to: first, schema: limitsSchema });
  assert.ok(back.ok && back.changed && back.restored === first && back.revision > second);
  assert.deepEqual(await rollbackConfig(later, 'limits', { to: first }), { ...back, changed: false });
  const { revisions } = await configHistory(later, 'limits');
  assert.deepEqual(
    revisions.map(({ author, entry, reason }) => [author, reason, entry?.json()]),
    [
      ['bob', `rollback to revision ${first}`, { perSecond: 5, burst: [1] }],
      ['ann', 'more', { perSecond: 7, burst: [1, 2] }],
      ['ann', 'begin', { perSecond: 5, burst: [1] }],
    ],
  );
  await client.delete('config/limits');
  const again = await rollbackConfig(later, 'limits', { to: second, reason: 'it is needed' });
  assert.ok(again.ok && (await client.get('config/limits'))?.text().includes('7'));
  const { revision: broken } = await client.put('config/limits', '{"perSecond":"many"}');
  await client.put('config/limits', '{"perSecond":1}');
  await assert.rejects(rollbackConfig(later, 'limits', { to: broken, schema: limitsSchema }), {
    code: 'INVALID_ARGUMENT',
  });
  await assert.rejects(rollbackConfig(later, 'limits', { to: first - 1 }), { code: 'NOT_FOUND' });
  await compact(client, broken);
  await assert.rejects(rollbackConfig(later, 'limits', { to: second }), { code: 'COMPACTED' });
});

test('a rollback does not overwrite a concurrent write', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  const { client: other } = await harness.client();
  const { revision } = await client.put('config/limits', '{"perSecond":5}');
  await client.put('config/limits', '{"perSecond":6}');
  // Drop the rollback's first attempt, and let another client write before the retry.
  let isFirst = true;
  network.filters.toMember = (message) => {
    if (message.type !== 'mutate' || !isFirst) return true;
    isFirst = false;
    for (const id of harness.cluster.ids) network.down.add(id);
    void other.put('config/limits', '{"perSecond":7}').then(() => network.down.clear());
    return false;
  };
  const lost = await rollbackConfig(client, 'limits', { to: revision });
  assert.ok(!lost.ok && lost.current?.text() === '{"perSecond":7}', JSON.stringify(lost));
});

test('a rollback restores the bytes of a document, and its differences are exact', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const contents = [
    '\ufeff{"n": 9007199254740993}\r\n',
    '{"n":9007199254740992}',
    Uint8Array.of(0x22, 0xfe, 0x22),
    Uint8Array.of(0x22, 0xff, 0x22),
  ];
  const revisions: number[] = [];
  for (const content of contents) revisions.push((await client.put('config/d', content)).revision);
  const texts: unknown[] = [];
  for (const to of revisions.slice(1)) {
    for (const { path, ...one } of (await configDiff(client, 'd', { to })).differences) {
      texts.push([path, 'previousText' in one && one.previousText, 'valueText' in one && one.valueText]);
    }
  }
  assert.deepEqual(texts, [
    ['/n', '9007199254740993', '9007199254740992'],
    ['', '{"n":9007199254740992}', 'data:;base64,Iv4i'],
    ['', 'data:;base64,Iv4i', 'data:;base64,Iv8i'],
  ]);
  for (const [i, to] of revisions.entries()) {
    const back = await rollbackConfig(client, 'd', { to });
    assert.equal(back.ok && back.changed, true, JSON.stringify(back));
    assert.deepEqual((await client.get('config/d'))?.value, new Uint8Array(Buffer.from(contents[i] ?? '')));
  }
});

test('differences compares content and ignores notation', () => {
  const paths = (before: string, after: string): string[] => differences(before, after).map(({ path }) => path);
  assert.deepEqual(paths('{"a":1.50,"b":"\\u0041"}', ' {"b": "A", "a": 15e-1}\n'), []);
  assert.deepEqual(paths('[100, 0.0, -0, 1E2]', '[1e2,0,0,100]'), []);
  assert.deepEqual(paths('[1e400, 1e-400, 123456789012345678901]', '[1e401, 0, 123456789012345678902]'), [
    '/0',
    '/1',
    '/2',
  ]);
  assert.deepEqual(paths('{"a":1,"a":2}', '{"a":2}'), []);
  assert.deepEqual(paths('"on"', 'on'), [''], 'a JSON string and a text that is not JSON');
  assert.deepEqual(paths('{"a":"1"}', '{"a":1}'), ['/a']);
  assert.deepEqual(paths('{"a/b~":[true]}', '{"a/b~":[null]}'), ['/a~1b~0/0']);
});

test('applied in order, differences turn one document into the other', () => {
  fc.assert(
    fc.property(fc.jsonValue(), fc.jsonValue(), (one, other) => {
      const [before, after] = [JSON.stringify(one), JSON.stringify(other)];
      const found = differences(before, after);
      assert.deepEqual(applyPatch(JSON.parse(before) as Json, found), JSON.parse(after));
      assert.equal(found.length === 0, differences(after, before).length === 0);
      assert.deepEqual(differences(before, ` ${before}`), []);
    }),
    { numRuns: 1_000 },
  );
  const nested = (value: number): string => `${'['.repeat(10_000)}${value}${']'.repeat(10_000)}`;
  assert.deepEqual([differences(nested(1), nested(2)).length, differences(nested(1), ` ${nested(1)}`)], [1, []]);
});

/** Applies a JSON Patch (RFC 6902). */
function applyPatch(document: Json, patch: readonly Difference[]): unknown {
  const holder: Record<string, unknown> = { root: structuredClone(document) };
  for (const step of patch) {
    const path = ['root', ...step.path.split('/').slice(1)].map((segment) =>
      segment.replaceAll('~1', '/').replaceAll('~0', '~'),
    );
    const name = path.pop() ?? '';
    let parent: unknown = holder;
    for (const segment of path) parent = Reflect.get(parent as object, segment);
    if (step.op === 'remove') {
      if (Array.isArray(parent)) parent.splice(Number(name), 1);
      else Reflect.deleteProperty(parent as object, name);
    } else
      Object.defineProperty(parent, name, { value: step.value, enumerable: true, writable: true, configurable: true });
  }
  return holder['root'];
}
