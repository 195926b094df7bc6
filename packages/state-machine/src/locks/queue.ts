import type { LockRequest } from './lock.ts';

/** The waiters of one lock, ordered by descending priority and then by log index. */
export class Queue {
  /** Highest priority first. No level is empty. */
  readonly #lanes: Lane[] = [];

  get size(): number {
    let size = 0;
    for (const { requests } of this.#lanes) size += requests.size;
    return size;
  }

  get first(): LockRequest | null {
    return this.#lanes[0]?.first ?? null;
  }

  /** Returns whether a new request with this priority would be the first. */
  isFirst(priority: number): boolean {
    const [lane] = this.#lanes;
    return lane === undefined || lane.priority < priority;
  }

  /** Returns whether a request with a lower priority waits. */
  hasBehind(priority: number): boolean {
    const last = this.#lanes.at(-1);
    return last !== undefined && last.priority < priority;
  }

  /** Adds the request behind those with the same priority. */
  add(request: LockRequest): void {
    const { priority } = request;
    const at = this.#lanes.findIndex((lane) => lane.priority <= priority);
    const lane = this.#lanes[at];
    if (lane?.priority === priority) lane.add(request);
    else this.#lanes.splice(at < 0 ? this.#lanes.length : at, 0, new Lane(request));
  }

  has(request: LockRequest): boolean {
    return this.#laneOf(request)?.requests.has(request) ?? false;
  }

  /** Returns whether the request was in the queue. */
  delete(request: LockRequest): boolean {
    const lane = this.#laneOf(request);
    if (lane === undefined || !lane.delete(request)) return false;
    if (lane.requests.size === 0) this.#lanes.splice(this.#lanes.indexOf(lane), 1);
    return true;
  }

  /** Returns how many requests are before this one, which must be in the queue. */
  countBefore(request: LockRequest): number {
    let count = 0;
    for (const { newest, priority, requests } of this.#lanes) {
      if (priority > request.priority) {
        count += requests.size;
        continue;
      }
      // Fast path for a request that was just added.
      if (newest === request) return count + requests.size - 1;
      for (const one of requests) {
        if (one === request) return count;
        count += 1;
      }
    }
    return count;
  }

  *[Symbol.iterator](): Generator<LockRequest, undefined, void> {
    for (const { requests } of this.#lanes) yield* requests;
    return undefined;
  }

  #laneOf({ priority }: LockRequest): Lane | undefined {
    return this.#lanes.find((lane) => lane.priority === priority);
  }
}

/** FIFO queue of the requests with one priority. */
class Lane {
  readonly priority: number;
  /** A set, because canceled requests leave from the middle. */
  readonly requests: Set<LockRequest>;
  first: LockRequest;
  /** The most recently added request, which may have been removed since. */
  newest: LockRequest;
  /** Positioned after `first`. A fresh iterator would have to skip the deleted slots at the front every time. */
  readonly #ahead: Iterator<LockRequest, undefined>;

  constructor(request: LockRequest) {
    this.priority = request.priority;
    this.requests = new Set([request]);
    this.first = request;
    this.newest = request;
    this.#ahead = this.requests.values();
    this.#ahead.next();
  }

  add(request: LockRequest): void {
    this.requests.add(request);
    this.newest = request;
  }

  /** Returns whether the request was present. A level that becomes empty must be discarded. */
  delete(request: LockRequest): boolean {
    if (!this.requests.delete(request)) return false;
    if (request === this.first) this.first = this.#ahead.next().value ?? request;
    return true;
  }
}
