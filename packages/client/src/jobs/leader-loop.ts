// Campaigns again and again, and calls a function in each term. `runAsLeader` is one such loop, and so is each shard.

import { ConclaveError, type ConclaveErrorCode, withUnknownOutcome } from '@conclave/formats';
import { onAbort, sleep, type WriteOptions } from '../call/call.ts';
import { reportTo } from '../call/callback.ts';
import type { Client } from '../client.ts';
import type { ClientCore } from '../client-core.ts';
import { getCore } from '../client-handle.ts';
import type { Election, Leadership } from '../election/election.ts';
import { formatKey, type Key } from '../entries/key-space.ts';
import type { ProofOptions } from '../lock/handle.ts';
import type { HoldOptions } from '../lock/lock.ts';
import { isAbortError } from '../lock/work.ts';
import type { Cancel } from '../platform/environment.ts';
import { type HoldContext, HoldScope } from './hold-context.ts';
import { TermRecorder } from './term-recorder.ts';
import { describeStart, retryMs } from './turn.ts';

/** The argument of the function that `runAsLeader` calls for each term. */
export interface LeaderContext extends HoldContext {
  /** The election's full name, including any namespace prefix. */
  readonly name: string;
  /** Returns the fence as a signed JWT. See `Held.proof`. */
  readonly proof: (audience: string, options?: ProofOptions) => Promise<string>;
  /** Publishes a new value for the rest of this term. See `Leadership.proclaim`. */
  readonly proclaim: (value: string | Uint8Array, options?: WriteOptions) => Promise<void>;
}

export interface LoopOptions extends Omit<HoldOptions, 'heldLocks' | 'timeoutMs'> {
  readonly value?: string | Uint8Array;
  readonly onError?: (error: unknown) => void;
}

/** Unlike the context's signal, `lost` aborts only when the leadership itself ends. */
type Lead = (context: LeaderContext, lost: AbortSignal) => Promise<unknown>;

/** The longest pause between two calls. It lets the work resume within five seconds after the cause of a failure. */
const maxBackoffMs = 4_000;
/** A campaign and term that together last this long reset the backoff. */
const stableMs = 30_000;
/** A function that is still running this long after its signal aborted is reported. */
const overdueMs = 10_000;
/** A function that returns sooner has probably only started its work. */
const minTermMs = 1_000;
const permanentCodes = new Set<ConclaveErrorCode>(['INVALID_ARGUMENT', 'TOO_LARGE', 'PERMISSION_DENIED']);

/** Returns whether another attempt would fail in the same way until a person steps in. */
export function isPermanent(error: unknown): boolean {
  return ConclaveError.is(error) && permanentCodes.has(error.code);
}

/** Passes an error of a loop to the application. */
export function reportFromLoop(core: ClientCore, { onError }: LoopOptions, error: unknown, label: string): void {
  // Closing the client ends the term and fails the function's calls. The application asked for that.
  if (core.isClosed && ConclaveError.is(error)) return;
  reportTo(onError && (() => onError(error)), core.environment.report)(error, label);
}

/** Resolves after `durationMs`, or as soon as the signal aborts or the client closes. */
export async function pauseLoop(core: ClientCore, durationMs: number, signal: AbortSignal | undefined): Promise<void> {
  if (core.isClosed) return;
  const closed = new AbortController();
  const stopListening = core.events.on('state', (state) => {
    if (state === 'closed') closed.abort();
  });
  await sleep(core.environment, durationMs, closed.signal, signal);
  stopListening();
}

export class LeaderLoop {
  readonly #client: Client;
  readonly #core: ClientCore;
  readonly #election: Election;
  readonly #recorder: TermRecorder;
  readonly #lead: Lead;
  readonly #options: LoopOptions;
  /** Whether the current campaign or term has had an error. */
  #hasFailed = false;
  #hasLed = false;
  #hasWarned = false;

  constructor(client: Client, name: Key, lead: Lead, options: LoopOptions) {
    this.#client = client;
    this.#core = getCore(client);
    this.#election = client.election(name);
    this.#recorder = new TermRecorder(client, formatKey(name));
    this.#lead = lead;
    this.#options = options;
  }

  get #isStopping(): boolean {
    const { session, signal } = this.#options;
    return this.#core.isClosed || signal?.aborted === true || session?.signal.aborted === true;
  }

  /**
   * A candidate resigns and campaigns again in one step, and waits out its pause afterward. Others that were waiting
   * thus lead first, and the election stays in use while all of its candidates fail.
   */
  async run(): Promise<void> {
    const { clock, random } = this.#core.environment;
    let [backoffMs, resumeMs] = [0, 0];
    let resigned: PromiseLike<void> | undefined;
    while (!this.#isStopping) {
      const startedMs = clock.nowMs();
      this.#hasFailed = false;
      const leadership = await this.#campaign();
      if (backoffMs > 0) await pauseLoop(this.#core, resumeMs - clock.nowMs(), this.#options.signal);
      const scope = leadership && (await this.#serveTerm(leadership));
      // Resigning aborts the signal, which stops whatever the function left running.
      resigned = leadership?.[Symbol.asyncDispose]() ?? resigned;
      scope?.detach();
      const isFlapping = this.#hasFailed && clock.nowMs() - startedMs < stableMs;
      backoffMs = isFlapping ? Math.min(maxBackoffMs, Math.max(retryMs, 2 * backoffMs)) : retryMs;
      // Processes that have failed together should not retry together.
      resumeMs = clock.nowMs() + backoffMs * (1 - random.fraction() / 2);
    }
    await resigned;
  }

  /** Returns `null` if the campaign was canceled, or failed for a reason that may pass. */
  async #campaign(): Promise<Leadership | null> {
    const { maxHoldMs: _maxHoldMs, onError: _onError, value = '', ...options } = this.#options;
    try {
      return await this.#election.campaign(value, options);
    } catch (error) {
      if (isPermanent(error)) throw this.#hasLed ? withUnknownOutcome(error) : error;
      if (!this.#isStopping) this.#report(error);
      return null;
    }
  }

  async #serveTerm(leadership: Leadership): Promise<HoldScope | null> {
    const { maxHoldMs, signal } = this.#options;
    let scope: HoldScope | null = null;
    try {
      // The process may have been paused or told to stop since the grant.
      scope = new HoldScope(this.#core.environment, leadership, signal);
      if (maxHoldMs !== undefined) leadership.extend(maxHoldMs);
      if (!this.#isStopping) await this.#callLead(leadership, scope.context);
      leadership.assertHeld();
    } catch (lost) {
      this.#report(lost);
    }
    return scope;
  }

  /** Waits for the function however long it takes, because nothing can stop it. Then records how it has ended. */
  async #callLead(leadership: Leadership, held: HoldContext): Promise<void> {
    const { clock } = this.#core.environment;
    const { signal } = held;
    const context: LeaderContext = {
      ...held,
      name: leadership.name,
      // The limit of a term belongs to the leadership, which ends without waiting for the function.
      extend: (...given) => void leadership.extend(...given),
      proof: (...given) => leadership.proof(...given),
      proclaim: (...given) => leadership.proclaim(...given),
    };
    const [start, startedMs] = [describeStart(this.#client, leadership, 1), clock.nowMs()];
    const ended = new AbortController();
    const cancels = [this.#reportIfOverdue(signal), onAbort(signal, () => ended.abort())];
    void this.#recorder.awaitRecovery(leadership, start, ended.signal);
    this.#hasLed = true;
    let failure: { readonly thrown: unknown } | null = null;
    try {
      await this.#lead(context, leadership.signal);
    } catch (thrown) {
      failure = { thrown };
      if (!isAbortError(thrown, signal)) this.#report(thrown);
    }
    ended.abort();
    for (const cancel of cancels) cancel();
    if (signal.aborted) return;
    if (failure !== null) return this.#recorder.failed(leadership, start, failure.thrown);
    if (clock.nowMs() - startedMs < minTermMs) this.#warnOfEarlyReturn();
    await this.#recorder.succeeded(leadership, start);
  }

  #reportIfOverdue(signal: AbortSignal): Cancel {
    let cancelTimer: Cancel | undefined;
    const stopListening = onAbort(signal, () => {
      cancelTimer = this.#core.environment.timers.after(overdueMs, () => {
        const message = `the leader's function is still running ${overdueMs} ms after its signal aborted`;
        this.#report(new ConclaveError('DEADLINE_EXCEEDED', message, { outcome: 'unknown', cause: signal.reason }));
      });
    });
    return () => {
      stopListening();
      cancelTimer?.();
    };
  }

  #warnOfEarlyReturn(): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    this.#core.environment.warn?.(
      `election ${this.#election.name}: the function returned at once, which ends the leadership, so it will be ` +
        'called again and again. Make it wait until its signal aborts, and then stop what it has started',
    );
  }

  #report(error: unknown): void {
    this.#hasFailed = true;
    reportFromLoop(this.#core, this.#options, error, `election ${this.#election.name}`);
  }
}
