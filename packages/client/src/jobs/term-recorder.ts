import {
  ConclaveError,
  type FailedTerms,
  isFailing,
  parseFailedTerms,
  type RunStart,
  seriesGapMs,
  termsKey,
} from '@conclave/formats';
import { whoami } from '../admin/whoami.ts';
import { bounds } from '../bounds.ts';
import { type CallOptions, shareDeadline, sleep } from '../call/call.ts';
import type { Client } from '../client.ts';
import { getCore, getInternals } from '../client-handle.ts';
import { txn } from '../keys/txn.ts';
import { type Held, sessionOf } from '../lock/handle.ts';
import { describeError } from './describe-error.ts';
import { now } from './turn.ts';

/** A term that lasts this long ends a series of failures, unless those took as long to show. */
const minSteadyMs = 5_000;
/** The same error is recorded only this often, because a thousand shards can fail together. */
const repeatMs = 10_000;

/** Tells operators that the leaders of an election fail, and when they work again. No method rejects. */
export class TermRecorder {
  readonly #client: Client;
  readonly #name: string;
  #hasWarned = false;

  /** Takes the election's name within the client's namespace. */
  constructor(client: Client, name: string) {
    this.#client = client;
    this.#name = name;
  }

  async failed(leadership: Held, start: RunStart, thrown: unknown): Promise<void> {
    const [endedAt, error] = [now(this.#client), describeError(thrown)];
    try {
      const call = this.#limit();
      const last = await this.#read(call);
      const gapMs = endedAt.getTime() - (last?.endedAt.getTime() ?? Number.NEGATIVE_INFINITY);
      const { attempt = 0, since = endedAt } = (gapMs < seriesGapMs ? last : null) ?? {};
      if (attempt > 1 && last?.error === error && last.recoveredAt === null && Math.abs(gapMs) < repeatMs) return;
      const failure = { state: 'failed', ...start, attempt: attempt + 1, endedAt, error } as const;
      await this.#write(leadership, { ...failure, since, recoveredAt: null }, call);
    } catch (cause) {
      if (this.#hasWarned || leadership.signal.aborted) return;
      this.#hasWarned = true;
      const problem = `operators cannot see that the leader fails: ${describeError(cause)}`;
      getCore(this.#client).environment.warn?.(`election ${leadership.name}: ${problem}`);
    }
  }

  /** Records a recovery if the term lasts. Resolves soon after `ended` aborts, at the latest. */
  async awaitRecovery(leadership: Held, start: RunStart, ended: AbortSignal): Promise<void> {
    const { environment } = getCore(this.#client);
    await sleep(environment, minSteadyMs, ended);
    const last = ended.aborted ? null : await this.#readFailure(this.#limit());
    if (last === null) return;
    // A function may fail only when a connection times out. A single failure after a long term says nothing about that.
    const lastedMs = last.attempt > 1 ? last.endedAt.getTime() - last.startedAt.getTime() : 0;
    await sleep(environment, 2 * lastedMs - minSteadyMs, ended);
    if (!ended.aborted) await this.#recover(leadership, start, last, { signal: ended });
  }

  /** The function has returned without being told to. */
  async succeeded(leadership: Held, start: RunStart): Promise<void> {
    const call = this.#limit();
    const last = await this.#readFailure(call);
    if (last !== null) await this.#recover(leadership, start, last, call);
  }

  /** If this fails, the series ends by its age. */
  async #recover(leadership: Held, { startedAt }: RunStart, last: FailedTerms, call: CallOptions): Promise<void> {
    await this.#write(leadership, { ...last, recoveredAt: startedAt }, call).catch(() => {});
  }

  /** A slow cluster must not keep the next candidate waiting. */
  #limit(): CallOptions {
    return shareDeadline(getCore(this.#client).environment, { timeoutMs: bounds.closeTimeoutMs });
  }

  async #readFailure(call: CallOptions): Promise<FailedTerms | null> {
    const last = await this.#read(call).catch(() => null);
    return last !== null && isFailing(last, now(this.#client).getTime()) ? last : null;
  }

  async #read(call: CallOptions): Promise<FailedTerms | null> {
    const key = termsKey(this.#name);
    // Asking first keeps refusals out of the audit log.
    const { allows } = await whoami(this.#client, call);
    if (!allows('keys read', key) || !allows('keys write', key))
      throw new ConclaveError('PERMISSION_DENIED', `that needs keys read and keys write on ${key}`);
    const entry = await this.#client.get(key, call);
    return entry && parseFailedTerms(entry);
  }

  async #write(leadership: Held, record: FailedTerms, call: CallOptions): Promise<void> {
    const { core, space } = getInternals(this.#client);
    const then = [{ put: termsKey(this.#name), value: JSON.stringify(record) }];
    await txn(core, space, { if: [leadership.guard()], then }, call, sessionOf(leadership));
  }
}
