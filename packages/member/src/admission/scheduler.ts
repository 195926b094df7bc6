import { type Flow, noConnection } from '@conclave/protocol';
import type { Clock, Timers } from '../environment.ts';
import { FairQueue } from './fair-queue.ts';
import { admissionLimits } from './limits.ts';

const { connectShare, maxOvertimeMs, quantumMs, retryMs, smallBytes, turnMs } = admissionLimits;

export type TaskKind =
  /** Decrypting, parsing and submitting what a client has sent, and producing small responses. */
  | 'input'
  /** Starting writes and producing large responses. */
  | 'requests'
  /** Work that no single client pays for, such as serving the watches that have fallen behind. */
  | 'background'
  /** TLS handshakes and HTTP headers. */
  | 'connect'
  /** The same for the peer port, so that a flood on the client port cannot keep members apart. */
  | 'peerConnect';

/** Each kind is a class. Small `input` and `requests` tasks form another, so that they do not wait behind backlogs. */
type ClassName = TaskKind | 'interactive';

/** The share of the event loop that each class may use at most. */
const maxShares: Readonly<Record<ClassName, number>> = {
  interactive: 1,
  input: 1,
  requests: 1,
  background: 1,
  connect: connectShare,
  peerConnect: connectShare / 2,
};

/** Does a short piece of work, if there is any. Returns true if there is more to do at once. */
export type Step = () => boolean;

interface WorkClass {
  readonly name: ClassName;
  /** Waiting tasks, with one queue per client. */
  readonly tasks: FairQueue<Task>;
  readonly bucket: TokenBucket;
  /** Virtual time of start-time fair queuing (Goyal et al., 1996). The class with the lowest runs next. */
  servedMs: number;
}

/**
 * Runs the work that clients cause, for about `turnMs` in each turn of the event loop.
 *
 * A task runs inline while the turn has time left, and otherwise it waits. The classes of waiting tasks get equal time.
 * Within a class, clients take turns, and so do the tasks of each client. See docs/internals/overload.md.
 */
export class Scheduler {
  /** Called whenever a task runs or has to wait. Unlike a timer, this happens in the middle of a long turn. */
  onWork: (() => void) | null = null;
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #classes: ReadonlyMap<ClassName, WorkClass>;
  #virtualMs = 0;
  /** Time that tasks have used since the waiting ones were last served. */
  #usedMs = 0;
  /** When the last turn ran out of time, or `null` if it did not. */
  #exhaustedAtMs: number | null = null;
  /** When the running task must yield, or `null` if none is running. */
  #yieldAtMs: number | null = null;
  #isScheduled = false;
  #isRetryScheduled = false;
  #isPaused = false;

  constructor(clock: Clock, timers: Timers) {
    this.#clock = clock;
    this.#timers = timers;
    const names = Object.keys(maxShares) as ClassName[];
    this.#classes = new Map(
      names.map((name) => [name, { name, tasks: new FairQueue<Task>(), bucket: new TokenBucket(), servedMs: 0 }]),
    );
  }

  /** Creates an idle task. Its work is charged to the client of `flow`. An exception in a queued step is fatal. */
  task(flow: Flow, kind: TaskKind, step: Step): Task {
    return new Task(this, flow, kind, step);
  }

  /** Creates an idle task for work that no single client pays for. */
  background(step: Step): Task {
    return new Task(this, { client: '', connection: noConnection }, 'background', step);
  }

  /** Runs `work` once, in the turn of the flow's client. `bytes` is about how much it has to read or produce. */
  async inTurn<T>(flow: Flow, bytes: number, work: () => T): Promise<T> {
    return new Promise((resolve) => {
      const step = (): false => {
        // The inner promise turns an exception into a rejection.
        resolve(new Promise<T>((done) => done(work())));
        return false;
      };
      this.task(flow, 'requests', step).wake(bytes);
    });
  }

  /** Runs no task for `ms`. A call during a pause does not prolong it. */
  pause(ms: number): void {
    if (this.#isPaused) return;
    this.#isPaused = true;
    this.#timers.after(ms, () => {
      this.#isPaused = false;
      this.#schedule();
    });
  }

  /** @internal Runs the task if there is time. A task that another one starts runs as part of that one. */
  runInline(task: Task): boolean {
    if (this.#yieldAtMs !== null) task.runSteps(this.#hasTime);
    else if (this.#usedMs < turnMs && !this.#isPaused) this.#run(task, turnMs - this.#usedMs);
    else return false;
    return true;
  }

  /** @internal */
  enqueue(task: Task, name: ClassName): void {
    task.queue = (this.#classes.get(name) as WorkClass).tasks;
    task.queuedFor = task.flow.client;
    task.queue.add(task.queuedFor, task);
    this.onWork?.();
    this.#schedule();
  }

  readonly #hasTime = (): boolean => this.#clock.nowMs() < (this.#yieldAtMs ?? 0);

  /** Returns the time that the task took. */
  #run(task: Task, maxMs: number): number {
    this.onWork?.();
    const startedMs = this.#clock.nowMs();
    this.#yieldAtMs = startedMs + maxMs;
    try {
      task.runSteps(this.#hasTime);
    } finally {
      this.#yieldAtMs = null;
    }
    const tookMs = this.#clock.nowMs() - startedMs;
    this.#usedMs += tookMs;
    // A few short tasks are not worth a callback that starts the next turn.
    if (this.#usedMs >= quantumMs) this.#schedule();
    return tookMs;
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#timers.soon(() => this.#runWaiting());
  }

  #runWaiting(): void {
    this.#isScheduled = false;
    this.#usedMs = 0;
    const startedMs = this.#clock.nowMs();
    const elsewhereMs = startedMs - (this.#exhaustedAtMs ?? startedMs);
    this.#exhaustedAtMs = null;
    if (this.#isPaused) return;
    while (this.#usedMs < turnMs) {
      const nowMs = this.#clock.nowMs();
      const next = this.#nextClass(nowMs);
      const task = next?.tasks.takeOne() ?? null;
      if (next === null || task === null) return this.#retryHeld();
      task.queue = null;
      const tookMs = this.#run(task, quantumMs);
      this.#virtualMs = next.servedMs;
      // The measured time can include a pause of this process, which must not starve the class.
      next.servedMs += Math.min(tookMs, turnMs);
      if (maxShares[next.name] < 1) next.bucket.take(tookMs, maxShares[next.name], nowMs);
    }
    this.#runOvertime(Math.min(elsewhereMs, maxOvertimeMs));
    this.#exhaustedAtMs = this.#clock.nowMs();
  }

  /**
   * Lets interactive tasks continue until the turn has taken as long as the rest of the event loop did. Thousands of
   * busy sockets would otherwise starve them. In the attack `quiet-writers`, pings then timed out, and a client at the
   * same address waited 11 s instead of 1 s. Overtime for all classes admitted more load, and caused elections.
   */
  #runOvertime(budgetMs: number): void {
    const { tasks } = this.#classes.get('interactive') as WorkClass;
    while (this.#usedMs < budgetMs) {
      const task = tasks.takeOne();
      if (task === null) return;
      task.queue = null;
      this.#run(task, quantumMs);
    }
  }

  #nextClass(nowMs: number): WorkClass | null {
    let next: WorkClass | null = null;
    for (const candidate of this.#classes.values()) {
      if (candidate.tasks.length === 0 || candidate.bucket.isEmpty(nowMs)) continue;
      // A class that was idle gets no credit for that time.
      candidate.servedMs = Math.max(candidate.servedMs, this.#virtualMs);
      if (next === null || candidate.servedMs < next.servedMs) next = candidate;
    }
    return next;
  }

  /** The tasks that are left wait for a token bucket. */
  #retryHeld(): void {
    if (this.#isRetryScheduled || this.#classes.values().every(({ tasks }) => tasks.length === 0)) return;
    this.#isRetryScheduled = true;
    this.#timers.after(retryMs, () => {
      this.#isRetryScheduled = false;
      this.#schedule();
    });
  }
}

/** The resumable work of one kind for one connection. It is queued at most once. */
export class Task {
  readonly flow: Flow;
  /** A change takes effect when the task is next queued. */
  kind: TaskKind;
  /** @internal Where it waits, and for which client. Authentication can rename that of its flow meanwhile. */
  queue: FairQueue<Task> | null = null;
  /** @internal */
  queuedFor = '';
  readonly #scheduler: Scheduler;
  readonly #step: Step;
  #isRunning = false;
  #backlogBytes = 0;

  /** @internal Use `Scheduler.task`. */
  constructor(scheduler: Scheduler, flow: Flow, kind: TaskKind, step: Step) {
    this.#scheduler = scheduler;
    this.flow = flow;
    this.kind = kind;
    this.#step = step;
  }

  /** Like `wake`, but runs the task within this call if the turn has time. */
  run(backlogBytes: number): void {
    this.#backlogBytes = backlogBytes;
    if (this.queue !== null || this.#isRunning || !this.#scheduler.runInline(this)) this.wake();
  }

  /** Queues the task. `backlogBytes` is about how much it has to read or produce. */
  wake(backlogBytes: number = this.#backlogBytes): void {
    this.#backlogBytes = backlogBytes;
    if (this.queue !== null) return;
    const { kind } = this;
    const isInteractive = (kind === 'input' || kind === 'requests') && backlogBytes <= smallBytes;
    this.#scheduler.enqueue(this, isInteractive ? 'interactive' : kind);
  }

  /**
   * Takes the task out of the queue. Call this when its connection closes: a client can open connections faster than
   * it gets turns, and a waiting task keeps their input in memory, where no pool counts it any more.
   */
  cancel(): void {
    this.queue?.delete(this.queuedFor, this);
    this.queue = null;
  }

  /** @internal Runs steps while `hasTime` returns true, and queues the task again if work is left. */
  runSteps(hasTime: () => boolean): void {
    let hasMore: boolean;
    this.#isRunning = true;
    try {
      do hasMore = this.#step();
      while (hasMore && hasTime());
    } finally {
      this.#isRunning = false;
    }
    if (hasMore) this.wake();
  }
}

/** A full bucket holds the share of this much time. */
const burstMs = 100;
/** The longest pause that one step can cause. Its measured time can include a pause of this process. */
const maxDebtMs = 1_000;

/** Limits work to a share of the time, apart from a short burst. Times are monotonic. */
export class TokenBucket {
  /** The time at which the work so far has been paid for. */
  #paidAtMs = Number.NEGATIVE_INFINITY;

  isEmpty(nowMs: number): boolean {
    return this.#paidAtMs > nowMs;
  }

  /** `rate` is in milliseconds of work per millisecond. */
  take(costMs: number, rate: number, nowMs: number): void {
    const fromMs = Math.max(this.#paidAtMs, nowMs - burstMs);
    this.#paidAtMs = Math.min(fromMs + costMs / rate, nowMs + maxDebtMs);
  }
}
