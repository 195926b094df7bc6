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
  readonly #heap: ScheduledEvent[] = [];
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
    const heap = this.#heap;
    const event: ScheduledEvent = { time: Math.max(time, this.#now), order: this.#order++, run };
    let at = heap.length;
    heap.push(event);
    while (at > 0) {
      const parent = (at - 1) >>> 1;
      const above = heap[parent] as ScheduledEvent;
      if (!isBefore(event, above)) break;
      heap[at] = above;
      at = parent;
    }
    heap[at] = event;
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
    if (this.#cancelled > maxCancelled && this.#cancelled > this.#heap.length / 2) this.#clear();
  }

  #clear(): void {
    const heap = this.#heap;
    let kept = 0;
    for (const event of heap) if (event.run !== null) heap[kept++] = event;
    heap.length = kept;
    this.#cancelled = 0;
    for (let i = (kept >>> 1) - 1; i >= 0; i--) this.#sink(i, heap[i] as ScheduledEvent);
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
      const next = this.#heap[0];
      if (next === undefined || next.time > time) {
        this.#now = Math.max(this.#now, time);
        return false;
      }
      this.#take();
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

  #take(): void {
    const last = this.#heap.pop() as ScheduledEvent;
    if (this.#heap.length > 0) this.#sink(0, last);
  }

  /** Sifts `last` down from position `from`. */
  #sink(from: number, last: ScheduledEvent): void {
    const heap = this.#heap;
    let at = from;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= heap.length) break;
      const right = heap[child + 1];
      if (right !== undefined && isBefore(right, heap[child] as ScheduledEvent)) child++;
      if (!isBefore(heap[child] as ScheduledEvent, last)) break;
      heap[at] = heap[child] as ScheduledEvent;
      at = child;
    }
    heap[at] = last;
  }
}

function isBefore(a: ScheduledEvent, b: ScheduledEvent): boolean {
  return a.time < b.time || (a.time === b.time && a.order < b.order);
}
