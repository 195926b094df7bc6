// Checks random sequences of jobs, compactions, checkpoints, snapshots and reopens against an array and a map.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Entry, PersistJob } from '@conclave/core';
import * as fc from 'fast-check';
import { bytes, entries, entry, founders, index, job, plain, position, text } from './fixtures.ts';
import { type Implementation, StorageHarness } from './harness.ts';

type Step =
  | { readonly kind: 'persist'; readonly jobs: readonly JobPlan[] }
  | {
      readonly kind: 'checkpoint';
      readonly advance: number;
      readonly changes: readonly (readonly [number, number | null])[];
    }
  | { readonly kind: 'reopen' }
  /** Receives a snapshot taken `ahead` entries past the end of the log. */
  | { readonly kind: 'snapshot'; readonly ahead: number; readonly finished: boolean };

/** A job in relative terms, because the valid values depend on the log so far. */
interface JobPlan {
  readonly newTerm: boolean;
  readonly vote: boolean;
  /** Fraction of the uncommitted entries to replace. */
  readonly back: number;
  readonly count: number;
  readonly bytes: number;
  readonly commit: number;
  /** Fraction of the checkpointed entries to compact. */
  readonly cut: number;
}

const fraction = fc.double({ min: 0, max: 1, noNaN: true });
const jobPlan: fc.Arbitrary<JobPlan> = fc.record({
  newTerm: fc.boolean(),
  vote: fc.boolean(),
  back: fc.oneof({ weight: 2, arbitrary: fc.constant(0) }, fraction),
  count: fc.nat(12),
  bytes: fc.oneof({ weight: 6, arbitrary: fc.nat(300) }, { weight: 1, arbitrary: fc.nat(400_000) }),
  commit: fraction,
  cut: fc.oneof({ weight: 3, arbitrary: fc.constant(0) }, fraction),
});
const anyStep: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({
      kind: fc.constant('persist' as const),
      jobs: fc.array(jobPlan, { minLength: 1, maxLength: 4 }),
    }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant('checkpoint' as const),
      advance: fraction,
      changes: fc.array(fc.tuple(fc.nat(20), fc.option(fc.nat(1000))), { maxLength: 12 }),
    }),
  },
  { weight: 1, arbitrary: fc.constant({ kind: 'reopen' as const }) },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('snapshot' as const),
      ahead: fc.integer({ min: 1, max: 9 }),
      finished: fc.boolean(),
    }),
  },
);

class Model {
  /** All entries from index 1, including compacted ones. */
  log: Entry[] = [];
  base = position(0, 0);
  term = 1;
  vote: number | null = null;
  commit = 0;
  acknowledged = { term: 0, index: 0 };
  applied = 0;
  records = new Map<string, string>();

  /** Applies the plan to the model and returns the equivalent job. */
  take(plan: JobPlan): PersistJob {
    const replacedCount = Math.floor(plan.back * (this.log.length - this.commit));
    // Only a new leader replaces entries.
    if (plan.newTerm || replacedCount > 0) {
      this.term++;
      this.vote = null;
    }
    if (plan.vote) this.vote ??= 2;
    const retainedCount = this.log.length - replacedCount;
    const added = Array.from({ length: plan.count }, (_, i) => entry(retainedCount + i + 1, this.term, plan.bytes));
    this.log = [...this.log.slice(0, retainedCount), ...added];
    this.commit = Math.max(this.commit, Math.floor(plan.commit * this.log.length));
    this.acknowledged = { term: this.term, index: this.log.length };
    const baseIndex = Math.min(Math.floor(plan.cut * this.applied), retainedCount);
    if (baseIndex > this.base.index) this.base = position(baseIndex, this.log[baseIndex - 1]!.term);
    return job({
      base: this.base,
      term: this.term,
      commit: this.commit,
      entries: added,
      tail: this.log.length,
      acknowledged: { term: this.term as never, index: index(this.log.length) },
      ...(this.vote === null ? {} : { vote: this.vote }),
    });
  }
}

export function modelTests(implementation: Implementation): void {
  test('any sequence of jobs, compactions, checkpoints, snapshots and reopens matches the model', async () => {
    await fc.assert(
      fc.property(fc.array(anyStep, { minLength: 1, maxLength: 12 }), async (steps) => {
        const harness = await StorageHarness.start(implementation);
        try {
          const model = new Model();
          for (const step of steps) await run(step, harness, model, implementation);
          await harness.reopen();
          await compare(harness, model);
        } finally {
          await harness.stop();
        }
      }),
      { numRuns: implementation.modelRuns },
    );
  });
}

async function run(step: Step, harness: StorageHarness, model: Model, implementation: Implementation): Promise<void> {
  const { log, state } = harness.storage;
  switch (step.kind) {
    case 'persist':
      await log.persist(step.jobs.map((plan) => model.take(plan)));
      return;
    case 'checkpoint': {
      model.applied += Math.floor(step.advance * (model.commit - model.applied));
      const term = model.log[model.applied - 1]?.term ?? 0;
      // Two of the large values are enough for a blob file.
      const textOf = (value: number): string => `v${value}`.padEnd(value % 2 === 0 ? 0 : 140_000);
      const changes = step.changes.map(([key, value]) => [`k${key}`, value === null ? null : textOf(value)] as const);
      for (const [key, value] of changes) {
        if (value === null) model.records.delete(key);
        else model.records.set(key, value);
      }
      await state.checkpoint({
        position: position(model.applied, term),
        configuration: founders,
        digest: bytes(`${model.applied}`),
        changes: changes.map(([key, value]) => ({
          key: bytes(key),
          value: value === null ? null : bytes(value),
          isBulk: !key.endsWith('0'),
        })),
      });
      return;
    }
    case 'snapshot':
      await receive(step, harness, model, implementation);
      return;
    case 'reopen':
      await harness.reopen();
      await compare(harness, model);
      return;
  }
}

/** Stages a snapshot from a later term, and switches to it if `finished`. */
async function receive(
  { ahead, finished }: Extract<Step, { kind: 'snapshot' }>,
  harness: StorageHarness,
  model: Model,
  implementation: Implementation,
): Promise<void> {
  const source = await StorageHarness.start(implementation);
  const snapshotIndex = model.log.length + ahead;
  const term = model.term + 1;
  const log = [...model.log, ...entries(model.log.length + 1, snapshotIndex, term, 10)];
  const records = new Map([
    [`k${snapshotIndex}`, 'snapshot'],
    ['shared', `${snapshotIndex}`],
  ]);
  await source.storage.log.persist([job({ term, commit: snapshotIndex, entries: log })]);
  await source.storage.state.checkpoint({
    position: position(snapshotIndex, term),
    configuration: founders,
    digest: bytes(`${snapshotIndex}`),
    changes: [...records].map(([key, value]) => ({ key: bytes(key), value: bytes(value) })),
  });
  const exported = await source.storage.snapshots.export();
  const staging = await harness.storage.snapshots.stage(exported.meta);
  for await (const chunk of exported.chunks()) await staging.write(chunk);
  await staging.finish();
  await source.stop();
  if (!finished) return;
  const acknowledged = { term: term as never, index: index(snapshotIndex) };
  await harness.storage.log.persist([
    job({ term, commit: snapshotIndex, tail: snapshotIndex, acknowledged, snapshot: exported.meta }),
  ]);
  Object.assign(model, {
    log,
    term,
    vote: null,
    commit: snapshotIndex,
    acknowledged,
    applied: snapshotIndex,
    base: position(snapshotIndex, term),
    records,
  });
}

async function compare(harness: StorageHarness, model: Model): Promise<void> {
  const { log, state } = harness.storage;
  const { recovered } = log;
  assert.equal(recovered.tail, model.log.length);
  assert.deepEqual(recovered.base, model.base);
  const retained = model.log.slice(model.base.index);
  const first = index(model.base.index + 1);
  const stored = retained.length === 0 ? [] : await log.read(first, recovered.tail, Number.MAX_SAFE_INTEGER);
  assert.deepEqual(plain(stored), retained);
  const terms = retained.filter((logEntry, i) => logEntry.term !== retained[i - 1]?.term);
  assert.deepEqual(
    recovered.terms,
    terms.map((logEntry) => ({ term: logEntry.term, first: logEntry.index })),
  );
  assert.deepEqual(recovered.acknowledged, model.acknowledged);
  assert.equal(recovered.hardState.commit, model.commit);
  if (model.log.length > 0) assert.equal(recovered.hardState.vote, model.vote);
  const records: [string | null, string | null][] = [];
  for await (const batch of state.scan())
    records.push(...batch.map(({ key, value }) => [text(key), text(value)] as [string, string]));
  assert.deepEqual(
    records,
    [...model.records].toSorted(([a], [b]) => (a < b ? -1 : 1)),
  );
}
