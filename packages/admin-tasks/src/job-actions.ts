// Changing a job's record is only half of these actions. Its instances do the rest, and the cluster keeps no list of
// them, so each action watches what happens next.
import { type Client, ConclaveError, type WriteOptions } from '@conclave/client';
import { whoami } from '@conclave/client/admin';
import {
  controlCron,
  type JobCheck,
  pickCallOptions,
  readJob,
  stopAndDeleteCron,
  stopJob,
  unwrap,
} from '@conclave/client/internal';
import {
  assessJob,
  formatElapsed,
  type Job,
  type JobName,
  jobKey,
  lastOutcome,
  runsForStatus,
} from '@conclave/formats';
import { logAction } from './job-log.ts';

export interface JobActionResult {
  /** Whether the action has had its effect, now or earlier. */
  readonly ok: boolean;
  /** Whether it has written anything. */
  readonly changed: boolean;
  readonly message: string;
}

const pollMs = 100;
/** The default history, with its older failures. */
const runsForFailure = 120;
const defaultStartTimeoutMs = 10_000;
/** The longest default TTL, for which a stopped run keeps the job's lock. */
const stoppingMs = 60_000;
/** An instance watches its job's record, so it notices a deletion within a round trip. */
const registrationTimeoutMs = 2_000;

const controls = {
  pause: { changed: 'is paused.', unchanged: 'is already paused.' },
  resume: { changed: 'continues with its next firing.', unchanged: 'is not paused.' },
  withdraw: { changed: 'no longer waits for a manual run.', unchanged: 'does not wait for a manual run.' },
} as const;

/** Pauses or resumes a job, or withdraws the request for a run. */
export async function controlJob(
  client: Client,
  name: string,
  action: keyof typeof controls,
  options: WriteOptions = {},
  check?: JobCheck,
): Promise<JobActionResult> {
  const changed = await controlCron(client, name, action, options, check);
  if (changed) await logAction(client, { action, kind: 'cron', name }, options);
  const message = `${fullName(client, name)} ${controls[action][changed ? 'changed' : 'unchanged']}`;
  return { ok: true, changed, message };
}

/** Asks for a manual run, and waits up to `waitMs` or `timeoutMs` for a sign that an instance will carry it out. */
export async function requestRun(
  client: Client,
  name: string,
  { waitMs, ...options }: WriteOptions & { readonly waitMs?: number } = {},
  check?: JobCheck,
): Promise<JobActionResult> {
  const timeoutMs = waitMs ?? options.timeoutMs ?? defaultStartTimeoutMs;
  const { clock } = unwrap(client).environment;
  const changed = await controlCron(client, name, 'run', options, check);
  if (changed) await logAction(client, { action: 'run', kind: 'cron', name }, options);
  const read = await createReader(client, { kind: 'cron', name }, options);
  const isWaiting = (job: Job): boolean => job.cron?.requestedAt !== null;
  const isInLine = (job: Job): boolean => assessJob(job, clock.wallMs()).text === 'Running';
  const job = await poll(client, timeoutMs, read, (each) => each === null || !isWaiting(each) || isInLine(each));
  if (job === null) throw new ConclaveError('NOT_FOUND', `the job ${name} was deleted`);
  const label = fullName(client, name);
  if (!isWaiting(job)) return { ok: true, changed, message: `${label} has started.` };
  if (isInLine(job)) return { ok: true, changed, message: `${label} will start after the current run.` };
  const message =
    `no instance has started ${label} within ${formatElapsed(timeoutMs)}. ${explainWait(job, clock.wallMs())} ` +
    'The request stays until an instance takes it, or `conclave jobs stop` withdraws it.';
  return { ok: false, changed, message };
}

function explainWait(job: Job, nowMs: number): string | undefined {
  if (job.running !== null && !job.isInterrupted) return assessJob(job, nowMs).advice;
  const last = lastOutcome(job);
  const wasStopped = last?.state === 'failed' && last.stoppedBy !== undefined;
  return wasStopped && nowMs - last.endedAt.getTime() < stoppingMs
    ? 'It starts once the stopped run has had one TTL to end, which is 15 seconds by default.'
    : 'Is the application running?';
}

/** Ends the current run, and withdraws a request for a manual one, which would otherwise follow it. */
export async function stopRun(
  client: Client,
  id: JobName,
  options: WriteOptions = {},
  check?: JobCheck,
): Promise<JobActionResult> {
  const label = fullName(client, id.name);
  let withdraws = id.kind === 'cron';
  const isStopped = await stopJob(client, id, options, (job) => {
    check?.(job);
    // A conditional stop leaves a request that was made after the check.
    if (check !== undefined) withdraws = Boolean(job?.cron?.requestedAt);
  });
  const isWithdrawn = withdraws && (await controlCron(client, id.name, 'withdraw', options));
  if (isStopped || isWithdrawn) {
    await logAction(client, { action: isStopped ? 'stop' : 'withdraw', kind: id.kind, name: id.name }, options);
    const run = isStopped ? 'was told to stop. This run will not start again.' : 'is not running.';
    const request = isWithdrawn ? ' The request for a run is withdrawn.' : '';
    return { ok: true, changed: true, message: `${label} ${run}${request}` };
  }
  const job = await (await createReader(client, id, options))();
  const last = job && lastOutcome(job);
  const ok = last?.state === 'failed' && last.stoppedBy !== undefined;
  const advice = job?.cron?.isPaused === false ? ' To keep it from firing, pause it.' : '';
  return { ok, changed: false, message: `${label} is not running.${advice}` };
}

/** Deletes a scheduled job. If an instance registers it again, the action fails, and a pause is restored. */
export async function deleteJob(
  client: Client,
  name: string,
  options: WriteOptions = {},
  check?: JobCheck,
): Promise<JobActionResult> {
  const label = fullName(client, name);
  const read = await createReader(client, { kind: 'cron', name }, options);
  const before = await read(runsForFailure).catch((error: unknown) => {
    // An invalid record can be deleted too.
    if (ConclaveError.is(error, 'INVALID_ARGUMENT')) return null;
    throw error;
  });
  const changed = await stopAndDeleteCron(client, name, options, check);
  const failed = before?.runs.find((run) => run.state === 'failed');
  const failure = failed === undefined ? null : `at ${failed.endedAt.toISOString()} on ${failed.by}: ${failed.error}`;
  if (changed) await logAction(client, { action: 'delete', kind: 'cron', name, failure }, options);
  if ((await poll(client, registrationTimeoutMs, read, (job) => job !== null)) === null)
    return { ok: true, changed, message: `${label} ${changed ? 'is' : 'was already'} deleted.` };
  const wasPaused = before?.cron?.isPaused === true;
  const reason = before?.cron?.pauseReason;
  if (wasPaused) await controlCron(client, name, 'pause', { ...options, ...(reason && { reason }) });
  const message =
    `the history of ${label} is deleted, but an instance has registered the job again, and it ` +
    `${wasPaused ? 'is still paused' : 'keeps firing'}. To retire it, remove it from the application first.`;
  return { ok: false, changed, message };
}

async function createReader(
  client: Client,
  id: JobName,
  options: WriteOptions,
): Promise<(maxRuns?: number) => Promise<Job | null>> {
  const call = pickCallOptions(options);
  const mayReadLock = (await whoami(client, call)).allows('locks read', jobKey(id));
  return async (maxRuns = runsForStatus) => readJob(client, id, { ...call, maxRuns, mayReadLock });
}

/** Returns the first value that is final, or the last one before the timeout. */
async function poll<T>(
  client: Client,
  timeoutMs: number,
  read: () => Promise<T>,
  isFinal: (value: T) => boolean,
): Promise<T> {
  const { clock, timers } = unwrap(client).environment;
  const deadlineMs = clock.nowMs() + timeoutMs;
  for (;;) {
    const value = await read();
    if (isFinal(value) || clock.nowMs() >= deadlineMs) return value;
    await new Promise<void>((resolve) => timers.after(pollMs, resolve));
  }
}

function fullName(client: Client, name: string): string {
  return new TextDecoder().decode(unwrap(client).storedKey(name));
}
