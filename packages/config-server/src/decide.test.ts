import assert from 'node:assert/strict';
import { test } from 'node:test';
import { configLimits, type Fleet, type FleetInstance, type RolloutPolicy, type Step } from '@conclave/config/internal';
import { decide, type Observed } from './decide.ts';

const rollout: RolloutPolicy = { steps: ['5%', '25%', '100%'], bakeMs: 1_000, maxFailedPercent: 5 };
const zones = Array.from({ length: 10 }, (_, i) => `zone=${i}`);

/**
 * Instance `i` has the bucket `first + i` and the label `zones[i]`. It has a report if `results` has its initial:
 * trying, passed, failed, left.
 */
function fleetOf(count: number, results = '', first = 0): Fleet {
  const live = Array.from({ length: count }, (_, i): [string, FleetInstance] => [
    `web-${i}`,
    { id: `web-${i}`, session: 1, revision: 1, bucket: first + i, labelBits: i < zones.length ? 1 << i : 0 },
  ]);
  const names = { t: 'trying', p: 'passed', f: 'failed', l: 'left' } as const;
  const reports = Array.from(results, (letter, i) => {
    const result = names[letter as keyof typeof names];
    const reason = result === 'failed' ? { reason: 'too slow' } : {};
    return [`web-${i}`, { session: 1, result, ...reason, departures: Number(result === 'left') }] as const;
  });
  return { labels: zones, live: new Map(live.filter((_, i) => results[i] !== 'l')), reports: new Map(reports) };
}

function observed(fleet: Fleet, step?: Partial<Step>, key = 'config/a'): Observed {
  const defaults = { index: 0, cutoff: 0, labels: [], size: 1, bakeMs: 1_000, spreadMs: 0 };
  return { key, fleet, started: 1, began: 1, sinceDepartureMs: 0, step: step && { ...defaults, ...step } };
}

const last = { index: 2, cutoff: configLimits.maxBucket };

test('a release without steps completes at once', () => {
  assert.deepEqual(decide(undefined, [observed(fleetOf(0))]), { state: 'completed' });
});

test('a share is rounded up to a whole instance, and the spread grows with the newly selected ones', () => {
  for (const [count, selected] of [
    [1, 1],
    [3, 1],
    [20, 1],
    [21, 2],
    [10_000, 500],
  ] as const) {
    assert.deepEqual(decide(rollout, [observed(fleetOf(count))]), {
      state: 'rolling',
      steps: [{ index: 0, labels: [], cutoff: selected - 1, size: selected, bakeMs: 1_000, spreadMs: 2 * selected }],
    });
  }
  assert.equal(decide(rollout, [observed(fleetOf(20, 'p'), { index: 0, cutoff: 0 })])?.steps?.[0]?.spreadMs, 8);
});

test('a document with few instances does not widen the step of another', () => {
  const change = decide(rollout, [observed(fleetOf(100)), observed(fleetOf(1, '', 90), undefined, 'config/b')]);
  assert.deepEqual(
    change?.steps?.map(({ cutoff }) => cutoff),
    [4, 90],
  );
});

test('a step never deselects: labels accumulate, and the cutoff only rises', () => {
  const mixed = { ...rollout, steps: ['zone=9', '10%', 'zone=8', '20%', '100%'] };
  const next = (index: number, cutoff: number): unknown => {
    const step = decide(mixed, [observed(fleetOf(10, 'pppppppppp'), { index, cutoff })])?.steps?.[0];
    return [step?.labels, step?.cutoff];
  };
  assert.deepEqual(next(0, -1), [['zone=9'], 0]);
  assert.deepEqual(next(1, 0), [['zone=9', 'zone=8'], 0]);
  assert.deepEqual(next(2, 5), [['zone=9', 'zone=8'], 5]);
  assert.deepEqual(next(3, 5), [['zone=9', 'zone=8'], configLimits.maxBucket]);
});

test('a fractional share is not rounded up by floating point', () => {
  const steps = decide({ ...rollout, steps: ['1.1%', '100%'] }, [observed(fleetOf(1_000))])?.steps;
  assert.equal(steps?.[0]?.cutoff, 10);
});

test('a later step waits for an instance with its label', () => {
  const typo = { ...rollout, steps: ['10%', 'zone=nine', '100%'] };
  assert.equal(decide(typo, [observed(fleetOf(10, 'p'), { index: 1, cutoff: 0 })]), null);
});

test('maxFailedPercent bounds the failed instances and the latecomers, and a step waits for all others', () => {
  const outcome = (results: string, began = 1): unknown =>
    decide(rollout, [{ ...observed(fleetOf(20, results), last), began }]);
  const passed = 'p'.repeat(18);
  for (const rest of ['pp', 'pf']) assert.deepEqual(outcome(passed + rest), { state: 'completed' }, rest);
  for (const rest of ['pt', 'p']) {
    assert.equal(outcome(passed + rest), null, rest);
    assert.deepEqual(outcome(passed + rest, 0), { state: 'completed' }, rest);
  }
  for (const rest of ['ft', 'tt', 'f', '']) assert.equal(outcome(passed + rest, 0), null, rest);
  assert.deepEqual(outcome('ff'), {
    state: 'rolled-back',
    outcome: '2 of 20 instances of config/a failed, such as web-0: too slow',
  });
});

test('a report counts as failed once its session has lost the live key, even after it passed', () => {
  const { labels, live, reports } = fleetOf(1, 'p');
  const restarted = new Map([...live].map(([id, instance]) => [id, { ...instance, session: 2 }]));
  for (const now of [new Map(), restarted])
    assert.match(decide(rollout, [observed({ labels, live: now, reports }, last)])?.outcome ?? '', /crashed/);
});

test('every document must pass, and one is enough to fail', () => {
  const both = (results: string, count = 1): unknown =>
    decide(rollout, [observed(fleetOf(20, 'p'.repeat(20)), last), observed(fleetOf(count, results), last)])?.state;
  assert.deepEqual([both('p'), both('t'), both('f'), both('', 0)], ['completed', undefined, 'rolled-back', undefined]);
});

test('a step without instances waits, and picks another canary when one appears', () => {
  assert.equal(decide(rollout, [observed(fleetOf(0), last)]), null);
  assert.equal(decide(rollout, [observed(fleetOf(0), { index: 0, cutoff: 3 })]), null);
  const step = decide(rollout, [observed(fleetOf(2, '', 7), { index: 0, cutoff: 3 })])?.steps?.[0];
  assert.deepEqual([step?.index, step?.cutoff], [0, 7]);
});

test('a step does not advance with less than its share, and replaces only those that left', () => {
  const document = observed(fleetOf(20, 'pplpl'), { index: 1, cutoff: 4, size: 5 });
  assert.equal(decide(rollout, [document]), null);
  const [step] = decide(rollout, [{ ...document, sinceDepartureMs: 1_000 }])?.steps ?? [];
  assert.deepEqual([step?.index, step?.cutoff, step?.joinedAfter, step?.size], [1, 6, 0, 5]);
});

test('the cutoff for a replacement is not inherited by the next step, and does not widen another document', () => {
  const replaced = observed(fleetOf(20, 'p'), { cutoff: 19, joinedAfter: 1 });
  assert.equal(decide(rollout, [replaced])?.steps?.[0]?.cutoff, 4);
  const vacant = { ...observed(fleetOf(20, 'l'), {}, 'config/b'), started: 0 };
  assert.deepEqual(
    decide(rollout, [replaced, vacant])?.steps?.map(({ cutoff }) => cutoff),
    [-1, 1],
  );
});

test('the limit on departures does not shrink with the fleet', () => {
  const outcome = (size: number): unknown => decide(rollout, [observed(fleetOf(5, 'lllll'), { ...last, size })]);
  assert.equal(outcome(5), null);
  assert.deepEqual(outcome(2), {
    state: 'rolled-back',
    outcome: 'instances of config/a exited 5 times while they had the candidate, the limit is 4',
  });
});
