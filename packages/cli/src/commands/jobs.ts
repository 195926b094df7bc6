import { unescape as unescapeName } from 'node:querystring';
import { setTimeout as delay } from 'node:timers/promises';
import { ConclaveError } from '@conclave/client';
import { whoami } from '@conclave/client/admin';
import {
  assessJob,
  describeRerun,
  describeSkipped,
  type Job,
  type JobName,
  type JobStatus,
  jobKey,
  readJobInstances,
  readJobRecord,
  rerunJob,
  suggestName,
  unwrap,
} from '@conclave/client/internal';
import { type Connection, clientFlags, reason, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { exitCode, NegativeResult, UsageError } from '../exit.ts';
import { type NamespaceFlags, namespace } from '../namespace.ts';
import { type Cell, formatCount, type OutputFlags, report } from '../output.ts';
import { listScopes, type Scope, tabulate } from '../scopes.ts';

const kinds = ['cron', 'once'] as const;
const maxRuns = 20;
/** A sole instance releases the job's lock for a moment after each run. */
const recheckMs = 1_000;
const noRecord = { cron: null, running: null, runs: [] } as const;

interface ScopedJob extends JobName, Scope {}

interface Inspection extends ScopedJob, Job {
  readonly status: JobStatus;
}

const jobFlags = { namespace, ...clientFlags };
const jobsJson = '{jobs:[{namespace,kind,name,status,problem,schedule,timezone,next,instances,running,runs}]}';

const list = command({
  summary: 'List the scheduled and one-time jobs.',
  json: jobsJson,
  flags: jobFlags,
  async run(flags) {
    const jobs = await withClient(flags, async (connection) => inspectJobs(flags, connection, [], 1));
    reportJobs(
      flags,
      jobs,
      tabulate(flags, jobs, summaryRow, ['NAME', 'SCHEDULE', 'STATUS', 'LAST RUN', 'NEXT RUN', '']),
    );
  },
});

const inspect = command({
  summary: 'Show the status and the recent runs of a job.',
  json: jobsJson,
  arguments: ['NAME'],
  flags: jobFlags,
  async run(flags, name) {
    const jobs = await withClient(flags, async (connection) => inspectJobs(flags, connection, [name], maxRuns));
    reportJobs(flags, jobs, jobs.flatMap(detailRows));
  },
});

const check = command({
  summary: 'Exit with 1 if a job has failed, is overdue or has no instance.',
  details: ['Checks the named jobs, or all jobs. A name that matches no job is a failure too.'],
  json: jobsJson,
  arguments: ['[NAME…]'],
  flags: jobFlags,
  async run(flags, names) {
    const jobs = await withClient(flags, async (connection) => inspectJobs(flags, connection, names, 1));
    const troubled = jobs.filter((job) => problemOf(job) !== null);
    const rows = tabulate(flags, troubled, (job) => [job.name, job.status.text, problemOf(job)]);
    reportJobs(flags, jobs, rows.length > 0 ? rows : `No problems found in ${formatCount(jobs.length, 'job')}.`);
    return rows.length > 0 ? exitCode.negative : exitCode.ok;
  },
});

const rerun = command({
  summary: 'Ask the application to run a failed job again.',
  details: [
    'One instance repeats the failed firing. If none is running, the request waits for one. A one-time job runs when a',
    'process next calls `once()`. The command does not wait for the run. Exits with 1 unless the last run has failed.',
  ],
  json: '{namespace,kind,name,instances}',
  arguments: ['NAME'],
  flags: { reason, ...jobFlags },
  async run(flags, name) {
    await withClient(flags, async (connection) => {
      const found = await inspectJobs(flags, connection, [name], 1);
      const namespaces = new Set(found.map((each) => each.namespace || "''"));
      if (namespaces.size > 1)
        throw new UsageError(`there is a job ${name} in ${[...namespaces].join(' and ')}: choose with --namespace`);
      // A scheduled and a one-time job can share a name.
      const job = found.find(({ runs }) => runs[0]?.state === 'failed') ?? found[0]!;
      await rerunJob(job.client, job, connection.write).catch((error: unknown) => {
        throw ConclaveError.is(error, 'INVALID_ARGUMENT') ? new NegativeResult(error.message) : error;
      });
      const result = { namespace: job.namespace, kind: job.kind, name, instances: job.instances?.count ?? null };
      report(flags, result, `Requested another run of ${job.namespace}${name}. ${describeRerun(job)}`);
    });
  },
});

export const jobs: Command = {
  summary: 'List, inspect, check or rerun the jobs of `cron()` and `once()`.',
  details: [
    'Without --namespace, these commands cover the root and every namespace that you may see.',
    'Exits with 1 if there is no such job. See docs/guides/jobs.md.',
  ],
  subcommands: { list, inspect, check, run: rerun },
};

/** Inspects the jobs with these names, or all jobs if there are no names. */
async function inspectJobs(
  flags: NamespaceFlags,
  connection: Connection,
  names: readonly string[],
  limit: number,
): Promise<Inspection[]> {
  const all = await listJobs(flags, connection);
  const known = all.map(({ name }) => name);
  const where =
    flags.namespace === undefined ? 'in any namespace that you may see' : `in the namespace ${flags.namespace}`;
  if (all.length === 0) throw new NegativeResult(`there are no jobs ${where}: pass the application's --namespace`);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new NegativeResult(`there is no job ${unknown} ${where}${suggestName(unknown, known)}`);
  const { allows } = await whoami(unwrap(connection.client).root, connection.call);
  const inspectJob = async (id: ScopedJob): Promise<Inspection> => {
    const { call, client } = id;
    try {
      const record = (await readJobRecord(client, id, limit, call)) ?? noRecord;
      const needsInstance = record.cron !== null || record.running !== null;
      const isCounted = needsInstance && allows('locks read', id.namespace + jobKey(id));
      const job = { ...record, instances: isCounted ? await readJobInstances(client, id, call) : null };
      return { ...id, ...job, status: assessJob(job, Date.now()) };
    } catch (error) {
      if (!ConclaveError.is(error, 'INVALID_ARGUMENT')) throw error;
      const status = { tone: 'bad', text: 'Unreadable', advice: error.message } as const;
      return { ...id, ...noRecord, instances: null, status };
    }
  };
  const found: Inspection[] = [];
  for (const id of all) if (names.length === 0 || names.includes(id.name)) found.push(await inspectJob(id));
  if (found.some(({ instances }) => instances?.count === 0)) await delay(recheckMs);
  for (const [i, job] of found.entries()) if (job.instances?.count === 0) found[i] = await inspectJob(job);
  return found;
}

async function listJobs(flags: NamespaceFlags, connection: Connection): Promise<ScopedJob[]> {
  const folderOf = (kind: string): string => `jobs/${kind}/`;
  const ids: ScopedJob[] = [];
  for (const scope of await listScopes(flags, connection, 'keys read', kinds.map(folderOf))) {
    for (const kind of kinds) {
      for await (const { key } of scope.client.list(folderOf(kind), { ...scope.call, keysOnly: true }))
        ids.push({ ...scope, kind, name: unescapeName(key.slice(folderOf(kind).length)) });
    }
  }
  return ids;
}

/** Says why the job needs attention. A failure counts until a later run has succeeded. */
function problemOf({ runs: [last], status }: Inspection): string | null {
  return status.advice ?? (last?.state === 'failed' ? `The last run failed: ${last.error}` : null);
}

function reportJobs(flags: OutputFlags, found: readonly Inspection[], text: string | readonly Cell[][]): void {
  const items = found.map((job) => {
    const { cron, instances, kind, name, running, runs, status } = job;
    const { next = null, schedule = null, timezone = null } = cron ?? {};
    const state = { status: status.text.toLowerCase(), problem: problemOf(job) };
    const id = { namespace: job.namespace, kind, name };
    return { ...id, ...state, schedule, timezone, next, instances: instances?.count ?? null, running, runs };
  });
  report(flags, { jobs: items }, text);
}

function summaryRow(job: Inspection): Cell[] {
  const { cron, kind, name, running, runs, status } = job;
  const times = [(running ?? runs.find(({ state }) => state !== 'skipped'))?.startedAt, cron?.next].map(
    (time) => time?.toISOString() ?? null,
  );
  return [name, cron?.schedule ?? kind, status.text, ...times, problemOf(job) ?? ''];
}

function detailRows(job: Inspection): Cell[][] {
  const { cron, instances, kind, name, running, runs, status } = job;
  const start = ({ attempt, by, startedAt }: NonNullable<Job['running']>): string =>
    `${startedAt.toISOString()} on ${by}${attempt === 1 ? '' : `, attempt ${attempt}`}`;
  const describe = (run: Job['runs'][number]): string => {
    if (run.state === 'skipped') return describeSkipped(run);
    return run.state === 'failed' ? `${start(run)}: ${run.error}` : start(run);
  };
  return [
    ['job', name],
    ...(job.namespace === '' ? [] : [['namespace', job.namespace]]),
    ['schedule', cron === null ? kind : `${cron.schedule} (${cron.timezone})`],
    ['status', [status.text, ...(status.advice === undefined ? [] : [status.advice])].join('. ')],
    ['next run', cron?.next?.toISOString() ?? null],
    ['instances', instances?.count ?? null],
    ...(running === null ? [] : [['running', start(running)]]),
    ...runs.map((run) => [run.state, describe(run)]),
  ];
}
