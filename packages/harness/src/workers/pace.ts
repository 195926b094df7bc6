/** Calls that follow `atFullSpeed` without a pause, so that a fault right after it hits requests in flight. */
const trailingCalls = 50;

/** Slows down a background load, which would otherwise use all cores while a test waits for something else. */
export class Pace {
  readonly #meanPauseMs: number;
  /** Functions that end the current pauses. */
  readonly #pauses = new Set<() => void>();
  #fullSpeedTasks = 0;
  #unpausedCalls = 0;

  constructor(meanPauseMs: number) {
    this.#meanPauseMs = meanPauseMs;
  }

  /** Waits for a random time, unless the load runs at full speed. Each client calls this between its requests. */
  async pause(): Promise<void> {
    if (this.#fullSpeedTasks > 0 || this.#unpausedCalls-- > 0) return;
    await new Promise<void>((resolve) => {
      const end = (): void => {
        clearTimeout(timer);
        this.#pauses.delete(end);
        resolve();
      };
      const timer = setTimeout(end, 2 * this.#meanPauseMs * Math.random());
      this.#pauses.add(end);
    });
  }

  /** Runs the load without pauses until the task has ended. */
  async atFullSpeed<T>(task: () => Promise<T>): Promise<T> {
    this.#fullSpeedTasks++;
    for (const end of this.#pauses) end();
    try {
      return await task();
    } finally {
      this.#fullSpeedTasks--;
      this.#unpausedCalls = trailingCalls;
    }
  }
}
