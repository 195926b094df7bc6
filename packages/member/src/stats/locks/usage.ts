import { type EndedLockRequest, type LockName, type LockRequestEnd, lockStatsLimits } from '@conclave/protocol';
import { isStandby, type LockTransition, parseLockKey, processIn } from '@conclave/state-machine';
import { bytesWith, endsHold, endsWait, type Figures, isSameStep, objectBytes } from './figures.ts';
import { Periods } from './periods.ts';

/** The recent use of a lock, or of all locks that match a pattern. */
export class Usage {
  /** The `lockKey` of the name or pattern. */
  readonly key: string;
  readonly name: LockName;
  readonly isStandby: boolean;
  /** Start times of the current waits, by request. The state bounds their number. */
  readonly waiting: Map<number, number> = new Map();
  readonly #periods = new Periods();
  #last: LockTransition | null = null;

  constructor(key: string) {
    this.key = key;
    this.name = parseLockKey(key) as LockName;
    this.isStandby = isStandby(key);
  }

  get bytes(): number {
    const lastBytes = this.#last === null ? 0 : bytesWith(this.#last) + this.#last.key.length;
    return 6 * objectBytes + 2 * this.key.length + lastBytes + this.#periods.bytes;
  }

  isIdleSince(sinceMs: number): boolean {
    return this.waiting.size === 0 && (this.#last?.atMs ?? 0) < sinceMs;
  }

  record(transition: LockTransition): void {
    if (isSameStep(this.#last, transition)) return;
    this.#last = transition;
    if (transition.type === 'queued') this.waiting.set(transition.request, transition.atMs);
    else this.#periods.at(transition.atMs).count(transition, this.isStandby);
    if (endsWait(transition)) this.waiting.delete(transition.request);
  }

  figures(fromMs: number, nowMs: number): Figures {
    const figures = this.#periods.sum(fromMs);
    if (!this.isStandby) for (const sinceMs of this.waiting.values()) figures.addWait(Math.max(0, nowMs - sinceMs));
    return figures;
  }
}

type EndedRequest = Omit<EndedLockRequest, 'process'> & Pick<LockTransition, 'metadata'>;

/** The usage of one lock, with its last requests. */
export class LockUsage extends Usage {
  /** When the current holders that had to wait were queued, by request. */
  readonly #queuedMs = new Map<number, number>();
  /** Oldest first. */
  readonly #ended: EndedRequest[] = [];
  #endedBytes = 0;

  override get bytes(): number {
    return super.bytes + this.#endedBytes;
  }

  /** Newest first. */
  get requests(): EndedLockRequest[] {
    return this.#ended.toReversed().map(({ metadata, ...request }) => ({ ...request, process: processIn(metadata) }));
  }

  override record(transition: LockTransition): void {
    super.record(transition);
    if (transition.type === 'granted') this.#queuedMs.set(transition.request, transition.sinceMs);
    // Candidates that come and go must not push out an election's earlier leaders.
    else if (endsHold(transition) || (endsWait(transition) && !this.isStandby)) this.#addEnded(transition);
  }

  #addEnded({ atMs, fence, metadata, owner, request, session, sinceMs, type }: LockTransition): void {
    const ended = {
      session,
      owner,
      metadata,
      fence: fence === 0 ? null : fence,
      queuedMs: this.#queuedMs.get(request) ?? sinceMs,
      grantedMs: fence === 0 ? null : sinceMs,
      endedMs: atMs,
      end: type as LockRequestEnd,
    };
    this.#queuedMs.delete(request);
    this.#endedBytes += bytesWith(ended);
    if (this.#ended.push(ended) > lockStatsLimits.maxRequests)
      this.#endedBytes -= bytesWith(this.#ended.shift() as EndedRequest);
  }
}
