import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { Version } from './version.ts';
import { VersionQueue } from './version-queue.ts';

test('versions keep their positions while the byRevision grows and shrinks across pages', async () => {
  const many = fc.oneof(fc.nat(10), fc.integer({ min: 4_090, max: 4_100 }), fc.nat(12_000));
  await fc.assert(
    fc.property(fc.array(fc.tuple(many, many), { maxLength: 6 }), (steps) => {
      // Each version equals its position, and each revision has three versions.
      const byRevision = new VersionQueue((version) => Math.floor(version / 3));
      let [start, end] = [0, 0];
      for (const [pushed, shifted] of steps) {
        for (let i = 0; i < pushed; i++) byRevision.push(end++ as Version);
        for (let i = 0; i < shifted && start < end; i++) assert.equal(byRevision.shift(), start++);
        assert.deepEqual([byRevision.start, byRevision.end], [start, end]);
        for (const position of [0, start, 4_096, (start + end) / 2, end, end + 3]) {
          const revision = Math.floor(position / 3);
          const versions = [0, 1, 2].map((i) => revision * 3 + i).filter((at) => at >= start && at < end);
          assert.equal(byRevision.find(revision), Math.min(end, Math.max(start, revision * 3)));
          assert.deepEqual(byRevision.versionsOf(revision), versions);
        }
      }
    }),
  );
});
