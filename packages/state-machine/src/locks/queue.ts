interface Prioritized {
  readonly priority: number;
}

/** The waiters of one lock, ordered by descending priority and then by log index. */
export class WaitQueue<Request extends Prioritized> {
  /** Highest priority first. No tier is empty. */
  readonly #tiers: PriorityTier<Request>[] = [];

  get size(): number {
    let size = 0;
    for (const { requests } of this.#tiers) size += requests.size;
    return size;
  }

  get first(): Request | null {
    return this.#tiers[0]?.first?.request ?? null;
  }

  /** Returns whether a new request with this priority would be at the head of the queue. */
  isFirst(priority: number): boolean {
    const [tier] = this.#tiers;
    return tier === undefined || tier.priority < priority;
  }

  /** Returns whether any queued request has a lower priority. */
  hasLowerPriority(priority: number): boolean {
    const last = this.#tiers.at(-1);
    return last !== undefined && last.priority < priority;
  }

  /** Adds the request behind those with the same priority. */
  add(request: Request): void {
    const { priority } = request;
    const index = this.#tiers.findIndex((tier) => tier.priority <= priority);
    const tier = this.#tiers[index];
    if (tier?.priority === priority) tier.add(request);
    else this.#tiers.splice(index < 0 ? this.#tiers.length : index, 0, new PriorityTier(request));
  }

  has(request: Request): boolean {
    return this.#findTier(request)?.requests.has(request) ?? false;
  }

  /** Returns whether the request was in the queue. */
  delete(request: Request): boolean {
    const tier = this.#findTier(request);
    if (tier === undefined || !tier.delete(request)) return false;
    if (tier.requests.size === 0) this.#tiers.splice(this.#tiers.indexOf(tier), 1);
    return true;
  }

  /** Returns how many requests are ahead of `request`, which must be in the queue. */
  countBefore(request: Request): number {
    let count = 0;
    for (const { last, priority, requests } of this.#tiers) {
      if (priority > request.priority) {
        count += requests.size;
        continue;
      }
      // Fast path for a request that was just added.
      if (last?.request === request) return count + requests.size - 1;
      for (const queued of requests.keys()) {
        if (queued === request) return count;
        count += 1;
      }
    }
    return count;
  }

  *[Symbol.iterator](): Generator<Request, undefined, void> {
    for (const { requests } of this.#tiers) yield* requests.keys();
    return undefined;
  }

  #findTier({ priority }: Request): PriorityTier<Request> | undefined {
    return this.#tiers.find((tier) => tier.priority === priority);
  }
}

interface Link<Request> {
  readonly request: Request;
  previous: Link<Request> | null;
  next: Link<Request> | null;
}

/**
 * FIFO queue of the requests with one priority. Canceled requests leave from the middle.
 *
 * A `Set` is not enough: a new iterator skips everything that was deleted from its front, and a kept one retains it.
 */
class PriorityTier<Request extends Prioritized> {
  readonly priority: number;
  readonly requests = new Map<Request, Link<Request>>();
  first: Link<Request> | null = null;
  last: Link<Request> | null = null;

  constructor(request: Request) {
    this.priority = request.priority;
    this.add(request);
  }

  add(request: Request): void {
    const link = { request, previous: this.last, next: null };
    if (this.last === null) this.first = link;
    else this.last.next = link;
    this.last = link;
    this.requests.set(request, link);
  }

  /** Returns whether the request was present. A tier that becomes empty must be discarded. */
  delete(request: Request): boolean {
    const link = this.requests.get(request);
    if (link === undefined) return false;
    const { next, previous } = link;
    if (previous === null) this.first = next;
    else previous.next = next;
    if (next === null) this.last = previous;
    else next.previous = previous;
    return this.requests.delete(request);
  }
}
