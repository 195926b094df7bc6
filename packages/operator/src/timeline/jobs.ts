import { type Client, ConclaveError, type Entry, type ReadOptions } from '@conclave/client';
import {
  findHeldUp,
  type Job,
  type JobName,
  jobFolders,
  parseJob,
  parseJobName,
  parseRun,
} from '@conclave/client/internal';
import { formatDuration } from '../durations.ts';
import { moment, sentences, type Timeline, type TimelineEntry } from './entry.ts';

/** Enough for 50 scheduled jobs of one namespace that keep the default number of runs. */
const maxRecords = 5_000;

type Folder = keyof typeof jobFolders;
type Run = Exclude<Job['runs'][number], { readonly state: 'skipped' }>;
type Description = Omit<TimelineEntry, 'kind' | 'namespace' | 'target'>;

/** Returns an entry for each run that hangs now, and for each series of runs that had the same problem. */
export async function readJobProblems(
  root: Client,
  { folder, namespace }: { readonly folder: Folder; readonly namespace: string },
  since: Date,
  read: ReadOptions,
): Promise<Timeline> {
  const prefix = namespace + jobFolders[folder];
  const { entries: records, more } = await root.list({ prefix }, { ...read, limit: maxRecords });
  const kind: JobName['kind'] = folder === 'once' ? 'once' : 'cron';
  const entries = [...groupByJob(records, prefix)].flatMap(([name, own]) =>
    describeJob(name, folder, own, since).map(
      (description): TimelineEntry => ({
        kind: 'job',
        ...description,
        namespace,
        target: { type: 'job', namespace, kind, name },
      }),
    ),
  );
  return { entries, more };
}

function groupByJob(records: readonly Entry[], prefix: string): Map<string, Entry[]> {
  const byJob = new Map<string, Entry[]>();
  for (const record of records) {
    const name = parseJobName(record.key.slice(prefix.length).split('/')[0]!);
    if (name === null) continue;
    if (!byJob.has(name)) byJob.set(name, []);
    byJob.get(name)!.push(record);
  }
  return byJob;
}

/** Any application can write these keys, so an invalid record must not spoil the timeline. */
function describeJob(name: string, folder: Folder, records: readonly Entry[], since: Date): Description[] {
  try {
    if (folder === 'cron') return describeHang(name, parseJob(folder, records[0]!, []));
    const history = folder === 'once' ? parseJob(folder, records[0]!, []).runs : records.map(parseRun);
    const runs = history.filter((run): run is Run => run !== null && run.state !== 'skipped' && run.endedAt >= since);
    return findSeries(runs).map((series) => describeSeries(name, series));
  } catch (error) {
    if (ConclaveError.is(error, 'INVALID_ARGUMENT')) return [];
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
