import { bounds } from '../bounds.ts';
import type { Cancel, Environment } from '../environment.ts';
import { type Connection, type ConnectionEnd, leftBecause } from './connection.ts';
import { backoffMs, type Endpoints } from './endpoints.ts';

interface Attempt {
  readonly connection: Connection;
  readonly startedMs: number;
  readonly isDoubtful: boolean;
}

export interface DialerOptions {
  /** Opens a connection. Its events are to be reported to `opened`, `welcomed` and `failed`. */
  readonly connect: (url: string) => Connection;
  /** How long a member may take to welcome the client. Each late welcome doubles it. */
  readonly patienceMs: () => number;
}

/**
 * Looks for a member that answers. A silent address delays the next one by `attemptDelayMs` only, and both are then
 * tried in parallel (RFC 8305, "Happy Eyeballs"). The first connection that opens is used. The others are closed before
 * they have sent anything, because a hello would move the client's sessions to a second member.
 */
export class Dialer {
  readonly #environment: Environment;
  readonly #endpoints: Endpoints;
  readonly #options: DialerOptions;
  #isActive = false;
  /** Attempts whose connection has not opened yet, the oldest first. At most `maxConnectionAttempts`. */
  #pending: readonly Attempt[] = [];
  /** The connection whose welcome is awaited. No other is attempted meanwhile. */
  #greeted: Connection | null = null;
  /** For the next attempt, or for the welcome. */
  #timer: Cancel | null = null;
  #dueMs = 0;
  /** Attempts since the last connection that was good. */
  #attempts = 0;
  /**
   * Pause before the next attempt, with jitter. Most often one member has gone and the others are well, so the first
   * attempt begins at once.
   */
  #pauseMs = 0;
  /** Late welcomes since then. */
  #lateWelcomes = 0;

  constructor(environment: Environment, endpoints: Endpoints, options: DialerOptions) {
    this.#environment = environment;
    this.#endpoints = endpoints;
    this.#options = options;
  }

  start(): void {
    // Time that the last search took, for example while the cluster started, does not delay this one.
    if (!this.#endpoints.isFlapping) {
      this.#attempts = 0;
      this.#pauseMs = 0;
      this.#lateWelcomes = 0;
    }
    this.#isActive = true;
    this.#schedule(this.#pauseMs);
  }

  stop(): void {
    this.#isActive = false;
    this.#cancelTimer();
    for (const { connection } of this.#pending) connection.close();
    this.#greeted?.close();
    this.#pending = [];
    this.#greeted = null;
  }

  /** Must be called before the hello is sent. Closes the connection if another one is waiting for its welcome. */
  opened(connection: Connection): void {
    this.#pending = this.#pending.filter((attempt) => attempt.connection !== connection);
    if (this.#greeted !== null) return connection.close();
    // An address that has never worked may lead to another cluster, so it must not cancel attempts at one that has.
    const isProven = this.#endpoints.hasWorked(connection.url);
    this.#cancelAttempts(this.#pending.filter((other) => isProven || !this.#endpoints.hasWorked(other.connection.url)));
    this.#greeted = connection;
    this.#awaitWelcome(connection);
  }

  welcomed({ url }: Connection): void {
    this.#cancelAttempts(this.#pending);
    this.#isActive = false;
    this.#cancelTimer();
    this.#greeted = null;
    this.#endpoints.worked(url);
  }

  /** The connection has ended without a welcome. */
  failed(connection: Connection, end: ConnectionEnd): void {
    this.#pending = this.#pending.filter((attempt) => attempt.connection !== connection);
    if (this.#greeted === connection) {
      this.#greeted = null;
      this.#cancelTimer();
    }
    this.#endpoints.failed(connection.url, this.#environment.clock.nowMs(), end);
    if (this.#greeted === null) this.#schedule(this.#pauseMs);
  }

  #cancelAttempts(attempts: readonly Attempt[]): void {
    const nowMs = this.#environment.clock.nowMs();
    this.#pending = this.#pending.filter((attempt) => !attempts.includes(attempt));
    for (const attempt of attempts) {
      // The attempt counts as failed if a later one overtook it despite its head start.
      if (nowMs - attempt.startedMs >= bounds.attemptDelayMs) this.#giveUp(attempt, nowMs);
      else attempt.connection.close();
    }
  }

  /**
   * A member that has opened the connection is alive. It may be slow because many clients come at once, so it gets more
   * time.
   */
  #awaitWelcome(connection: Connection): void {
    const { timers } = this.#environment;
    const wantedMs = this.#options.patienceMs() * 2 ** Math.min(this.#lateWelcomes, 16);
    const patienceMs = Math.min(wantedMs, bounds.maxWelcomeMs);
    this.#cancelTimer();
    this.#timer = timers.after(patienceMs, () => {
      // After a pause of this process the welcome may be in the socket already. It is read before this runs.
      timers.soon(() => {
        if (this.#greeted !== connection) return;
        this.#lateWelcomes++;
        connection.end(leftBecause(`no welcome within ${Math.round(patienceMs)} ms`));
      });
    });
  }

  /** Lets the next attempt begin after `delayMs`, unless it begins earlier anyway. */
  #schedule(delayMs: number): void {
    const { clock, timers } = this.#environment;
    const dueMs = clock.nowMs() + delayMs;
    if (this.#timer !== null && this.#dueMs <= dueMs) return;
    this.#cancelTimer();
    this.#dueMs = dueMs;
    this.#timer = timers.after(delayMs, () => {
      this.#timer = null;
      if (this.#pending.length === 0) this.#tryNext();
      // After a pause of this process an answer may be in a socket already. It is read before this runs.
      else timers.soon(() => this.#tryNext());
    });
  }

  #tryNext(): void {
    if (!this.#isActive || this.#greeted !== null || this.#timer !== null) return;
    const nowMs = this.#environment.clock.nowMs();
    this.#judgeSilence(nowMs);
    const isFull = this.#pending.length >= bounds.maxConnectionAttempts;
    const next = this.#endpoints.next(nowMs, (url) => this.#isBusy(url, nowMs, isFull));
    if (next === null) return this.#schedule(bounds.attemptDelayMs);
    if (next.waitMs > 0) return this.#schedule(next.waitMs);
    if (isFull) this.#makeRoom(nowMs);
    this.#endpoints.tried(next.url);
    this.#pauseMs = backoffMs(this.#attempts++, this.#environment.random);
    const attempt = { connection: this.#options.connect(next.url), startedMs: nowMs, isDoubtful: next.isDoubtful };
    this.#pending = [...this.#pending, attempt];
    // An address that has probably never been reachable is tried alongside, and nothing waits for it.
    this.#schedule(next.isDoubtful ? this.#pauseMs : Math.max(bounds.attemptDelayMs, this.#pauseMs));
  }

  /**
   * An address that has worked and is silent now gets a second attempt alongside, because a load balancer may then
   * choose another member. Others do not: if many clients connect to a slow cluster for the first time, it would only
   * make the cluster slower.
   */
  #isBusy(url: string, nowMs: number, isFull: boolean): boolean {
    const [first, ...more] = this.#pending.filter(({ connection }) => connection.url === url);
    if (first === undefined) return false;
    const isSilent = nowMs - first.startedMs >= bounds.silentAttemptMs;
    return isFull || more.length > 0 || !isSilent || !this.#endpoints.hasWorked(url);
  }

  #makeRoom(nowMs: number): void {
    const given = this.#pending.find(({ isDoubtful }) => isDoubtful) ?? this.#pending[0];
    if (given === undefined) return;
    this.#pending = this.#pending.filter((attempt) => attempt !== given);
    this.#giveUp(given, nowMs);
  }

  /** Silent addresses count as failed, although they may still answer. */
  #judgeSilence(nowMs: number): void {
    for (const attempt of this.#pending) {
      const silentMs = nowMs - attempt.startedMs;
      if (silentMs >= bounds.maxWelcomeMs) this.#giveUp(attempt, nowMs);
      else if (silentMs >= bounds.attemptDelayMs - bounds.timerToleranceMs) this.#noteSilence(attempt, nowMs);
    }
    this.#pending = this.#pending.filter(({ startedMs }) => nowMs - startedMs < bounds.maxWelcomeMs);
  }

  #giveUp(attempt: Attempt, nowMs: number): void {
    attempt.connection.close();
    this.#noteSilence(attempt, nowMs);
  }

  #noteSilence({ connection, startedMs }: Attempt, nowMs: number): void {
    this.#endpoints.failed(connection.url, nowMs, leftBecause(`no answer within ${Math.round(nowMs - startedMs)} ms`));
  }

  #cancelTimer(): void {
    this.#timer?.();
    this.#timer = null;
  }
}
