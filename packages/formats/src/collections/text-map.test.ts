import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { TextMap } from './text-map.ts';

test('a TextMap behaves like a Map, also for keys that it escapes', async () => {
  const key = fc.string({ unit: fc.constantFrom('0', '1', 'a'), maxLength: 3 });
  await fc.assert(
    fc.property(fc.array(fc.tuple(key, fc.option(fc.nat()))), (changes) => {
      const [map, model] = [new TextMap<number>(), new Map<string, number>()];
      for (const [name, value] of changes) {
        assert.equal(map.get(name), model.get(name));
        if (value === null) for (const target of [map, model]) target.delete(name);
        else for (const target of [map, model]) target.set(name, value);
      }
      assert.deepEqual([[...map], [...map.values()], map.size], [[...model], [...model.values()], model.size]);
    }),
  );
});
