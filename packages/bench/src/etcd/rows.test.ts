import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RunResult } from '../harness/load.ts';
import { atLeast, atMost, evaluate } from './rows.ts';

const measured = (perSecond: number, p99Ms: number): RunResult => {
  return { perSecond, p50Ms: 1, p99Ms, errors: 0, serverMicrosPerOp: 1, clientMicrosPerOp: 1 };
};

const criteria = [
  atLeast('put/s', 3, ({ perSecond }: RunResult) => perSecond),
  atMost('put p99', 0.5, ({ p99Ms }: RunResult) => p99Ms),
];

test('the ratio compares medians, and its range compares paired runs', () => {
  const ours = [measured(300, 5), measured(100, 6), measured(200, 4)];
  const etcd = [measured(100, 10), measured(50, 10), measured(40, 10)];
  const [rate, p99] = evaluate(criteria, ours, etcd);
  assert.deepEqual(rate, {
    work: 'put/s',
    ours: 200,
    etcd: 50,
    ratio: 4,
    min: 2,
    max: 5,
    target: 3,
    better: 'higher',
    met: true,
  });
  assert.deepEqual(p99, {
    work: 'put p99',
    ours: 5,
    etcd: 10,
    ratio: 0.5,
    min: 0.4,
    max: 0.6,
    target: 0.5,
    better: 'lower',
    met: true,
  });
});

test('a missing measurement misses the target', () => {
  const [rate] = evaluate(criteria, [measured(Number.NaN, 1)], [measured(1, 1)]);
  assert.equal(rate?.met, false);
});

test("a metric that is already a ratio is not divided by etcd's value", () => {
  const [kept] = evaluate(
    [{ ...atLeast('kept', 0.7, (share: number) => share), isRatio: true }],
    [0.8, 0.6, 0.75],
    [0.5],
  );
  assert.deepEqual(kept, {
    work: 'kept',
    ours: 0.75,
    etcd: 0.5,
    ratio: 0.75,
    min: 0.6,
    max: 0.8,
    target: 0.7,
    better: 'higher',
    met: true,
  });
});
