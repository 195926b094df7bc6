import { ConclaveError, checkArgumentCount, sharedWeakMap } from '@conclave/formats';
import { bounds } from '../bounds.ts';
import { type CallOptions, Condition, onAbort } from '../call/call.ts';
import { canceledError } from '../call/error.ts';
import type { ClientCore } from '../client-core.ts';
import { lostError } from '../session/hold.ts';
import { released } from '../session/loss.ts';
import { type LockMode, SingleLockHandle } from './handle.ts';
import type { Grant } from './request.ts';
import type { WaitPlan } from './wait.ts';

interface ReentrantRequest extends WaitPlan {
  readonly owner: object;
  /** Identifies the lock and its session among the owner's locks. */
  readonly key: string;
  readonly name: string;
  readonly mode: LockMode;
  readonly label: string;
  readonly maxHoldMs: number | undefined;
  /** Requests the lock from the cluster. */
  readonly acquire: () => Promise<Grant | null>;
}

/** A granted lock and the number of its unreleased handles. */
interface CountedLock {
  readonly grant: Grant;
  count: number;
  /** Removes the lock from its owner's locks, unless a newer grant has replaced it. */
  readonly forget: () => void;
}

/** The locks of one owner. While a lock is being acquired, its entry is a condition that other callers wait on. */
type OwnedLocks = Map<string, CountedLock | Condition>;

const ownersByClient = sharedWeakMap<ClientCore, WeakMap<object, OwnedLocks>>('owners');

/** Acquires a lock, or returns another handle if the owner already holds it. The cluster sees only one hold. */
export async function acquireReentrant(core: ClientCore, request: ReentrantRequest): Promise<SingleLockHandle | null> {
  const { deadline, key, label, owner, wait, waitUntilMs } = request;
  if (deadline.signal?.aborted === true) throw canceledError(deadline.signal, label);
  const owned = getOwnedLocks(core, owner);
  for (;;) {
    const entry = owned.get(key);
    if (entry === undefined) return acquireFirst(core, owned, request);
    if ('until' in entry) {
      if (!wait) return null;
      try {
        await entry.until(() => owned.get(key) !== entry, { ...deadline, atMs: waitUntilMs });
      } catch (error) {
        // The owner's earlier call is still waiting, and the client knows of no outage.
        if (ConclaveError.is(error, 'DEADLINE_EXCEEDED') && core.link.lastError === null) return null;
        throw error;
      }
    } else {
      core.checkDeadlines();
      if (entry.grant.hold.hasEnded) return acquireFirst(core, owned, request);
      checkReentry(entry, request);
      return new ReentrantHandle(core, entry, request);
    }
  }
}

function getOwnedLocks(core: ClientCore, owner: object): OwnedLocks {
  const owners = ownersByClient.get(core) ?? new WeakMap<object, OwnedLocks>();
  ownersByClient.set(core, owners);
  const owned: OwnedLocks = owners.get(owner) ?? new Map();
  owners.set(owner, owned);
  return owned;
}

async function acquireFirst(
  core: ClientCore,
  owned: OwnedLocks,
  request: ReentrantRequest,
): Promise<SingleLockHandle | null> {
  const { acquire, key, label } = request;
  const pending = new Condition(core.environment, label);
  owned.set(key, pending);
  try {
    const grant = await acquire();
    if (grant === null) return null;
    const counted: CountedLock = { grant, count: 0, forget: () => owned.get(key) === counted && owned.delete(key) };
    owned.set(key, counted);
    // The application need not release a lock that it has lost.
    onAbort(grant.hold.signal, counted.forget);
    return new ReentrantHandle(core, counted, request);
  } finally {
    if (owned.get(key) === pending) owned.delete(key);
    pending.notify();
  }
}

function checkReentry({ count, grant }: CountedLock, { label, mode }: ReentrantRequest): void {
  if (mode === 'exclusive' && grant.isShared) {
    const message = `${label}: the owner holds it in shared mode; call upgrade() to make it exclusive`;
    throw new ConclaveError('INVALID_ARGUMENT', message);
  }
  const limit = bounds.maxReentries;
  if (count >= limit) {
    const message = `${label}: an owner can have at most ${limit} handles`;
    throw new ConclaveError('LIMIT_EXCEEDED', message, { details: { limit } });
  }
}

/** One of several handles to the same grant. It has its own signal, and only the last one releases the lock. */
class ReentrantHandle extends SingleLockHandle {
  readonly #counted: CountedLock;
  readonly #controller = new AbortController();
  readonly #stopListening: () => void;
  #released: Promise<boolean> | null = null;

  constructor(core: ClientCore, counted: CountedLock, { maxHoldMs, name }: ReentrantRequest) {
    super(core, counted.grant, name, maxHoldMs);
    this.#counted = counted;
    counted.count++;
    this.#stopListening = onAbort(this.hold.signal, () => this.#controller.abort(this.hold.signal.reason));
  }

  override get signal(): AbortSignal {
    return this.#controller.signal;
  }

  override remainingMs(): number {
    checkArgumentCount('remainingMs', arguments, 0);
    return this.signal.aborted ? 0 : super.remainingMs();
  }

  override assertHeld(): void {
    checkArgumentCount('assertHeld', arguments, 0);
    this.signal.throwIfAborted();
    super.assertHeld();
  }

  override async downgrade(options?: CallOptions): Promise<void> {
    checkArgumentCount('downgrade', arguments, 1);
    this.assertHeld();
    if (this.#counted.count > 1) {
      const message = `lock ${this.name}: cannot downgrade while the owner has other handles to it`;
      throw new ConclaveError('INVALID_ARGUMENT', message);
    }
    await super.downgrade(options);
  }

  protected override releaseTo(): Promise<boolean> {
    // A lock that is past its deadline counts as lost, not as released.
    this.core.checkDeadlines();
    this.#stopListening();
    this.liftLimit?.();
    this.#controller.abort(lostError(this.hold, released));
    this.#released ??= this.#release();
    return this.#released;
  }

  async #release(): Promise<boolean> {
    // A lost lock is not kept for the other handles, because they may belong to work that never ends.
    if (--this.#counted.count > 0 && !this.hold.hasEnded) return true;
    this.#counted.forget();
    return super.releaseTo(null);
  }
}
