import { ConclaveError, type Credentials, findNamespaceMistake } from '@conclave/formats';
import { type ClientMutation, type Consistency, isEmergencyWrite, type Query, type Txn } from '@conclave/protocol';
import { bounds } from './bounds.ts';
import { type CallOptions, type Deadline, toDeadline, type WriteOptions, waitBriefly, waitFor } from './call/call.ts';
import { Emitter } from './call/emitter.ts';
import { clientClosedError } from './call/error.ts';
import type { Key } from './entries/key-space.ts';
import type { ControlFields, ControlResult, ControlType } from './exchange/control.ts';
import { type ControlOptions, Exchange, encode, type ResultOf } from './exchange/exchange.ts';
import { HistoryCheck } from './exchange/history-check.ts';
import type { Reply } from './exchange/request.ts';
import { CredentialSource } from './link/credentials.ts';
import { Link } from './link/link.ts';
import { LivenessProbe } from './link/liveness-probe.ts';
import type { ClientState } from './link/status.ts';
import type { Cancel, Environment, Timers } from './platform/environment.ts';
import type { SessionIdentity } from './session/identity.ts';
import { Sessions } from './session/sessions.ts';
import { SleepDetector } from './session/sleep-detector.ts';
import { Watches } from './watch/watches.ts';

interface CoreOptions {
  readonly endpoints: readonly string[];
  readonly author: string | null;
  readonly credentials: Credentials | undefined;
  readonly identity: 'session' | 'idempotency-key';
  readonly metadata: Readonly<Record<string, string>>;
  readonly preferLeader: boolean | undefined;
  readonly waitForReady: boolean;
}

export type ClientEvents = {
  /** The connection state changed. Receives the new state and the error that caused it, if any. */
  readonly state: readonly [ClientState, ConclaveError | null];
  /**
   * The cluster refuses the client's credentials, or requires some. Calls fail with this error while the client keeps
   * trying to connect. Emitted once, and again only after the client has been `ready`.
   */
  readonly unauthenticated: readonly [ConclaveError];
};

/** A request triggers a probe after waiting this fraction of the silence limit. Routine keepalives finish sooner. */
const probeAfterFraction = 0.4;
const checksPerSilenceLimit = 4;

/** The components behind one client and all its namespaces. Turns the application's calls into requests. */
export class ClientCore {
  readonly environment: Environment;
  readonly events: Emitter<ClientEvents>;
  readonly link: Link;
  readonly exchange: Exchange;
  readonly sessions: Sessions;
  readonly watches: Watches;
  readonly waitForReady: boolean;
  readonly author: string | null;
  /** The addresses that the application gave. */
  readonly endpoints: readonly string[];
  /** Number of running `watchStats` iterations. */
  statsSubscribers = 0;
  /** Number of `cron`, `runAsLeader` and `runShards` loops, by their lock's kind and name. */
  readonly loops: Map<string, number> = new Map();
  /** `close()` runs these first, while the client still works. */
  readonly closeTasks: Set<() => Promise<void>> = new Set();
  readonly #usesImplicitSession: boolean;
  readonly livenessProbe: LivenessProbe;
  readonly #hasCredentials: boolean;
  readonly #usesTls: boolean;
  /** Resolves with `null` at the first welcome, or with the error once every endpoint has rejected the client. */
  readonly #firstConnection = Promise.withResolvers<ConclaveError | null>();
  #hasWarnedOfNamespace = false;
  #onRefused: (() => void) | null = null;
  #cancelOutageReport: Cancel | null = null;
  readonly #ignoreExit: Cancel | undefined;
  readonly #credentials: CredentialSource;
  #wasRejected = false;
  #wasUnauthenticated = false;
  #closed: Promise<void> | null = null;

  constructor(base: Environment, options: CoreOptions) {
    const { author, credentials, endpoints, identity, metadata, preferLeader, waitForReady } = options;
    this.#hasCredentials = credentials !== undefined;
    this.#usesTls = endpoints.some((url) => /^wss:/i.test(url));
    const linkError = (): ConclaveError | null => this.link.lastError;
    const environment = { ...base, timers: this.#withDeadlineChecks(base.timers), linkError };
    this.environment = environment;
    this.waitForReady = waitForReady;
    this.author = author;
    this.endpoints = endpoints;
    this.#usesImplicitSession = identity === 'session';
    this.events = new Emitter(environment.report, ['state', 'unauthenticated']);
    const source = new CredentialSource(environment, credentials, async (token) => {
      const request = { label: 'authenticate', deadline: toDeadline(environment, {}), urgent: true };
      return (await this.exchange.control('authenticate', { credentials: token }, request)).result.access;
    });
    this.#credentials = source;
    this.link = new Link(environment, {
      endpoints,
      author,
      preferLeader,
      credentials: source,
      unauthenticated: (error) => {
        const isRepeat = this.#wasUnauthenticated;
        this.#wasUnauthenticated = true;
        this.#firstConnection.resolve(error);
        this.exchange.failPending(error);
        this.sessions.pollWaiters();
        // With a credentials function, watches resume as soon as it returns a valid token.
        if (!source.isRenewable) this.watches.failAll(error);
        else if (!isRepeat && this.watches.count > 0) environment.warn?.(`watches are paused: ${error.message}`);
        if (!isRepeat) this.events.emit('unauthenticated', error);
      },
      patienceMs: () => Math.max(this.#capByTtl(bounds.responseSilenceMs), this.#spareMs),
      liveSession: () => this.sessions.liveId,
      answered: (connection, welcome) => history.answered(connection, welcome),
      isOverdue: () => this.sessions.keepalives.isOverdue,
      beforeFrame: () => this.checkDeadlines(),
      stateChanged: (state, error) => {
        if (state === 'ready') this.#firstConnection.resolve(null);
        this.#wasRejected = this.#wasUnauthenticated = false;
        this.#cancelOutageReport?.();
        if (state === 'reconnecting') this.#reportOutageAfter(bounds.outageReportMs, error);
        this.events.emit('state', state, error);
      },
      refused: () => this.#onRefused?.(),
      lacksQuorum: () => this.livenessProbe.lacksQuorum,
      rejected: (error) => {
        this.#firstConnection.resolve(error);
        // Waiting will not help, for example if the addresses now belong to another cluster.
        if (this.link.state !== 'connecting' && !this.#wasRejected) environment.report(error, 'reconnecting');
        this.#wasRejected = true;
      },
    });
    this.livenessProbe = new LivenessProbe(environment, this.link, {
      isWaiting: () => this.exchange.hasDelayedRequests(0) || this.sessions.needsProbe,
      isOnlyRenewing: () => this.exchange.isIdle && !this.sessions.needsProbe && !this.#awaitsEvents,
      checkEveryMs: () => this.#capByTtl(bounds.responseSilenceMs) / checksPerSilenceLimit,
      silenceMs: () => this.#silenceLimitMs(),
    });
    this.exchange = new Exchange(environment, this.link, () => this.livenessProbe.wake());
    this.sessions = new Sessions(environment, this.link, this.exchange, SleepDetector.of(base), metadata, () =>
      this.livenessProbe.reschedule(),
    );
    this.watches = new Watches(environment, this.link, this.exchange);
    const history: HistoryCheck = new HistoryCheck(this.exchange);
    for (const listener of [this.livenessProbe, this.sessions, this.exchange, history, this.watches])
      this.link.addListener(listener);
    this.#ignoreExit = base.onExit?.((code) => this.sessions.exit(code));
  }

  get isClosed(): boolean {
    return this.#closed !== null;
  }

  /**
   * Ends every session and hold whose local deadline has passed. After a process pause, a call, a frame or another
   * timer can run before the expiry timer, so each of them calls this first.
   */
  checkDeadlines(): void {
    this.sessions.keepalives.checkDeadlines();
  }

  /**
   * Resolves at the first welcome. Fails early if every endpoint rejects the client permanently or, unless the caller
   * chose a timeout, refuses the connection.
   */
  async connect(options: CallOptions): Promise<void> {
    this.#credentials.timeoutMs = Math.max(options.timeoutMs ?? 0, bounds.credentialsTimeoutMs);
    if (options.signal?.aborted !== true) this.link.start(options.timeoutMs);
    const { promise } = this.#firstConnection;
    const outcome = options.timeoutMs === undefined ? Promise.race([promise, this.#failWhenRefused()]) : promise;
    const cause = await waitFor(this.environment, outcome, {
      label: 'connect',
      deadline: toDeadline(this.environment, options, bounds.connectTimeoutMs),
    });
    if (cause !== null) throw rejectedError(cause, this.#hasCredentials);
  }

  /** Warns only once, because an application may create a namespace for each request. */
  checkNamespace(prefix: Key): void {
    const mistake = typeof prefix === 'string' ? findNamespaceMistake(prefix) : null;
    if (mistake === null || this.#hasWarnedOfNamespace) return;
    this.#hasWarnedOfNamespace = true;
    this.environment.warn?.(mistake);
  }

  /** Starts connecting. No caller is waiting, so a permanent rejection becomes a warning. */
  async connectInBackground(): Promise<void> {
    this.link.start();
    this.#reportOutageAfter(bounds.outageReportMs, null);
    const cause = await this.#firstConnection.promise;
    if (cause === null) return;
    // Only a failure of the credentials function has a cause that is not ours, and a stack worth showing.
    if (cause.cause !== undefined && !ConclaveError.is(cause.cause)) this.environment.report(cause, 'connecting');
    else this.environment.warn?.(rejectedError(cause, this.#hasCredentials).message);
  }

  /** Watches and mirrors wait without a time limit, so the application would not learn why they are silent. */
  #reportOutageAfter(delayMs: number, cause: ConclaveError | null): void {
    this.#cancelOutageReport = this.environment.timers.after(delayMs, () => {
      this.#reportOutageAfter(2 * delayMs, cause);
      const error = this.link.lastError ?? cause;
      // The liveness probe reports a member without a quorum.
      if (error !== null && !this.link.isAnswering) this.environment.report(error, 'reconnecting');
    });
  }

  async #failWhenRefused(): Promise<never> {
    const { clock } = this.environment;
    const giveUpMs = clock.nowMs() + bounds.refusedGraceMs;
    await new Promise<void>((resolve) => {
      this.#onRefused = () => {
        if (clock.nowMs() >= giveUpMs) resolve();
      };
    });
    const cause = this.link.lastError;
    // Without the CLI installed, `npx conclave` would download whichever package has that unscoped name.
    const advice = this.#usesTls
      ? 'Check that the members are running, and that the endpoints and certificates are right'
      : 'Check the endpoints, or start a local cluster with `conclave dev` from @conclave/cli';
    throw new ConclaveError('UNAVAILABLE', `connect: no member is reachable (${cause?.message}). ${advice}`, { cause });
  }

  query<Q extends Query | Txn>(
    label: string,
    operation: Q,
    options: CallOptions & { readonly consistency?: Consistency | undefined },
  ): Promise<Reply<ResultOf<Q['type']>>> {
    this.checkDeadlines();
    const deadline = toDeadline(this.environment, options);
    return this.exchange.query(operation, { label, deadline, consistency: options.consistency });
  }

  /** Applies a mutation under `session`, or else under the identity chosen in `connect`. */
  async mutate<M extends ClientMutation>(
    label: string,
    operation: M,
    options: WriteOptions,
    session?: SessionIdentity,
  ): Promise<ResultOf<M['type']>> {
    // Encode first, because the operation may borrow a buffer and the check may run the application's listeners.
    const mutation = encode(operation);
    this.checkDeadlines();
    if (this.isClosed) throw clientClosedError();
    const { emergency, reason } = options;
    const request = { label, deadline: toDeadline(this.environment, options), reason, emergency };
    if (session !== undefined) return (await session.mutate(mutation, request)).result;
    // A rollback must work when no session can be opened.
    if (!this.#usesImplicitSession || isEmergencyWrite(emergency, operation))
      return (await this.exchange.mutate(mutation, request)).result;
    for (;;) {
      const implicit = this.sessions.getImplicit();
      try {
        return (await implicit.mutate(mutation, request)).result;
      } catch (error) {
        // Retrying under a new session is safe only if the old one certainly did not apply the mutation.
        const isSafe = ConclaveError.is(error, 'SESSION_EXPIRED') && error.outcome === 'not-applied';
        if (!isSafe || !implicit.liveness.hasEnded || this.isClosed) throw error;
      }
    }
  }

  async control<T extends ControlType>(
    label: string,
    type: T,
    fields: ControlFields<T>,
    options: CallOptions,
    sending: Pick<ControlOptions, 'queue' | 'retry'> = {},
  ): Promise<ControlResult<T>> {
    const deadline = toDeadline(this.environment, options);
    return (await this.exchange.control(type, fields, { label, deadline, ...sending })).result;
  }

  /** The tasks and the sessions share one time limit. */
  async close(): Promise<void> {
    const deadline = toDeadline(this.environment, {}, bounds.closeTimeoutMs);
    const tasks = [...this.closeTasks].map(async (task) => task());
    if (tasks.length > 0) await waitBriefly(this.environment, Promise.all(tasks));
    this.#closed ??= this.#close(deadline);
    await this.#closed;
  }

  async #close(deadline: Deadline): Promise<void> {
    this.watches.close();
    if (this.link.isAnswering) {
      // Sessions that do not close in time expire after their TTL.
      await waitFor(this.environment, this.sessions.close(), { label: 'close', deadline }).catch(() => {});
    }
    this.exchange.close();
    this.sessions.abandon();
    this.#ignoreExit?.();
    this.livenessProbe.disconnected();
    this.link.close();
  }

  #withDeadlineChecks(timers: Timers): Timers {
    return {
      after: (delayMs, run) =>
        timers.after(delayMs, () => {
          this.checkDeadlines();
          run();
        }),
      soon: (run) => timers.soon(run),
    };
  }

  /** The return of the quorum is such an event, because the application waits for the state `ready`. */
  get #awaitsEvents(): boolean {
    return this.watches.count + this.statsSubscribers > 0 || this.link.state === 'reconnecting';
  }

  /** How long the client can put off probes and handshakes, because the members are busy with a failover. */
  get #spareMs(): number {
    const { spareMs } = this.sessions;
    return spareMs > 0 && this.exchange.isOnlyKeepingSessions ? spareMs : 0;
  }

  /** Returns how long the member may stay silent, or `null` if the client is not waiting for anything. */
  #silenceLimitMs(): number | null {
    // Once the member is silent, the client must notice when another one turns out to be faster.
    if (this.#spareMs > 0 && this.link.isAnswering) return null;
    const responseMs = this.#capByTtl(bounds.responseSilenceMs);
    // A keepalive that is as late as the last one needs no probe, which would double a busy cluster's load.
    const { lateMs, shortestTtlMs } = this.sessions.keepalives;
    const expectedMs = lateMs > 0 && this.exchange.isIdle ? Math.min(2 * lateMs, shortestTtlMs / 4) : 0;
    if (this.exchange.hasDelayedRequests(responseMs * probeAfterFraction + expectedMs)) return responseMs;
    if (this.sessions.needsProbe) return this.#capByTtl(bounds.eventSilenceMs);
    // Sessions need no shorter limit here, because their next keepalive is a request.
    if (!this.#awaitsEvents) return null;
    return this.sessions.isInLargeFleet ? bounds.largeFleetSilenceMs : bounds.eventSilenceMs;
  }

  /** Shortens a time limit so that the client can still reach another member before a session expires. */
  #capByTtl(limitMs: number): number {
    return Math.max(bounds.minSilenceMs, Math.min(limitMs, this.sessions.keepalives.shortestTtlMs / 4));
  }
}

function rejectedError(cause: ConclaveError, hasCredentials: boolean): ConclaveError {
  if (cause.details['cause'] === 'mixed-endpoints') return cause;
  if (cause.code === 'UNAUTHENTICATED') {
    if (hasCredentials) return cause;
    const advice =
      'Pass credentials to connect(). It ignores $CONCLAVE_TOKEN and $CONCLAVE_TOKEN_FILE if you pass endpoints';
    return new ConclaveError(cause.code, `${cause.message}. ${advice}`, { cause });
  }
  const message = `connect: every endpoint rejected this client (${cause.message})`;
  return new ConclaveError(cause.code, message, { details: cause.details, cause });
}
