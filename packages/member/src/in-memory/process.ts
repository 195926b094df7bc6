import type { VirtualScheduler } from './scheduler.ts';

/** A monotonic clock that may drift. */
interface LocalClock {
  now(): number;
  /** Returns the scheduler time at which this clock shows `local`. */
  trueTime(local: number): number;
}

/** Kinds of callbacks, in the order in which they run after a pause (measured on Node.js 26 with SIGSTOP). */
const kinds = ['timers', 'arrivals', 'immediates'] as const;
type Kind = (typeof kinds)[number];

/** A process in virtual time that can be paused and killed. Each callback is one turn of its event loop. */
export class VirtualProcess {
  readonly clock: LocalClock;
  readonly #scheduler: VirtualScheduler;
  readonly #touch: () => void;
  readonly #fail: (error: unknown) => void;
  #isAlive = true;
  #pausedUntilMs = 0;
  #deferred: Record<Kind, (() => void)[]> = { timers: [], arrivals: [], immediates: [] };
  /** Number of pending timers. */
  timersRunning = 0;

  /** `touch` is called before any code runs that may queue microtasks. `fail` receives the errors of `spawn`. */
  constructor(scheduler: VirtualScheduler, touch: () => void, clock: LocalClock, fail: (error: unknown) => void) {
    this.#scheduler = scheduler;
    this.#touch = touch;
    this.clock = clock;
    this.#fail = fail;
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  get isPaused(): boolean {
    return this.#scheduler.now < this.#pausedUntilMs;
  }

  /** Runs `act` in this process, or defers it while the process is paused. */
  enter(kind: Kind, act: () => void): void {
    if (!this.#isAlive) return;
    if (this.isPaused) {
      this.#deferred[kind].push(act);
      return;
    }
    this.#touch();
    act();
  }

  /** Sets a timer on the process's own clock. */
  after(delayMs: number, run: () => void): () => void {
    let isOver = false;
    const end = (): void => {
      if (!isOver) this.timersRunning--;
      isOver = true;
    };
    this.timersRunning++;
    const due = this.#scheduler.at(this.clock.trueTime(this.clock.now() + delayMs), () =>
      this.enter('timers', () => {
        if (isOver) return;
        end();
        run();
      }),
    );
    return () => {
      end();
      this.#scheduler.cancel(due);
    };
  }

  soon(run: () => void): void {
    this.#scheduler.after(0, () => this.enter('immediates', run));
  }

  async sleep(durationMs: number): Promise<void> {
    return new Promise((resolve) => {
      this.after(durationMs, resolve);
    });
  }

  /** Starts an asynchronous task. A rejection fails the run. */
  spawn(work: () => Promise<unknown>): void {
    this.#touch();
    work().catch((error: unknown) => this.#fail(error));
  }

  pause(durationMs: number): void {
    this.#pausedUntilMs = Math.max(this.#pausedUntilMs, this.#scheduler.now + durationMs);
    if (Number.isFinite(durationMs)) this.#scheduler.at(this.#pausedUntilMs, () => this.#runDeferred());
  }

  resume(): void {
    this.#pausedUntilMs = 0;
    this.#runDeferred();
  }

  kill(): void {
    this.#isAlive = false;
    this.#deferred = { timers: [], arrivals: [], immediates: [] };
  }

  #runDeferred(): void {
    if (this.isPaused) return;
    const deferred = this.#deferred;
    this.#deferred = { timers: [], arrivals: [], immediates: [] };
    for (const kind of kinds) for (const act of deferred[kind]) this.#scheduler.after(0, () => this.enter(kind, act));
  }
}
