import { bounds } from '../bounds.ts';
import type { Environment } from '../platform/environment.ts';
import type { Connection } from './connection.ts';
import type { Dialer } from './dialer.ts';
import type { Endpoints } from './endpoints.ts';

/**
 * Decides which idle connection to keep. A client with a lock keeps one to a second member, so that it needs no
 * handshake when its own member fails, and everyone else's does too (docs/decisions/changing-members.md).
 */
export class Standby {
  readonly #environment: Environment;
  readonly #dialer: Dialer;
  readonly #endpoints: Endpoints;
  /** The TTL of the latest lock. It stays set, or a client that takes many locks would make many handshakes. */
  #ttlMs = 0;
  #notBeforeMs = 0;
  /** Attempts since there last was a standby connection. */
  #attempts = 0;
  /** Those among them that led to no second member, as behind a proxy with one active server. */
  #discarded = 0;

  constructor(environment: Environment, endpoints: Endpoints, dialer: Dialer) {
    this.#endpoints = endpoints;
    this.#environment = environment;
    this.#dialer = dialer;
  }

  /** Closes the idle connections, except one for which `isSuitable` holds. */
  trim(isSuitable: (connection: Connection) => boolean): void {
    const open = this.#dialer.connections.filter(({ welcome }) => welcome !== null);
    const kept = this.#ttlMs > 0 ? open.find(isSuitable) : undefined;
    if (open.length > 0) this.#discarded = kept === undefined && this.#attempts > 0 ? this.#discarded + 1 : 0;
    this.#dialer.close((connection) => connection !== kept && open.includes(connection));
  }

  /** Lets the clients that still need a member go first. They have two thirds of their TTL. */
  memberLost(): void {
    const { clock, random } = this.#environment;
    const delayMs = Math.min(Math.max(bounds.standbyRetryMs, this.#ttlMs / 3), bounds.standbyCheckMs);
    this.#notBeforeMs = clock.nowMs() + (1 + random.fraction()) * delayMs;
    this.#attempts = this.#discarded = 0;
  }

  /** Checks the standby connection, or tries to open one. */
  renew(ttlMs: number, isExcluded: (url: string) => boolean): void {
    const nowMs = this.#environment.clock.nowMs();
    this.#ttlMs = ttlMs;
    const open = this.#dialer.connections.find(({ welcome }) => welcome !== null);
    if (open !== undefined) {
      this.#attempts = 0;
      if (nowMs - open.answeredMs >= bounds.standbyCheckMs) open.ping();
      return;
    }
    if (nowMs < this.#notBeforeMs + (this.#discarded < bounds.maxDiscardedStandbys ? 0 : bounds.standbyRestMs)) return;
    const take = (isDoubtful: boolean): string | null => this.#endpoints.takeNext(nowMs, isDoubtful, isExcluded);
    const isOdd = this.#attempts % 2 === 1;
    const url = take(isOdd) ?? take(!isOdd);
    if (url === null) return;
    // The first two attempts are free, because one of two other members may be down.
    const delayMs = bounds.standbyRetryMs * Math.floor(2 ** (this.#attempts++ - 2));
    this.#notBeforeMs = nowMs + Math.min(delayMs, bounds.standbyCheckMs);
    this.#dialer.ask(url);
  }
}
