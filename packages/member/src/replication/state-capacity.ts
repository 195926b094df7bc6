import { estimateMemory } from '@conclave/state-machine';
import type { MemberContext } from '../component.ts';
import { bounds, type MemberSettings } from '../settings.ts';

/** Shares of the heap that are still in use after a garbage collection. */
export const heapShares = {
  /** The state may grow only a little further, and not for its largest client. */
  high: 0.65,
  /** The state may not grow at all. */
  critical: 0.75,
  /** A member stops loading a state. V8 can give up from here on. */
  max: 0.8,
  /** While memory is high, this much garbage or growth causes another collection. */
  step: 0.05,
} as const;

/** The share of a capacity that live data may fill before puts are rejected. */
export const putShare = 0.8;
/** The share of the configured capacity by which the state may still grow once memory is high. */
const slackShare = 1 / 32;
/** A state below this share of the configured capacity cannot be what fills the memory, and is never limited. */
const minCapacityShare = 1 / 16;

export function configuredCapacity({ stateCapacityBytes }: MemberSettings): number {
  return Math.floor(stateCapacityBytes ?? bounds.defaultStateCapacityBytes);
}

/** A lowered capacity, and the measurement that it follows from. */
interface Limit {
  readonly bytes: number;
  readonly heapShare: number;
}

/**
 * The largest state that this member has memory for. The leader's `MemoryGuard` keeps the state's estimate within it.
 * A lowered capacity is relative to that estimate, so it holds however wrong the estimate is.
 */
export class StateCapacity {
  /** Called when `loweredBytes` has changed. */
  onChange: (() => void) | null = null;
  readonly #context: MemberContext;
  #limit: Limit | null = null;

  constructor(context: MemberContext) {
    this.#context = context;
  }

  /** `null` if the configured capacity holds. */
  get loweredBytes(): number | null {
    return this.#limit?.bytes ?? null;
  }

  get estimateBytes(): number {
    const { historyBytes, liveBytes } = estimateMemory(this.#context.machine.memoryCounts);
    return liveBytes + historyBytes;
  }

  /** Lowers the capacity to about the present estimate, or restores it if `heapShare` is not high. */
  adjustTo(heapShare: number): void {
    const before = this.#limit;
    if (heapShare < heapShares.high) this.#limit = null;
    else if (before === null || this.#isOutdated(before, heapShare))
      this.#limit = { bytes: this.#affordableBytes(heapShare), heapShare };
    if (this.#limit !== before) this.onChange?.();
  }

  /** A limit must not follow the estimate down, or deleting would never make room. */
  #isOutdated(limit: Limit, heapShare: number): boolean {
    const { critical, step } = heapShares;
    if (heapShare >= critical) return limit.heapShare < critical || heapShare >= limit.heapShare + step;
    // The state exceeds the capacity if this member was behind the leader when it chose the limit.
    return limit.heapShare >= critical || this.estimateBytes > limit.bytes;
  }

  #affordableBytes(heapShare: number): number {
    const configured = configuredCapacity(this.#context.settings);
    const estimate = this.estimateBytes;
    const bytes = heapShare >= heapShares.critical ? estimate : (estimate + configured * slackShare) / putShare;
    return Math.floor(Math.min(configured, Math.max(bytes, configured * minCapacityShare)));
  }
}
