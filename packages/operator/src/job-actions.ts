// Changing a job's record is only half of these actions. Its instances do the rest, and the cluster keeps no list of
// them, so each action watches what happens next.
import type { Client, WriteOptions } from '@conclave/client';
import { ConclaveError } from '@conclave/client';
import { whoami } from '@conclave/client/admin';
import {
  assessJob,
  controlCron,
  type Job,
  type JobCheck,
  type JobName,
  jobKey,
  lastOutcome,
  pickCallOptions,
  readJob,
  runsForStatus,
  stopAndDeleteCron,
  stopJob,
  unwrap,
} from '@conclave/client/internal';
import { formatDuration } from './durations.ts';

export interface JobActionResult {
  /** Whether the action has had its effect, now or earlier. */
  readonly ok: boolean;
  /** Whether it has written anything. */
  readonly changed: boolean;
  readonly message: string;
}

const pollMs = 100;
const defaultStartTimeoutMs = 10_000;
/** An instance watches its job's record, so it notices a deletion within a round trip. */
const registrationTimeoutMs = 2_000;

/** Asks for a manual run, and waits up to `timeoutMs` for a sign that an instance will carry it out. */
export async function requestRun(
  client: Client,
  name: string,
  options: WriteOptions = {},
  check?: JobCheck,
): Promise<JobActionResult> {
  const { timeoutMs = defaultStartTimeoutMs } = options;
  const { clock } = unwrap(client).environment;
  const changed = await controlCron(client, name, 'run', options, check);
  const read = await createReader(client, { kind: 'cron', name }, options);
  const isWaiting = (job: Job): boolean => job.cron?.requestedAt !== null;
  const isInLine = (job: Job): boolean => assessJob(job, clock.wallMs()).text === 'Running';
  const job = await poll(client, timeoutMs, read, (each) => each === null || !isWaiting(each) || isInLine(each));
  if (job === null) throw new ConclaveError('NOT_FOUND', `the job ${name} was deleted`);
  const label = fullName(client, name);
  if (!isWaiting(job)) return { ok: true, changed, message: `${label} has started.` };
  if (isInLine(job)) return { ok: true, changed, message: `${label} will start after the current run.` };
  const cause =
    job.running === null || job.isInterrupted ? 'Is the application running?' : assessJob(job, clock.wallMs()).advice;
  const message =
    `no instance has started ${label} within ${formatDuration(timeoutMs)}. ${cause} ` +
    'The request stays until an instance takes it, or `conclave jobs stop` withdraws it.';
  return { ok: false, changed, message };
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
  const before = await read().catch((error: unknown) => {
    // An invalid record can be deleted too.
    if (ConclaveError.is(error, 'INVALID_ARGUMENT')) return null;
    throw error;
  });
  const changed = await stopAndDeleteCron(client, name, options, check);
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

async function createReader(client: Client, id: JobName, options: WriteOptions): Promise<() => Promise<Job | null>> {
  const call = pickCallOptions(options);
  const mayReadLock = (await whoami(client, call)).allows('locks read', jobKey(id));
  return async () => readJob(client, id, { ...call, maxRuns: runsForStatus, mayReadLock });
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
