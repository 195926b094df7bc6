import { assertInvariant } from '../../violation.ts';
import { describe } from '../calls.ts';
import { byQueueOrder, type LockEntry, type LoggedLock } from '../lock-history.ts';
import type { Call, CallResult, MemberObserver } from '../observer.ts';

interface Version {
  /** The entry that produced this state. */
  readonly index: number;
  readonly text: string;
}

/** Minimum number of states retained per lock. A lock never changes this often during one call. */
const maxVersions = 4_096;

/** Inspecting a lock returns the holders and queue it had at some moment during the call. */
export class InspectionChecker implements MemberObserver {
  readonly name = 'inspections are linearizable';
  readonly #versions = new Map<string, Version[]>();
  readonly #index: () => number;
  readonly counts = { inspected: 0 };

  constructor(index: () => number) {
    this.#index = index;
  }

  onLockChange({ entry, touched }: LockEntry): void {
    for (const lock of touched) {
      const versions = this.#versions.getOrInsert(lock.name, []);
      versions.push({ index: entry.index, text: formatLoggedLock(lock) });
      if (versions.length > 2 * maxVersions) versions.splice(0, maxVersions);
    }
  }

  onResult(call: Call, { lockState }: CallResult): void {
    if (lockState === undefined || call.action.type !== 'inspect') return;
    this.counts.inspected++;
    const versions = this.#versions.get(call.action.lock) ?? [];
    const last = versions.findLastIndex(({ index }) => index <= call.index);
    const possible =
      last === -1 ? [unheld, ...versions.map(({ text }) => text)] : versions.slice(last).map(({ text }) => text);
    const { lock } = call.action;
    assertInvariant(
      possible.includes(lockState),
      this.name,
      () =>
        `${describe(call)} saw ${lock} ${lockState}, ` +
        `but from ${call.index} to ${this.#index()} it was ${possible.join(', then ')}`,
    );
  }
}

const unheld = formatLockState([], []);

/** Formats a lock for comparison, with holders in fence order and waiters in queue order. */
export function formatLoggedLock({
  holders,
  queue,
  upgrading,
}: Pick<LoggedLock, 'holders' | 'queue' | 'upgrading'>): string {
  const held = [...holders].toSorted((a, b) => a.fence - b.fence || a.order - b.order);
  return formatLockState(
    held.map(({ fence, sequence, session, state }) => ({ fence, sequence, session, isDelayed: state === 'delayed' })),
    [...upgrading, ...[...queue].toSorted(byQueueOrder)],
  );
}

interface RequestId {
  readonly session: number;
  readonly sequence: number;
}

export function formatLockState(
  holders: readonly (RequestId & { readonly fence: number; readonly isDelayed: boolean })[],
  queue: readonly RequestId[],
): string {
  const held = holders.map(
    ({ fence, isDelayed, sequence, session }) => `${session}:${sequence}@${fence}${isDelayed ? ' delayed' : ''}`,
  );
  return `held by ${held.join()}; awaited by ${queue.map(({ sequence, session }) => `${session}:${sequence}`).join()}`;
}
