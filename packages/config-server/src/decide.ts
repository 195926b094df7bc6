import type { Progress, RolloutPolicy, Step } from '@conclave/config';
import {
  configLimits,
  type Fleet,
  percentOf,
  progressOf,
  type ReleaseChange,
  rolledBack,
  selects,
} from '@conclave/config/internal';

/** One document of an open release, with its instances. All documents are read at one revision. */
export interface Observed {
  readonly key: string;
  readonly step: Step | undefined;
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

  const progress = documents.map(({ fleet, key, step }) => ({ key, ...progressOf(fleet, step as Step) }));
  const isTolerable = (count: number, { selected }: Progress): boolean =>
    count * 100 <= rollout.maxFailedPercent * selected;
  const broken = progress.find((item) => !isTolerable(item.failed.length, item));
  if (broken !== undefined) return rolledBack(describeFailure(broken));
  if (progress.some(({ selected }) => selected === 0)) {
    // The instances at the cutoff have left, or there were none yet.
    const steps = stepsAt(index);
    return steps.every(({ cutoff }, i) => cutoff === documents[i]?.step?.cutoff) ? null : { steps };
  }
  if (!progress.every((item) => isTolerable(item.selected - item.passed, item))) return null;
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
  const added = [...fleet.live.values()].filter((item) => !fleet.reports.has(item.id) && selects(step, item));
  return { ...step, spreadMs: spreadMsPerInstance * added.length };
}

/** Going by rank gives even three instances a canary. */
function cutoffOf({ live }: Fleet, percent: number): number {
  if (percent === 100) return configLimits.maxBucket;
  const buckets = Uint32Array.from(live.values(), ({ bucket }) => bucket).toSorted();
  return buckets[Math.ceil((percent * buckets.length) / 100) - 1] ?? -1;
}
