import { type Client, ConclaveError, type Entry, type ReadOptions } from '@conclave/client';
import { type JobName, parseOutcome } from '@conclave/client/internal';
import type { JobOutcome } from '@conclave/client/jobs';
import { moment, sentences, type Timeline, type TimelineEntry } from './entry.ts';

/** Where each kind of job keeps its outcomes. The next part of a key is the job's escaped name. */
export const outcomeFolders = { cron: 'jobs/runs/', once: 'jobs/once/' } as const;

/** Enough for 50 scheduled jobs of one namespace that keep the default number of runs. */
const maxOutcomes = 5_000;

type Failure = JobOutcome & { readonly state: 'failed' };

/** Returns one entry for each series of runs that failed with the same error. */
export async function readFailedJobs(
  root: Client,
  { kind, namespace }: { readonly kind: JobName['kind']; readonly namespace: string },
  since: Date,
  read: ReadOptions,
): Promise<Timeline> {
  const prefix = namespace + outcomeFolders[kind];
  const { entries: records, more } = await root.list({ prefix }, { ...read, limit: maxOutcomes });
  const series: { readonly name: string; readonly runs: Failure[] }[] = [];
  let previous: ReturnType<typeof parseFailure> = null;
  for (const record of records) {
    const failure = parseFailure(record, prefix, since);
    if (failure !== null) {
      const { name, run } = failure;
      if (previous?.name === name && previous.run.error === run.error) series.at(-1)!.runs.push(run);
      else series.push({ name, runs: [run] });
    }
    previous = failure;
  }
  const entries = series.map(({ name, runs }): TimelineEntry => {
    const { by, endedAt, error } = runs.at(-1)!;
    const isRepeated = runs.length > 1;
    return {
      kind: 'failed-job',
      tone: 'bad',
      ...moment(runs[0]!.endedAt),
      ...(isRepeated && { until: endedAt }),
      namespace,
      title: `The job ${name} failed${isRepeated ? ` ${runs.length} times` : ''}`,
      detail: sentences(`${isRepeated ? 'Last on' : 'On'} ${by}: ${error}`),
      target: { type: 'job', namespace, kind, name },
    };
  });
  return { entries, more };
}

/** Any application can write these keys, so an invalid record must not spoil the timeline. */
function parseFailure(record: Entry, prefix: string, since: Date): { name: string; run: Failure } | null {
  try {
    const run = parseOutcome(record);
    if (run?.state !== 'failed' || run.endedAt < since) return null;
    return { name: decodeURIComponent(record.key.slice(prefix.length).split('/')[0]!), run };
  } catch (error) {
    if (error instanceof URIError || ConclaveError.is(error, 'INVALID_ARGUMENT')) return null;
    throw error;
  }
}
