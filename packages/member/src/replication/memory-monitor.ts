import { estimateMemory } from '@conclave/state-machine';
import type { MemberContext } from '../component.ts';
import type { Cancel, HostMemory } from '../environment.ts';
import { bounds, type MemberSettings } from '../settings.ts';

/** Shares of the process's memory that are still in use after a garbage collection. */
export const memoryShares = {
  /** Buffers shrink. The state may grow only a little further, and not for its largest client. */
  high: 0.65,
  /** The state may not grow at all, and connections are capped. */
  critical: 0.75,
  /** From here on, each `fineStep` of growth closes half of the connections. */
  shed: 0.76,
  /** A member stops loading a state. V8 can give up from here on. */
  max: 0.8,
  /** While memory is high, this much garbage or growth causes another collection. */
  step: 0.05,
  fineStep: 0.01,
} as const;

/** Without growth, a member with high memory collects this rarely, in multiples of the time that it takes. */
const collectionPause = 10;

/** The share of a capacity that live data may fill before puts are rejected. */
export const putShare = 0.8;
/** The share of the configured capacity by which the state may still grow once memory is high. */
const slackShare = 1 / 32;
/** A state below this share of the configured capacity cannot be what fills the memory, and is never limited. */
const minCapacityShare = 1 / 16;

/** Buffers stay small for this long after memory was high, so that a flood does not fill them again at once. */
const pressureMs = 30_000;

export function configuredCapacity({ stateCapacityBytes }: MemberSettings): number {
  return Math.floor(stateCapacityBytes ?? bounds.defaultStateCapacityBytes);
}

/** A lowered capacity, and the measurement that it follows from. */
interface Limit {
  readonly capacityBytes: number;
  readonly liveShare: number;
}

/**
 * Checks the estimate of the state against the real memory of the process (docs/internals/overload.md#the-backstop).
 *
 * If that is high, the member first shrinks its buffers. If it stays high, the monitor lowers this member's capacity to
 * about the present estimate, however wrong that is. The leader's `MemoryGuard` keeps the state within it. If memory
 * still grows, clients cost more than they are charged, and the member sheds some.
 */
export class MemoryMonitor {
  /** Called when `loweredCapacityBytes` has changed. */
  onChange: (() => void) | null = null;
  /** Called when the buffers must shrink, and when they may grow again. */
  onPressure: ((isHigh: boolean) => void) | null = null;
  /** Called when memory still grows although the buffers and the state are limited. */
  onGrowth: (() => void) | null = null;
  readonly #context: MemberContext;
  readonly #isReplacingState: () => boolean;
  #limit: Limit | null = null;
  /** The result of the last collection. */
  #liveShare = 0;
  #nextCollectionMs = 0;
  #pressureUntilMs: number | null = null;
  #shedShare: number = memoryShares.shed;
  #timer: Cancel | null = null;
  #isStopped = false;

  constructor(context: MemberContext, isReplacingState: () => boolean) {
    this.#context = context;
    this.#isReplacingState = isReplacingState;
  }

  /** The largest state that this member has memory for at present, or `null` if the configured capacity holds. */
  get loweredCapacityBytes(): number | null {
    return this.#limit?.capacityBytes ?? null;
  }

  /** The detail of the alarm, or `null` if memory is not high. */
  get problem(): string | null {
    if (this.#limit === null) return null;
    const [percent, estimateMib] = [this.#liveShare * 100, this.#estimateBytes / 1_048_576].map(Math.round);
    return `${percent}% of its memory is in use, and the estimate of the state is ${estimateMib} MiB`;
  }

  start(): void {
    const { memory } = this.#context;
    if (memory === undefined || this.#isStopped) return;
    this.#timer = this.#context.timers.after(bounds.memorySampleMs, () => {
      this.#sample(memory).then(
        () => this.start(),
        (error: unknown) => this.#context.events.failed(error),
      );
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.();
  }

  /** Shrinks the buffers for a while, whatever this monitor measures. */
  applyPressure(): void {
    this.#updatePressure(true);
  }

  async #sample(memory: HostMemory): Promise<void> {
    const { clock } = this.#context;
    const { fineStep, high, shed, step } = memoryShares;
    const [usedShare, startedMs] = [memory.usedShare(), clock.nowMs()];
    // While a snapshot loads, the estimate describes only the old state, and the loader watches the memory itself.
    if (this.#isReplacingState()) return this.#measured(0);
    if (usedShare < high) return this.#measured(Math.min(usedShare, this.#liveShare));
    const dueShare = Math.min(this.#liveShare + step, Math.max(this.#liveShare + fineStep, shed));
    if (usedShare < dueShare && startedMs < this.#nextCollectionMs) return;
    const liveShare = await memory.collect();
    if (this.#isStopped) return;
    this.#measured(liveShare);
    const isUnconfirmed = liveShare >= high && this.#limit === null;
    this.#nextCollectionMs = isUnconfirmed ? 0 : clock.nowMs() + collectionPause * (clock.nowMs() - startedMs);
  }

  #measured(liveShare: number): void {
    this.#updatePressure(liveShare >= memoryShares.high);
    // One collection can count the buffers of a passing burst, so it takes two to limit the state.
    const staysHigh = Math.min(liveShare, this.#liveShare) >= memoryShares.high;
    this.#limitConnections(liveShare, staysHigh);
    const before = this.#limit;
    this.#liveShare = liveShare;
    if (!staysHigh) this.#limit = null;
    else if (before === null || this.#isOutdated(before))
      this.#limit = { capacityBytes: this.#affordableBytes, liveShare };
    if (this.#limit !== before) this.onChange?.();
  }

  #updatePressure(isHigh: boolean): void {
    const nowMs = this.#context.clock.nowMs();
    const hadPressure = this.#pressureUntilMs !== null;
    if (isHigh) this.#pressureUntilMs = nowMs + pressureMs;
    else if (nowMs >= (this.#pressureUntilMs ?? 0)) this.#pressureUntilMs = null;
    if (hadPressure !== (this.#pressureUntilMs !== null)) this.onPressure?.(!hadPressure);
  }

  /** Closes connections only while memory grows. If the state fills the memory, closing more would not help. */
  #limitConnections(liveShare: number, staysHigh: boolean): void {
    const { critical, fineStep, shed } = memoryShares;
    const hasGrown = staysHigh && liveShare >= this.#shedShare;
    const nextShare = Math.max(shed, liveShare + fineStep);
    this.#shedShare = hasGrown ? nextShare : Math.min(this.#shedShare, nextShare);
    if (hasGrown) this.onGrowth?.();
    else if (liveShare >= critical) this.#context.limitConnections?.('hold');
  }

  /** A limit must not follow the estimate down, or deleting would never make room. */
  #isOutdated({ capacityBytes, liveShare }: Limit): boolean {
    const { critical, step } = memoryShares;
    if (this.#liveShare >= critical) return liveShare < critical || this.#liveShare >= liveShare + step;
    // The state exceeds the capacity if this member was behind the leader when it chose the limit.
    return liveShare >= critical || this.#estimateBytes > capacityBytes;
  }

  get #affordableBytes(): number {
    const configured = configuredCapacity(this.#context.settings);
    const estimate = this.#estimateBytes;
    const bytes = this.#liveShare >= memoryShares.critical ? estimate : (estimate + configured * slackShare) / putShare;
    return Math.floor(Math.min(configured, Math.max(bytes, configured * minCapacityShare)));
  }

  get #estimateBytes(): number {
    const { historyBytes, liveBytes } = estimateMemory(this.#context.machine.memoryCounts);
    return liveBytes + historyBytes;
  }
}
