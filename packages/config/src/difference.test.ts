import assert from 'node:assert/strict';
import { test } from 'node:test';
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

test('a long name is not repeated in the path of each item below it', () => {
  const document = (item: number): string => JSON.stringify({ ['x'.repeat(40_000)]: Array(20_000).fill(item) });
  assert.equal(differences(document(0), document(1)).length, 1);
});

test('differences that follow the items of a list also turn one document into the other', () => {
  const list = fc.array(fc.nat(8), { maxLength: 6 });
  fc.assert(
    fc.property(list, list, (before, after) => {
      const found = differences(JSON.stringify(before), JSON.stringify(after), 'by-item');
      assert.deepEqual(applyPatch(before, found), after);
    }),
    { numRuns: 1_000 },
  );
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
