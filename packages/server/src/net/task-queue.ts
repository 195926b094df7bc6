import { bounds } from '../bounds.ts';
import { eventLoop } from './event-loop.ts';

type Task = () => void;

/**
 * Runs clients' tasks in short slices, so that the event loop can do other work in between.
 *
 * Clients are served round-robin, so a client with many tasks only delays itself. Beyond a short burst, all tasks
 * together use at most `share` of the event loop's time.
 */
export class TaskQueue {
  readonly #share: number;
  readonly #sliceMs: number;
  /** Tasks by client, oldest first. The first client is next. */
  readonly #tasks = new Map<string, Task[]>();
  #isScheduled = false;
  /** Time at which the work done so far averages out to `share` of the event loop. */
  #repaidAtMs = 0;

  constructor(share: number, sliceMs: number = bounds.taskSliceMs) {
    this.#share = share;
    this.#sliceMs = sliceMs;
  }

  /** Queues a task and returns its result. */
  async run<T>(client: string, task: () => T): Promise<T> {
    return new Promise((resolve, reject) => {
      this.add(client, () => {
        try {
          resolve(task());
        } catch (error) {
          reject(error);
        }
      });
    });
  }

  /** Queues a task. It must not throw, because nothing would catch the exception. */
  add(client: string, task: Task): void {
    const tasks = this.#tasks.get(client);
    if (tasks === undefined) this.#tasks.set(client, [task]);
    else tasks.push(task);
    this.#schedule();
  }

  /** Returns the number of tasks that a client has queued. */
  backlog(client: string): number {
    return this.#tasks.get(client)?.length ?? 0;
  }

  #schedule(): void {
    if (this.#isScheduled || this.#tasks.size === 0) return;
    this.#isScheduled = true;
    const waitMs = this.#repaidAtMs - performance.now() - bounds.taskBurstMs;
    if (waitMs < 1) eventLoop.soon(() => this.#run());
    else setTimeout(() => this.#run(), waitMs);
  }

  #run(): void {
    const startMs = performance.now();
    let tookMs = 0;
    do {
      this.#take()?.();
      tookMs = performance.now() - startMs;
    } while (this.#tasks.size > 0 && tookMs < this.#sliceMs);
    this.#repaidAtMs = Math.max(this.#repaidAtMs, startMs) + tookMs / this.#share;
    this.#isScheduled = false;
    this.#schedule();
  }

  #take(): Task | undefined {
    for (const [client, tasks] of this.#tasks) {
      const task = tasks.shift();
      this.#tasks.delete(client);
      if (tasks.length > 0) this.#tasks.set(client, tasks);
      return task;
    }
    return undefined;
  }
}
