import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { KeyNode, KeyVersion, VersionKind } from './key-version.ts';
import { Timeline } from './timeline.ts';

const nodes = Array.from({ length: 7 }, (_, i) => {
  return new KeyNode(`k${i}`, new KeyVersion(1, 0, VersionKind.Put, 1, 1, 0, 0, null));
});

interface Change {
  readonly revision: number;
  readonly node: KeyNode;
}

/** Each revision has one to three changes. */
function changesFrom(first: number, count: number): Change[] {
  return Array.from({ length: count }, (_, i) => {
    return { revision: first + Math.floor(i / 2) + (i % 3 === 0 ? 1 : 0), node: nodes[i % nodes.length]! };
  }).toSorted((a, b) => a.revision - b.revision);
}

function assertMatches(timeline: Timeline, model: readonly Change[]): void {
  assert.equal(timeline.length, model.length);
  for (const at of [0, 1, 4_095, 4_096, 8_191, model.length >>> 1, model.length - 1]) {
    const change = model[at];
    if (change === undefined) continue;
    assert.equal(timeline.revision(at), change.revision);
    assert.equal(timeline.node(at), change.node);
    for (const revision of [change.revision - 1, change.revision, change.revision + 1]) {
      const first = model.findIndex((item) => item.revision >= revision);
      assert.equal(timeline.find(revision), first < 0 ? model.length : first);
    }
  }
}

test('the timeline matches an array under appends, drops and prepends', () => {
  // Cover tiny counts, the segment boundary, and several segments.
  const many = fc.oneof(fc.nat({ max: 10 }), fc.integer({ min: 4_090, max: 4_100 }), fc.nat({ max: 12_000 }));
  const step = fc.record({ what: fc.constantFrom('append', 'drop', 'prepend'), count: many });
  fc.assert(
    fc.property(fc.array(step, { maxLength: 12 }), (steps) => {
      const timeline = new Timeline();
      let model: Change[] = [];
      for (const { count, what } of steps) {
        if (what === 'append') {
          const more = changesFrom((model.at(-1)?.revision ?? 1_000_000) + 1, count);
          for (const { node, revision } of more) timeline.append(revision, node);
          model = model.concat(more);
        } else if (what === 'drop') {
          const fewer = Math.min(count, model.length);
          timeline.drop(fewer);
          model = model.slice(fewer);
        } else {
          const first = model[0]?.revision ?? 1_000_000;
          const before = changesFrom(first - count - 2, count).filter(({ revision }) => revision < first);
          const earlier = new Timeline();
          for (const { node, revision } of before) earlier.append(revision, node);
          timeline.prepend(earlier);
          assert.equal(earlier.length, 0);
          model = before.concat(model);
        }
        assertMatches(timeline, model);
      }
    }),
    { numRuns: 200 },
  );
});
