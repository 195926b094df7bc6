import {
  ConclaveError,
  callback,
  check,
  checkArgumentCount,
  checkOptions,
  integer,
  type Rules,
  shortText,
  withUnknownOutcome,
} from '@conclave/formats';
import { limits } from '@conclave/protocol';
import { Condition, onAbort, waitFor } from '../call/call.ts';
import { clientClosedError } from '../call/error.ts';
import type { Client } from '../client.ts';
import type { ClientCore } from '../client-core.ts';
import { getCore } from '../client-handle.ts';
import type { Cancel } from '../platform/environment.ts';
import type { Session } from '../session/session.ts';
import { registerLoop } from './duplicate-loops.ts';
import { type LeaderOptions, leaderRules } from './leader.ts';
import { isPermanent, type LeaderContext, LeaderLoop, pauseLoop, reportFromLoop } from './leader-loop.ts';
import { ShardGroup } from './shard-group.ts';
import { retryMs } from './turn.ts';

/** The argument of the function that `runShards` calls for each shard that this process owns. */
export interface ShardContext extends LeaderContext {
  /** The number of the shard, from 0 to `count - 1`. */
  readonly shard: number;
}

/** Options for `runShards`. They mean the same as for `runAsLeader`, and apply to each shard. */
export interface ShardOptions
  extends Pick<LeaderOptions, 'signal' | 'value' | 'ttlMs' | 'lockDelayMs' | 'maxHoldMs' | 'onError'> {}

const { priority: _priority, ...rules } = leaderRules;
const shardRules: Rules<ShardOptions> = rules;

/** One instance may have to lead them all, and a session can lead about 3,000 elections. */
const maxShards = 2_048;
/** A shard goes to another instance if its function is still running this long after it has lost the shard. */
const stuckMs = 1_000;

type Work = (context: ShardContext) => Promise<unknown>;

/**
 * Spreads `count` shards evenly over the processes that make this call, and calls `work` for each shard that this
 * process owns. `work` should run until its `signal` aborts, which it also does when the shard has to move. If it
 * returns or throws, it is called again after a pause. The owner of shard 3 is the leader of the election `NAME/3`.
 *
 * `count` is 1 to 2,048. The call waits while other processes run `name` with another count. Resolves after
 * `options.signal` aborts or the client closes, once every call of `work` has ended. See docs/guides/elections.md.
 * @throws `PERMISSION_DENIED` if the principal lacks a permission that the guide lists.
 */
export async function runShards(
  client: Client,
  name: string,
  count: number,
  work: (context: ShardContext) => Promise<unknown>,
  options: ShardOptions = {},
): Promise<void> {
  checkArgumentCount('runShards', arguments, 5);
  const core = getCore(client);
  check('name', name, shortText(limits.maxLockNameBytes, 1));
  check('count', count, integer(1, maxShards));
  check('work', work, callback);
  checkOptions(options, shardRules);
  if (core.isClosed) throw clientClosedError();
  const label = `shards ${client.election(name).name}`;
  const unregister = registerLoop(core, label, label, options.signal);
  await new ShardRunner(client, name, count, work, { ...options }, label).run().finally(unregister);
}

/** Runs a `LeaderLoop` for each shard that the plan gives to this instance. Joins again whenever it loses its place. */
class ShardRunner {
  readonly #client: Client;
  readonly #core: ClientCore;
  readonly #name: string;
  readonly #count: number;
  readonly #work: Work;
  readonly #options: ShardOptions;
  readonly #label: string;
  /** Each controller stops the loop of a shard that this instance should own. */
  readonly #owned = new Map<number, AbortController>();
  /** The latest loop of each shard, until it has ended. It starts only after the previous one. */
  readonly #loops = new Map<number, Promise<void>>();
  readonly #stuck = new Set<number>();
  /** Aborts at a shutdown, or with an error that ends the call. */
  readonly #stopping = new AbortController();
  readonly #changed: Condition;
  #hasChanged = false;
  #hasWorked = false;
  #fatal: { readonly error: unknown } | null = null;

  constructor(client: Client, name: string, count: number, work: Work, options: ShardOptions, label: string) {
    this.#client = client;
    this.#core = getCore(client);
    this.#name = name;
    this.#count = count;
    this.#work = work;
    this.#options = options;
    this.#label = label;
    this.#changed = new Condition(this.#core.environment, label);
  }

  async run(): Promise<void> {
    const { signal } = this.#options;
    if (signal?.aborted === true) return;
    const stopListening = onAbort(signal, () => this.#stop(signal?.reason));
    while (!this.#core.isClosed && !this.#stopping.signal.aborted) {
      await this.#participate().catch((error: unknown) => this.#handleError(error));
      await pauseLoop(this.#core, retryMs, this.#stopping.signal);
    }
    await Promise.all(this.#loops.values());
    stopListening();
    if (this.#fatal !== null) throw this.#hasWorked ? withUnknownOutcome(this.#fatal.error) : this.#fatal.error;
  }

  /** The permit and the shards share a session, so that the permit lasts as long as any of them. */
  async #participate(): Promise<void> {
    const { ttlMs, lockDelayMs = 0 } = this.#options;
    const call = { signal: this.#stopping.signal, timeoutMs: Number.POSITIVE_INFINITY };
    await using session = await this.#client.session({ ...call, ...(ttlMs !== undefined && { ttlMs }) });
    const group = await ShardGroup.join(this.#client, this.#name, this.#count, { ...call, session, lockDelayMs });
    const reason = await this.#follow(group, session);
    this.#own(new Set(), session, reason);
    await group.leave();
    // Without its session, the instance must not let one function that hangs keep it from all other shards.
    const wait = { label: this.#label, deadline: { atMs: Number.POSITIVE_INFINITY, signal: session.signal } };
    await waitFor(this.#core.environment, Promise.all(this.#loops.values()), wait).catch(() => {});
    if (!this.#stopping.signal.aborted) throw reason;
  }

  /** Follows the plan until this instance has to leave, and returns why. */
  async #follow(group: ShardGroup, session: Session): Promise<unknown> {
    const { clock } = this.#core.environment;
    const signal = AbortSignal.any([this.#stopping.signal, group.permit.signal, group.mirror.signal]);
    group.mirror.on('change', () => this.#notify());
    const moved = new ConclaveError('CANCELLED', `${this.#label}: the shard moves to another instance`);
    while (!signal.aborted) {
      this.#hasChanged = false;
      this.#own(group.share, session, moved);
      const waitMs = await group.update([...this.#stuck], signal).catch((error: unknown) => {
        if (!signal.aborted) this.#handleError(error);
        return retryMs;
      });
      await this.#changed.until(() => this.#hasChanged, { atMs: clock.nowMs() + waitMs, signal }).catch(() => {});
    }
    return signal.reason;
  }

  #notify(): void {
    this.#hasChanged = true;
    this.#changed.notify();
  }

  /** Starts the loops of `shards`, and stops all others with `reason`. */
  #own(shards: ReadonlySet<number>, session: Session, reason: unknown): void {
    for (const [shard, controller] of this.#owned) {
      if (shards.has(shard)) continue;
      this.#owned.delete(shard);
      controller.abort(reason);
    }
    for (const shard of shards.difference(this.#owned)) {
      const controller = new AbortController();
      const loop = this.#runLoop(shard, session, controller.signal, this.#loops.get(shard)).finally(() => {
        if (this.#loops.get(shard) === loop) this.#loops.delete(shard);
      });
      this.#owned.set(shard, controller);
      this.#loops.set(shard, loop);
    }
  }

  async #runLoop(shard: number, session: Session, signal: AbortSignal, previous?: Promise<void>): Promise<void> {
    const { ttlMs: _ttlMs, ...options } = this.#options;
    const lead = async (context: LeaderContext, lost: AbortSignal) => this.#callWork({ ...context, shard }, lost);
    try {
      await previous;
      await new LeaderLoop(this.#client, `${this.#name}/${shard}`, lead, { ...options, session, signal }).run();
    } catch (error) {
      this.#handleError(error);
    }
  }

  async #callWork(context: ShardContext, lost: AbortSignal): Promise<void> {
    let cancelTimer: Cancel | undefined;
    const stopListening = onAbort(lost, () => {
      cancelTimer = this.#core.environment.timers.after(stuckMs, () => {
        this.#stuck.add(context.shard);
        this.#notify();
      });
    });
    this.#hasWorked = true;
    try {
      await this.#work(context);
    } finally {
      stopListening();
      cancelTimer?.();
      if (this.#stuck.delete(context.shard)) this.#notify();
    }
  }

  #stop(reason: unknown): void {
    this.#stopping.abort(reason);
    for (const controller of this.#owned.values()) controller.abort(reason);
  }

  #handleError(error: unknown): void {
    if (this.#stopping.signal.aborted) return;
    if (!isPermanent(error)) return reportFromLoop(this.#core, this.#options, error, this.#label);
    this.#fatal = { error };
    this.#stop(error);
  }
}
