import { setImmediate as endOfTurn } from 'node:timers/promises';
import { bounds } from '../bounds.ts';

/**
 * Keeps a busy event loop accepting connections.
 *
 * libuv accepts one connection per port in each turn (libuv pull request 3696). If a turn takes 100 ms, a client
 * behind 200 others in the listen backlog waits 20 seconds before any fair queue sees it. A long turn is therefore
 * followed by a burst of short ones, which accept connections and postpone all tasks.
 *
 * A burst only makes up for the time that the long turn took. If it drained the backlog, a flood of connections would
 * delay every step of the connected clients' requests.
 */
export class EventLoop {
  /** Tasks that are due, oldest first. They accumulate only during a burst. */
  readonly #due: (() => void)[] = [];
  #isInBurst = false;
  #hasAccepted = false;
  #isAccepting = false;

  /** Runs `task` after pending I/O, like `setImmediate`, or after the current burst. Tasks run in order. */
  soon(task: () => void): void {
    setImmediate(() => {
      this.#due.push(task);
      this.#runNext();
    });
  }

  /** Must be called for each accepted connection. */
  accepted(): void {
    this.#hasAccepted = true;
    if (!this.#isAccepting) void this.#keepAccepting();
  }

  #runNext(): void {
    if (!this.#isInBurst) this.#due.shift()?.();
  }

  async #keepAccepting(): Promise<void> {
    this.#isAccepting = true;
    for (let startedMs = performance.now(); await this.#acceptsInThisTurn(); startedMs = performance.now()) {
      // The turn itself accepted one connection.
      const owed = Math.floor((performance.now() - startedMs) / bounds.acceptIntervalMs) - 1;
      if (owed > 0) await this.#burst(owed);
    }
    this.#isAccepting = false;
  }

  async #burst(connections: number): Promise<void> {
    const endMs = performance.now() + bounds.maxAcceptBurstMs;
    this.#isInBurst = true;
    for (let i = 0; i < connections && performance.now() < endMs; i++) if (!(await this.#acceptsInThisTurn())) break;
    this.#isInBurst = false;
    // Each task gets its own callback, so that its microtasks run before the next task.
    for (let i = 0; i < this.#due.length; i++) setImmediate(() => this.#runNext());
  }

  /** Waits for the end of the turn and returns whether it accepted a connection. If not, all backlogs are empty. */
  async #acceptsInThisTurn(): Promise<boolean> {
    await endOfTurn();
    const hasAccepted = this.#hasAccepted;
    this.#hasAccepted = false;
    return hasAccepted;
  }
}

/** All ports and members of a process share one event loop. Work that can take long must go through `soon`. */
export const eventLoop: EventLoop = new EventLoop();
