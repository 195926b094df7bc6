import type { ContentionEpisode } from '@conclave/protocol';
import type { State } from '../state.ts';
import { type Claim, isStandby, type Lock, type LockRequest } from './lock.ts';
import { type LockTransition, transitionOf } from './transitions.ts';

/** The requests that are waiting in one namespace. */
export interface Backlog {
  waiters: number;
  oldestWaitMs: number;
}

/** The part of the state that lock statistics read. Do not keep it, because a snapshot replaces the state. */
export class LockView {
  readonly #state: State;

  constructor(state: State) {
    this.#state = state;
  }

  get namespaces(): string[] {
    return this.#state.prefixQuotas.namespaces.map(({ prefix }) => prefix);
  }

  /** The prefixes whose past the cluster has forgotten. A change replaces the list, and keeps its other elements. */
  get cleared(): readonly { readonly prefix: string }[] {
    return this.#state.retention.cleared;
  }

  /** Returns the namespace of a `lockKey`, which is empty for the root. */
  namespaceOf(key: string): string {
    const { prefixQuotas } = this.#state;
    return prefixQuotas.isEmpty ? '' : prefixQuotas.namespaceOf(key.slice(1));
  }

  /** Returns the episodes of a namespace, oldest first. */
  episodes(namespace: string): readonly ContentionEpisode[] {
    return this.#state.episodes.get(namespace)?.episodes ?? [];
  }

  /** Yields the transitions by which the current waiters were queued. */
  *waits(): Generator<LockTransition> {
    for (const lock of this.#state.locks.values())
      for (const request of lock.queue)
        yield transitionOf(request, claimOn(lock, request), 'queued', request.sinceWallMs);
  }

  /**
   * Returns the backlog of the root and of every namespace, without standbys. A request for several locks counts once,
   * under its first. An upgrade counts from the grant of its hold, because the state has no later time for it.
   */
  backlogs(nowMs: number): Map<string, Backlog> {
    const backlogs = new Map(['', ...this.namespaces].map((name) => [name, { waiters: 0, oldestWaitMs: 0 }]));
    // Finding the namespace is the expensive part, so it happens once for each lock.
    const byLock = new Map<Lock, Backlog | undefined>();
    for (const { lock, sinceWallMs } of this.#state.waiters) {
      if (!byLock.has(lock))
        byLock.set(lock, isStandby(lock.key) ? undefined : backlogs.get(this.namespaceOf(lock.key)));
      const backlog = byLock.get(lock);
      if (backlog === undefined) continue;
      backlog.waiters += 1;
      backlog.oldestWaitMs = Math.max(backlog.oldestWaitMs, nowMs - sinceWallMs);
    }
    return backlogs;
  }

  /** Describes the oldest `max` holds of a lock as if they were released at `atMs`. */
  holds(key: string, max: number, atMs: number): LockTransition[] {
    const lock = this.#state.locks.get(key);
    if (lock === undefined) return [];
    const holds: LockTransition[] = [];
    for (const hold of lock.holders)
      if (!hold.isDelayed && holds.push(transitionOf(hold, claimOn(lock, hold), 'released', atMs)) === max) break;
    return holds;
  }
}

function claimOn(lock: Lock, { claims }: LockRequest): Claim {
  return claims.find((claim) => claim.lock === lock)!;
}
