import { checkOptions } from '../argument.ts';
import { bounds } from '../bounds.ts';
import { type CallOptions, Condition, callRules, type Deadline, onAbort } from '../call.ts';
import type { ClientCore } from '../client-core.ts';
import type { Unsubscribe } from '../emitter.ts';
import { ConclaveError } from '../error.ts';
import type { Guard, HoldEvents } from '../session/hold.ts';
import { type LockMode, type ProofOptions, registerAlias, type SingleLock, type UpgradeOptions } from './handle.ts';

interface ReentrantRequest {
  readonly owner: object;
  /** Identifies the lock and its session among the owner's locks. */
  readonly key: string;
  readonly mode: LockMode;
  readonly wait: boolean;
  readonly label: string;
  readonly deadline: Deadline;
  /** Requests the lock from the cluster. */
  readonly acquire: () => Promise<SingleLock | null>;
}

/** A granted lock and the number of its unreleased handles. */
interface CountedLock {
  readonly lock: SingleLock;
  count: number;
}

/** The locks of one owner. While a lock is being acquired, its entry is a condition that other callers wait on. */
type OwnedLocks = Map<string, CountedLock | Condition>;

const ownersByClient = new WeakMap<ClientCore, WeakMap<object, OwnedLocks>>();

/** Acquires a lock, or returns another handle if the owner already holds it. The cluster sees only one hold. */
export async function acquireReentrant(core: ClientCore, request: ReentrantRequest): Promise<SingleLock | null> {
  const { deadline, key, mode, owner, wait } = request;
  const owned = getOwnedLocks(core, owner);
  for (;;) {
    const entry = owned.get(key);
    if (entry === undefined) return acquireFirst(core, owned, request);
    if (entry instanceof Condition) {
      if (!wait) return null;
      await entry.until(() => owned.get(key) !== entry, deadline);
    } else {
      core.checkDeadlines();
      if (!entry.lock.signal.aborted) return reenter(owned, key, entry, mode);
      owned.delete(key);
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
  { acquire, key, label }: ReentrantRequest,
): Promise<SingleLock | null> {
  const pending = new Condition(core.environment, label);
  owned.set(key, pending);
  try {
    const lock = await acquire();
    if (lock === null) return null;
    const counted = { lock, count: 1 };
    owned.set(key, counted);
    return new ReentrantHandle(owned, key, counted);
  } finally {
    if (owned.get(key) === pending) owned.delete(key);
    pending.notify();
  }
}

function reenter(owned: OwnedLocks, key: string, counted: CountedLock, mode: LockMode): SingleLock {
  const { lock } = counted;
  if (mode === 'exclusive' && lock.mode === 'shared') {
    const message = `lock ${lock.name}: the owner holds it in shared mode; call upgrade() to make it exclusive`;
    throw new ConclaveError('INVALID_ARGUMENT', message);
  }
  const limit = bounds.maxReentries;
  if (counted.count >= limit) {
    const message = `lock ${lock.name}: an owner can have at most ${limit} handles`;
    throw new ConclaveError('LIMIT_EXCEEDED', message, { details: { limit } });
  }
  counted.count++;
  return new ReentrantHandle(owned, key, counted);
}

class ReentrantHandle implements SingleLock {
  readonly #owned: OwnedLocks;
  readonly #key: string;
  readonly #counted: CountedLock;
  readonly #lock: SingleLock;
  readonly #controller = new AbortController();
  readonly #stopListening: () => void;
  #released: Promise<void> | null = null;

  constructor(owned: OwnedLocks, key: string, counted: CountedLock) {
    this.#owned = owned;
    this.#key = key;
    this.#counted = counted;
    this.#lock = counted.lock;
    registerAlias(this, counted.lock);
    this.#stopListening = onAbort(this.#lock.signal, () => this.#controller.abort(this.#lock.signal.reason));
  }

  get name(): string {
    return this.#lock.name;
  }

  get fence(): number {
    return this.#lock.fence;
  }

  get mode(): LockMode {
    return this.#lock.mode;
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  get isContended(): boolean {
    return this.#lock.isContended;
  }

  remainingMs(): number {
    return this.signal.aborted ? 0 : this.#lock.remainingMs();
  }

  assertHeld(): void {
    if (this.signal.aborted) throw this.signal.reason;
    this.#lock.assertHeld();
  }

  guard(): Guard {
    this.assertHeld();
    return this.#lock.guard();
  }

  async proof(audience: string, options?: ProofOptions): Promise<string> {
    this.assertHeld();
    return this.#lock.proof(audience, options);
  }

  on<E extends keyof HoldEvents>(event: E, listener: (...values: HoldEvents[E]) => void): Unsubscribe {
    return this.#lock.on(event, listener);
  }

  async upgrade(options?: UpgradeOptions): Promise<void> {
    this.assertHeld();
    await this.#lock.upgrade(options);
  }

  async tryUpgrade(options?: CallOptions): Promise<boolean> {
    this.assertHeld();
    return this.#lock.tryUpgrade(options);
  }

  async downgrade(options?: CallOptions): Promise<void> {
    this.assertHeld();
    if (this.#counted.count > 1) {
      throw new ConclaveError(
        'INVALID_ARGUMENT',
        `lock ${this.name}: cannot downgrade while the owner has other handles to it`,
      );
    }
    await this.#lock.downgrade(options);
  }

  async release(options: CallOptions = {}): Promise<void> {
    checkOptions(options, callRules);
    this.#released ??= this.#release(options);
    await this.#released;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.release();
  }

  async #release(options: CallOptions): Promise<void> {
    const { fence, name } = this;
    // Reading the time left aborts the signal of a lock that is past its deadline, so that it counts as lost.
    this.#lock.remainingMs();
    this.#stopListening();
    this.#controller.abort(
      new ConclaveError('LOCK_LOST', `lock ${name} (fence ${fence}) is no longer held: released`, {
        details: { fence, name, cause: 'released' },
      }),
    );
    this.#counted.count--;
    if (this.#counted.count > 0) return;
    if (this.#owned.get(this.#key) === this.#counted) this.#owned.delete(this.#key);
    await this.#lock.release(options);
  }
}
