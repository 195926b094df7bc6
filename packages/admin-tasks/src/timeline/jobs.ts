import type { Client, Entry, ReadOptions } from '@conclave/client';
import { type JobId, listEach } from '@conclave/client/internal';
import {
  findFailure,
  findHeldUp,
  formatElapsed,
  inFairOrder,
  type Job,
  jobFolders,
  parseJobName,
  parseValidJob,
  runsPrefix,
} from '@conclave/formats';
import { isPlausible, moment, sentences, type Timeline, type TimelineEntry } from './entry.ts';

/** In one namespace, of each kind. */
const maxJobs = 10_000;
/** Only the histories of the jobs that had a problem most recently are read. */
const maxHistories = 200;
/** The default history, with its older failures. */
const maxRuns = 120;

type Run = Exclude<Job['runs'][number], { readonly state: 'skipped' }>;
type Description = Omit<TimelineEntry, 'kind' | 'namespace' | 'target'>;

export type JobFolder = Omit<JobId, 'name'>;

interface Found {
  readonly id: JobId;
  readonly record: Entry;
  job: Job;
  /** Whether there were runs before those of `job`. */
  hadOlderRuns: boolean;
}

/** Returns an entry for each run that hangs now, and for each series of runs that had the same problem. */
export async function readJobProblems(
  root: Client,
  folders: readonly JobFolder[],
  { actions, since }: { readonly actions: readonly JobId[]; readonly since: Date },
  read: ReadOptions,
): Promise<Timeline> {
  const lists = await listEach(
    root,
    folders.map((folder) => ({ select: { prefix: prefixOf(folder) }, limit: maxJobs })),
    read,
  );
  const jobs = folders.flatMap((folder, index) =>
    lists[index]!.entries.flatMap((record) => parseRecord(folder, record) ?? []),
  );
  const troubledMs = ({ job }: Found): number => job.cron?.troubledAt?.getTime() ?? -1;
  const troubled = jobs
    .filter((each) => troubledMs(each) >= since.getTime())
    .toSorted((a, b) => troubledMs(b) - troubledMs(a));
  const chosen = inFairOrder(troubled, ({ id }) => [id.namespace]).slice(0, maxHistories);
  const ranges = chosen.map(({ id }) => ({
    select: { prefix: id.namespace + runsPrefix(id.name) },
    limit: maxRuns,
    reverse: true,
  }));
  for (const [index, history] of (await listEach(root, ranges, read)).entries()) {
    const found = chosen[index]!;
    found.job = parseValidJob('cron', found.record, history.entries) ?? found.job;
    // Each run and each action writes the record at most twice. So do the registration and a run in progress together.
    const own = actions.filter(({ name, namespace }) => name === found.id.name && namespace === found.id.namespace);
    found.hadOlderRuns = history.more || found.record.version > 2 * (history.entries.length + own.length + 1);
  }
  return {
    entries: jobs.flatMap((found) => describeJob(found, since)).filter(isPlausible),
    more: lists.some(({ more }) => more) || troubled.length > maxHistories,
  };
}

function prefixOf({ kind, namespace }: JobFolder): string {
  return namespace + jobFolders[kind];
}

/** Any application can write these keys, so an invalid record must not spoil the timeline. */
function parseRecord(folder: JobFolder, record: Entry): Found | null {
  const name = parseJobName(record.key.slice(prefixOf(folder).length));
  const job = parseValidJob(folder.kind, record, []);
  return name === null || job === null ? null : { id: { ...folder, name }, record, job, hadOlderRuns: false };
}

function describeJob({ hadOlderRuns, id, job }: Found, since: Date): TimelineEntry[] {
  const runs = job.runs.filter((run): run is Run => run.state !== 'skipped').toReversed();
  const series = findSeries(runs)
    .filter((each) => each.at(-1)!.endedAt >= since)
    .map((each) => ({
      ...describeSeries(id.name, each, hadOlderRuns && each[0] === runs[0]),
      isOngoing: each.length > 1 && each.at(-1) === findFailure(job),
    }));
  const place = { namespace: id.namespace, target: { type: 'job', ...id } } as const;
  return [...describeHang(id.name, job), ...series].map((description) => ({ kind: 'job', ...description, ...place }));
}

function describeHang(name: string, { cron }: Job): Description[] {
  const heldUp = cron && findHeldUp(cron, Date.now());
  if (!heldUp || !cron.running) return [];
  const { by, startedAt } = cron.running;
  const title = `A run of the job ${name} holds up the next one`;
  const detail = sentences(`it started on ${by}, and has not ended`);
  return [{ tone: 'warn', at: startedAt, until: null, isOngoing: true, title, detail }];
}

/** Returns the stretches of consecutive runs that failed with the same error, or that held up a firing. */
function findSeries(runs: readonly Run[]): Run[][] {
  const series: Run[][] = [];
  let previous: string | null = null;
  for (const run of runs) {
    const isLong = 'heldUp' in run && run.heldUp !== null;
    const problem = run.state === 'failed' ? `failed: ${run.error}` : isLong ? 'long' : null;
    if (problem !== null && problem === previous) series.at(-1)!.push(run);
    else if (problem !== null) series.push([run]);
    previous = problem;
  }
  return series;
}

/** `isCut` says that the series may have begun before the first of `runs`. */
function describeSeries(name: string, runs: readonly Run[], isCut: boolean): Description {
  const [first, last] = [runs[0]!, runs.at(-1)!];
  const isRepeated = runs.length > 1;
  const times = isRepeated ? ` ${isCut ? 'at least ' : ''}${runs.length} times` : '';
  const start = isRepeated && isCut ? 'it may have begun earlier, because older runs are not kept' : '';
  const place = `${isRepeated ? 'last on' : 'on'} ${last.by}`;
  if (last.state === 'failed') {
    const [title, detail] = [`The job ${name} failed${times}`, sentences(`${place}: ${last.error}`, start)];
    return { tone: 'bad', ...moment(first.endedAt), ...(isRepeated && { until: last.endedAt }), title, detail };
  }
  const title = `A run of the job ${name} held up the next one${times}`;
  const detail = sentences(
    `${place}, where it took ${formatElapsed(last.endedAt.getTime() - last.startedAt.getTime())}`,
    start,
  );
  return { tone: 'warn', ...moment(first.startedAt), until: last.endedAt, title, detail };
}
