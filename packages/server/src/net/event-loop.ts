import { setImmediate as endOfTurn } from 'node:timers/promises';
import { bounds } from '../bounds.ts';

/**
 * Divides the event loop's time between accepting connections and all other work.
 *
 * libuv accepts one connection per port and turn (libuv pull request 3696). If a busy member needs 100 ms for a turn,
 * a client behind 200 others in the listen backlog waits 20 seconds, before any fair queue has seen it. So while
 * connections keep arriving, each turn of work is followed by as much time in turns that postpone their work.
 */
export class EventLoop {
  /** Tasks that wait for a burst of accepts to end, oldest first, or `null` outside a burst. */
  #postponed: (() => void)[] | null = null;
  #hasAccepted = false;
  #isDraining = false;

  /** Runs `task` after pending I/O, like `setImmediate`, and at most `maxAcceptBurstMs` later. Tasks run in order. */
  soon(task: () => void): void {
    setImmediate(() => {
      if (this.#postponed === null) task();
      else this.#postponed.push(task);
    });
  }

  /** Must be called for each accepted connection. */
  accepted(): void {
    this.#hasAccepted = true;
    if (!this.#isDraining) void this.#drainBacklogs();
  }

  async #drainBacklogs(): Promise<void> {
    this.#isDraining = true;
    let workStartedMs = performance.now();
    while (await this.#acceptsInThisTurn()) {
      const nowMs = performance.now();
      const burstEndMs = nowMs + Math.min(nowMs - workStartedMs, bounds.maxAcceptBurstMs);
      const postponed: (() => void)[] = [];
      this.#postponed = postponed;
      while (performance.now() < burstEndMs) if (!(await this.#acceptsInThisTurn())) break;
      this.#postponed = null;
      workStartedMs = performance.now();
      for (const task of postponed) task();
    }
    this.#isDraining = false;
  }

  /** Resolves at the end of the turn. A turn without a new connection shows that all backlogs are empty. */
  async #acceptsInThisTurn(): Promise<boolean> {
    await endOfTurn();
    const hasAccepted = this.#hasAccepted;
    this.#hasAccepted = false;
    return hasAccepted;
  }
}

/** All ports and members of a process share one event loop. Deferred work must go through `eventLoop.soon`. */
export const eventLoop: EventLoop = new EventLoop();
