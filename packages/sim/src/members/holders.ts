import type { Candidate, ConclaveErrorCode, Held, HoldOptions, Leadership, Lock, SingleLock } from '@conclave/client';
import { perform } from '@conclave/client/internal';
import type { Random } from '@conclave/member/in-memory';
import type { LockRequestId } from '@conclave/protocol';
import { type Calls, expectedError } from './calls.ts';
import type { ClientProcess } from './client-process.ts';
import { defaultSessionLock, exclusiveIntent, type Intent, randomIntent } from './intents.ts';
import type { Claim, MemberObserver } from './observer.ts';
import type { ClientSettings } from './settings.ts';

interface World {
  readonly settings: ClientSettings;
  readonly random: Random;
  readonly calls: Calls;
  readonly observers: readonly MemberObserver[];
}

/** A granted hold and the options it was acquired with. */
interface Holding {
  readonly held: Lock | SingleLock | Leadership;
  readonly options: HoldOptions;
  readonly id: LockRequestId;
}

/** Number of keys reserved for guarded writes. */
const guardedKeys = 3;
/** Maximum number of nested holds. */
const maxNesting = 3;
const defaultSessionShare = 0.12;
const lockDelaysMs = [0, 0, 300];
/** Lets the new request join the queue first. */
const meanDisplaceDelayMs = 50;
const priorityShare = 0.15;
const priorities = [1, 2, 255];

/** The lock workload: acquires locks, permits and leaderships, uses them for a while, and releases them. */
export class Holders {
  readonly counts = {
    intents: 0,
    holds: 0,
    denied: 0,
    cancels: 0,
    guarded: 0,
    nested: 0,
    deadlocks: 0,
    leadershipTransfers: 0,
    stale: 0,
    upgrades: 0,
    upgraded: 0,
    downgraded: 0,
  };
  readonly #world: World;
  /** Aborts each pending acquire that another may displace, oldest first. */
  readonly #displaceable = new Set<() => void>();
  #isStopped = false;

  constructor(world: World) {
    this.#world = world;
  }

  /** Makes holders release promptly, so that the queues drain. */
  stop(): void {
    this.#isStopped = true;
  }

  async hold(client: ClientProcess): Promise<void> {
    const { random, settings } = this.#world;
    client.intents++;
    try {
      if (client.identity === 'session' && random.chance(defaultSessionShare)) await this.#holdInDefaultSession(client);
      else await this.#runIntent(client, randomIntent(random, settings, this.counts.intents), null, []);
    } finally {
      client.intents--;
    }
  }

  /** Holds a lock twice under the client's default session, where `perform` can replay the first release. */
  async #holdInDefaultSession(client: ClientProcess): Promise<void> {
    const staleHold = await this.#runIntent(client, exclusiveIntent(defaultSessionLock, false), {}, []);
    if (staleHold === null || this.#isStopped || !this.#world.random.chance(0.7)) return;
    await this.#runIntent(
      client,
      exclusiveIntent(defaultSessionLock, this.#world.random.chance(0.5)),
      {},
      [],
      staleHold,
    );
  }

  /** Acquires, uses and releases a hold, and replays the release of `staleHold`. Returns null on failure. */
  async #runIntent(
    client: ClientProcess,
    intent: Intent,
    fixedOptions: HoldOptions | null,
    outerHolds: readonly Holding[],
    staleHold: Holding | null = null,
  ): Promise<Holding | null> {
    this.counts.intents++;
    const priority = this.#randomPriority();
    try {
      const options = { ...(fixedOptions ?? (await this.#randomOptions(client))), priority };
      const held = await this.#acquire(client, intent, options);
      if (held !== null) return await this.#useHold(client, held, options, outerHolds, staleHold);
    } catch (error) {
      // A request that jumps the queue can close a cycle even if it holds nothing.
      const extraCodes: ConclaveErrorCode[] = outerHolds.length > 0 || priority > 0 ? ['DEADLOCK'] : [];
      if (expectedError(client, error, `a hold of ${client.name}`, extraCodes).code === 'DEADLOCK')
        this.counts.deadlocks++;
    }
    this.counts.denied++;
    return null;
  }

  async #acquire(client: ClientProcess, intent: Intent, options: HoldOptions): ReturnType<Intent['acquire']> {
    const { random, settings } = this.#world;
    const sdk = await client.client();
    if (settings.displaceShare === 0 || options.signal !== undefined) return intent.acquire(sdk, options);
    const controller = new AbortController();
    const abort = (): void => {
      this.counts.cancels++;
      this.#displaceable.delete(abort);
      client.process.soon(() => controller.abort());
    };
    if (random.chance(settings.displaceShare))
      client.process.after(random.exponential(meanDisplaceDelayMs), () => this.#displaceable.values().next().value?.());
    this.#displaceable.add(abort);
    try {
      return await intent.acquire(sdk, { ...options, signal: controller.signal });
    } finally {
      this.#displaceable.delete(abort);
    }
  }

  async #randomOptions(client: ClientProcess): Promise<HoldOptions> {
    const { random } = this.#world;
    const options = { lockDelayMs: random.pick(lockDelaysMs), ...this.#randomCancellation(client) };
    return random.chance(0.5) ? { ...options, session: await client.session() } : { ...options, ...client.ttlOption };
  }

  #randomPriority(): number {
    const { random } = this.#world;
    return random.chance(priorityShare) ? random.pick(priorities) : 0;
  }

  #randomCancellation(client: ClientProcess): HoldOptions {
    const { random, settings } = this.#world;
    const timeout = random.chance(0.1) ? { timeoutMs: random.between(0, 2 * settings.maxHoldMs) } : {};
    if (!random.chance(settings.cancelShare)) return timeout;
    const controller = new AbortController();
    client.process.after(random.between(0, settings.maxHoldMs), () => {
      this.counts.cancels++;
      controller.abort();
    });
    return { ...timeout, signal: controller.signal };
  }

  async #useHold(
    client: ClientProcess,
    held: Lock | SingleLock | Leadership,
    options: HoldOptions,
    outerHolds: readonly Holding[],
    staleHold: Holding | null,
  ): Promise<Holding> {
    const { random, settings } = this.#world;
    this.counts.holds++;
    // `guard` throws an expected error if the hold is already lost.
    const id = held.guard().holder;
    const holding = { held, options, id };
    const claim: Claim = { client, ...id, signal: held.signal, remainingMs: () => held.remainingMs() };
    client.claim(claim);
    for (const observer of this.#world.observers) observer.onHold?.(claim, held.fence);
    await this.#sleepWhileHolding(client);
    // In another session, the old sequence number could identify a live request.
    if (staleHold !== null && staleHold.id.session === id.session) await this.#releaseStale(client, staleHold, held);
    const roll = random.next();
    if (roll < 0.25) await this.#writeGuarded(client, holding);
    else if (roll < 0.5 && 'proclaim' in held) await this.#proclaim(client, held);
    else if (roll < 0.5 + settings.nestedShare && outerHolds.length + 1 < maxNesting && !this.#isStopped)
      await this.#acquireNested(client, [...outerHolds, holding]);
    else if ('upgrade' in held && random.chance(settings.convertShare))
      await this.#changeMode(client, held, outerHolds);
    await this.#sleepWhileHolding(client);
    await this.#release(client, holding);
    return holding;
  }

  async #sleepWhileHolding({ process }: ClientProcess): Promise<void> {
    const { random, settings } = this.#world;
    if (!this.#isStopped) await process.sleep(random.between(0, settings.maxHoldMs / 2));
  }

  /** Acquires another hold while keeping the current ones. This can form a cycle, which the cluster must detect. */
  async #acquireNested(client: ClientProcess, outerHolds: readonly Holding[]): Promise<void> {
    const { random, settings } = this.#world;
    const [first] = outerHolds;
    if (first === undefined) return;
    const intent = randomIntent(random, settings, this.counts.intents);
    const { session, ttlMs } = first.options;
    const owner = session === undefined ? { ...(ttlMs !== undefined && { ttlMs }) } : { session };
    const timeout = intent.detectsDeadlock ? {} : { timeoutMs: random.between(0, settings.maxHoldMs) };
    const heldLocks = outerHolds.map(({ held }) => held).filter(({ signal }) => !signal.aborted);
    this.counts.nested++;
    await this.#runIntent(client, intent, { ...owner, ...timeout, heldLocks }, outerHolds);
  }

  /** Upgrades or downgrades the lock up to three times. After a failure the holder continues in its current mode. */
  async #changeMode(client: ClientProcess, lock: SingleLock, outerHolds: readonly Holding[]): Promise<void> {
    const { random, settings } = this.#world;
    const heldLocks = outerHolds.map(({ held }) => held).filter(({ signal }) => !signal.aborted);
    const timeout = random.chance(0.5) ? { timeoutMs: random.between(0, settings.maxHoldMs) } : {};
    try {
      for (let changes = random.integer(1, 4); changes > 0 && !this.#isStopped; changes--) {
        if (isExclusive(lock)) {
          await lock.downgrade();
          this.counts.downgraded++;
        } else {
          this.counts.upgrades++;
          if (random.chance(0.2)) await lock.tryUpgrade();
          else await lock.upgrade({ ...timeout, heldLocks });
          if (isExclusive(lock)) this.counts.upgraded++;
        }
        await this.#sleepWhileHolding(client);
      }
    } catch (error) {
      const extraCodes = ['DEADLOCK'] as const;
      if (expectedError(client, error, `a lock conversion of ${client.name}`, extraCodes).code === 'DEADLOCK')
        this.counts.deadlocks++;
    }
  }

  async #release(client: ClientProcess, { held, options }: Holding): Promise<void> {
    const { random } = this.#world;
    const { session } = options;
    if (session !== undefined && random.chance(0.05)) return session.close();
    if ('transfer' in held && random.chance(0.3) && (await this.#transfer(client, held))) return;
    const forever = { timeoutMs: Number.MAX_SAFE_INTEGER };
    if ('resign' in held) await held.resign(forever);
    else await held.release(forever);
    // A second release must be a no-op.
    if (random.chance(0.1)) await held[Symbol.asyncDispose]();
  }

  /** Passes leadership to a random candidate. Returns false if there is none or the call fails. */
  async #transfer(client: ClientProcess, leadership: Leadership): Promise<boolean> {
    const { random } = this.#world;
    try {
      const sdk = await client.client();
      const candidates: readonly Candidate[] = await sdk.election(leadership.name).candidates();
      if (candidates.length === 0) return false;
      this.counts.leadershipTransfers++;
      await leadership.transfer(random.pick(candidates));
      return true;
    } catch (error) {
      expectedError(client, error, `a handover of ${client.name}`, ['NOT_FOUND']);
      return false;
    }
  }

  async #releaseStale(client: ClientProcess, { held, id: { sequence } }: Holding, current: Held): Promise<void> {
    const { calls, random } = this.#world;
    this.counts.stale++;
    const releases = random.chance(0.7);
    await calls.make(client, { action: { type: 'releaseStale' }, value: null }, async (sdk, options) => {
      // A cancel has no fence, so send one only while the default session is still the one that had the old hold.
      const operation =
        releases || current.signal.aborted
          ? ({ type: 'lockRelease', sequence, fence: held.fence, successor: null } as const)
          : ({ type: 'lockCancel', sequence, loss: null } as const);
      await perform(sdk, operation, operation.type === 'lockCancel' ? { ...options, signal: current.signal } : options);
      return { revision: null, wrote: false, items: null };
    });
  }

  async #writeGuarded(client: ClientProcess, { held, id }: Holding): Promise<void> {
    const { calls, random } = this.#world;
    const key = `g${random.integer(0, guardedKeys)}`;
    const value = calls.nextValue;
    await calls.make(client, { action: { type: 'guarded', key, ...id }, value }, async (sdk, options) => {
      const { ok, revision } = await sdk.txn({ if: [held.guard()], then: [{ put: key, value }] }, options);
      this.counts.guarded++;
      return { revision, wrote: ok, items: null };
    });
  }

  async #proclaim(client: ClientProcess, leadership: Leadership): Promise<void> {
    const value = this.#world.calls.nextValue;
    await this.#world.calls.make(client, { action: { type: 'proclaim' }, value }, async (_sdk, options) => {
      await leadership.proclaim(value, options);
      return { revision: null, wrote: true, items: null };
    });
  }
}

function isExclusive({ mode }: SingleLock): boolean {
  return mode === 'exclusive';
}
