import type { Flow } from '@conclave/protocol';
import { bounds } from '../settings.ts';
import type { Stage, Throttle } from './throttle.ts';

/**
 * Charges the requests or the responses of one connection to its client.
 *
 * A quiet connection, one that has caused little recent work, is exempt from the client's quota. Keepalives and admin
 * requests therefore get through even if they share an address with a flood, for example behind a proxy.
 */
export class Budget {
  readonly #address: Flow;
  readonly #throttle: Throttle;
  readonly #stage: Stage;
  /** False for HTTP (port 0). Each HTTP request gets a new connection, which would always count as quiet. */
  readonly #canBeQuiet: boolean;
  /** Recent work of this connection, as of `#decayedAtMs`. */
  #usedMs = 0;
  #decayedAtMs = 0;

  constructor(throttle: Throttle, address: Flow, stage: Stage) {
    this.#address = address;
    this.#throttle = throttle;
    this.#stage = stage;
    this.#canBeQuiet = address.connection !== 0;
  }

  /** Changes once, when the connection is authenticated. */
  get client(): string {
    return this.#address.client;
  }

  /** Returns whether a frame or a response of about `bytes` may be processed now. */
  allows(bytes: number): boolean {
    if (!this.#throttle.isExhausted(this.client, this.#stage)) return true;
    return bytes <= bounds.maxQuietBytes && this.#isQuiet();
  }

  charge(costMs: number): void {
    this.#throttle.record(this.client, costMs);
    this.#decay();
    this.#usedMs += costMs;
    if (!this.#isQuiet()) this.#throttle.deduct(this.client, this.#stage, costMs);
  }

  #isQuiet(): boolean {
    this.#decay();
    return this.#canBeQuiet && this.#usedMs < bounds.quietConnectionMs;
  }

  #decay(): void {
    const nowMs = this.#throttle.periodStartedMs;
    if (nowMs === this.#decayedAtMs) return;
    if (this.#usedMs > 0) this.#usedMs *= 0.5 ** ((nowMs - this.#decayedAtMs) / bounds.quietHalfLifeMs);
    this.#decayedAtMs = nowMs;
  }
}
