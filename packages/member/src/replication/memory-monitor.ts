import { estimateMemory } from '@conclave/state-machine';
import type { MemberContext } from '../component.ts';
import type { Cancel, HostMemory } from '../environment.ts';
import { bounds, type MemberSettings } from '../settings.ts';

/** Shares of the process's memory that are still in use after a garbage collection. */
export const memoryShares = {
  /** The state may grow only a little further, and not for its largest client. */
  high: 0.65,
  /** The state may not grow at all. */
  critical: 0.75,
  /** A member stops loading a state. V8 gives up soon after. */
  max: 0.8,
  /** While memory is high, this much garbage or growth causes another collection. */
  step: 0.05,
} as const;

/** Without growth, a member with high memory collects this rarely, in multiples of the time that it takes. */
const collectionPause = 10;

/** The share of a capacity that live data may fill before puts are rejected. */
export const putShare = 0.8;
/** The share of the configured capacity by which the state may still grow once memory is high. */
const slackShare = 1 / 32;

export function configuredCapacity({ stateCapacityBytes }: MemberSettings): number {
  return Math.floor(stateCapacityBytes ?? bounds.defaultStateCapacityBytes);
}

/**
 * Checks the estimate of the state against the real memory of the process (docs/internals/overload.md#the-backstop).
 *
 * If that stays high, the monitor lowers this member's capacity to about the present estimate, however wrong it is.
 * Members report their capacity, and the leader's `MemoryGuard` keeps the state within the smallest.
 */
export class MemoryMonitor {
  /** Called when `capacityBytes` has changed. */
  onChange: (() => void) | null = null;
  readonly #context: MemberContext;
  #capacityBytes: number;
  #level: 'normal' | 'high' | 'critical' = 'normal';
  /** The result of the last collection. */
  #liveShare = 0;
  #nextCollectionMs = 0;
  #timer: Cancel | null = null;
  #isStopped = false;

  constructor(context: MemberContext) {
    this.#context = context;
    this.#capacityBytes = configuredCapacity(context.settings);
  }

  /** The largest state that this member has memory for, by the estimate. */
  get capacityBytes(): number {
    return this.#capacityBytes;
  }

  /** The detail of the alarm, or `null` if memory is not high. */
  get problem(): string | null {
    if (this.#level === 'normal') return null;
    const estimateMib = Math.round(this.#estimateBytes / 1_048_576);
    return `${Math.round(this.#liveShare * 100)}% of its memory is in use, and the state's estimate is ${estimateMib} MiB`;
  }

  start(): void {
    const { memory } = this.#context;
    if (memory === undefined || this.#isStopped) return;
    this.#timer = this.#context.timers.after(bounds.memorySampleMs, () => {
      this.#sample(memory).then(() => this.start(), this.#context.events.failed);
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.();
  }

  async #sample(memory: HostMemory): Promise<void> {
    const { clock } = this.#context;
    const { high, step } = memoryShares;
    const [usedShare, startedMs] = [memory.usedShare(), clock.nowMs()];
    if (usedShare < high) return this.#measured(Math.min(usedShare, this.#liveShare));
    if (usedShare < this.#liveShare + step && startedMs < this.#nextCollectionMs) return;
    const liveShare = await memory.collect();
    this.#nextCollectionMs = clock.nowMs() + collectionPause * (clock.nowMs() - startedMs);
    if (!this.#isStopped) this.#measured(liveShare);
  }

  #measured(liveShare: number): void {
    const { critical, high } = memoryShares;
    // One collection can count the buffers of a passing burst, so it takes two to call memory high.
    const staysHigh = Math.min(liveShare, this.#liveShare) >= high;
    const level = liveShare >= critical ? 'critical' : staysHigh ? 'high' : 'normal';
    const before = this.#capacityBytes;
    const configured = configuredCapacity(this.#context.settings);
    if (level === 'normal') this.#capacityBytes = configured;
    else if (level === 'critical') this.#capacityBytes = Math.min(before, this.#estimateBytes);
    else if (this.#level !== 'high')
      this.#capacityBytes = Math.min(
        configured,
        Math.floor((this.#estimateBytes + configured * slackShare) / putShare),
      );
    [this.#level, this.#liveShare] = [level, liveShare];
    if (this.#capacityBytes !== before) this.onChange?.();
  }

  get #estimateBytes(): number {
    const { historyBytes, liveBytes } = estimateMemory(this.#context.machine.memoryCounts);
    return liveBytes + historyBytes;
  }
}
