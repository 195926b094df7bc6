import { fromLatin1 } from '@conclave/formats';
import type { ContentionEpisode, EpisodeHolder, LockName } from '@conclave/protocol';
import { lockKey, parseLockKey } from '@conclave/state-machine';

/** Locks among which an episode looks for the one that suffers most. */
const maxCandidates = 16;

export function isLonger(a: EpisodeHolder | null, b: EpisodeHolder | null): boolean {
  return (a?.heldMs ?? -1) > (b?.heldMs ?? -1);
}

interface Candidate {
  readonly key: string;
  /** How often a request for this lock was seen to suffer. */
  weight: number;
  holder: EpisodeHolder | null;
}

/** The leader's running totals of an episode that has not ended. */
export class OpenEpisode {
  readonly id: number;
  timeouts = 0;
  longWaits = 0;
  waiting = 0;
  /** Monotonic times. `proposedMs` is `null` until the first proposal. */
  harmedMs = 0;
  proposedMs: number | null = null;
  #sinceMs = Number.POSITIVE_INFINITY;
  #untilMs = 0;
  #maxWaitMs = 0;
  /** The `patternOf` its locks. */
  readonly #pattern: string;
  #hasSeveralLocks = false;
  /** Oldest first. */
  readonly #candidates: Candidate[] = [];

  constructor(id: number, pattern: string) {
    this.id = id;
    this.#pattern = pattern;
  }

  /** Takes in the totals of another episode, such as one that an earlier leader has recorded. */
  resume({ holder, lock, longWaits, maxWaitMs, pattern, sinceMs, timeouts, untilMs }: ContentionEpisode): void {
    this.timeouts += timeouts;
    this.longWaits += longWaits;
    this.#hasSeveralLocks ||= pattern !== null;
    this.#extend(sinceMs, untilMs, maxWaitMs);
    this.#blame(lockKey(lock), holder, timeouts + longWaits);
  }

  /** Takes in a wait for the lock `key` that has timed out or is long. */
  addWait(key: string, holder: EpisodeHolder | null, sinceMs: number, untilMs: number): void {
    this.#extend(sinceMs, untilMs, untilMs - sinceMs);
    this.#blame(key, holder, 1);
  }

  #extend(sinceMs: number, untilMs: number, waitMs: number): void {
    this.#sinceMs = Math.min(this.#sinceMs, sinceMs);
    this.#untilMs = Math.max(this.#untilMs, untilMs);
    this.#maxWaitMs = Math.max(this.#maxWaitMs, waitMs);
  }

  #blame(key: string, holder: EpisodeHolder | null, weight: number): void {
    const candidates = this.#candidates;
    let candidate = candidates.find((each) => each.key === key);
    if (candidate === undefined) {
      this.#hasSeveralLocks ||= candidates.length > 0;
      if (candidates.length === maxCandidates)
        candidates.splice(candidates.indexOf(candidates.reduce((a, b) => (b.weight < a.weight ? b : a))), 1);
      candidate = { key, weight: 0, holder };
      candidates.push(candidate);
    }
    candidate.weight += weight;
    if (isLonger(holder, candidate.holder)) candidate.holder = holder;
  }

  describe(isOngoing: boolean): ContentionEpisode {
    const { holder, key } = this.#candidates.reduce((a, b) => (b.weight > a.weight ? b : a));
    const { id, longWaits, timeouts, waiting } = this;
    return {
      id,
      lock: parseLockKey(key) as LockName,
      pattern: this.#hasSeveralLocks ? fromLatin1(this.#pattern.slice(1)) : null,
      sinceMs: this.#sinceMs,
      untilMs: this.#untilMs,
      isOngoing,
      timeouts,
      longWaits,
      waiting,
      maxWaitMs: this.#maxWaitMs,
      holder,
    };
  }
}

/** Returns an episode's pattern in the form of `patternOf`, or `null` if it concerns one lock. */
export function patternKeyOf({ lock, pattern }: ContentionEpisode): string | null {
  return pattern === null ? null : lockKey({ kind: lock.kind, name: pattern });
}
