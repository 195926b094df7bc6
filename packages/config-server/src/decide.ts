import {
  configLimits,
  type Fleet,
  type FleetInstance,
  lacksLabel,
  newlySelected,
  type Progress,
  percentOf,
  progressOf,
  type ReleaseChange,
  type RolloutPolicy,
  rolledBack,
  type Step,
  shareOf,
  untried,
  vacanciesOf,
} from '@conclave/config/internal';

/** One document of an open release, with its instances. All documents are read at one revision. */
export interface Observed {
  readonly key: string;
  readonly step: Step | undefined;
  /** The revision at which the release was ready to start. */
  readonly started: number;
  /** The revision at which the step began. */
  readonly began: number;
  readonly fleet: Fleet;
  /** Milliseconds since an instance last left, or since this controller first read the release. */
  readonly sinceDepartureMs: number;
}

interface Assessed extends Observed, Progress {
  readonly step: Step;
  readonly vacancies: number;
  /** Whether the wait for new processes is over. */
  readonly isOverdue: boolean;
  /** The vacancies, or more while instances that have left may be restarting. */
  readonly awaited: number;
}

/** An instance makes two writes for a release, so a step causes about 1,000 writes per second at most. */
const spreadMsPerInstance = 2;
/** A step waits for one bake time, but no longer than this, for a new process to replace one that left. */
const maxVacancyMs = 60_000;
/** Stands for the revision of a step that is not written yet, and so has no latecomers. */
const unwritten = Number.POSITIVE_INFINITY;

/** Returns the next change to a release that has started or may start, or `null` if it must wait. */
export function decide(rollout: RolloutPolicy | undefined, documents: readonly Observed[]): ReleaseChange | null {
  if (rollout === undefined) return { state: 'completed' };
  const stepsAt = (index: number): Step[] => documents.map((document) => stepAt(index, rollout, document));
  const index = documents[0]?.step?.index;
  if (index === undefined) return { state: 'rolling', steps: stepsAt(0) };

  const name = rollout.steps[index] ?? '';
  const assessed = documents.map((document) => assess(document, name));
  const isTolerable = (count: number, total: number): boolean => count * 100 <= rollout.maxFailedPercent * total;
  const broken = assessed.find(({ failed, selected }) => !isTolerable(failed.length, selected));
  if (broken !== undefined) return rolledBack(describeFailure(broken));
  const deserted = assessed.find(({ departures, maxDepartures }) => departures > maxDepartures);
  if (deserted !== undefined) return rolledBack(describeDepartures(deserted));
  const isEmpty = ({ selected, vacancies }: Assessed): boolean => selected + vacancies === 0;
  if (assessed.some(isEmpty)) {
    // The instances at the cutoff have stopped before they tried the candidate, or there were none yet.
    const steps = stepsAt(index);
    const finds = (item: Assessed, i: number): boolean =>
      isEmpty(item) && newlySelected(item.fleet, steps[i] as Step, unwritten).length > 0;
    return assessed.some(finds) ? { steps } : null;
  }
  // Only latecomers and vacancies may be left behind, because a fleet that keeps changing would never be done.
  const isDone = ({ awaited, began, fleet, passed, pending, selected }: Assessed): boolean =>
    !lacksLabel(fleet, name) &&
    pending.every((id) => (fleet.live.get(id)?.revision ?? 0) > began) &&
    isTolerable(selected + awaited - passed, selected + awaited);
  if (assessed.every(isDone))
    return index === rollout.steps.length - 1 ? { state: 'completed' } : { steps: stepsAt(index + 1) };
  // Every instance receives each change of a release, so vacancies are filled in batches.
  if (assessed.some(({ pending }) => pending.length > 0)) return null;
  const steps = assessed.map(fillVacancies);
  return steps.some(({ cutoff }) => cutoff >= 0) ? { steps } : null;
}

/** Returns whether `sinceDepartureMs` can affect the decision. */
export function dependsOnTime({ fleet }: Observed): boolean {
  return [...fleet.reports.values()].some(({ departures, result }) => departures > 0 || result === 'left');
}

function assess(document: Observed, name: string): Assessed {
  const step = document.step as Step;
  const progress = progressOf(document.fleet, step, document.began);
  const vacancies = vacanciesOf(document.fleet, name, progress);
  const isOverdue = document.sinceDepartureMs >= Math.min(step.bakeMs, maxVacancyMs);
  // Waits for instances that may be restarting. Otherwise a value that causes a restart loop could complete.
  const restarting = isOverdue ? 0 : Math.min(progress.departures, step.size - progress.selected);
  return { ...document, ...progress, step, vacancies, isOverdue, awaited: Math.max(vacancies, restarting) };
}

function describeFailure({ failed, key, selected }: Assessed): string {
  const [first] = failed;
  return `${failed.length} of ${selected} instances of ${key} failed, such as ${first?.id}: ${first?.reason}`;
}

function describeDepartures({ departures, key, maxDepartures }: Assessed): string {
  return `instances of ${key} exited ${departures} times while they had the candidate, the limit is ${maxDepartures}`;
}

/**
 * A step keeps everything that the previous one selects. Documents do not share a cutoff, because the only instance of
 * one may have a bucket above most instances of another.
 */
function stepAt(index: number, { bakeMs, steps }: RolloutPolicy, { fleet, step: previous }: Observed): Step {
  const name = steps[index] ?? '';
  const labels = steps.slice(0, index + 1).filter((other) => percentOf(other) === null);
  // Going by rank gives even three instances a canary.
  const own = percentOf(name) === 100 ? configLimits.maxBucket : bucketAt(fleet.live.values(), shareOf(fleet, name));
  // A cutoff among replacements would select far too many of the whole fleet.
  const inherited = previous === undefined || previous.joinedAfter !== undefined ? -1 : previous.cutoff;
  const step = { index, labels, cutoff: Math.max(own, inherited), size: previous?.size ?? 0, bakeMs, spreadMs: 0 };
  const added = newlySelected(fleet, step, unwritten);
  const size = Math.max(step.size, progressOf(fleet, step, unwritten).selected);
  return { ...step, size, spreadMs: spreadMsPerInstance * added.length };
}

/**
 * Returns the same step with a cutoff that selects one instance for each vacancy. It prefers processes that are newer
 * than the release. A deployment is about to stop the others, and a value that causes exits should not reach them.
 */
function fillVacancies({ fleet, isOverdue, started, step, vacancies }: Assessed): Step {
  const available = untried(fleet);
  const joinedAfter = isOverdue && available.every(({ revision }) => revision <= started) ? 0 : started;
  const eligible = available.filter(({ revision }) => revision > joinedAfter);
  const count = Math.min(vacancies, eligible.length);
  return { ...step, cutoff: bucketAt(eligible, count), joinedAfter, spreadMs: spreadMsPerInstance * count };
}

/** Returns the lowest cutoff that selects `rank` of the instances. */
function bucketAt(instances: Iterable<FleetInstance>, rank: number): number {
  return Uint32Array.from(instances, ({ bucket }) => bucket).toSorted()[rank - 1] ?? -1;
}
