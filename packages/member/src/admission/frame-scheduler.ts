import type { Clock, Timers } from '../environment.ts';
import { bounds } from '../settings.ts';
import { FairQueue } from './fair-queue.ts';
import type { FrameQueue } from './frame-queue.ts';

/**
 * Divides the time for received frames among the connections.
 *
 * Each turn of the event loop has a slice in which frames are handled on arrival. After it they wait, and clients take
 * turns. Each client has two lines, so that its connections with a few small requests pass those that flood.
 */
export class FrameScheduler {
  readonly #clock: Clock;
  readonly #timers: Timers;
  /** Connections that only wait for time. */
  readonly #ready = new FairQueue<FrameQueue>(() => 1);
  /** Connections that wait for their window or quota, longest first. Others can free either, so these are polled. */
  #blocked: FrameQueue[] = [];
  /** Null before the first frame of a turn. */
  #sliceEndMs: number | null = null;

  constructor(clock: Clock, timers: Timers) {
    this.#clock = clock;
    this.#timers = timers;
  }

  /** Returns the monotonic time at which the slice of this turn ends. The first call of a turn begins the slice. */
  sliceEndMs(nowMs: number): number {
    if (this.#sliceEndMs === null) {
      this.#sliceEndMs = nowMs + bounds.frameSliceMs;
      this.#timers.soon(() => this.#run());
    }
    return this.#sliceEndMs;
  }

  /** Runs `queue` in its turn until it is empty. Must be called after `sliceEndMs`, in the same turn. */
  add(queue: FrameQueue): void {
    if (queue.isEmpty) return;
    if (!queue.isBlocked) this.#lineUp(queue);
    else if (this.#blocked.push(queue) === 1) this.#timers.after(bounds.throttleTickMs, () => this.#poll());
  }

  #lineUp(queue: FrameQueue): void {
    const line = queue.backlogBytes <= bounds.smallBacklogBytes ? 'small' : 'large';
    this.#ready.add(`${line} ${queue.client}`, queue);
  }

  #run(): void {
    this.#sliceEndMs = null;
    let nowMs = this.#clock.nowMs();
    while (this.#ready.length > 0 && nowMs < this.sliceEndMs(nowMs)) {
      for (const queue of this.#ready.take(1, 1)) this.#serve(queue, nowMs);
      nowMs = this.#clock.nowMs();
    }
  }

  #serve(queue: FrameQueue, nowMs: number): void {
    if (queue.isBlocked) return this.add(queue);
    queue.run(nowMs, nowMs + bounds.connectionSliceMs);
    // A queue that is blocked now also goes to the back, so the others are first when there is room again.
    if (!queue.isEmpty) this.#lineUp(queue);
  }

  #poll(): void {
    const nowMs = this.#clock.nowMs();
    const blocked = this.#blocked;
    this.#blocked = [];
    this.sliceEndMs(nowMs);
    for (const queue of blocked) {
      queue.expire(nowMs);
      this.add(queue);
    }
  }
}
