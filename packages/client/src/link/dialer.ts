import { bounds } from '../bounds.ts';
import { startTimeout } from '../call/call.ts';
import type { Cancel, Environment } from '../platform/environment.ts';
import { type Connection, type ConnectionEnd, endByClient } from './connection.ts';
import { backoffMs, type Endpoints } from './endpoints.ts';

/**
 * Holds the connections that the client does not use: handshakes, and open connections that carry nothing.
 *
 * A search asks one address after another. If one is silent for `attemptDelayMs`, the next is asked in parallel (RFC
 * 8305, "Happy Eyeballs"). A hello changes nothing in the cluster, so any number of them may succeed.
 */
export class Dialer {
  readonly #environment: Environment;
  readonly #endpoints: Endpoints;
  readonly #connect: (url: string) => Connection;
  #connections: readonly Connection[] = [];
  #isSearching = false;
  /** Starts the next attempt of the search. */
  #timer: Cancel | null = null;
  #dueMs = 0;
  /** Attempts since the last stable connection. */
  #attempts = 0;
  /** Backoff before the next attempt. The first attempt has none, because usually only one member has failed. */
  #backoffMs = 0;

  /** The caller of `connect` must pass on the end of each connection to `failed`, until it has taken it. */
  constructor(environment: Environment, endpoints: Endpoints, connect: (url: string) => Connection) {
    this.#environment = environment;
    this.#endpoints = endpoints;
    this.#connect = connect;
  }

  get connections(): readonly Connection[] {
    return this.#connections;
  }

  /**
   * Asks the member at `url` whether it can serve the client: with a ping if a connection is open, and otherwise with a
   * handshake. One that is under way stays, because a new one would start at the end of the member's queue.
   */
  ask(url: string, mayReuse: (connection: Connection) => boolean = () => true): void {
    const connection = this.#connections.find((other) => other.url === url && mayReuse(other));
    if (connection === undefined) this.#connections = [...this.#connections, this.#connect(url)];
    else connection.ping();
  }

  /** Asks the open connections at once. They have `headStartMs` before the search turns to other addresses. */
  search(headStartMs: number): void {
    if (this.#isSearching) return this.#schedule(this.#backoffMs);
    this.#isSearching = true;
    // Keep the previous backoff only if connections keep dropping.
    if (!this.#endpoints.isFlapping) [this.#attempts, this.#backoffMs] = [0, 0];
    const open = this.#connections.filter(({ welcome }) => welcome !== null);
    for (const connection of open) connection.ping();
    this.#schedule(open.length > 0 ? headStartMs : this.#backoffMs);
  }

  /** Puts off the next attempt. */
  pause(delayMs: number): void {
    this.#cancelTimer();
    this.#schedule(delayMs);
  }

  /** Ends the search, but none of its handshakes. */
  stop(): void {
    this.#isSearching = false;
    this.#cancelTimer();
  }

  /** Hands a connection over to the caller. */
  take(connection: Connection): void {
    this.#connections = this.#connections.filter((other) => other !== connection);
  }

  close(isUnneeded: (connection: Connection) => boolean = () => true): void {
    for (const connection of this.#connections.filter(isUnneeded)) {
      this.take(connection);
      connection.close();
    }
  }

  /** The connection has ended, or its member cannot serve the client now. */
  failed(url: string, end: ConnectionEnd): void {
    this.#endpoints.failed(url, this.#environment.clock.nowMs(), end);
    this.#schedule(this.#backoffMs);
  }

  /** Schedules the next attempt, unless one is already due earlier. */
  #schedule(delayMs: number): void {
    const { clock, timers } = this.#environment;
    const dueMs = clock.nowMs() + delayMs;
    if (!this.#isSearching || (this.#timer !== null && this.#dueMs <= dueMs)) return;
    this.#cancelTimer();
    this.#dueMs = dueMs;
    const tryNext = (): void => {
      this.#timer = null;
      if (this.#isSearching) this.#tryNext();
    };
    // The next attempt counts the pending ones as silent, so the delay is their timeout.
    const isTimeout = this.#connections.some(({ askedMs }) => askedMs !== null);
    this.#timer = isTimeout ? startTimeout(this.#environment, delayMs, tryNext, 0) : timers.after(delayMs, tryNext);
  }

  #tryNext(): void {
    const nowMs = this.#environment.clock.nowMs();
    for (const { askedMs, url } of this.#connections) {
      const silentMs = nowMs - (askedMs ?? nowMs);
      if (silentMs >= bounds.attemptDelayMs - bounds.timerToleranceMs)
        this.#endpoints.failed(url, nowMs, endByClient(`no response within ${Math.round(silentMs)} ms`));
    }
    const urls = (this.#attempts === 0 ? [false] : [false, true]).flatMap(
      (isDoubtful) => this.#endpoints.takeNext(nowMs, isDoubtful, (url) => this.#isBusy(url, nowMs)) ?? [],
    );
    for (const url of urls) this.ask(url, ({ askedMs }) => askedMs === null);
    if (urls.length > 0 || this.#attempts === 0)
      this.#backoffMs = backoffMs(this.#attempts++, this.#environment.random);
    this.#schedule(Math.max(bounds.attemptDelayMs, this.#backoffMs));
  }

  /** A silent load balancer gets further attempts, at doubling intervals, because it may pick another member. */
  #isBusy(url: string, nowMs: number): boolean {
    if (this.#connections.some((other) => other.url === url && other.state === 'greeting')) return true;
    const asked = this.#connections.flatMap((other) => (other.url === url ? (other.askedMs ?? []) : []));
    const delayMs = this.#endpoints.balancerDelayMs(url) ?? Number.POSITIVE_INFINITY;
    return asked.some((askedMs) => nowMs - askedMs < delayMs * 2 ** (asked.length - 1));
  }

  #cancelTimer(): void {
    this.#timer?.();
    this.#timer = null;
  }
}
