/**
 * Runs tasks one at a time, in order. If the queue is idle, a task starts before `run` returns, so the disk can work
 * while the caller continues.
 */
export class SerialQueue {
  /** `null` if the queue is idle. */
  #last: Promise<void> | null = null;

  async run<T>(task: () => Promise<T>): Promise<T> {
    const result = this.#last === null ? task() : this.#last.then(task);
    const onSettled = (): void => {
      if (this.#last === last) this.#last = null;
    };
    // A failure rejects only this call. Later tasks still run.
    const last = result.then(onSettled, onSettled);
    this.#last = last;
    return result;
  }

  /** Resolves when all tasks queued so far have finished. */
  async idle(): Promise<void> {
    await this.#last;
  }
}
