import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseJson } from '@conclave/formats';
import * as fc from 'fast-check';
import { type Difference, differences, type Json } from './difference.ts';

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

test('applied in order, differences turn one document into the other', async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), fc.jsonValue(), (one, other) => {
      const [before, after] = [JSON.stringify(one), JSON.stringify(other)];
      const found = differences(before, after);
      assert.deepEqual(applyPatch(parseJson(before) as Json, found), parseJson(after));
      assert.equal(found.length === 0, differences(after, before).length === 0);
      assert.deepEqual(differences(before, ` ${before}`), []);
    }),
    { numRuns: 1_000 },
  );
  const nested = (value: number): string => `${'['.repeat(10_000)}${value}${']'.repeat(10_000)}`;
  assert.deepEqual([differences(nested(1), nested(2)).length, differences(nested(1), ` ${nested(1)}`)], [1, []]);
});

test('a long name is not repeated in the path of each item below it', () => {
  const document = (item: number): string => JSON.stringify({ ['x'.repeat(40_000)]: Array(20_000).fill(item) });
  assert.equal(differences(document(0), document(1)).length, 1);
});

test('the changes of a list are a valid patch, and no more than its insertions and removals need', async () => {
  const item = fc.oneof(
    fc.nat(4),
    fc.record({ id: fc.nat(4), on: fc.boolean() }, { noNullPrototype: true }),
    fc.array(fc.nat(2), { maxLength: 3 }),
  );
  const list = fc.array(item, { maxLength: 8 });
  await fc.assert(
    fc.property(list, list, (before, after) => {
      assert.deepEqual(applyPatch(before, differences(JSON.stringify(before), JSON.stringify(after))), after);
    }),
    { numRuns: 2_000 },
  );
  await fc.assert(
    fc.property(list, fc.nat(), item, (before, position, added) => {
      const after = before.toSpliced(position % (before.length + 1), 0, added);
      const [old, current] = [JSON.stringify(before), JSON.stringify(after)];
      assert.deepEqual(
        [...differences(old, current), ...differences(current, old)].map(({ op }) => op),
        ['add', 'remove'],
      );
    }),
  );
});

test('an item that was edited is compared with its old self, also next to one that was removed', () => {
  const routes = Array.from({ length: 200 }, (_, i) => ({ path: `/r${i}`, method: 'GET', timeoutMs: 100 }));
  const changes = (after: unknown): string[] =>
    differences(JSON.stringify(routes, null, 2), JSON.stringify(after)).map(({ op, path }) => `${op} ${path}`);
  assert.deepEqual(changes(routes.toSpliced(3, 1)), ['remove /3']);
  assert.deepEqual(changes(routes.toSpliced(3, 2, { ...routes[4]!, timeoutMs: 5 })), [
    'remove /3',
    'replace /3/timeoutMs',
  ]);
  assert.equal(changes(routes.slice(1).map((route) => ({ ...route, timeoutMs: 5 }))).length, 200);
});

test('thousands of removals and moves in a long list stay as many changes', () => {
  const lines = Array.from({ length: 20_000 }, (_, i) => (i % 3 === 2 ? '}' : `line ${i}`));
  const fewer = lines.filter((_, i) => i % 15 !== 2);
  const moved = [...lines.filter((_, i) => i % 15 === 0), ...lines.filter((_, i) => i % 15 !== 0)];
  for (const [after, maxChanges] of [
    [fewer, 1_334],
    [moved, 2 * 1_334],
  ] as const) {
    const found = differences(JSON.stringify(lines), JSON.stringify(after));
    assert.ok(found.length <= maxChanges, `${found.length} changes`);
    assert.deepEqual(applyPatch(lines, found), after);
  }
});

test('two notations of a number differ if readers get different types', () => {
  assert.equal(differences('1e23', '100000000000000000000000').length, 1);
  assert.deepEqual(differences('1e23', '10.0e22'), []);
});

test('a hostile pair of lists gets a coarser patch, which is still valid', () => {
  const shuffled = (step: number): number[] => Array.from({ length: 50_021 }, (_, i) => (i * step) % 50_021);
  const found = differences(JSON.stringify({ list: shuffled(7) }), JSON.stringify({ list: shuffled(7_919) }));
  assert.deepEqual(
    found.map(({ path }) => path),
    ['/list'],
  );
  assert.deepEqual(applyPatch({ list: shuffled(7) }, found), { list: shuffled(7_919) });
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
    } else if (step.op === 'add' && Array.isArray(parent)) parent.splice(Number(name), 0, step.value);
    else
      Object.defineProperty(parent, name, { value: step.value, enumerable: true, writable: true, configurable: true });
  }
  return holder['root'];
}
