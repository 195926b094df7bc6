interface Prioritized {
  readonly priority: number;
}

/** The waiters of one lock, ordered by descending priority and then by log index. */
export class WaitQueue<Request extends Prioritized> {
  /** Highest priority first. No level is empty. */
  readonly #levels: PriorityLevel<Request>[] = [];

  get size(): number {
    let size = 0;
    for (const { requests } of this.#levels) size += requests.size;
    return size;
  }

  get first(): Request | null {
    return this.#levels[0]?.first ?? null;
  }

  /** Returns whether a new request with this priority would be at the head of the queue. */
  isFirst(priority: number): boolean {
    const [level] = this.#levels;
    return level === undefined || level.priority < priority;
  }

  /** Returns whether any queued request has a lower priority. */
  hasLowerPriority(priority: number): boolean {
    const last = this.#levels.at(-1);
    return last !== undefined && last.priority < priority;
  }

  /** Adds the request behind those with the same priority. */
  add(request: Request): void {
    const { priority } = request;
    const index = this.#levels.findIndex((level) => level.priority <= priority);
    const level = this.#levels[index];
    if (level?.priority === priority) level.add(request);
    else this.#levels.splice(index < 0 ? this.#levels.length : index, 0, new PriorityLevel(request));
  }

  has(request: Request): boolean {
    return this.#findLevel(request)?.requests.has(request) ?? false;
  }

  /** Returns whether the request was in the queue. */
  delete(request: Request): boolean {
    const level = this.#findLevel(request);
    if (level === undefined || !level.delete(request)) return false;
    if (level.requests.size === 0) this.#levels.splice(this.#levels.indexOf(level), 1);
    return true;
  }

  /** Returns how many requests are ahead of `request`, which must be in the queue. */
  countBefore(request: Request): number {
    let count = 0;
    for (const { newest, priority, requests } of this.#levels) {
      if (priority > request.priority) {
        count += requests.size;
        continue;
      }
      // Fast path for a request that was just added.
      if (newest === request) return count + requests.size - 1;
      for (const queued of requests) {
        if (queued === request) return count;
        count += 1;
      }
    }
    return count;
  }

  *[Symbol.iterator](): Generator<Request, undefined, void> {
    for (const { requests } of this.#levels) yield* requests;
    return undefined;
  }

  #findLevel({ priority }: Request): PriorityLevel<Request> | undefined {
    return this.#levels.find((level) => level.priority === priority);
  }
}

/** FIFO queue of the requests with one priority. */
class PriorityLevel<Request extends Prioritized> {
  readonly priority: number;
  /** A set, because canceled requests leave from the middle. */
  readonly requests: Set<Request>;
  /** The most recently added request, or `null` if it has been removed. */
  newest: Request | null;

  constructor(request: Request) {
    this.priority = request.priority;
    this.requests = new Set([request]);
    this.newest = request;
  }

  /** Do not keep the iterator to save time. While it rests, V8 keeps everything that is deleted from the set. */
  get first(): Request | undefined {
    return this.requests.values().next().value;
  }

  add(request: Request): void {
    this.requests.add(request);
    this.newest = request;
  }

  /** Returns whether the request was present. A level that becomes empty must be discarded. */
  delete(request: Request): boolean {
    if (request === this.newest) this.newest = null;
    return this.requests.delete(request);
  }
}
