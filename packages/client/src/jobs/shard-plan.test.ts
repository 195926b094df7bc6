import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { type Instances, planShards } from './shard-plan.ts';

const toInstances = (ids: Iterable<number>): Instances => new Map([...ids].map((id) => [id, []]));
const shareOf = (plan: readonly number[], id: number): number => plan.filter((owner) => owner === id).length;

test('shares stay even, a join moves only what the newcomer gets, and a departure only its own shards', () => {
  const changes = fc.array(fc.integer({ min: 1, max: 12 }), { maxLength: 40 });
  const property = fc.property(fc.integer({ min: 1, max: 60 }), changes, (count, toggled) => {
    const ids = new Set([100]);
    let plan = planShards(count, toInstances(ids), []);
    for (const id of toggled) {
      const hasLeft = ids.delete(id);
      if (!hasLeft) ids.add(id);
      const next = planShards(count, toInstances(ids), plan);
      const shares = [...ids].map((each) => shareOf(next, each));
      assert.ok(Math.max(...shares) - Math.min(...shares) <= 1, `the shares are ${shares.join()}`);
      const moves = next.filter((owner, shard) => owner !== plan[shard]).length;
      assert.equal(moves, hasLeft ? shareOf(plan, id) : Math.floor(count / ids.size));
      assert.deepEqual(planShards(count, toInstances(ids), next), next);
      plan = next;
    }
  });
  fc.assert(property, { seed: 1, numRuns: 300 });
});

test('a shard that its owner cannot take is swapped for another', () => {
  const instances = new Map([
    [1, [1]],
    [2, []],
  ]);
  const settled = planShards(4, instances, planShards(4, instances, [1, 1, 2, 2]));
  assert.deepEqual([settled[1], shareOf(settled, 1)], [2, 2]);
  assert.deepEqual(planShards(4, instances, settled), settled);
  assert.deepEqual(planShards(2, new Map([[1, [1, 9]]]), [7, 7, 7]), [1, 1]);
});
