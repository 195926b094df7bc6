import { MinHeap } from '../min-heap.ts';

export interface ScheduledEvent {
  readonly time: number;
  readonly order: number;
  /** `null` after the event has run or was canceled. */
  run: (() => void) | null;
}

/** The heap is compacted when canceled events exceed both this number and half its size. */
const maxCancelled = 64;

/** Runs events in virtual time. Events with the same time run in the order in which they were scheduled. */
export class VirtualScheduler {
  readonly #heap = new MinHeap<ScheduledEvent>(isBefore);
  #order = 0;
  #now = 0;
  #events = 0;
  #cancelled = 0;

  /** Milliseconds since the run began. */
  get now(): number {
    return this.#now;
  }

  get eventCount(): number {
    return this.#events;
  }

  at(time: number, run: () => void): ScheduledEvent {
    const event: ScheduledEvent = { time: Math.max(time, this.#now), order: this.#order++, run };
    this.#heap.push(event);
    return event;
  }

  after(delay: number, run: () => void): ScheduledEvent {
    return this.at(this.#now + delay, run);
  }

  /** Most timers are canceled, so the heap is compacted from time to time. */
  cancel(event: ScheduledEvent): void {
    if (event.run === null) return;
    event.run = null;
    this.#cancelled++;
    if (this.#cancelled > maxCancelled && this.#cancelled > this.#heap.size / 2) this.#clear();
  }

  #clear(): void {
    for (const event of this.#heap.takeAll()) if (event.run !== null) this.#heap.push(event);
    this.#cancelled = 0;
  }

  /** Runs everything that is due up to and including `time`. */
  runUntil(time: number): void {
    while (this.step(time)) {
      // `step` does the work.
    }
  }

  /** Runs the next event that is due by `time`. If there is none, advances to `time` and returns false. */
  step(time: number): boolean {
    for (;;) {
      const next = this.#heap.first;
      if (next === undefined || next.time > time) {
        this.#now = Math.max(this.#now, time);
        return false;
      }
      this.#heap.removeFirst();
      const { run } = next;
      if (run === null) {
        this.#cancelled--;
        continue;
      }
      next.run = null;
      this.#now = next.time;
      this.#events++;
      run();
      return true;
    }
  }
}

function isBefore(a: ScheduledEvent, b: ScheduledEvent): boolean {
  return a.time < b.time || (a.time === b.time && a.order < b.order);
}
