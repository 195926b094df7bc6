import type { Client, Session } from '@conclave/client';
import {
  createClient,
  type Environment,
  type ExitListener,
  type Socket,
  type SocketEvents,
} from '@conclave/client/internal';
import { ConclaveError } from '@conclave/formats';
import { type Random, VirtualProcess, type VirtualScheduler } from '@conclave/member/in-memory';
import type { Clock } from '../clock.ts';
import { repeat } from '../repeat.ts';
import { Violation } from '../violation.ts';
import { type Accept, SimulatedSocket, type SocketWorld } from './client-socket.ts';
import type { Delays } from './delays.ts';
import { isExpected } from './expected-codes.ts';
import type { MemberHost } from './host.ts';
import { checkDifferences } from './invariants/differences.ts';
import type { Microtasks } from './microtasks.ts';
import type { Claim, MemberObserver } from './observer.ts';
import type { TargetedPauses } from './settings.ts';

export interface ClientAccess {
  /** Whether the client can lose permissions, lose its token or be blocked. */
  readonly isRestricted: boolean;
  /** Returns the principal's newest token, or `null` before the first one is committed. */
  readonly token: () => string | null;
}

export interface ClientWorld {
  /** `null` in a run without access rules. */
  readonly access: ClientAccess | null;
  readonly scheduler: VirtualScheduler;
  readonly microtasks: Microtasks;
  readonly sockets: SocketWorld;
  readonly hosts: readonly MemberHost[];
  /** Mean time between faults on the client's connection. */
  readonly breakEveryMs: number;
  readonly targetedPauses: TargetedPauses;
  readonly usesDefaultTtl: boolean;
  readonly delays: Delays;
  readonly observers: readonly MemberObserver[];
  readonly fail: (error: unknown) => void;
}

/** An error that an application throws on purpose, and that the SDK may therefore report. */
export class ApplicationError extends Error {}

const wallBaseMs = 1_700_000_000_000;
/** Ignores the rounding errors of clocks. */
const toleranceMs = 0.001;
const maxStallMs = 4_000;
/** Mean delay between a trigger and its pause. */
const meanPauseDelayMs = 2;
/** Delay before a connection to a stopped member fails. */
const refusalDelayMs = 2;
/** Delay before an application tries again after it had no valid token. */
const tokenRetryMs = 20;
/** The origins under which the SDK reports that a job, or a function that it has abandoned, has failed. */
const workOrigins = /^once |maxHoldMs$/;

/** A simulated process that runs the real SDK. It can pause, lose its connections, and be killed. */
export class ClientProcess {
  readonly name: string;
  readonly ttlMs: number;
  /** Empty if the client leaves its TTL to the cluster. */
  readonly ttlOption: { readonly ttlMs?: number };
  readonly identity: 'session' | 'idempotency-key';
  readonly process: VirtualProcess;
  readonly #world: ClientWorld;
  readonly #random: Random;
  readonly #sockets = new Set<SimulatedSocket>();
  readonly #exitListeners = new Set<ExitListener>();
  readonly #connected: Promise<Client>;
  #session: Promise<Session> | null = null;
  #isReliable = false;
  #isExiting = false;
  /** Local time until which a timer of the SDK is late. */
  #lateUntilMs = 0;
  /** The sessions and holds this client believes it has, with their local expiry times. */
  readonly #claims = new Map<Claim, number>();
  /** The highest revision this client has seen. */
  seenRevision = 0;
  /** Number of calls in flight. */
  pending = 0;
  /** Number of lock, semaphore and election intents that are waiting or holding. */
  intents = 0;
  isClosed = false;
  readonly counts = { connections: 0, sessions: 0, sessionsLost: 0, differences: 0 };

  constructor(name: string, ttlMs: number, clock: Clock, random: Random, world: ClientWorld) {
    this.name = name;
    this.ttlMs = ttlMs;
    this.ttlOption = world.usesDefaultTtl ? {} : { ttlMs };
    this.#random = random;
    this.#world = world;
    // An SDK error that the application did not expect is a violation, not a crash of the simulator.
    const onError = (error: unknown): void =>
      error instanceof ConclaveError ? this.#fail(String(error)) : world.fail(error);
    this.process = new VirtualProcess(world.scheduler, () => world.microtasks.touch(), clock, onError);
    this.identity = random.pick(['session', 'session', 'idempotency-key'] as const);
    this.#connected = this.#connect();
    const isOver = (): boolean => this.#isReliable || !this.process.isAlive;
    repeat({ scheduler: world.scheduler, random, isOver }, world.breakEveryMs, () => this.#breakConnections());
  }

  async #connect(): Promise<Client> {
    const { identity } = this;
    const { access } = this.#world;
    while (access?.token() === null) await this.process.sleep(tokenRetryMs);
    const endpoints = this.#world.hosts
      .filter(({ isPresent }, i) => isPresent || i === 0)
      .map(({ clientUrl }) => clientUrl);
    for (;;) {
      try {
        const client = await createClient(this.#environment(), {
          endpoints,
          author: this.name,
          identity,
          timeoutMs: 10_000,
          ...(access !== null && { credentials: () => access.token() ?? '' }),
        });
        client.on('state', (_state, cause) => {
          if (cause?.code === 'PROTOCOL') this.#fail(`its connection ended: ${cause.message}`);
        });
        return client;
      } catch (error) {
        // Retry until a member is reachable and accepts the token.
        if (this.isExpectedRefusal(error)) await this.process.sleep(tokenRetryMs);
        else if (!ConclaveError.is(error, 'DEADLINE_EXCEEDED')) throw error;
      }
    }
  }

  /** Once the first member is gone, its address leads to any other, so that clients always know a valid endpoint. */
  #resolve(url: string): MemberHost | undefined {
    const { hosts, sockets } = this.#world;
    const host = hosts.findLast(({ clientUrl }) => clientUrl === url);
    if (url !== hosts[0]?.clientUrl || host?.isPresent === true) return host;
    const present = hosts.filter(({ isPresent }) => isPresent);
    // All disks can fail at once.
    return sockets.random.pick(present.length > 0 ? present : hosts);
  }

  #environment(): Environment {
    const { clock } = this.process;
    const timers = { after: this.process.after.bind(this.process), soon: this.process.soon.bind(this.process) };
    return {
      clock: { nowMs: () => clock.now(), wallMs: () => this.wallMs },
      timers: this.#world.delays.wrap('client', timers, (delayMs) => {
        this.#lateUntilMs = Math.max(this.#lateUntilMs, clock.now() + delayMs + 1);
      }),
      random: this.#random.source(),
      openSocket: checkDifferences((url, events) => this.openSocket(url, events), this.name, this.counts),
      onExit: (listener) => {
        this.#exitListeners.add(listener);
        return () => this.#exitListeners.delete(listener);
      },
      report: (error, where) => {
        if (error instanceof ApplicationError) return;
        if (workOrigins.test(where) && ConclaveError.is(error) && isExpected(error)) return;
        // Long outages are part of the simulation.
        if (!/^(?:reconnecting|waiting for a grant)/.test(where)) this.#fail(`${where}: ${String(error)}`);
      },
    };
  }

  openSocket(url: string, events: SocketEvents, accept?: Accept): Socket {
    this.counts.connections++;
    const host = this.#resolve(url);
    for (const old of this.#sockets) if (!old.isOpen) this.#sockets.delete(old);
    if (host?.isUp !== true) {
      const cancel = this.process.after(refusalDelayMs, () => events.closed('refused'));
      return { send: () => {}, close: cancel };
    }
    let isWelcome = accept === undefined;
    const received = (frame: Uint8Array): void => {
      events.received(frame);
      // Only a response can extend a claim.
      this.#world.microtasks.settle();
      for (const claim of this.#claims.keys()) this.#review(claim);
      if (isWelcome) this.#maybePauseAfterWelcome();
      isWelcome = false;
    };
    const socket = new SimulatedSocket(host, this.process, this.#world.sockets, { ...events, received }, accept);
    this.#sockets.add(socket);
    return {
      send: (frame) => {
        socket.send(frame);
        this.#maybePauseAfterSend();
      },
      close: () => socket.close(),
    };
  }

  #fail(message: string): void {
    this.#world.fail(new Violation('no unexpected errors', `${this.name}: ${message}`));
  }

  get wallMs(): number {
    return wallBaseMs + this.process.clock.now();
  }

  get isRestricted(): boolean {
    return this.#world.access?.isRestricted === true;
  }

  isExpectedRefusal(error: unknown): boolean {
    return (
      this.isRestricted && (ConclaveError.is(error, 'PERMISSION_DENIED') || ConclaveError.is(error, 'UNAUTHENTICATED'))
    );
  }

  /** Resolves once the client has connected for the first time. */
  async client(): Promise<Client> {
    return this.#connected;
  }

  /** Runs `task` again and again in this process, until it fails because the client was closed. */
  loopUntilClosed(task: () => Promise<void>): void {
    this.process.spawn(async () => {
      try {
        for (;;) await task();
      } catch (error) {
        if (!ConclaveError.is(error, 'CLIENT_CLOSED')) throw error;
      }
    });
  }

  /** Returns the current session, opening a new one if the previous one was lost. */
  async session(): Promise<Session> {
    this.#session ??= this.#openSession();
    return this.#session;
  }

  async #openSession(): Promise<Session> {
    const client = await this.#connected;
    let session: Session;
    try {
      session = await client.session({ ...this.ttlOption, timeoutMs: Number.MAX_SAFE_INTEGER });
    } catch (error) {
      this.#session = null;
      throw error;
    }
    this.counts.sessions++;
    session.on('state', (state) => {
      // Only another connection can fence a session, and this client has just one.
      if (state === 'fenced') this.#fail(`session ${session.id} was fenced`);
    });
    session.signal.addEventListener('abort', () => {
      this.counts.sessionsLost++;
      this.#session = null;
    });
    this.claim({
      client: this,
      session: session.id,
      sequence: null,
      signal: session.signal,
      remainingMs: () => session.remainingMs(),
    });
    return session;
  }

  claim(claim: Claim): void {
    if (claim.signal.aborted) return;
    this.#claims.set(claim, 0);
    claim.signal.addEventListener('abort', () => this.#claims.delete(claim));
    this.#review(claim);
  }

  #review(claim: Claim): void {
    // `remainingMs` can itself abort an expired claim.
    const forMs = claim.remainingMs();
    const untilMs = this.process.clock.now() + forMs;
    if (forMs <= 0 || untilMs < this.#claims.get(claim)! + toleranceMs) return;
    this.#claims.set(claim, untilMs);
    try {
      for (const observer of this.#world.observers) observer.onTrust?.(claim, forMs);
    } catch (error) {
      // The application would mistake a violation for an error of the SDK.
      this.#world.fail(error);
    }
  }

  /**
   * Yields the claims that the application would act on now. A running client trusts a claim until its signal aborts.
   * That cannot happen while the client is paused or a timer is late, so it then trusts the local expiry time.
   */
  *claims(): Iterable<Claim> {
    if (!this.process.isAlive) return;
    const nowMs = this.process.clock.now();
    const isOnTime = !this.process.isPaused && nowMs > this.#lateUntilMs;
    for (const [claim, untilMs] of this.#claims) {
      if (claim.checksClock === true ? claim.remainingMs() > 0 : isOnTime || nowMs < untilMs) yield claim;
    }
  }

  /** Yields the session of each claim whose signal has not aborted. */
  *claimedSessions(): Iterable<number> {
    for (const { session } of this.#claims.keys()) yield session;
  }

  get isReady(): boolean {
    return this.process.isAlive && !this.process.isPaused;
  }

  pause(durationMs: number): void {
    if (this.isReady) this.process.pause(durationMs);
  }

  get hasConnection(): boolean {
    return [...this.#sockets].some(({ isOpen }) => isOpen);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await (await this.#connected).close();
  }

  /** Runs the exit listeners, and stops the event loop for good. Its connections may close before it is killed. */
  beginExit(): void {
    this.#isExiting = true;
    this.process.enter('timers', () => {
      for (const listener of this.#exitListeners) listener(1)?.();
      this.process.pause(Number.POSITIVE_INFINITY);
    });
    if (this.#random.chance(0.5)) for (const socket of this.#sockets) socket.close();
  }

  get isExiting(): boolean {
    return this.#isExiting && this.process.isAlive;
  }

  /** Kills the process. Its operating system closes the sockets. */
  kill(): void {
    this.process.kill();
    for (const socket of this.#sockets) socket.close();
  }

  /** Drops all further traffic on the open connections. With `isReset`, the SDK always notices at once. */
  loseConnections(isReset?: boolean): void {
    for (const socket of this.#sockets) if (socket.isOpen) socket.lose(isReset);
  }

  onHostCrash(host: MemberHost): void {
    for (const socket of this.#sockets) socket.onHostCrash(host);
  }

  becomeReliable(): void {
    this.#isReliable = true;
    this.process.resume();
  }

  /** Sometimes pauses for about one TTL, so that the client relies on the welcome message alone. */
  #maybePauseAfterWelcome(): void {
    const { scheduler, targetedPauses } = this.#world;
    if (this.#isReliable || !this.#random.chance(targetedPauses.afterWelcomeShare)) return;
    scheduler.after(this.#random.exponential(meanPauseDelayMs), () => this.#pauseForTtlFraction(0.4, 1.3));
  }

  /** Sometimes pauses twice: briefly, so that the response is read late, and then for about one TTL. */
  #maybePauseAfterSend(): void {
    const { scheduler, targetedPauses } = this.#world;
    if (this.#isReliable || !this.#random.chance(targetedPauses.afterSendShare)) return;
    scheduler.after(this.#random.exponential(meanPauseDelayMs), () => {
      const pauseMs = this.#pauseForTtlFraction(0.05, 0.4);
      scheduler.after(pauseMs + this.#random.exponential(meanPauseDelayMs), () => this.#pauseForTtlFraction(0.8, 1.3));
    });
  }

  /** Pauses for a random fraction of the TTL and returns the duration. */
  #pauseForTtlFraction(min: number, max: number): number {
    const pauseMs = this.#random.between(min, max) * this.ttlMs;
    if (!this.#isReliable) this.pause(pauseMs);
    return pauseMs;
  }

  #breakConnections(): void {
    for (const socket of this.#sockets) {
      if (!socket.isOpen) continue;
      if (this.#random.chance(0.7)) socket.lose();
      else socket.stall(this.#random.between(0, maxStallMs));
    }
  }
}
