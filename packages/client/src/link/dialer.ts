import { bounds } from '../bounds.ts';
import { startTimeout } from '../call/call.ts';
import type { Cancel, Environment } from '../platform/environment.ts';
import { type Connection, type ConnectionEnd, endByClient } from './connection.ts';
import { backoffMs, type Endpoints } from './endpoints.ts';

interface Attempt {
  readonly connection: Connection;
  readonly startedMs: number;
  readonly isDoubtful: boolean;
}

export interface DialerOptions {
  /** Opens a connection. The caller must forward its events to `opened`, `welcomed` and `failed`. */
  readonly connect: (url: string) => Connection;
  /** How long a member may take to welcome the client. Each late welcome doubles it. */
  readonly welcomeTimeoutMs: () => number;
}

/**
 * Finds a reachable member. If an address is silent for `attemptDelayMs`, the next one is tried in parallel (RFC 8305,
 * "Happy Eyeballs"). The first connection that opens wins. The others are closed before they send anything, because a
 * hello would move the client's sessions to a second member.
 */
export class Dialer {
  readonly #environment: Environment;
  readonly #endpoints: Endpoints;
  readonly #options: DialerOptions;
  #isActive = false;
  /** Whether the first attempt waits so that other clients can go first. */
  #isDeferred = false;
  /** Attempts whose connection has not opened yet, the oldest first. At most `maxConnectionAttempts`. */
  #pending: readonly Attempt[] = [];
  /** For each address, one attempt that has been silent for too long, and may still open. */
  #patient: readonly Attempt[] = [];
  /** The connection that is waiting for its welcome. No new attempts start during that time. */
  #handshaking: Connection | null = null;
  /** Starts the next attempt, or times out the welcome. */
  #timer: Cancel | null = null;
  #dueMs = 0;
  /** Attempts since the last stable connection. */
  #attempts = 0;
  /** Backoff before the next attempt. The first attempt has none, because usually only one member has failed. */
  #backoffMs = 0;
  /** Welcome timeouts since the last stable connection. */
  #lateWelcomes = 0;

  constructor(environment: Environment, endpoints: Endpoints, options: DialerOptions) {
    this.#environment = environment;
    this.#endpoints = endpoints;
    this.#options = options;
  }

  /** Waits for `deferMs` before the first attempt, unless `hurry` is called. */
  start(deferMs = 0): void {
    // Keep the previous backoff only if connections keep dropping.
    if (!this.#endpoints.isFlapping) {
      this.#attempts = 0;
      this.#backoffMs = 0;
      this.#lateWelcomes = 0;
    }
    this.#isActive = true;
    this.#isDeferred = deferMs > 0;
    this.#schedule(Math.max(this.#backoffMs, deferMs));
  }

  get isDeferred(): boolean {
    return this.#isDeferred && this.#isActive;
  }

  hurry(): void {
    if (this.isDeferred) this.#schedule(this.#backoffMs);
  }

  stop(): void {
    this.#isActive = false;
    this.#cancelTimer();
    this.#closePatient();
    for (const { connection } of this.#pending) connection.close();
    this.#handshaking?.close();
    this.#pending = [];
    this.#handshaking = null;
  }

  /** Must be called before the hello is sent. Closes the connection if another one is waiting for its welcome. */
  opened(connection: Connection): void {
    this.#forget(connection);
    if (this.#handshaking !== null) return connection.close();
    // An untested address may lead to another cluster, so it must not cancel attempts at addresses that have worked.
    const isProven = this.#endpoints.hasWorked(connection.url);
    const rivals = this.#pending.filter((other) => isProven || !this.#endpoints.hasWorked(other.connection.url));
    // A member that keeps turning the client away would otherwise keep it from reaching a slower one.
    if (!this.#endpoints.hasSentError(connection.url)) this.#cancelAttempts(rivals);
    this.#handshaking = connection;
    this.#awaitWelcome(connection);
  }

  welcomed({ url }: Connection): void {
    this.#cancelAttempts(this.#pending);
    this.#closePatient();
    this.#isActive = false;
    this.#cancelTimer();
    this.#handshaking = null;
    this.#endpoints.worked(url);
  }

  /** The connection has ended without a welcome. */
  failed(connection: Connection, end: ConnectionEnd): void {
    this.#forget(connection);
    if (this.#handshaking === connection) {
      this.#handshaking = null;
      this.#cancelTimer();
    }
    this.#endpoints.failed(connection.url, this.#environment.clock.nowMs(), end);
    if (this.#handshaking === null) this.#schedule(this.#backoffMs);
  }

  #forget(connection: Connection): void {
    this.#pending = this.#pending.filter((attempt) => attempt.connection !== connection);
    this.#patient = this.#patient.filter((attempt) => attempt.connection !== connection);
  }

  /** Closes the patient attempts that started before `untilMs`. */
  #closePatient(untilMs = Number.POSITIVE_INFINITY): void {
    for (const { connection, startedMs } of this.#patient) if (startedMs < untilMs) connection.close();
    this.#patient = this.#patient.filter(({ startedMs }) => startedMs >= untilMs);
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

  /** Starts the welcome timer. It doubles after each timeout, because the member may just be busy with new clients. */
  #awaitWelcome(connection: Connection): void {
    const scaledMs = this.#options.welcomeTimeoutMs() * 2 ** Math.min(this.#lateWelcomes, 16);
    const welcomeTimeoutMs = Math.min(scaledMs, bounds.maxWelcomeMs);
    this.#cancelTimer();
    this.#timer = startTimeout(this.#environment, welcomeTimeoutMs, () => {
      this.#lateWelcomes++;
      connection.end(endByClient(`no welcome within ${Math.round(welcomeTimeoutMs)} ms`));
    });
  }

  /** Schedules the next attempt, unless one is already due earlier. */
  #schedule(delayMs: number): void {
    const { clock, timers } = this.#environment;
    const dueMs = clock.nowMs() + delayMs;
    if (this.#timer !== null && this.#dueMs <= dueMs) return;
    this.#cancelTimer();
    this.#dueMs = dueMs;
    const tryNext = (): void => {
      this.#timer = null;
      this.#isDeferred = false;
      this.#tryNext();
    };
    // The next attempt counts the pending ones as silent, so the delay is their timeout.
    const isTimeout = this.#pending.length > 0;
    this.#timer = isTimeout ? startTimeout(this.#environment, delayMs, tryNext, 0) : timers.after(delayMs, tryNext);
  }

  #tryNext(): void {
    if (!this.#isActive || this.#handshaking !== null) return;
    const nowMs = this.#environment.clock.nowMs();
    this.#checkSilentAttempts(nowMs);
    const isFull = this.#pending.length >= bounds.maxConnectionAttempts;
    const next = this.#endpoints.next(nowMs, (url) => this.#isBusy(url, nowMs, isFull));
    if (next === null) return this.#schedule(bounds.attemptDelayMs);
    if (next.waitMs > 0) return this.#schedule(next.waitMs);
    if (isFull) this.#makeRoom(nowMs);
    this.#endpoints.tried(next.url);
    this.#backoffMs = backoffMs(this.#attempts++, this.#environment.random);
    const attempt = { connection: this.#options.connect(next.url), startedMs: nowMs, isDoubtful: next.isDoubtful };
    this.#pending = [...this.#pending, attempt];
    // A doubtful address gets no head start.
    this.#schedule(next.isDoubtful ? this.#backoffMs : Math.max(bounds.attemptDelayMs, this.#backoffMs));
  }

  /**
   * A silent address that has worked before gets a second, parallel attempt, because a load balancer may pick another
   * member. Other addresses do not, since extra attempts from many new clients would slow a busy cluster further.
   */
  #isBusy(url: string, nowMs: number, isFull: boolean): boolean {
    const [first, ...others] = this.#pending.filter(({ connection }) => connection.url === url);
    if (first === undefined) return false;
    const isSilent = nowMs - first.startedMs >= bounds.silentAttemptMs;
    return isFull || others.length > 0 || !isSilent || !this.#endpoints.hasWorked(url);
  }

  #makeRoom(nowMs: number): void {
    const evicted = this.#pending.find(({ isDoubtful }) => isDoubtful) ?? this.#pending[0];
    if (evicted === undefined) return;
    this.#pending = this.#pending.filter((attempt) => attempt !== evicted);
    this.#setAside(evicted, nowMs);
  }

  /** Marks silent addresses as failed, but keeps their attempts open until `maxWelcomeMs`. */
  #checkSilentAttempts(nowMs: number): void {
    const isExpired = ({ startedMs }: Attempt): boolean => nowMs - startedMs >= bounds.maxWelcomeMs;
    this.#closePatient(nowMs - bounds.patientAttemptMs);
    for (const attempt of this.#pending) {
      const silentMs = nowMs - attempt.startedMs;
      if (isExpired(attempt)) this.#setAside(attempt, nowMs);
      else if (silentMs >= bounds.attemptDelayMs - bounds.timerToleranceMs) this.#markSilent(attempt, nowMs);
    }
    this.#pending = this.#pending.filter((attempt) => !isExpired(attempt));
  }

  /** A new attempt finds a healed network sooner, but would never outlast a slow lookup. */
  #setAside(attempt: Attempt, nowMs: number): void {
    const hasOne = this.#patient.some(({ connection }) => connection.url === attempt.connection.url);
    if (hasOne || this.#patient.length >= bounds.maxConnectionAttempts) return this.#giveUp(attempt, nowMs);
    this.#patient = [...this.#patient, attempt];
    this.#markSilent(attempt, nowMs);
  }

  #giveUp(attempt: Attempt, nowMs: number): void {
    attempt.connection.close();
    this.#markSilent(attempt, nowMs);
  }

  #markSilent({ connection, startedMs }: Attempt, nowMs: number): void {
    this.#endpoints.failed(
      connection.url,
      nowMs,
      endByClient(`no response within ${Math.round(nowMs - startedMs)} ms`),
    );
  }

  #cancelTimer(): void {
    this.#timer?.();
    this.#timer = null;
  }
}
