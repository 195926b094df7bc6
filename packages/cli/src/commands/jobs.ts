import { controlJob, deleteJob, type JobActionResult, requestRun, stopRun } from '@conclave/admin-tasks';
import { whoami } from '@conclave/client/admin';
import { listGroups, readJobs, unwrap, wholeJobKey } from '@conclave/client/internal';
import {
  assessJob,
  describeSkipped,
  findFailure,
  formatElapsed,
  type Job,
  type JobName,
  type JobStatus,
  jobFolders,
  lastOutcome,
  parseJobName,
  runsForStatus,
  skipsNext,
  suggestName,
} from '@conclave/formats';
import { type Connection, clientFlags, reason, type WriteConnection, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { exitCode, NegativeResult, UsageError } from '../exit.ts';
import { type NamespaceFlags, namespace } from '../namespace.ts';
import { pointToKey } from '../other-namespaces.ts';
import { type Cell, formatCount, type OutputFlags, report } from '../output.ts';
import { listScopes, type Scope, tabulate } from '../scopes.ts';

const kinds = ['cron', 'once'] as const;
const maxInspectedRuns = 20;
const noRecord: Job = { cron: null, running: null, isInterrupted: false, runs: [] };

interface ScopedJob extends JobName, Scope {}

interface Inspection extends ScopedJob, Job {
  readonly status: JobStatus;
}

const jobFlags = { namespace, ...clientFlags };
const jobsJson = '{jobs:[{namespace,kind,name,status,problem,schedule,timezone,next,running,runs}]}';

const list = command({
  summary: 'List the scheduled and one-time jobs.',
  json: jobsJson,
  flags: jobFlags,
  async run(flags) {
    const jobs = await withClient(flags, async (connection) => inspectJobs(flags, connection, []));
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
    const jobs = await withClient(flags, async (connection) =>
      inspectJobs(flags, connection, [name], maxInspectedRuns),
    );
    reportJobs(flags, jobs, jobs.flatMap(detailRows));
  },
});

const check = command({
  summary: 'Exit with 1 if a job has failed, hangs or is overdue.',
  details: ['Checks the named jobs, or all jobs. A name that matches no job is a failure too.'],
  json: jobsJson,
  arguments: ['[NAME…]'],
  flags: jobFlags,
  async run(flags, names) {
    const jobs = await withClient(flags, async (connection) => inspectJobs(flags, connection, names));
    const troubled = jobs.filter((job) => problemOf(job) !== null);
    const rows = tabulate(flags, troubled, (job) => [job.name, job.status.text, problemOf(job)]);
    reportJobs(flags, jobs, rows.length > 0 ? rows : `No problems found in ${formatCount(jobs.length, 'job')}.`);
    return rows.length > 0 ? exitCode.negative : exitCode.ok;
  },
});

interface Change extends Pick<Command, 'summary' | 'details'> {
  /** Default: only scheduled jobs. */
  readonly appliesTo?: readonly JobName['kind'][];
  readonly apply: (job: ScopedJob, write: WriteConnection['write']) => Promise<JobActionResult>;
}

function changeCommand({ apply, appliesTo = ['cron'], ...help }: Change): Command {
  return command({
    ...help,
    json: '{namespace,name,changed}',
    arguments: ['NAME'],
    flags: { reason, ...jobFlags },
    async run(flags, operand) {
      await withClient(flags, async (connection) => {
        const [job, ...namesakes] = await findTargets(flags, connection, operand, appliesTo);
        let result = await apply(job, connection.write);
        for (const namesake of result.changed ? [] : namesakes) {
          const other = await apply(namesake, connection.write);
          if (other.ok) result = other;
        }
        const { changed, message, ok } = result;
        if (ok || flags.json) report(flags, { namespace: job.namespace, name: job.name, changed }, message);
        if (!ok) throw new NegativeResult(message);
      });
    },
  });
}

const runNow = changeCommand({
  summary: 'Ask the application to run a scheduled job now.',
  details: [
    'One instance runs the job as soon as no other run is in progress or due, even if the job is paused.',
    'Waits until the run has started, or is next in line behind one in progress. Exits with 1 if that does not happen',
    'within --timeout. The request then stays, until an instance takes it or `conclave jobs stop` withdraws it.',
  ],
  apply: async ({ client, name }, write) => requestRun(client, name, write),
});

const stop = changeCommand({
  summary: 'End the current run of a job.',
  details: [
    'Aborts its signal and records it as failed, with your name and reason. No instance starts that run again.',
    'A scheduled job goes on with its next run after one TTL, unless you pause it first. A one-time job refuses its',
    'callers until you delete the key jobs/once/NAME.',
    'Also withdraws a request from `conclave jobs run`. Exits with 1 if there is neither a run nor a request, unless the',
    'last run was stopped.',
  ],
  appliesTo: kinds,
  apply: async (job, write) => stopRun(job.client, job, write),
});

const pause = changeCommand({
  summary: 'Stop a scheduled job from firing.',
  details: ['A run in progress continues, unless you stop it. A paused job does not fail `conclave jobs check`.'],
  apply: async ({ client, name }, write) => controlJob(client, name, 'pause', write),
});

const resume = changeCommand({
  summary: 'Let a paused job fire again.',
  details: ['The firings that it has missed do not run. A run that was interrupted starts again.'],
  apply: async ({ client, name }, write) => controlJob(client, name, 'resume', write),
});

const remove = changeCommand({
  summary: 'Delete a scheduled job and its history.',
  details: [
    'Stops a run in progress first.',
    'Exits with 1 if an instance still has the job and registers it again. A paused job is then paused again.',
  ],
  apply: async ({ client, name }, write) => deleteJob(client, name, write),
});

export const jobs: Command = {
  summary: 'Inspect and control the jobs of `cron()` and `once()`.',
  details: [
    'Without --namespace, these commands cover every namespace that you may see, and NAME may start with one.',
    'Exits with 1 if there is no such job. See docs/guides/jobs.md.',
  ],
  subcommands: { list, inspect, check, run: runNow, stop, pause, resume, delete: remove },
};

/** Returns more than one job only if a scheduled and a one-time job share the name. */
async function findTargets(
  flags: NamespaceFlags,
  connection: Connection,
  name: string,
  allowed: readonly JobName['kind'][],
): Promise<[ScopedJob, ...ScopedJob[]]> {
  const found = await findJobs(flags, connection, [name]);
  const [job, ...others] = found.filter(({ kind }) => allowed.includes(kind));
  if (job === undefined) throw new NegativeResult(`${name} is a one-time job, which only a call of once() starts`);
  const namespaces = [...new Set([job, ...others].map((each) => each.namespace || "''"))];
  if (namespaces.length === 1) return [job, ...others];
  throw new UsageError(`there is a job ${name} in ${namespaces.join(' and ')}: choose with --namespace`);
}

/** Returns the named jobs, or all if there are no names. A name that no job has may start with a namespace. */
async function findJobs(flags: NamespaceFlags, connection: Connection, names: readonly string[]): Promise<ScopedJob[]> {
  const scopes = await listScopes(flags, connection, 'keys read', 'jobs');
  const folders = scopes.flatMap((scope) => kinds.map((kind) => ({ ...scope, kind })));
  const prefixes = folders.map((folder) => folder.namespace + jobFolders[folder.kind]);
  const groups = prefixes.map((prefix) => [{ select: { prefix }, keysOnly: true }]);
  const found = await listGroups(unwrap(connection.client).root, groups, connection.call);
  const all = folders.flatMap((folder, index) =>
    found[index]!.lists.flat().flatMap(({ key }) => {
      const name = parseJobName(key.slice(prefixes[index]!.length));
      return name === null ? [] : { ...folder, name };
    }),
  );
  const known = new Set(all.map(({ name }) => name));
  const isCalled = (job: ScopedJob, name: string): boolean =>
    name === (known.has(name) ? job.name : job.namespace + job.name);
  const where =
    flags.namespace === undefined ? 'in any namespace that you may see' : `in the namespace ${flags.namespace}`;
  const unknown = names.find((name) => !all.some((job) => isCalled(job, name)));
  const keys = unknown === undefined ? [] : kinds.map((kind) => jobFolders[kind] + encodeURIComponent(unknown));
  const advice = flags.namespace === undefined || keys.length === 0 ? '' : await pointToKey(flags, connection, ...keys);
  if (all.length === 0 && advice === '') throw new NegativeResult(`there are no jobs ${where}`);
  if (unknown !== undefined)
    throw new NegativeResult(`there is no job ${unknown} ${where}${advice || suggestName(unknown, [...known])}`);
  return all.filter((job) => names.length === 0 || names.some((name) => isCalled(job, name)));
}

async function inspectJobs(
  flags: NamespaceFlags,
  connection: Connection,
  names: readonly string[],
  maxRuns = runsForStatus,
): Promise<Inspection[]> {
  const ids = await findJobs(flags, connection, names);
  const { root } = unwrap(connection.client);
  const { allows } = await whoami(root, connection.call);
  const mayReadLock = (name: string): boolean => allows('locks read', name);
  const found = await readJobs(root, ids, { ...connection.call, maxRuns, mayReadLock });
  const byKey = new Map(found.map((stored) => [stored.key, stored]));
  return ids.map((id) => {
    const { job = null, problem = null } = byKey.get(wholeJobKey(id)) ?? {};
    const status: JobStatus =
      problem === null ? assessJob(job ?? noRecord, Date.now()) : { tone: 'bad', text: 'Unreadable', advice: problem };
    return { ...id, ...(job ?? noRecord), status };
  });
}

/** Says why the job needs attention. A failure counts until a later run has succeeded. */
function problemOf(job: Inspection): string | null {
  const failure = findFailure(job);
  return job.status.advice ?? (failure && `The last run failed: ${failure.error}`);
}

function reportJobs(flags: OutputFlags, found: readonly Inspection[], text: string | readonly Cell[][]): void {
  const items = found.map((job) => {
    const { cron, kind, name, running, runs, status } = job;
    const { next = null, schedule = null, timezone = null } = cron ?? {};
    const state = { status: status.text.toLowerCase(), problem: problemOf(job) };
    const id = { namespace: job.namespace, kind, name };
    return { ...id, ...state, schedule, timezone, next, running, runs };
  });
  report(flags, { jobs: items }, text);
}

function summaryRow(job: Inspection): Cell[] {
  const { cron, kind, name, running, status } = job;
  const lastRun = (running ?? lastOutcome(job))?.startedAt ?? null;
  return [name, cron?.schedule ?? kind, status.text, lastRun, nextRun(job), problemOf(job) ?? ''];
}

function nextRun({ cron }: Job): Date | null {
  return cron === null || cron.isPaused || skipsNext(cron) ? null : cron.next;
}

function detailRows(job: Inspection): Cell[][] {
  const { cron, kind, name, running, runs, status } = job;
  return [
    ['job', name],
    ...(job.namespace === '' ? [] : [['namespace', job.namespace]]),
    ['schedule', cron === null ? kind : `${cron.schedule} (${cron.timezone})${cron.isPaused ? ', paused' : ''}`],
    ['status', [status.text, ...(status.advice === undefined ? [] : [status.advice])].join('. ')],
    ['next run', nextRun(job)],
    ...(cron?.requestedAt ? [['requested', cron.requestedAt]] : []),
    ...(running === null ? [] : [['running', describeRun(running, new Date())]]),
    ...runs.map((run) => {
      if (run.state === 'skipped') return [run.state, describeSkipped(run)];
      return [run.state, describeRun(run, run.endedAt) + (run.state === 'failed' ? `: ${run.error}` : '')];
    }),
  ];
}

/** Returns a text such as "2027-01-03T03:00:00.212Z for 12s on web-1, attempt 2". */
function describeRun(run: NonNullable<Job['running']>, until: Date): string {
  const { attempt, by, startedAt } = run;
  const duration = formatElapsed(until.getTime() - startedAt.getTime());
  const notes = [
    ...('isManual' in run && run.isManual ? ['manual'] : []),
    ...(attempt > 1 ? [`attempt ${attempt}`] : []),
  ];
  return [`${startedAt.toISOString()} for ${duration} on ${by}`, ...notes].join(', ');
}
