import {
  configLimits,
  type Fleet,
  lacksLabel,
  type Progress,
  percentOf,
  progressOf,
  type ReleaseChange,
  type RolloutPolicy,
  rolledBack,
  type Step,
  selects,
} from '@conclave/config/internal';

/** One document of an open release, with its instances. All documents are read at one revision. */
export interface Observed {
  readonly key: string;
  readonly step: Step | undefined;
  /** The revision at which the step began. */
  readonly began: number;
  readonly fleet: Fleet;
}

/** An instance makes two writes for a release, so a step causes about 1,000 writes per second at most. */
const spreadMsPerInstance = 2;

/** Returns the next change to a release that has started or may start, or `null` if it must wait. */
export function decide(rollout: RolloutPolicy | undefined, documents: readonly Observed[]): ReleaseChange | null {
  if (rollout === undefined) return { state: 'completed' };
  const stepsAt = (index: number): Step[] => documents.map((document) => stepAt(index, rollout, document));
  const index = documents[0]?.step?.index;
  if (index === undefined) return { state: 'rolling', steps: stepsAt(0) };

  const progress = documents.map((item) => ({ ...item, ...progressOf(item.fleet, item.step as Step, item.began) }));
  const isTolerable = (count: number, { selected }: Progress): boolean =>
    count * 100 <= rollout.maxFailedPercent * selected;
  const broken = progress.find((item) => !isTolerable(item.failed.length, item));
  if (broken !== undefined) return rolledBack(describeFailure(broken));
  if (progress.some(({ selected }) => selected === 0)) {
    // The instances at the cutoff have left, or there were none yet.
    const steps = stepsAt(index);
    const finds = ({ fleet, selected }: Observed & Progress, i: number): boolean =>
      selected === 0 && [...fleet.live.values()].some((instance) => selects(steps[i] as Step, instance, false));
    return progress.some(finds) ? { steps } : null;
  }
  // Only latecomers may be left behind, because a fleet that keeps growing would never be done.
  const isDone = (item: Observed & Progress): boolean =>
    !lacksLabel(item.fleet, rollout.steps[index] ?? '') &&
    item.pending.every((id) => (item.fleet.live.get(id)?.revision ?? 0) > item.began) &&
    isTolerable(item.selected - item.passed, item);
  if (!progress.every(isDone)) return null;
  return index === rollout.steps.length - 1 ? { state: 'completed' } : { steps: stepsAt(index + 1) };
}

function describeFailure({ failed, key, selected }: Progress & { readonly key: string }): string {
  const [first] = failed;
  return `${failed.length} of ${selected} instances of ${key} failed, such as ${first?.id}: ${first?.reason}`;
}

/**
 * A step keeps everything that the previous one selects. Documents do not share a cutoff, because the only instance of
 * one may have a bucket above most instances of another.
 */
function stepAt(index: number, { bakeMs, steps }: RolloutPolicy, { fleet, step: previous }: Observed): Step {
  const labels = steps.slice(0, index + 1).filter((name) => percentOf(name) === null);
  const cutoff = Math.max(previous?.cutoff ?? -1, cutoffOf(fleet, percentOf(steps[index] ?? '') ?? 0));
  const step = { index, labels, cutoff, bakeMs, spreadMs: 0 };
  const added = [...fleet.live.values()].filter((item) => !fleet.reports.has(item.id) && selects(step, item, false));
  return { ...step, spreadMs: spreadMsPerInstance * added.length };
}

/** Going by rank gives even three instances a canary. */
function cutoffOf({ live }: Fleet, percent: number): number {
  if (percent === 100) return configLimits.maxBucket;
  const buckets = Uint32Array.from(live.values(), ({ bucket }) => bucket).toSorted();
  // In floating point, 1.1% of 1,000 is a little more than 11.
  const rank = Math.ceil(Number(((percent * buckets.length) / 100).toPrecision(12)));
  return buckets[rank - 1] ?? -1;
}
