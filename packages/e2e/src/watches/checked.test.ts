// Runs the watch checker on one member's watches under random writes, flow control, compaction and timing.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { WatchRecord } from '@conclave/harness/history/record';
import { checkWatches } from '@conclave/harness/history/watches';
import { key } from '@conclave/member/testing/watching.ts';
import type { Operation, WatchCreate } from '@conclave/protocol';
import { compact, one, put, remove, txn } from '@conclave/state-machine/testing/operations.ts';
import * as fc from 'fast-check';
import { RecordedStream, RecordedWorld } from './recorded-world.ts';

const keys = ['a/1', 'a/2', 'b/1', 'b/2'];
const anyKey = fc.constantFrom(...keys);

const filters: readonly [Omit<WatchRecord, 'op' | 'watch' | 'start_rev'>, WatchCreate['selectors']][] = [
  [{}, [{ key: key('a'), end: key('') }]],
  [{ prefix: 'a/' }, [{ key: key('a/'), end: key('a0') }]],
  // Each event must be delivered once, even though these selectors overlap.
  [
    { from: 'a/2', to: 'b/2' },
    [
      { key: key('a/2'), end: key('b/1') },
      { key: key('b'), end: key('b/2') },
      { key: key('b/1'), end: null },
    ],
  ],
  [{ key: 'b/1' }, [{ key: key('b/1'), end: null }]],
  [{ prefix: 'a/', types: ['delete'] }, [{ key: key('a/'), end: key('a0') }]],
  [{ types: ['put'] }, [{ key: key('a'), end: key('') }]],
];

const step = fc.oneof(
  { weight: 8, arbitrary: fc.tuple(fc.constant('put' as const), anyKey, fc.nat({ max: 3 })) },
  { weight: 2, arbitrary: fc.tuple(fc.constant('remove' as const), anyKey, fc.constant(0)) },
  { weight: 2, arbitrary: fc.tuple(fc.constant('txn' as const), anyKey, fc.nat({ max: 9 })) },
  { weight: 3, arbitrary: fc.tuple(fc.constant('watch' as const), anyKey, fc.nat({ max: 200 })) },
  { weight: 4, arbitrary: fc.tuple(fc.constant('credit' as const), anyKey, fc.integer({ min: 1, max: 400 })) },
  { weight: 3, arbitrary: fc.tuple(fc.constant('progress' as const), anyKey, fc.nat({ max: 6 })) },
  { weight: 2, arbitrary: fc.tuple(fc.constantFrom('compact', 'sweep', 'checkpoint'), anyKey, fc.nat({ max: 9 })) },
  { weight: 5, arbitrary: fc.tuple(fc.constant('turn' as const), anyKey, fc.constant(0)) },
  { weight: 2, arbitrary: fc.tuple(fc.constant('advance' as const), anyKey, fc.integer({ min: 1, max: 300 })) },
);

test('watches deliver every event once, in order and in whole revisions, with correct progress and previous values', async () => {
  let [events, compactions, progress] = [0, 0, 0];
  await fc.assert(
    fc.property(fc.array(step, { minLength: 30, maxLength: 150, size: 'max' }), (steps) => {
      const world = new RecordedWorld();
      const clients = [world.client(), world.client()];
      const streams: RecordedStream[] = [];
      const write = (operation: Operation): number => world.do(operation);
      let compactedTo = 0;
      for (const [i, [action, target, amount]] of steps.entries()) {
        const { machine } = world.state;
        const stream = streams[i % Math.max(1, streams.length)];
        if (action === 'put') write(put(target, `${amount}`));
        else if (action === 'remove') write(remove(one(target)));
        else if (action === 'txn')
          write(txn(keys.map((name) => (name === target ? remove(one(name)) : put(name, `${amount}`)))));
        else if (action === 'turn') world.turn();
        else if (action === 'advance') world.advance(amount);
        else if (action === 'credit') stream?.credit(amount);
        else if (action === 'progress')
          stream?.requestProgress(amount === 0 ? 0 : Math.max(0, machine.revision + amount - 3));
        else if (action === 'checkpoint') world.state.checkpoint();
        else if (action === 'sweep') machine.sweep(amount);
        else if (action === 'compact') {
          compactedTo = Math.max(compactedTo, machine.revision - amount);
          if (compactedTo > 0) write(compact(compactedTo));
        } else {
          const [watch, selectors] = filters[amount % filters.length]!;
          const types: WatchCreate['events'] = watch.types?.[0] ?? 'all';
          const progressMs = amount % 2 === 0 ? 100 : null;
          // Start at a retained or a future revision.
          const start = Math.max(1, compactedTo, machine.revision + 4 - (amount % 12));
          const options = { selectors, events: types, previous: true, progressMs, creditBytes: 1 + amount * 3 };
          streams.push(
            new RecordedStream(clients[i % 2]!, streams.length + 1, { ...watch, start_rev: start }, options),
          );
        }
        for (const recorded of streams) recorded.read();
      }
      for (let round = 0; round < 4; round++) {
        for (const recorded of streams) recorded.credit(1_000_000);
        world.advance(1_000);
        for (const recorded of streams) recorded.read();
      }
      for (const recorded of streams) recorded.end(world.state.machine.revision);
      const records = [...world.truth, ...streams.flatMap((recorded) => recorded.records)];
      const { undecided, violations } = checkWatches(records, { compactedTo });
      assert.deepEqual(
        [violations.map(({ message, rule }) => `${rule} ${message}`), streams.length > 0 ? undecided : []],
        [[], []],
      );
      events += records.filter(({ op }) => op === 'wevent').length;
      compactions += records.filter(({ op }) => op === 'wcompacted').length;
      progress += records.filter(({ op }) => op === 'wprogress').length;
    }),
    { numRuns: 150 },
  );
  assert.equal(events > 1_000 && compactions > 10 && progress > 100, true, `${events} ${compactions} ${progress}`);
});
