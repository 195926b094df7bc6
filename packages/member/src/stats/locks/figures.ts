import { lockStatsLimits } from '@conclave/protocol';
import type { LockTransition } from '@conclave/state-machine';

type Process = Pick<LockTransition, 'owner' | 'metadata'>;
type Holder = Process & Record<'holds' | 'holdMs' | 'maxHoldMs', number>;

/** About the heap size of one object of these statistics, with its boxed numbers and its place in a list. */
export const objectBytes = 200;

/** Estimates an object that names a process. Its strings count each time, because they can outlive their session. */
export function bytesWith({ metadata, owner }: Process): number {
  return objectBytes + metadata.length + (owner?.length ?? 0);
}

export function endsWait({ fence, type }: LockTransition): boolean {
  return fence === 0 && type !== 'taken' && type !== 'queued';
}

export function endsHold({ fence, type }: LockTransition): boolean {
  return fence !== 0 && type !== 'declined';
}

/** A waiter whose session expires has not given up: the SDK queues it again. */
export function isTimeout({ type }: LockTransition): boolean {
  return type === 'gave-up' || type === 'declined';
}

/** Returns whether the transition ends a wait that belongs in an episode. */
export function isHarmful(transition: LockTransition): boolean {
  const { atMs, sinceMs } = transition;
  return isTimeout(transition) || (endsWait(transition) && atMs - sinceMs >= lockStatsLimits.longWaitMs);
}

export function isLoss({ fence, type }: LockTransition): boolean {
  return fence !== 0 && (type === 'expired' || type === 'exited' || type === 'revoked' || type === 'sessionRevoked');
}

/** A request for several locks reports each step once for each of them, but counts only once in a total. */
export function isSameStep(previous: LockTransition | null, next: LockTransition): boolean {
  return previous !== null && previous.request === next.request && previous.type === next.type;
}

/** The `LockFigures` of a period, with the labels of its processes still encoded. */
export class Figures {
  /** Negative if the period has only the decline of an earlier grant. */
  grants = 0;
  waits = 0;
  timeouts = 0;
  losses = 0;
  waitMs = 0;
  maxWaitMs = 0;
  holds = 0;
  holdMs = 0;
  maxHoldMs = 0;
  /** The processes with the longest single holds, in no order. */
  readonly holders: Holder[] = [];

  get bytes(): number {
    let bytes = 2 * objectBytes;
    for (const holder of this.holders) bytes += bytesWith(holder);
    return bytes;
  }

  count(transition: LockTransition, isStandby: boolean): void {
    const { atMs, sinceMs, type } = transition;
    if (type === 'taken' || type === 'granted') this.grants++;
    if (type === 'declined') this.grants--;
    if (isLoss(transition)) this.losses++;
    if (endsHold(transition)) this.addHold(transition);
    if (isStandby) return;
    if (isTimeout(transition)) this.timeouts++;
    if (endsWait(transition)) this.addWait(atMs - sinceMs);
  }

  addWait(ms: number): void {
    this.waits++;
    this.waitMs += ms;
    this.maxWaitMs = Math.max(this.maxWaitMs, ms);
  }

  addHold(hold: LockTransition): void {
    const ms = hold.atMs - hold.sinceMs;
    this.holds++;
    this.holdMs += ms;
    this.maxHoldMs = Math.max(this.maxHoldMs, ms);
    this.#addHolder(hold, 1, ms, ms);
  }

  merge(other: Figures): void {
    this.grants += other.grants;
    this.waits += other.waits;
    this.timeouts += other.timeouts;
    this.losses += other.losses;
    this.waitMs += other.waitMs;
    this.maxWaitMs = Math.max(this.maxWaitMs, other.maxWaitMs);
    this.holds += other.holds;
    this.holdMs += other.holdMs;
    this.maxHoldMs = Math.max(this.maxHoldMs, other.maxHoldMs);
    for (const holder of other.holders) this.#addHolder(holder, holder.holds, holder.holdMs, holder.maxHoldMs);
  }

  #addHolder({ metadata, owner }: Process, holds: number, holdMs: number, maxHoldMs: number): void {
    const { holders } = this;
    let shortest = 0;
    for (let i = 0; i < holders.length; i++) {
      const holder = holders[i] as Holder;
      if (holder.metadata === metadata && holder.owner === owner) {
        holder.holds += holds;
        holder.holdMs += holdMs;
        holder.maxHoldMs = Math.max(holder.maxHoldMs, maxHoldMs);
        return;
      }
      if (holder.maxHoldMs < (holders[shortest] as Holder).maxHoldMs) shortest = i;
    }
    const place = holders.length < lockStatsLimits.maxHolders ? holders.length : shortest;
    if (maxHoldMs > (holders[place]?.maxHoldMs ?? -1)) holders[place] = { owner, metadata, holds, holdMs, maxHoldMs };
  }
}
