// History records are appended at the end, can be removed anywhere, and read like any other record.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { historyKeyBytes, historyPrefix, type ScanRange, type StateChange, type StateStore } from '../storage.ts';
import { bytes, entries, founders, hasCode, job, position, text } from './fixtures.ts';
import { Harness, type Implementation } from './harness.ts';

/** Test keys have four parts per revision and this gap after every eight revisions, like a compacted history. */
const gap = 3_000_000;
function historyKey(ordinal: number): Uint8Array {
  const key = new Uint8Array(historyKeyBytes);
  const view = new DataView(key.buffer);
  key[0] = historyPrefix;
  view.setUint32(5, (ordinal >> 5) * gap + ((ordinal >> 2) & 7));
  view.setUint32(9, ordinal & 3);
  return key;
}

function numberOf(key: Uint8Array): number {
  const view = new DataView(key.buffer, key.byteOffset);
  const number = view.getUint32(5);
  return (Math.floor(number / gap) << 5) + ((number % gap) << 2) + view.getUint32(9);
}

/** One key before the history and one after it. */
const neighbors = [historyPrefix - 1, historyPrefix + 1].map((first) => historyKey(0).fill(first, 0, 1));

interface Write {
  readonly kind: 'write';
  /** Sizes of the values that are added. */
  readonly added: readonly number[];
  /** Records to remove, as fractional positions among the existing ones. */
  readonly removed: readonly number[];
}

/** A `received` step moves the state to a new storage through a snapshot. */
type Step = Write | { readonly kind: 'reopen' } | { readonly kind: 'received' };

const fraction = fc.double({ min: 0, max: 1, noNaN: true, maxExcluded: true });
const size = fc.oneof({ weight: 20, arbitrary: fc.nat(40) }, { weight: 1, arbitrary: fc.nat(20_000) });
const anyStep: fc.Arbitrary<Step> = fc.oneof(
  { weight: 2, arbitrary: fc.constant({ kind: 'reopen' as const }) },
  { weight: 1, arbitrary: fc.constant({ kind: 'received' as const }) },
  {
    weight: 12,
    arbitrary: fc.record({
      kind: fc.constant('write' as const),
      added: fc.array(size, { maxLength: 40 }),
      removed: fc.array(fraction, { maxLength: 30 }),
    }),
  },
);
const anyRange = fc.record({
  from: fc.option(fraction, { nil: undefined }),
  to: fc.option(fraction, { nil: undefined }),
  reverse: fc.boolean(),
  limit: fc.option(fc.nat(30), { nil: undefined }),
});

async function write(harness: Harness, changes: readonly StateChange[]): Promise<void> {
  await harness.storage.state.checkpoint({
    position: position(1, 1),
    configuration: founders,
    digest: bytes(''),
    changes,
  });
}

async function startWithEntry(implementation: Implementation): Promise<Harness> {
  const harness = await Harness.start(implementation);
  await harness.storage.log.persist([job({ term: 1, commit: 1, entries: entries(1, 1, 1) })]);
  return harness;
}

async function transferBySnapshot(source: Harness, implementation: Implementation): Promise<Harness> {
  const target = await Harness.start(implementation);
  const exported = await source.storage.snapshots.export();
  const staging = await target.storage.snapshots.stage(exported.meta);
  for await (const chunk of exported.chunks()) {
    // The caller may reuse a chunk as soon as `write` resolves.
    const copy = chunk.slice();
    await staging.write(copy);
    copy.fill(0);
  }
  await staging.finish();
  await target.storage.log.persist([job({ term: 1, commit: 1, tail: 1, snapshot: exported.meta })]);
  await source.stop();
  return target;
}

export function historyTests(implementation: Implementation): void {
  test('history keys must increase and cannot be overwritten', async () => {
    let harness = await startWithEntry(implementation);
    await write(
      harness,
      [2, 5].map((number) => ({ key: historyKey(number), value: bytes(`${number}`) })),
    );
    const removalAfterAddition = [6, 2].map((number) => ({
      key: historyKey(number),
      value: number === 2 ? null : bytes('6'),
    }));
    await assert.rejects(write(harness, removalAfterAddition), hasCode('misuse'));
    for (const rejected of [[1], [4], [5], [7, 6]]) {
      const changes = rejected.map((number) => ({ key: historyKey(number), value: bytes('again') }));
      await assert.rejects(write(harness, changes), hasCode('misuse'));
    }
    const assertOverwriteRejected = async () =>
      assert.rejects(write(harness, [{ key: historyKey(5), value: bytes('again') }]), hasCode('misuse'));
    await harness.reopen();
    await assertOverwriteRejected();
    harness = await transferBySnapshot(harness, implementation);
    await assertOverwriteRejected();
    await write(harness, [{ key: historyKey(6), value: bytes('6') }]);
    assert.equal(text(harness.storage.state.get(historyKey(5))), '5');
    await harness.stop();
  });

  test('any history matches a plain map in full scans, range scans, reverse scans and gets', async () => {
    const property = fc.asyncProperty(
      fc.array(anyStep, { minLength: 1, maxLength: 14 }),
      fc.array(anyRange, { minLength: 3, maxLength: 3 }),
      async (steps, ranges) => {
        const model = new Map<number, Uint8Array>();
        let next = 1;
        let harness = await startWithEntry(implementation);
        try {
          await write(
            harness,
            neighbors.map((key) => ({ key, value: bytes('beside') })),
          );
          for (const step of steps) {
            switch (step.kind) {
              case 'reopen':
                await harness.reopen();
                break;
              case 'received':
                harness = await transferBySnapshot(harness, implementation);
                break;
              case 'write':
                next = await apply(step, harness, model, next);
            }
            await compare(harness.storage.state, model, next, ranges);
          }
        } finally {
          await harness.stop();
        }
      },
    );
    await fc.assert(property, { numRuns: implementation.modelRuns });
  });
}

/** Applies a write to the storage and the model. Returns the number of the next record. */
async function apply(step: Write, harness: Harness, model: Map<number, Uint8Array>, next: number): Promise<number> {
  const existing = [...model.keys()];
  const removed = existing.filter((_, i) =>
    step.removed.some((relativePosition) => Math.floor(relativePosition * existing.length) === i),
  );
  const added = step.added.map((length, i): [number, Uint8Array] => [next + i, new Uint8Array(length).fill(next + i)]);
  await write(harness, [
    ...removed.map((number) => ({ key: historyKey(number), value: null })),
    ...added.map(([number, value]) => ({ key: historyKey(number), value })),
  ]);
  for (const number of removed) model.delete(number);
  for (const [number, value] of added) model.set(number, value);
  return next + added.length;
}

interface PartialRange {
  readonly from: number | undefined;
  readonly to: number | undefined;
  readonly reverse: boolean;
  readonly limit: number | undefined;
}

async function compare(
  state: StateStore,
  model: ReadonlyMap<number, Uint8Array>,
  next: number,
  ranges: readonly PartialRange[],
): Promise<void> {
  const scan = async (range: ScanRange): Promise<[number, Uint8Array][]> => {
    const result: [number, Uint8Array][] = [];
    for await (const batch of state.scan(range)) {
      for (const { key, value } of batch) result.push([numberOf(key), new Uint8Array(value)]);
    }
    return result;
  };
  const expected = [...model].toSorted(([a], [b]) => a - b);
  assert.deepEqual((await scan({})).slice(1, -1), expected);
  for (const { from, limit, reverse, to } of ranges) {
    const low = Math.floor((from ?? 0) * next);
    const high = to === undefined ? next : Math.floor(to * next);
    const inRange = expected.filter(([number]) => number >= low && number < high);
    const range = { from: historyKey(low), to: historyKey(high), reverse, ...(limit === undefined ? {} : { limit }) };
    assert.deepEqual(await scan(range), (reverse ? inRange.toReversed() : inRange).slice(0, limit));
  }
  for (let number = 0; number <= next; number++) {
    const value = state.get(historyKey(number));
    assert.deepEqual(value === null ? undefined : new Uint8Array(value), model.get(number), `record ${number}`);
  }
  const { records } = await state.scrub({ signal: new AbortController().signal });
  assert.equal(records, model.size + neighbors.length);
}
