import { type Flow, ProtocolError } from '@conclave/protocol';
import type { Admission } from '../admission/admission.ts';
import { writeWindowUs } from '../admission/cost.ts';
import { admissionLimits } from '../admission/limits.ts';
import type { Account } from '../admission/pool.ts';
import type { Task, TaskKind } from '../admission/scheduler.ts';
import type { Cancel } from '../environment.ts';
import { estimateResponseBytes, execute, type Job } from './job.ts';

/** The accounts from which the jobs of one client take what they need. */
interface Accounts {
  readonly output: Account;
  readonly writes: Account;
}

interface Waiting {
  readonly job: Job;
  responseBytes: number;
  writeCostMs: number | undefined;
}

/**
 * Starts the jobs of one client in order. The oldest waits for three things: its turn in the scheduler, room for its
 * response and, if it writes, room in the log. A waiting job takes far less memory than its response would.
 */
export class JobQueue {
  readonly #accounts: Accounts;
  readonly #task: Task;
  #waiting: Waiting[] = [];
  #backlogBytes = 0;
  /** Set while the oldest job waits for a pool. */
  #stopWaiting: Cancel | null = null;

  constructor({ scheduler }: Admission, flow: Flow, accounts: Accounts, kind: TaskKind = 'requests') {
    this.#accounts = accounts;
    this.#task = scheduler.task(flow, kind, () => this.#step());
  }

  get length(): number {
    return this.#waiting.length;
  }

  /** Call `start` after the last job. */
  add(job: Job, responseBytes: number): void {
    this.#backlogBytes += job.request.bytes + responseBytes;
    this.#waiting.push({ job, responseBytes, writeCostMs: job.writeCostMs });
  }

  start(): void {
    if (this.#waiting.length > 0 && this.#stopWaiting === null) this.#task.run(this.#backlogBytes);
  }

  #step(): boolean {
    const oldest = this.#waiting[0];
    if (oldest === undefined || this.#stopWaiting !== null) return false;
    this.#reestimate(oldest);
    const { job, writeCostMs } = oldest;
    const { request } = job;
    const mustEstimate = job.isPointRead === true && !this.#accounts.output.hasAmpleRoom;
    const responseBytes = mustEstimate ? estimateResponseBytes(job) : oldest.responseBytes;
    if (request.outputBytes === 0 && responseBytes > 0) {
      if (!this.#accounts.output.take(responseBytes))
        return this.#wait('output', responseBytes, () => (request.outputBytes = responseBytes));
      request.outputBytes = responseBytes;
    }
    if (writeCostMs === undefined) return this.#execute(oldest);
    const writeUs = writeWindowUs(writeCostMs, responseBytes);
    const start = (): boolean => {
      request.writeUs = writeUs;
      return this.#execute(oldest);
    };
    // The write starts as soon as it has room. Otherwise writes that wait for a turn could fill the pool.
    return this.#accounts.writes.take(writeUs) ? start() : this.#wait('writes', writeUs, start);
  }

  /** A client can keep cheap writes waiting until it has made them expensive. */
  #reestimate(waiting: Waiting): void {
    const estimate = waiting.job.reestimate?.() ?? null;
    if (estimate === null) return;
    waiting.writeCostMs = estimate.writeCostMs;
    // A small write does not wait for a slow reader.
    if (estimate.responseBytes <= admissionLimits.smallBytes) return;
    this.#backlogBytes += estimate.responseBytes - waiting.responseBytes;
    waiting.responseBytes = estimate.responseBytes;
  }

  #wait(pool: keyof Accounts, amount: number, granted: () => void): false {
    this.#stopWaiting = this.#accounts[pool].wait(amount, () => {
      this.#stopWaiting = null;
      granted();
      if (this.#waiting.length > 0) this.#task.wake(this.#backlogBytes);
    });
    return false;
  }

  /** Returns whether jobs are left. */
  #execute(oldest: Waiting): boolean {
    const { job, responseBytes } = oldest;
    // Remove the job first, because its response can close the client, which fails all waiting jobs.
    this.#waiting.shift();
    if (execute(job)) this.#waiting.unshift(oldest);
    else this.#backlogBytes -= job.request.bytes + responseBytes;
    return this.#waiting.length > 0;
  }

  sweep(nowMs: number): void {
    if (this.#waiting.length === 0) return;
    const message = 'the request timed out behind unread responses or other requests';
    this.fail(new ProtocolError('DEADLINE_EXCEEDED', message), nowMs);
    for (const { job } of this.#waiting) job.onSweep?.();
  }

  /** Fails the jobs whose deadline is not after `untilMs`. */
  fail(error: ProtocolError, untilMs: number = Number.POSITIVE_INFINITY): void {
    const failed = this.#waiting.filter(({ job }) => job.request.deadlineMs <= untilMs);
    if (failed.length === 0) return;
    if (failed[0] === this.#waiting[0]) {
      this.#stopWaiting?.();
      this.#stopWaiting = null;
    }
    this.#waiting = this.#waiting.filter(({ job }) => job.request.deadlineMs > untilMs);
    for (const { job, responseBytes } of failed) {
      this.#backlogBytes -= job.request.bytes + responseBytes;
      job.request.fail(error);
    }
    this.#task.wake(this.#backlogBytes);
  }
}
