import { FairShare } from '@conclave/protocol';

/** Limits concurrent requests. A request that exceeds its client's fair share waits. */
export class RequestSlots {
  readonly #share: FairShare;
  /** Start callbacks of waiting requests, oldest first. Clients are served round-robin. */
  readonly #waiting = new Map<string, Set<() => void>>();

  constructor(limit: number) {
    this.#share = new FairShare(limit);
  }

  /** Waits for a slot and holds it until `signal` aborts. Resolves to `false` if `signal` aborts first. */
  async take(client: string, signal: AbortSignal): Promise<boolean> {
    return new Promise((resolve) => {
      const start = (): void => {
        this.#share.take(client);
        signal.addEventListener('abort', () => this.#release(client), { once: true });
        resolve(true);
      };
      if (signal.aborted) return resolve(false);
      if (this.#share.hasRoom(client)) return start();
      const queue = this.#waiting.get(client) ?? new Set();
      this.#waiting.set(client, queue.add(start));
      signal.addEventListener('abort', () => {
        if (!queue.delete(start)) return;
        if (queue.size === 0) this.#waiting.delete(client);
        resolve(false);
      });
    });
  }

  #release(client: string): void {
    this.#share.release(client);
    for (const [next, queue] of this.#waiting) {
      if (!this.#share.hasRoom(next)) continue;
      this.#waiting.delete(next);
      const [start] = queue;
      if (start === undefined) return;
      queue.delete(start);
      if (queue.size > 0) this.#waiting.set(next, queue);
      return start();
    }
  }
}
