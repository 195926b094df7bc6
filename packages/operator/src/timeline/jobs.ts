import { type Client, ConclaveError, type Entry, type ReadOptions } from '@conclave/client';
import {
  findHeldUp,
  type Job,
  type JobName,
  jobFolders,
  parseJob,
  parseJobName,
  runsPrefix,
} from '@conclave/client/internal';
import { formatDuration } from '../durations.ts';
import { moment, sentences, type Timeline, type TimelineEntry } from './entry.ts';

const maxJobs = 10_000;
/** Only the histories of the jobs that had a problem most recently are read. */
const maxHistories = 100;
/** The default history, with its older failures. */
const maxRuns = 120;
/** Applications date their own runs. One that lies further in the future is ignored, or it would stay on top. */
const maxClockErrorMs = 600_000;

type Run = Exclude<Job['runs'][number], { readonly state: 'skipped' }>;
type Description = Omit<TimelineEntry, 'kind' | 'namespace' | 'target'>;

/** Returns an entry for each run that hangs now, and for each series of runs that had the same problem. */
export async function readJobProblems(
  root: Client,
  { kind, namespace }: { readonly kind: JobName['kind']; readonly namespace: string },
  since: Date,
  read: ReadOptions,
): Promise<Timeline> {
  const prefix = namespace + jobFolders[kind];
  const { entries: records, more } = await root.list({ prefix }, { ...read, limit: maxJobs });
  const jobs = records.flatMap((record) => parseRecord(kind, record, prefix) ?? []);
  const troubledMs = ({ job }: (typeof jobs)[number]): number => job.cron?.troubledAt?.getTime() ?? -1;
  const troubled = jobs
    .filter((each) => troubledMs(each) >= since.getTime())
    .toSorted((a, b) => troubledMs(b) - troubledMs(a));
  await Promise.all(
    troubled.slice(0, maxHistories).map(async (each) => {
      const history = await root.list(namespace + runsPrefix(each.name), { ...read, reverse: true, limit: maxRuns });
      each.job = parseJob(kind, each.record, history.entries);
    }),
  );
  const entries = jobs.flatMap(({ job, name }) => {
    const runs = job.runs.filter((run): run is Run => run.state !== 'skipped' && run.endedAt >= since).toReversed();
    const descriptions = [
      ...describeHang(name, job),
      ...findSeries(runs).map((series) => describeSeries(name, series)),
    ];
    const target = { type: 'job', namespace, kind, name } as const;
    return descriptions.map((description): TimelineEntry => ({ kind: 'job', ...description, namespace, target }));
  });
  const isPlausible = ({ at, until }: TimelineEntry): boolean =>
    Math.max(at.getTime(), until?.getTime() ?? 0) <= Date.now() + maxClockErrorMs;
  return { entries: entries.filter(isPlausible), more: more || troubled.length > maxHistories };
}

/** Any application can write these keys, so an invalid record must not spoil the timeline. */
function parseRecord(
  kind: JobName['kind'],
  record: Entry,
  prefix: string,
): { readonly name: string; readonly record: Entry; job: Job } | null {
  const name = parseJobName(record.key.slice(prefix.length));
  try {
    return name === null ? null : { name, record, job: parseJob(kind, record, []) };
  } catch (error) {
    if (ConclaveError.is(error, 'INVALID_ARGUMENT')) return null;
    throw error;
  }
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

function describeSeries(name: string, runs: readonly Run[]): Description {
  const [first, last] = [runs[0]!, runs.at(-1)!];
  const isRepeated = runs.length > 1;
  const times = isRepeated ? ` ${runs.length} times` : '';
  const place = `${isRepeated ? 'last on' : 'on'} ${last.by}`;
  if (last.state === 'failed') {
    const [title, detail] = [`The job ${name} failed${times}`, sentences(`${place}: ${last.error}`)];
    return { tone: 'bad', ...moment(first.endedAt), ...(isRepeated && { until: last.endedAt }), title, detail };
  }
  const title = `A run of the job ${name} held up the next one${times}`;
  const detail = sentences(
    `${place}, where it took ${formatDuration(last.endedAt.getTime() - last.startedAt.getTime())}`,
  );
  return { tone: 'warn', ...moment(first.startedAt), until: last.endedAt, title, detail };
}
