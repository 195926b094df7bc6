import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HistoryRecord } from './record.ts';
import { checkRevisions } from './revisions.ts';
import { type StoreSettings, simulateStore } from './testing/simulated-store.ts';

const settings: StoreSettings = { operations: 300, keys: 6, clients: 6, unknown: 0.05, withRevisions: true };
const seeds = Array.from({ length: process.env['CONCLAVE_TEST_SOAK'] ? 40 : 12 }, (_, index) => index + 1);

type Write = Extract<HistoryRecord, { op: 'put'; status: 'ok' }>;

function puts(records: readonly HistoryRecord[]): Write[] {
  return records.filter((record): record is Write => record.op === 'put' && record.status === 'ok');
}

function rules(records: readonly HistoryRecord[]): string[] {
  return checkRevisions(records).violations.map(({ rule }) => rule);
}

test('valid histories have no violations, with or without revisions in the responses', () => {
  for (const seed of seeds) {
    for (const withRevisions of [true, false]) {
      const { records } = simulateStore(seed, { ...settings, withRevisions });
      assert.deepEqual(checkRevisions(records).violations, [], `seed ${seed}`);
    }
  }
});

/** `inject` corrupts a history at the position `choice`, or returns `undefined` if the fault does not apply. */
const faults: readonly {
  readonly name: string;
  readonly rule: string;
  readonly withRevisions?: boolean;
  readonly inject: (records: readonly HistoryRecord[], choice: number) => HistoryRecord[] | undefined;
}[] = [
  ...[true, false].map((withRevisions) => ({
    name: `an acknowledged write that the final history lacks (withRevisions: ${withRevisions})`,
    rule: 'acknowledged-missing',
    withRevisions,
    inject: (records: readonly HistoryRecord[], choice: number) => {
      const write = puts(records)[choice] as Write;
      return records.filter(
        (record) => record.op !== 'event' || record.type !== 'put' || record.value !== write.in.value,
      );
    },
  })),
  {
    name: 'an acknowledged deletion that the final history lacks',
    rule: 'acknowledged-missing',
    inject: (records) => {
      const deletion = records.find((r) => r.op === 'delete' && r.status === 'ok' && r.out.existed === true);
      if (deletion?.op !== 'delete' || deletion.status !== 'ok') return undefined;
      return records.filter((r) => r.op !== 'event' || r.type !== 'delete' || r.rev !== deletion.out.rev);
    },
  },
  {
    name: 'a write that took effect twice',
    rule: 'double-effect',
    inject: (records, choice) => {
      const write = puts(records)[choice] as Write;
      return [...records, { op: 'event', rev: 10_000, key: write.key, type: 'put', value: write.in.value }];
    },
  },
  {
    name: 'a value in the final history that was never written',
    rule: 'never-written',
    inject: (records, choice) => [
      ...records,
      { op: 'event', rev: 10_000, key: (puts(records)[choice] as Write).key, type: 'put', value: 'ghost' },
    ],
  },
  {
    name: 'a later write with a smaller revision',
    rule: 'revision-order',
    inject: (records, choice) => {
      const late = puts(records).toSorted((a, b) => b.call_ns - a.call_ns)[choice % 10] as Write;
      return records.map((record) => (record === late ? { ...late, out: { rev: 2 } } : record));
    },
  },
  {
    name: 'a read at a revision older than an acknowledged one',
    rule: 'revision-order',
    inject: (records) => {
      const endNs = Math.max(...records.map((record) => ('call_ns' in record ? record.call_ns : 0))) + 100_000;
      const base = { client: 'late', op: 'get', key: 'none', in: {}, status: 'ok' } as const;
      return [...records, { ...base, out: { value: null, rev: 5 }, call_ns: endNs, return_ns: endNs + 1 }];
    },
  },
  {
    name: 'two writes at one revision without a transaction',
    rule: 'revision-shared',
    inject: (records, choice) => {
      const [a, b] = [puts(records)[choice] as Write, puts(records)[choice + 7] as Write];
      if (a.in.txn !== undefined && b.in.txn === a.in.txn) return undefined;
      return records.map((record) => (record === b ? { ...b, out: a.out } : record));
    },
  },
  {
    name: 'a write whose revision also changes another key in the final history',
    rule: 'revision-shared',
    inject: (records) => {
      const rev = puts(records).find((put) => put.in.txn === undefined)?.out.rev;
      return rev === undefined ? undefined : [...records, { op: 'event', rev, key: 'other', type: 'delete' }];
    },
  },
  {
    name: 'a read of a key before the revision that creates it',
    rule: 'read-revision',
    inject: (records) => {
      const read = { client: 'c', op: 'get', key: 'new', in: {}, status: 'ok', call_ns: 0, return_ns: 1e9 } as const;
      const creation = { op: 'event', rev: 10_000, key: 'new', type: 'put', value: 'early' } as const;
      return [...records, { ...read, out: { value: 'early', rev: 1 } }, creation];
    },
  },
  {
    name: 'a transaction with two revisions',
    rule: 'transaction-torn',
    inject: (records) => {
      const txns = puts(records).filter((put) => put.in.txn !== undefined);
      const twin = txns.find((put) => txns.some((other) => other !== put && other.in.txn === put.in.txn));
      return twin && records.map((record) => (record === twin ? { ...twin, out: { rev: 9_999 } } : record));
    },
  },
  {
    name: 'a read whose value does not match its revision',
    rule: 'read-revision',
    inject: (records) => {
      const read = records.find((record) => {
        if (record.op !== 'get' || record.status !== 'ok' || record.out.value === null) return false;
        return puts(records).filter((put) => put.key === record.key && put.return_ns < record.call_ns).length > 2;
      });
      if (read?.op !== 'get' || read.status !== 'ok') return undefined;
      const old = puts(records).find((put) => put.key === read.key) as Write;
      if (old.in.value === read.out.value) return undefined;
      return records.map((r) => (r === read ? { ...read, out: { ...read.out, value: old.in.value } } : r));
    },
  },
];

for (const { name, rule, withRevisions = true, inject } of faults) {
  test(`detects ${name}`, () => {
    let injected = 0;
    for (const seed of seeds) {
      const wrong = inject(simulateStore(seed, { ...settings, withRevisions }).records, seed);
      if (wrong === undefined) continue;
      injected++;
      assert.ok(rules(wrong).includes(rule), `seed ${seed}: ${rules(wrong).join() || 'nothing'} was reported`);
    }
    assert.ok(injected >= seeds.length / 4, `injected only ${injected} times`);
  });
}

test('writes before truthFrom may be missing from the dump', () => {
  const { records } = simulateStore(5, settings);
  const from = 60;
  const compacted = records.filter((record) => record.op !== 'event' || record.rev >= from);
  assert.deepEqual(checkRevisions(compacted, { truthFrom: from }).violations, []);
  assert.ok(checkRevisions(compacted).violations.length > 0);
});
