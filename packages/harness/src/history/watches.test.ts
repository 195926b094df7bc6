import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EventRecord, HistoryRecord, WatchEventRecord, WatchStreamRecord } from './record.ts';
import { HistoryRandom } from './testing/random.ts';
import { simulateStore } from './testing/simulated-store.ts';
import { simulateWatch } from './testing/simulated-watches.ts';
import { checkTruth } from './truth.ts';
import { checkWatches } from './watches.ts';

const seeds = Array.from({ length: process.env['CONCLAVE_TEST_SOAK'] ? 60 : 16 }, (_, index) => index + 1);
const settings = { operations: 300, keys: 6, clients: 6, unknown: 0.05, withRevisions: true };

function validStream(seed: number): { stream: WatchStreamRecord[]; truth: EventRecord[] } {
  const { truth } = simulateStore(seed, settings);
  return { stream: simulateWatch(seed, 'w1', truth), truth };
}

function rules(stream: readonly HistoryRecord[], truth: readonly EventRecord[]): string[] {
  return checkWatches([...stream, ...truth]).violations.map(({ rule }) => rule);
}

test('valid watch streams have no violations, including resumption, progress and compaction', () => {
  for (const seed of seeds) {
    const { stream, truth } = validStream(seed);
    assert.deepEqual(checkWatches([...stream, ...truth]).violations, [], `seed ${seed}`);
    assert.deepEqual(checkWatches(stream).violations, [], `seed ${seed} without the truth`);
    assert.deepEqual(checkWatches(stream).undecided, ['gaps were not checked, because the final history is missing']);
  }
});

interface InjectionSite {
  readonly stream: readonly WatchStreamRecord[];
  readonly truth: readonly EventRecord[];
  /** The index of an event that is neither the first nor the last. */
  readonly at: number;
  readonly event: WatchEventRecord;
}

function edit({ stream, at }: InjectionSite, removed: number, ...inserted: WatchStreamRecord[]): WatchStreamRecord[] {
  return stream.toSpliced(at, removed, ...inserted);
}

const faults: readonly {
  readonly name: string;
  readonly rules: readonly string[];
  /** Whether detecting the fault requires the final history. */
  readonly needsTruth?: boolean;
  readonly inject: (site: InjectionSite) => WatchStreamRecord[] | undefined;
}[] = [
  {
    name: 'an event that is missing',
    rules: ['watch-gap', 'watch-split', 'progress-early'],
    needsTruth: true,
    // A gap right before a compaction is allowed.
    inject: (site) => (site.stream[site.at + 1]?.op === 'wcompacted' ? undefined : edit(site, 1)),
  },
  {
    name: 'two swapped events',
    rules: ['watch-order', 'watch-duplicate', 'watch-gap', 'watch-split'],
    inject: (site) => {
      const next = site.stream[site.at + 1];
      return next?.op === 'wevent' && next.rev > site.event.rev ? edit(site, 2, next, site.event) : undefined;
    },
  },
  {
    name: 'an event delivered twice in a row',
    rules: ['watch-duplicate'],
    inject: (site) => edit(site, 1, site.event, site.event),
  },
  {
    name: 'an event delivered again later',
    rules: ['watch-duplicate', 'watch-order'],
    inject: (site) => {
      const later = site.stream.findIndex((r, index) => index > site.at && r.op === 'wevent' && r.rev > site.event.rev);
      return later < 0 ? undefined : site.stream.toSpliced(later + 1, 0, { ...site.event, batch: 1e6 });
    },
  },
  {
    name: 'a revision that is split between two batches',
    rules: ['watch-split'],
    inject: ({ stream, at, event }) => {
      const next = stream[at + 1];
      if (next?.op !== 'wevent' || next.rev !== event.rev) return undefined;
      return stream.map((r, index) => (index > at && r.op === 'wevent' ? { ...r, batch: (r.batch ?? 0) + 1 } : r));
    },
  },
  {
    name: 'progress before an event that it covers',
    rules: ['progress-early', 'watch-order'],
    inject: (site) => {
      const previous = site.stream[site.at - 1];
      if (previous?.op === 'wevent' && previous.rev === site.event.rev) return undefined;
      return edit(site, 0, { op: 'wprogress', watch: 'w1', rev: site.event.rev });
    },
  },
  {
    name: 'a value that was not written',
    rules: ['watch-invented'],
    needsTruth: true,
    inject: (site) => (site.event.type === 'put' ? edit(site, 1, { ...site.event, value: 'ghost' }) : undefined),
  },
  {
    name: 'a wrong previous value',
    rules: ['watch-previous'],
    needsTruth: true,
    inject: (site) => edit(site, 1, { ...site.event, prev: 'ghost' }),
  },
  {
    name: 'a resumption that skips an event',
    rules: ['watch-gap', 'watch-split'],
    needsTruth: true,
    inject: (site) => edit(site, 1, { op: 'wresume', watch: 'w1', start_rev: site.event.rev + 1 }),
  },
  {
    name: 'a compaction error for revisions that were already delivered',
    rules: ['compaction-untrue'],
    inject: (site) => edit(site, 0, { op: 'wcompacted', watch: 'w1', compact_rev: 1 }),
  },
  {
    name: 'an event that does not match the filter',
    rules: ['watch-filter'],
    inject: ({ stream, event }) => {
      const [first, ...rest] = stream;
      return first?.op === 'watch' ? [{ ...first, key: `not ${event.key}` }, ...rest] : undefined;
    },
  },
  {
    name: 'a watch that ends without catching up',
    rules: ['watch-gap'],
    needsTruth: true,
    inject: ({ stream, at, event }) => {
      const previous = stream[at - 1];
      if (previous?.op === 'wevent' && previous.rev === event.rev) return undefined;
      return [...stream.slice(0, at), { op: 'wend', watch: 'w1', caught_up_rev: event.rev }];
    },
  },
];

for (const fault of faults) {
  test(`detects ${fault.name}`, () => {
    let injected = 0;
    for (const seed of seeds) {
      const { stream, truth } = validStream(seed);
      const sites = stream.flatMap((event, at) =>
        event.op === 'wevent' && at > 3 ? [{ stream, truth, at, event }] : [],
      );
      if (sites.length === 0) continue;
      const start = new HistoryRandom(seed).integer(0, sites.length - 1);
      const wrong = [...sites.slice(start), ...sites.slice(0, start)].map(fault.inject).find((s) => s !== undefined);
      if (wrong === undefined) continue;
      injected++;
      const [reported] = rules(wrong, truth);
      assert.ok(reported !== undefined && fault.rules.includes(reported), `seed ${seed}: ${reported ?? 'nothing'}`);
      if (fault.needsTruth !== true) assert.ok(rules(wrong, []).length > 0, `seed ${seed}: nothing without the truth`);
    }
    assert.ok(injected >= seeds.length / 4, `injected only ${injected} times`);
  });
}

test('dumps that differ between members are reported with the first difference', () => {
  const { truth } = validStream(1);
  assert.deepEqual(checkTruth([...dump('n1', truth), ...dump('n2', truth)]).violations, []);
  const missing = checkTruth([...dump('n1', truth), ...dump('n2', truth.toSpliced(20, 1))]).violations;
  assert.match(missing[0]?.message ?? '', /dumps of n1 and n2 differ at event 21/);
  assert.deepEqual(checkTruth([...dump('n1', truth), ...dump('n2', truth.slice(0, -1))]).violations.length, 1);
});

test('a dump must be in revision order and change each key once per revision', () => {
  const { truth } = validStream(1);
  const [first, second] = truth as [EventRecord, EventRecord];
  assert.deepEqual(
    checkTruth([second, first]).violations.map(({ rule }) => rule),
    ['truth-order'],
  );
  assert.deepEqual(
    checkTruth([first, first]).violations.map(({ rule }) => rule),
    ['truth-order'],
  );
});

function dump(client: string, events: readonly EventRecord[]): EventRecord[] {
  return events.map((event) => ({ ...event, client }));
}
