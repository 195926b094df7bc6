// Deadlock detection with a wait-for graph. The nodes are waiting requests, either queued or upgrading. At each of its
// locks, a request waits for:
//
// 1. the requests ahead of it in the queue, including a pending upgrade;
// 2. the requests that list a conflicting hold in `heldLocks`, and so will not release it while they wait.
//
// Sessions are not nodes, because one session can serve many independent tasks. A request needs all its blockers to
// finish, so every cycle is a real deadlock. That is not true for semaphores, where any holder can free permits, so
// semaphore claims have no edges.

import { fromLatin1 } from '@conclave/formats';
import { decodeMetadata, ProtocolError, printable, processName } from '@conclave/protocol';
import { deadlockBudgetMs, deadlockStepsPerMs, maxDeadlockSteps, minDeadlockSteps } from '../bounds.ts';
import type { Counters } from '../counters.ts';
import { invariant } from '../errors.ts';
import { type Claim, inGrantOrder, type Lock, type LockRequest, requestName } from './lock.ts';

/** One link of a cycle: `request` waits at `lock` for the request in the next link. */
interface Wait {
  readonly request: LockRequest;
  readonly lock: Lock;
}

/**
 * Returns a cycle through one of `requests`, or `null` if the search finds none before it is cut off.
 *
 * Long searches draw on a token bucket that runs on cluster time, so that repeating one cannot stall the members. Every
 * member has the same bucket and follows the edges in the same order, so all members reach the same result.
 */
export function findDeadlock(counters: Counters, requests: readonly LockRequest[]): Wait[] | null {
  const fullAtMs = Math.max(counters.deadlockBudgetFullAtMs, counters.clusterTimeMs);
  const budget = (counters.clusterTimeMs + deadlockBudgetMs - fullAtMs) * deadlockStepsPerMs;
  const maxSteps = Math.min(minDeadlockSteps + budget, maxDeadlockSteps);
  const detector = new DeadlockDetector(maxSteps);
  let cycle: Wait[] | null = null;
  for (const request of requests) if (detector.stepsLeft > 0) cycle ??= detector.findCycle(request);
  const drawnSteps = maxSteps - detector.stepsLeft - minDeadlockSteps;
  if (drawnSteps > 0) counters.deadlockBudgetFullAtMs = fullAtMs + Math.ceil(drawnSteps / deadlockStepsPerMs);
  return cycle;
}

class DeadlockDetector {
  #stepsLeft: number;

  constructor(maxSteps: number) {
    this.#stepsLeft = maxSteps;
  }

  get stepsLeft(): number {
    return Math.max(0, this.#stepsLeft);
  }

  /** Searches breadth first for the shortest path from `start` back to itself. */
  findCycle(start: LockRequest): Wait[] | null {
    const scans = new Map<Lock, LockScan>();
    const reachedFrom = new Map<LockRequest, Wait>();
    const frontier = [start];
    for (const request of frontier) {
      for (const claim of request.claims) {
        if (--this.#stepsLeft < 0) return null;
        const wait = { request, lock: claim.lock };
        for (const blocker of this.#blockers(request, claim, scans)) {
          if (blocker === start) return tracePath(wait, reachedFrom);
          if (--this.#stepsLeft < 0) return null;
          if (reachedFrom.has(blocker)) continue;
          reachedFrom.set(blocker, wait);
          frontier.push(blocker);
        }
      }
    }
    return null;
  }

  /** Yields the requests that `request` waits for at one lock. */
  *#blockers(request: LockRequest, { lock, mode }: Claim, scans: Map<Lock, LockScan>): Generator<LockRequest, void> {
    if (mode === 'permits') return;
    if (request.isUpgrading) return yield* this.#blockingHolders(lock, request);
    const scan = scans.getOrInsertComputed(lock, () => new LockScan(lock));
    // A pending upgrade makes the lock exclusive before any queued request is granted.
    const conflicts = mode === 'exclusive' || lock.isExclusive || lock.upgrading !== null;
    if (conflicts && !scan.visitedHolders) {
      scan.visitedHolders = true;
      yield* this.#blockingHolders(lock, request);
    }
    yield* scan.advanceTo(request);
  }

  /** Yields the requests whose `heldLocks` include a hold on `lock`. Skips an upgrading `waiter`'s own hold. */
  *#blockingHolders(lock: Lock, waiter: LockRequest): Generator<LockRequest, void> {
    this.#stepsLeft -= lock.holders.size;
    if (this.#stepsLeft < 0) return;
    for (const hold of inGrantOrder(lock.holders)) {
      if (hold !== waiter) yield* inGrantOrder(hold.keptBy);
    }
  }
}

/** One search's progress through a lock. Its waiters have most blockers in common, so each is visited only once. */
class LockScan {
  visitedHolders = false;
  readonly #queue: Iterator<LockRequest, undefined>;
  readonly #seen = new Set<LockRequest>();
  /** The first waiter that has not been yielded. */
  #current: LockRequest | null;

  constructor(lock: Lock) {
    this.#queue = lock.queue[Symbol.iterator]();
    this.#current = lock.upgrading;
  }

  /** Yields the waiters ahead of `request` that no earlier call has yielded. */
  *advanceTo(request: LockRequest): Generator<LockRequest, void> {
    while (!this.#seen.has(request)) {
      if (this.#current !== null) yield this.#current;
      const next = this.#queue.next().value;
      invariant(next !== undefined, 'request is missing from its queue');
      this.#seen.add(next);
      this.#current = next;
    }
  }
}

function tracePath(last: Wait, reachedFrom: ReadonlyMap<LockRequest, Wait>): Wait[] {
  const path: Wait[] = [];
  for (let wait: Wait | undefined = last; wait !== undefined; wait = reachedFrom.get(wait.request)) path.push(wait);
  return path.toReversed();
}

/** A cycle can have thousands of links, and every member builds the message while it applies the entry. */
const maxShownLinks = 8;

/** Shows each awaited lock with its waiter's session, sequence and process: `lock "a" (7:3 on "web-1 42") → …`. */
export function deadlockError(waits: readonly Wait[]): ProtocolError {
  const principal = waits[0]?.request.session?.owner;
  const links = waits.slice(0, maxShownLinks).map(({ lock: { name }, request }) => {
    // The requester may have no permission to learn the names of these locks.
    if (request.session?.owner !== principal) return 'a request of another principal';
    const labels = request.session === null ? {} : decodeMetadata(fromLatin1(request.session.session.metadata));
    const client = processName(labels)?.replaceAll(/[^ !#-~]/g, '?');
    const where = client === undefined ? '' : ` on "${client}"`;
    return `${name.kind} "${printable(name.name)}" (${requestName(request.owner, request.sequence)}${where})`;
  });
  if (waits.length > maxShownLinks) links.push(`${waits.length - maxShownLinks} more`);
  const cycle = [...links, links[0]].join(' → ');
  return new ProtocolError('DEADLOCK', `the request would deadlock: ${cycle}`, 'not-applied', { cycle });
}
