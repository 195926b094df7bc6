import type { Clock, Timers } from '../environment.ts';
import { bounds } from '../settings.ts';
import { FairQueue } from './fair-queue.ts';
import type { FrameQueue } from './frame-queue.ts';

/**
 * Shares frame processing time among connections.
 *
 * Frames are handled on arrival until the event loop turn's time slice is used up. Later frames are queued and served
 * round-robin by client. Each client has two queues, so its connections with little input bypass its flooding ones.
 */
export class FrameScheduler {
  readonly #clock: Clock;
  readonly #timers: Timers;
  /** Connections that can run as soon as there is time. */
  readonly #ready = new FairQueue<FrameQueue>(() => 1);
  /** Connections blocked on their window or quota, oldest first. Polled, because neither signals when it has room. */
  #blocked: FrameQueue[] = [];
  /** End of the current time slice, or `null` before the first frame of a turn. */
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

  /** Schedules `queue` until it is empty. Must be called after `sliceEndMs`, in the same event loop turn. */
  add(queue: FrameQueue): void {
    if (queue.isEmpty) return;
    if (!queue.isBlocked) this.#enqueue(queue);
    else if (this.#blocked.push(queue) === 1) this.#timers.after(bounds.throttleTickMs, () => this.#poll());
  }

  #enqueue(queue: FrameQueue): void {
    const sizeClass = queue.backlogBytes <= bounds.smallBacklogBytes ? 'small' : 'large';
    this.#ready.add(`${sizeClass} ${queue.client}`, queue);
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
    // Requeue it even if it just became blocked, so that other connections go first once there is room.
    if (!queue.isEmpty) this.#enqueue(queue);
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
