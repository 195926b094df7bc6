import { fairShare, reservedFraction } from '@conclave/formats';
import type { Flow } from '@conclave/protocol';
import type { Cancel, Timers } from '../environment.ts';

export interface PoolLimits {
  readonly total: number;
  /** An account takes no more once it holds this much. */
  readonly perAccount?: number;
  /** An account can always hold this much, and counts toward the total only if it holds more. */
  readonly guaranteed?: number;
  /** For amounts as large as a share. Each must fit into its client's share, so none can exceed half of the total. */
  readonly isStrict?: boolean;
}

interface Waiter {
  readonly amount: number;
  readonly granted: () => void;
}

/** The combined usage of one client's accounts. */
interface Holding {
  readonly client: string;
  readonly accounts: Set<Account>;
  used: number;
}

/** Shares of the total above which amounts that could not wait are evicted: for all clients, and for one. */
const overdraft = { pool: 1 + reservedFraction, client: 1 - reservedFraction / 2 };
/** An eviction closes a connection, which can take half a millisecond. A burst may overdraw a pool with thousands. */
const maxEvictionsPerTurn = 64;

/**
 * Bounds one resource, and divides it fairly among clients and among the connections of each client.
 *
 * A greedy client gets half of the pool, and one greedy connection 38%. A connection that holds nothing gets its first
 * amount until only a quarter is free, which is left for other clients. See docs/internals/overload.md.
 */
export class Pool {
  #limits: Required<PoolLimits>;
  readonly #configuredTotal: number;
  readonly #timers: Pick<Timers, 'soon'>;
  readonly #holdings = new Map<string, Holding>();
  /** The accounts that wait for room, longest first. */
  readonly #waiting = new Set<Account>();
  #used = 0;
  #isScheduled = false;

  constructor(timers: Pick<Timers, 'soon'>, limits: PoolLimits) {
    this.#limits = { perAccount: Number.POSITIVE_INFINITY, guaranteed: 0, isStrict: false, ...limits };
    this.#configuredTotal = limits.total;
    this.#timers = timers;
  }

  get limits(): Required<PoolLimits> {
    return this.#limits;
  }

  /** Changes the total for the amounts that can wait. It causes no eviction. */
  resize(total: number): void {
    if (total === this.#limits.total) return;
    this.#limits = { ...this.#limits, total };
    this.schedule();
  }

  /** Evicts every account that allows it and holds more than `amount`. Returns how many there were. */
  evictAbove(amount: number): number {
    const accounts = [...this.#holdings.values()].flatMap((holding) => [...holding.accounts]);
    const victims = accounts.filter(({ used }) => used > amount);
    for (const victim of victims) evictAccount(victim);
    return victims.length;
  }

  get used(): number {
    return this.#used;
  }

  get hasWaiters(): boolean {
    return this.#waiting.size > 0;
  }

  /**
   * Opens an account for one connection. Pass `evict` if the account takes amounts that cannot wait for room. It is
   * called when the pool is overdrawn and this account is the largest of the client that holds the most.
   */
  open(flow: Flow, evict: (() => void) | null = null): Account {
    return new Account(this, flow, evict);
  }

  /** @internal Unless the pool is strict, an amount above a share can still be taken. */
  allows(client: string, counted: number, amount: number): boolean {
    const { isStrict, perAccount, total } = this.limits;
    const held = this.#holdings.get(client)?.used ?? 0;
    if (isStrict) return held + amount <= fairShare(total, this.#used + amount);
    const usedAfter = this.#used + Math.min(amount, total / 2);
    if (counted >= perAccount || usedAfter > total) return false;
    // A first amount leaves a gap of its own size, through which smaller ones pass a flood of large ones.
    if (counted === 0 && usedAfter + amount <= total * (1 - reservedFraction)) return true;
    const share = fairShare(total, this.#used);
    return held < share && counted < fairShare(share, held);
  }

  /** @internal Records that `account` counts with `change` more. Returns the holding to pass with its next change. */
  count(account: Account, previous: Holding | null, change: number): Holding | null {
    const { client } = account.flow;
    const holding = previous ?? this.#holdings.get(client) ?? { client, accounts: new Set(), used: 0 };
    if (previous === null) this.#holdings.set(client, holding);
    if (previous === null && account.evict !== null) holding.accounts.add(account);
    holding.used += change;
    this.#used += change;
    if (change < 0 ? this.#waiting.size > 0 : this.#isOverdrawn(holding)) this.schedule();
    if (account.counted > 0) return holding;
    this.#leave(account, holding);
    return null;
  }

  /** @internal Moves all that `account` holds to the client that its flow names now. Returns the new holding. */
  transfer(account: Account, previous: Holding): Holding | null {
    previous.used -= account.counted;
    this.#used -= account.counted;
    this.#leave(account, previous);
    if (this.#waiting.size > 0) this.schedule();
    return this.count(account, null, account.counted);
  }

  #leave(account: Account, holding: Holding): void {
    holding.accounts.delete(account);
    if (holding.used === 0) this.#holdings.delete(holding.client);
  }

  /** @internal */
  setWaiting(account: Account, isWaiting: boolean): void {
    if (isWaiting) this.#waiting.add(account);
    else this.#waiting.delete(account);
  }

  #isOverdrawn({ used }: Holding): boolean {
    const total = this.#configuredTotal;
    return this.#used > total * overdraft.pool || used > total * overdraft.client;
  }

  /** @internal Evicts and grants once per turn, and never within the call that changed the usage. */
  schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#timers.soon(() => {
      this.#isScheduled = false;
      this.#evict();
      for (const account of this.#waiting) account.grant();
    });
  }

  #evict(): void {
    const holdings = [...this.#holdings.values()];
    for (let evicted = 0; evicted < maxEvictionsPerTurn; evicted++) {
      const holding = largest(holdings.filter(({ accounts }) => accounts.size > 0));
      const victim = holding !== null && this.#isOverdrawn(holding) ? largest(holding.accounts) : null;
      if (victim === null) return;
      evictAccount(victim);
    }
    this.schedule();
  }
}

function evictAccount(account: Account): void {
  account.close();
  account.evict?.();
}

function largest<Item extends { readonly used: number }>(items: Iterable<Item>): Item | null {
  let result: Item | null = null;
  for (const item of items) if (result === null || item.used > result.used) result = item;
  return result;
}

/** One connection's usage of a pool. */
export class Account {
  readonly flow: Flow;
  readonly evict: (() => void) | null;
  readonly #pool: Pool;
  #holding: Holding | null = null;
  #used = 0;
  #waiters: readonly Waiter[] = [];
  #isClosed = false;

  /** @internal Use `Pool.open`. */
  constructor(pool: Pool, flow: Flow, evict: (() => void) | null) {
    this.#pool = pool;
    this.flow = flow;
    this.evict = evict;
  }

  get used(): number {
    return this.#used;
  }

  /** The amount that counts toward the pool's total: 0 within the guarantee, and otherwise everything. */
  get counted(): number {
    return this.#used > this.#pool.limits.guaranteed ? this.#used : 0;
  }

  /** True while any single amount would fit, so a caller need not find out how much it takes. */
  get hasAmpleRoom(): boolean {
    const { limits, used } = this.#pool;
    return this.#used < limits.perAccount && used < limits.total * reservedFraction;
  }

  /** Authentication renames the client of a flow. Its share must then cover what the account already holds. */
  #followFlow(): void {
    if (this.#holding !== null && this.#holding.client !== this.flow.client)
      this.#holding = this.#pool.transfer(this, this.#holding);
  }

  hasRoom(amount: number): boolean {
    this.#followFlow();
    const isGuaranteed = this.#used + amount <= this.#pool.limits.guaranteed;
    return isGuaranteed || this.#pool.allows(this.flow.client, this.counted, amount);
  }

  /** Adds `amount` if there is room. Returns whether there was. */
  take(amount: number): boolean {
    if (!this.hasRoom(amount)) return false;
    this.add(amount);
    return true;
  }

  /** Call this after `take` has failed. Takes `amount` once there is room, and then calls `granted`. */
  wait(amount: number, granted: () => void): Cancel {
    const waiter = { amount, granted };
    this.#setWaiters([...this.#waiters, waiter]);
    return () => this.#stopWaiting(waiter);
  }

  /** Resolves once `amount` is taken. Never settles if the account is closed first. */
  async acquire(amount: number): Promise<void> {
    if (!this.take(amount)) await new Promise<void>((resolve) => void this.wait(amount, resolve));
  }

  /** @internal */
  grant(): void {
    for (const waiter of this.#waiters) {
      if (!this.#waiters.includes(waiter) || !this.take(waiter.amount)) continue;
      this.#stopWaiting(waiter);
      waiter.granted();
    }
  }

  #stopWaiting(waiter: Waiter): void {
    this.#setWaiters(this.#waiters.filter((other) => other !== waiter));
  }

  #setWaiters(waiters: readonly Waiter[]): void {
    this.#waiters = this.#isClosed ? [] : waiters;
    this.#pool.setWaiting(this, this.#waiters.length > 0);
  }

  /** Adds a whole number, even if there is no room for it. A negative amount releases. */
  add(amount: number): void {
    if (amount === 0 || this.#isClosed) return;
    this.#followFlow();
    const before = this.counted;
    this.#used += amount;
    const change = this.counted - before;
    if (change !== 0) this.#holding = this.#pool.count(this, this.#holding, change);
    else if (amount < 0 && this.#waiters.length > 0) this.#pool.schedule();
  }

  /** Stops waiting. The account keeps what it holds. */
  cancelWaits(): void {
    this.#setWaiters([]);
  }

  /** Releases everything and stops waiting. Later changes are ignored. */
  close(): void {
    this.add(-this.#used);
    this.#isClosed = true;
    this.cancelWaits();
  }
}
