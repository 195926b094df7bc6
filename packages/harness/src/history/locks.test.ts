import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkFences } from './fences.ts';
import { checkLocks } from './locks.ts';
import type { HistoryRecord, OperationRecord } from './record.ts';
import { simulateLocks } from './testing/simulated-locks.ts';

const settings = { locks: 3, holdsPerLock: 25 };
const seeds = Array.from({ length: process.env['CONCLAVE_TEST_SOAK'] ? 40 : 12 }, (_, index) => index + 1);

type Acquired = Extract<OperationRecord<'acquire'>, { status: 'ok' }>;

function acquired(records: readonly HistoryRecord[]): Acquired[] {
  return records.filter((record): record is Acquired => record.op === 'acquire' && record.status === 'ok');
}

function rules(records: readonly HistoryRecord[]): string[] {
  return [...checkLocks(records).violations, ...checkFences(records).violations].map(({ rule }) => rule);
}

function belongsTo(record: HistoryRecord, { key, in: { owner }, out: { token } }: Acquired): boolean {
  if (record.op !== 'release' && record.op !== 'lapse' && record.op !== 'lost') return false;
  return record.key === key && record.in.owner === owner && record.in.token === token;
}

test('valid lock histories have no violations', () => {
  for (const seed of seeds) {
    const records = simulateLocks(seed, settings);
    const verdict = checkLocks(records);
    assert.deepEqual([verdict.violations, verdict.undecided], [[], []], `seed ${seed}`);
    assert.deepEqual(checkFences(records).violations, [], `seed ${seed}`);
  }
});

const faults: readonly {
  readonly name: string;
  /** Acceptable rules. Which one fires depends on whether a grant or an observer exposes the fault first. */
  readonly rules: readonly string[];
  readonly inject: (records: readonly HistoryRecord[], holds: readonly Acquired[]) => HistoryRecord[] | undefined;
}[] = [
  {
    name: 'a second holder while the first has neither released nor lapsed',
    rules: ['two-holders'],
    inject: (records, holds) => {
      const hold = holds.find((candidate) =>
        records.some((r) => r.op === 'release' && belongsTo(r, candidate) && r.status === 'ok'),
      );
      const next = hold && holds[holds.indexOf(hold) + 1];
      if (hold === undefined || next === undefined || next.key !== hold.key) return undefined;
      const early = { ...next, call_ns: hold.return_ns + 1, return_ns: hold.return_ns + 2 };
      return records.map((record) => (record === next ? early : record));
    },
  },
  {
    name: 'a grant although the lease of the holder never lapsed',
    rules: ['two-holders', 'not-a-lock'],
    inject: (records, holds) => {
      const hold = holds.find((candidate) => records.some((r) => r.op === 'lapse' && belongsTo(r, candidate)));
      if (hold === undefined || holds[holds.indexOf(hold) + 1]?.key !== hold.key) return undefined;
      return records.filter((record) => record.op !== 'lapse' || !belongsTo(record, hold));
    },
  },
  {
    name: 'a grant before the lease could lapse',
    rules: ['two-holders', 'not-a-lock'],
    inject: (records, holds) => {
      const hold = holds.find((candidate) => records.some((r) => r.op === 'lapse' && belongsTo(r, candidate)));
      const next = hold && holds[holds.indexOf(hold) + 1];
      if (next === undefined || next.key !== hold?.key) return undefined;
      return records.map((r) => (r.op === 'lapse' && belongsTo(r, hold) ? { ...r, call_ns: next.return_ns + 1 } : r));
    },
  },
  {
    name: 'a token that is issued twice',
    rules: ['token-reused'],
    inject: (records, holds) => {
      const [first, second] = holds;
      if (first === undefined || second === undefined) return undefined;
      return records.map((record) => (record === second ? { ...second, out: first.out } : record));
    },
  },
  {
    name: 'a token that is smaller than an earlier one',
    rules: ['token-order'],
    inject: (records, holds) => {
      const last = holds.findLast(({ key }) => key === holds[0]?.key);
      return records.map((record) => (record === last ? { ...last, out: { token: 0 } } : record));
    },
  },
  {
    name: 'a holder that is seen after its release',
    rules: ['not-a-lock'],
    inject: (records, holds) => {
      const hold = holds.at(-1) as Acquired;
      const endNs = 1e9;
      const release = {
        client: 'c',
        op: 'release',
        key: hold.key,
        in: { owner: hold.in.owner, token: hold.out.token },
      } as const;
      const observation = {
        client: 'observer',
        op: 'holder',
        key: hold.key,
        in: {},
        status: 'ok',
        out: release.in,
      } as const;
      return [
        ...records.filter((record) => !belongsTo(record, hold)),
        { ...release, status: 'ok', out: { released: true }, call_ns: endNs, return_ns: endNs + 1 },
        { ...observation, call_ns: endNs + 2, return_ns: endNs + 3 },
      ];
    },
  },
  {
    name: 'a holder with a token that was never issued',
    rules: ['token-invented'],
    inject: (records, holds) => {
      const hold = holds[0] as Acquired;
      const out = { owner: 'ghost', token: hold.out.token };
      const observation = { client: 'observer', op: 'holder', key: hold.key, in: {}, status: 'ok', out } as const;
      return [...records, { ...observation, call_ns: 1, return_ns: 2 }];
    },
  },
  {
    name: 'a holder that is never notified of its loss',
    rules: ['lost-late'],
    inject: (records, holds) => {
      const hold = holds.find((candidate) => records.some((r) => r.op === 'lost' && belongsTo(r, candidate)));
      if (hold === undefined || holds[holds.indexOf(hold) + 1]?.key !== hold.key) return undefined;
      return records.filter((record) => record.op !== 'lost' || !belongsTo(record, hold));
    },
  },
  {
    name: 'a holder that is notified only after the next grant',
    rules: ['lost-late'],
    inject: (records, holds) => {
      const hold = holds.find((candidate) => records.some((r) => r.op === 'lost' && belongsTo(r, candidate)));
      const next = hold && holds[holds.indexOf(hold) + 1];
      if (next === undefined || next.key !== hold?.key) return undefined;
      return records.map((r) => (r.op === 'lost' && belongsTo(r, hold) ? { ...r, call_ns: next.return_ns + 1 } : r));
    },
  },
  {
    name: 'a resource that accepts a smaller token after a larger one',
    rules: ['fence-passed'],
    inject: (records, holds) => {
      const [first] = holds;
      const late = records.findLast((record) => record.op === 'use' && record.key === first?.key);
      if (first === undefined || late?.op !== 'use') return undefined;
      const firstHold = { owner: first.in.owner, token: first.out.token };
      const out = { accepted: true, seq: 1e6 };
      const time = { call_ns: 1e9, return_ns: 1e9 + 1 };
      return [
        ...records,
        { client: first.client, op: 'use', key: first.key, in: firstHold, out, ...time, status: 'ok' },
      ];
    },
  },
  {
    name: 'a use of a token that was never issued',
    rules: ['token-invented'],
    inject: (records, holds) => {
      const use = { client: 'c', op: 'use', key: holds[0]?.key ?? '', in: { owner: 'ghost', token: 1e6 } } as const;
      return [
        ...records,
        { ...use, out: { accepted: true, seq: 1e6 }, call_ns: 1e9, return_ns: 1e9 + 1, status: 'ok' },
      ];
    },
  },
];

for (const { name, rules: expected, inject } of faults) {
  test(`detects ${name}`, () => {
    let injected = 0;
    for (const seed of seeds) {
      const records = simulateLocks(seed, settings);
      const holds = acquired(records).toSorted((a, b) => a.key.localeCompare(b.key) || a.out.token - b.out.token);
      const wrong = inject(records, holds);
      if (wrong === undefined) continue;
      injected++;
      assert.ok(
        rules(wrong).some((rule) => expected.includes(rule)),
        `seed ${seed}: ${rules(wrong).join() || 'nothing'} was reported`,
      );
    }
    assert.ok(injected >= seeds.length / 4, `injected only ${injected} times`);
  });
}

test('a rejected late write, a crashed holder and a paused holder are not violations', () => {
  const hold = { owner: 'o', token: 1 };
  const next = { owner: 'p', token: 2 };
  const grants: HistoryRecord[] = [
    {
      client: 'a',
      op: 'acquire',
      key: 'l',
      in: { owner: 'o' },
      out: { token: 1 },
      call_ns: 1,
      return_ns: 2,
      status: 'ok',
    },
    { op: 'lapse', key: 'l', in: hold, call_ns: 20, status: 'unknown' },
    {
      client: 'b',
      op: 'acquire',
      key: 'l',
      in: { owner: 'p' },
      out: { token: 2 },
      call_ns: 3,
      return_ns: 30,
      status: 'ok',
    },
    {
      client: 'b',
      op: 'use',
      key: 'l',
      in: next,
      out: { accepted: true, seq: 1 },
      call_ns: 40,
      return_ns: 41,
      status: 'ok',
    },
    {
      client: 'a',
      op: 'use',
      key: 'l',
      in: hold,
      out: { accepted: false, seq: 2 },
      call_ns: 42,
      return_ns: 43,
      status: 'ok',
    },
  ];
  assert.deepEqual(rules(grants), ['lost-late']);
  assert.deepEqual(rules([...grants, { op: 'crash', client: 'a', call_ns: 10 }]), []);
  assert.deepEqual(checkLocks(grants, { stoppedClients: new Set(['a']) }).violations, []);
});

test('a violation shows the two holds and not the whole history', () => {
  const records = simulateLocks(2, { locks: 1, holdsPerLock: 300 });
  const holds = acquired(records).toSorted((a, b) => a.out.token - b.out.token);
  const wrong = faults[0]?.inject(records, holds) as HistoryRecord[];
  const violation = checkLocks(wrong).violations.find(({ rule }) => rule === 'two-holders');
  assert.ok(violation !== undefined && violation.message.split('\n').length <= 5, violation?.message);
});
