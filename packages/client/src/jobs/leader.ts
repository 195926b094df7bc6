import { callback, check, checkArgumentCount, checkOptions, type Rules, textOrBytes } from '../call/argument.ts';
import { onAbort, sleep, type WriteOptions } from '../call/call.ts';
import { reportTo } from '../call/callback.ts';
import { ConclaveError, type ConclaveErrorCode, clientClosedError, withUnknownOutcome } from '../call/error.ts';
import type { Client } from '../client.ts';
import type { ClientCore } from '../client-core.ts';
import { getCore } from '../client-handle.ts';
import type { Election, Leadership } from '../election/election.ts';
import type { Key } from '../keys/key-space.ts';
import type { ProofOptions } from '../lock/handle.ts';
import { type HoldOptions, holdRules } from '../lock/lock.ts';
import { isAbortError } from '../lock/work.ts';
import type { Cancel } from '../platform/environment.ts';
import { registerLoop } from './duplicate-loops.ts';
import { type HoldContext, HoldScope } from './hold-context.ts';
import { retryMs } from './turn.ts';

/** The argument of the function that `runAsLeader` calls for each term. */
export interface LeaderContext extends HoldContext {
  /** Returns the fence as a signed JWT. See `Held.proof`. */
  readonly proof: (audience: string, options?: ProofOptions) => Promise<string>;
  /** Publishes a new value for the rest of this term. See `Leadership.proclaim`. */
  readonly proclaim: (value: string | Uint8Array, options?: WriteOptions) => Promise<void>;
}

/** Options for `runAsLeader`. */
export interface LeaderOptions extends Pick<HoldOptions, 'lockDelayMs' | 'maxHoldMs' | 'priority'> {
  /** Shuts down: aborts the function, waits for it to end, and then resigns. */
  readonly signal?: AbortSignal;
  /** The value that observers see while this process leads, such as its address. Default: empty. */
  readonly value?: string | Uint8Array;
  /**
   * Milliseconds until another process takes over from a crashed leader, 1,000 to 300,000.
   * Default: 15,000, or 60,000 in a large fleet.
   */
  readonly ttlMs?: number;
  /** Receives the function's exceptions, lost leadership and failed campaigns. Default: the client's `onError`. */
  readonly onError?: (error: unknown) => void;
}

const leaderRules: Rules<LeaderOptions> = {
  signal: holdRules.signal,
  ttlMs: holdRules.ttlMs,
  priority: holdRules.priority,
  lockDelayMs: holdRules.lockDelayMs,
  maxHoldMs: holdRules.maxHoldMs,
  value: textOrBytes,
  onError: callback,
};

type Lead = (context: LeaderContext) => Promise<unknown>;

/** The longest pause between campaigns. A campaign and term that together last this long reset the backoff. */
const maxBackoffMs = 30_000;
/** A function that is still running this long after its signal aborted is reported. */
const overdueMs = 10_000;
/** A function that returns sooner has probably only started its work. */
const minTermMs = 1_000;
/** Campaigning again would fail in the same way until a person steps in. */
const permanentCodes = new Set<ConclaveErrorCode>(['INVALID_ARGUMENT', 'TOO_LARGE', 'PERMISSION_DENIED']);

/**
 * Campaigns in the election `name`, and calls `run` each time this process becomes the leader. `run` should work until
 * its `signal` aborts. When it returns or throws, the process resigns and campaigns again after a backoff.
 *
 * Resolves after `options.signal` aborts or the client closes, once `run` has ended. Two calls of `run` never overlap.
 * See docs/guides/elections.md.
 * @throws `PERMISSION_DENIED` if the principal may not campaign in this election.
 */
export async function runAsLeader(
  client: Client,
  name: Key,
  run: (context: LeaderContext) => Promise<unknown>,
  options: LeaderOptions = {},
): Promise<void> {
  checkArgumentCount('runAsLeader', arguments, 4);
  const core = getCore(client);
  check('run', run, callback);
  checkOptions(options, leaderRules);
  if (core.isClosed) throw clientClosedError();
  const election = client.election(name);
  const label = `election ${election.name}`;
  const unregister = registerLoop(core, label, label, options.signal);
  await new LeaderLoop(core, election, run, { ...options }).run().finally(unregister);
}

class LeaderLoop {
  readonly #core: ClientCore;
  readonly #election: Election;
  readonly #lead: Lead;
  readonly #options: LeaderOptions;
  /** Whether the current campaign or term has had an error. */
  #hasFailed = false;
  #hasLed = false;
  #hasWarned = false;

  constructor(core: ClientCore, election: Election, lead: Lead, options: LeaderOptions) {
    this.#core = core;
    this.#election = election;
    this.#lead = lead;
    this.#options = options;
  }

  get #isStopping(): boolean {
    return this.#core.isClosed || this.#options.signal?.aborted === true;
  }

  async run(): Promise<void> {
    const { clock } = this.#core.environment;
    let backoffMs = 0;
    while (!this.#isStopping) {
      const startedMs = clock.nowMs();
      this.#hasFailed = false;
      const leadership = await this.#campaign();
      if (leadership !== null) await this.#serveTerm(leadership);
      const isFlapping = this.#hasFailed && clock.nowMs() - startedMs < maxBackoffMs;
      backoffMs = isFlapping ? Math.min(maxBackoffMs, Math.max(retryMs, 2 * backoffMs)) : retryMs;
      if (!this.#isStopping) await this.#pause(backoffMs);
    }
  }

  /** Returns `null` if the campaign was canceled, or failed for a reason that may pass. */
  async #campaign(): Promise<Leadership | null> {
    const { onError: _onError, value = '', ...options } = this.#options;
    try {
      return await this.#election.campaign(value, options);
    } catch (error) {
      if (ConclaveError.is(error) && permanentCodes.has(error.code))
        throw this.#hasLed ? withUnknownOutcome(error) : error;
      if (!this.#isStopping) this.#report(error);
      return null;
    }
  }

  async #serveTerm(leadership: Leadership): Promise<void> {
    let scope: HoldScope | undefined;
    try {
      // The process may have been paused or told to stop since the grant.
      scope = new HoldScope(this.#core.environment, leadership, this.#options.signal);
      if (!this.#isStopping) await this.#callLead(leadership, scope.context);
      leadership.assertHeld();
    } catch (lost) {
      this.#report(lost);
    }
    // Resigning aborts the signal, which stops whatever the function left running.
    await leadership[Symbol.asyncDispose]();
    scope?.detach();
  }

  /** Waits for the function however long it takes, because nothing can stop it. Never rejects. */
  async #callLead(leadership: Leadership, context: HoldContext): Promise<void> {
    this.#hasLed = true;
    const { signal } = context;
    let cancelTimer: Cancel | undefined;
    const stopListening = onAbort(signal, () => {
      cancelTimer = this.#core.environment.timers.after(overdueMs, () => {
        const message = `the leader's function is still running ${overdueMs} ms after its signal aborted`;
        this.#report(new ConclaveError('DEADLINE_EXCEEDED', message, { outcome: 'unknown', cause: signal.reason }));
      });
    });
    const startedMs = this.#core.environment.clock.nowMs();
    try {
      await this.#lead({
        ...context,
        // The limit of a term belongs to the leadership, which ends without waiting for the function.
        extend: (...given) => void leadership.extend(...given),
        proof: (...given) => leadership.proof(...given),
        proclaim: (...given) => leadership.proclaim(...given),
      });
      if (!signal.aborted && this.#core.environment.clock.nowMs() - startedMs < minTermMs) this.#warnOfEarlyReturn();
    } catch (error) {
      if (!isAbortError(error, signal)) this.#report(error);
    }
    stopListening();
    cancelTimer?.();
  }

  #warnOfEarlyReturn(): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    this.#core.environment.warn?.(
      `election ${this.#election.name}: the function returned at once, which ends the leadership, so it will be ` +
        'called again and again. Make it wait until its signal aborts, and then stop what it has started',
    );
  }

  /** Sleeps for half of `backoffMs` or more, so that processes that failed together do not retry together. */
  async #pause(backoffMs: number): Promise<void> {
    const { environment, events } = this.#core;
    const closed = new AbortController();
    const stopListening = events.on('state', (state) => {
      if (state === 'closed') closed.abort();
    });
    await sleep(environment, backoffMs * (1 - environment.random.fraction() / 2), closed.signal, this.#options.signal);
    stopListening();
  }

  #report(error: unknown): void {
    // Closing the client ends the term and fails the function's calls. The application asked for that.
    if (this.#core.isClosed && ConclaveError.is(error)) return;
    this.#hasFailed = true;
    const { report } = this.#core.environment;
    const { onError } = this.#options;
    reportTo(onError && (() => onError(error)), report)(error, `election ${this.#election.name}`);
  }
}
