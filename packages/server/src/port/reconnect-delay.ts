import { LRUCache } from 'lru-cache';
import { bounds } from '../bounds.ts';

/**
 * Slows down a client that opens and closes WebSockets in a tight loop.
 *
 * Only short-lived connections count, so thousands of clients behind one proxy can reconnect at once after a failover.
 */
export class ReconnectDelay {
  /** Monotonic time until which new connections must wait, for each client. */
  readonly #spentUntilMs = new LRUCache<string, number>({ max: bounds.maxDelayedClients });

  /** Records that a connection of `client` has closed `livedMs` after it requested an upgrade. */
  closed(client: string, livedMs: number, nowMs: number): void {
    if (livedMs >= bounds.shortConnectionMs) return;
    const earliestMs = nowMs - bounds.shortConnectionBurst * bounds.shortConnectionIntervalMs;
    const spentMs = Math.max(this.#spentUntilMs.get(client) ?? earliestMs, earliestMs);
    const untilMs = Math.min(spentMs + bounds.shortConnectionIntervalMs, nowMs + bounds.maxReconnectDelayMs);
    this.#spentUntilMs.set(client, untilMs);
  }

  /** Returns how long a new connection of `client` must wait before it is read. */
  delayMs(client: string, nowMs: number): number {
    return Math.max(0, (this.#spentUntilMs.get(client) ?? nowMs) - nowMs);
  }
}
