import { waitTimeoutMs } from '../processes/process-cluster.ts';
import { waitFor } from '../processes/wait-for.ts';

type Resource = AsyncDisposable | { close(): Promise<void> };

/** Owns the clients and background tasks of a workload, so that they are cleaned up wherever a run aborts. */
export class Scope implements AsyncDisposable {
  readonly #stopping = new AbortController();
  readonly #resources: Resource[] = [];
  readonly #tasks: Promise<unknown>[] = [];
  readonly #errors: unknown[] = [];

  /** Closes the resource when the scope is disposed. */
  use<T extends Resource>(resource: T): T {
    this.#resources.push(resource);
    return resource;
  }

  /** Starts a task that runs until its signal aborts. If it fails, `waitFor` and `stopTasks` throw its error. */
  spawn(task: (stopping: AbortSignal) => Promise<void>): void {
    this.#tasks.push(task(this.#stopping.signal).catch((error: unknown) => this.#errors.push(error)));
  }

  async waitFor(condition: () => boolean | Promise<boolean>, describe: () => string): Promise<void> {
    await waitFor(async () => this.#errors.length > 0 || condition(), waitTimeoutMs, describe);
    this.#throwIfFailed();
  }

  /** Lets the tasks complete their requests in flight. Resources stay open. */
  async stopTasks(): Promise<void> {
    this.#stopping.abort();
    await Promise.all(this.#tasks);
    this.#throwIfFailed();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopping.abort();
    // Close first: a task may be waiting for a cluster that will never respond.
    await Promise.allSettled(
      this.#resources.map(async (resource) =>
        'close' in resource ? resource.close() : resource[Symbol.asyncDispose](),
      ),
    );
    await Promise.all(this.#tasks);
  }

  #throwIfFailed(): void {
    if (this.#errors.length > 0) throw this.#errors[0];
  }
}
