import type { Policy, Progress, Release, RolloutPolicy, Step } from '@conclave/config';
import {
  configLimits,
  type Fleet,
  percentOf,
  progressOf,
  type ReleaseChange,
  rolledBack,
  selects,
} from '@conclave/config/internal';

/** An open release and its instances, all at one revision. */
export interface Observation {
  readonly release: Release;
  /** The `modRevision` of its records. */
  readonly revision: number;
  readonly documents: readonly { readonly key: string; readonly policy: Policy | null; readonly fleet: Fleet }[];
}

/** An instance makes two writes for a release, so a step causes about 1,000 writes per second at most. */
const spreadMsPerInstance = 2;

/** Returns the next change to a release, or `null` if it must wait. */
export function decide({ documents, release, revision }: Observation): ReleaseChange | null {
  const unmanaged = documents.find(({ policy }) => policy === null);
  if (unmanaged !== undefined) return rolledBack(`${unmanaged.key} has no policy`);
  const { approval, rollout } = documents[0]?.policy ?? {};
  const fleets = documents.map(({ fleet }) => fleet);
  const { step } = release;
  if (approval !== undefined && release.approver === undefined) return null;
  if (rollout === undefined) return { state: 'completed', id: revision };
  if (step === undefined) return { state: 'rolling', id: revision, step: stepAt(0, null, rollout, fleets) };

  const progress = documents.map(({ fleet, key }) => ({ key, ...progressOf(fleet, step) }));
  const isTolerable = (count: number, { selected }: Progress): boolean =>
    count * 100 <= rollout.maxFailedPercent * selected;
  const broken = progress.find((item) => !isTolerable(item.failed.length, item));
  if (broken !== undefined) return rolledBack(describeFailure(broken));
  if (progress.some(({ selected }) => selected === 0)) {
    // The instances at the cutoff have left, or there were none yet.
    const again = stepAt(step.index, step, rollout, fleets);
    return again.cutoff === step.cutoff ? null : { step: again };
  }
  if (!progress.every((item) => isTolerable(item.selected - item.passed, item))) return null;
  const isLast = step.index === rollout.steps.length - 1;
  return isLast ? { state: 'completed' } : { step: stepAt(step.index + 1, step, rollout, fleets) };
}

function describeFailure({ failed, key, selected }: Progress & { readonly key: string }): string {
  const [first] = failed;
  return `${failed.length} of ${selected} instances of ${key} failed, such as ${first?.id}: ${first?.reason}`;
}

/** A step keeps everything that `previous` selects. */
function stepAt(
  index: number,
  previous: Step | null,
  { bakeMs, steps }: RolloutPolicy,
  fleets: readonly Fleet[],
): Step {
  const labels = steps.slice(0, index + 1).filter((name) => percentOf(name) === null);
  const percent = percentOf(steps[index] ?? '');
  const cutoffs = percent === null ? [] : fleets.map((fleet) => cutoffOf(fleet, percent));
  const step = { index, labels, cutoff: Math.max(previous?.cutoff ?? -1, ...cutoffs), bakeMs, spreadMs: 0 };
  const added = fleets.map(({ live, reports }) =>
    [...live.values()].filter((item) => !reports.has(item.id) && selects(step, item)),
  );
  return { ...step, spreadMs: spreadMsPerInstance * Math.max(...added.map(({ length }) => length)) };
}

/** Going by rank gives even three instances a canary. */
function cutoffOf({ live }: Fleet, percent: number): number {
  if (percent === 100) return configLimits.maxBucket;
  const buckets = Uint32Array.from(live.values(), ({ bucket }) => bucket).sort();
  return buckets[Math.ceil((percent * buckets.length) / 100) - 1] ?? -1;
}
