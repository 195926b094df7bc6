import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { selectShard } from '../../bin/runner/stages.mjs';
import { root } from '../workspace/packages.ts';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const total = Number(/^shards=(\d+)$/m.exec(read('.ci/run'))?.[1]);
const inEveryShard = selectShard([], { index: 1, total });

test('every shard runs the simulator, the counts of work and a test for each of the seven promises', () => {
  assert.equal(inEveryShard.filter((path) => existsSync(join(root, path))).length, 9);
});

test('every other file is in exactly one shard', () => {
  const others = Array.from({ length: 100 }, (_, nth) => `packages/e2e/src/${nth}.test.ts`);
  const shards = Array.from({ length: total }, (_, nth) =>
    selectShard([...inEveryShard, ...others], { index: nth + 1, total }).slice(inEveryShard.length),
  );
  assert.deepEqual(shards.flat().toSorted(), others.toSorted());
});

test('the Test workflow runs every shard', () => {
  const shards = Array.from({ length: total }, (_, nth) => nth + 1);
  assert.equal(/ shard: \[(.+)]/.exec(read('.github/workflows/test.yml'))?.[1], shards.join(', '));
});
