import { bindMethods, ConclaveError, checkArgumentCount, checkOptions } from '@conclave/formats';
import { limits } from '@conclave/protocol';
import { type CallOptions, callRules } from '../call/call.ts';
import { Emitter, type Unsubscribe } from '../call/emitter.ts';
import type { ClientCore } from '../client-core.ts';
import type { Cancel } from '../platform/environment.ts';
import { emptyGuard, type Guard, type HoldEvents } from '../session/hold.ts';
import { clientClosed, type Loss, released } from '../session/loss.ts';
import { TimeLimit } from '../session/time-limit.ts';
import { type Lock, registerEmptyLock } from './handle.ts';

/** The lock for an empty list of names. It excludes nobody, so the cluster never hears of it. */
export class EmptyLock implements Lock {
  readonly name = '';
  /** Smaller than every real fence, so it cannot make a resource reject a real holder. */
  readonly fence = 0;
  readonly isContended = false;
  readonly limit: TimeLimit;
  readonly #core: ClientCore;
  readonly #controller = new AbortController();
  readonly #events: Emitter<HoldEvents>;
  readonly #liftLimit: Cancel;
  readonly #close = async (): Promise<void> => this.#end(clientClosed);

  constructor(core: ClientCore, maxHoldMs: number | undefined) {
    bindMethods(this);
    this.#core = core;
    this.#events = new Emitter(core.environment.report, ['contended']);
    this.limit = new TimeLimit(core.environment, maxHoldMs);
    this.#liftLimit = this.limit.onReached((loss) => this.#end(loss));
    core.closeTasks.add(this.#close);
    registerEmptyLock(this);
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** Is finite like that of any other lock, because callers pass it to timers. */
  remainingMs(): number {
    checkArgumentCount('remainingMs', arguments, 0);
    this.limit.check();
    if (this.signal.aborted) return 0;
    return Math.min(limits.defaultTtlMs, this.limit.remainingMs());
  }

  assertHeld(): void {
    checkArgumentCount('assertHeld', arguments, 0);
    this.limit.check();
    this.signal.throwIfAborted();
  }

  extend(maxHoldMs: number): this {
    checkArgumentCount('extend', arguments, 1);
    this.assertHeld();
    this.limit.restart(maxHoldMs);
    return this;
  }

  guard(): Guard {
    checkArgumentCount('guard', arguments, 0);
    this.assertHeld();
    return emptyGuard;
  }

  async proof(): Promise<string> {
    throw new ConclaveError('INVALID_ARGUMENT', 'proof needs a lock, but the list of names was empty');
  }

  on<E extends keyof HoldEvents>(event: E, listener: (...values: HoldEvents[E]) => void): Unsubscribe {
    checkArgumentCount('on', arguments, 2);
    return this.#events.on(event, listener);
  }

  async release(options: CallOptions = {}): Promise<void> {
    checkArgumentCount('release', arguments, 1);
    checkOptions(options, callRules);
    this.limit.check();
    this.#end(released);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.release();
  }

  #end({ details, reason }: Loss): void {
    this.#liftLimit();
    this.#core.closeTasks.delete(this.#close);
    const message = `the empty list of locks is no longer held: ${reason}`;
    const { fence, name } = this;
    this.#controller.abort(new ConclaveError('LOCK_LOST', message, { details: { fence, name, ...details } }));
  }
}
