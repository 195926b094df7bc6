import type { Compare } from '@conclave/protocol';
import { assertInvariant } from '../../violation.ts';
import { describe } from '../calls.ts';
import { formatLockName, type LockHistory } from '../lock-history.ts';
import type { Call, CallResult, MemberObserver } from '../observer.ts';
import type { AppliedCommand } from '../oracle.ts';

type Guard = Extract<Compare, { target: 'lock' }>;

/** A guarded transaction succeeds if and only if its locks are held when it is applied. */
export class Guards implements MemberObserver {
  readonly name = 'guards match holds';
  readonly #history: LockHistory;
  readonly counts = { guarded: 0 };

  constructor(history: LockHistory) {
    this.#history = history;
  }

  onApply({ applied: { repeated, response }, command, entry }: AppliedCommand): void {
    const operation = command?.operation;
    if (repeated || operation?.type !== 'txn' || response?.type !== 'txn') return;
    const guards = operation.compares.filter((compare): compare is Guard => compare.target === 'lock');
    if (guards.length === 0 || guards.length < operation.compares.length) return;
    this.counts.guarded++;
    const isHeld = guards.every((guard) => this.#isHeld(guard));
    assertInvariant(
      response.succeeded === isHeld,
      this.name,
      () => `the guarded transaction at ${entry.index} returned succeeded=${response.succeeded}, expected ${isHeld}`,
    );
  }

  #isHeld({ fence, holder, name }: Guard): boolean {
    const holders = this.#history.locks.get(formatLockName(name))?.holders ?? [];
    return [...holders].some(
      (request) =>
        request.state === 'held' &&
        request.fence === fence &&
        (holder === null || (holder.session === request.session && holder.sequence === request.sequence)),
    );
  }

  onResult(call: Call, { revision, wrote }: CallResult): void {
    const { action } = call;
    if (action.type !== 'guarded' || !wrote || revision === null) return;
    const request = this.#history.request(action.session, action.sequence);
    assertInvariant(
      request !== null && request.firstFence < revision && revision <= request.endedAt,
      this.name,
      () => `${describe(call)} wrote at ${revision}, outside its hold ${request?.firstFence}..${request?.endedAt}`,
    );
  }
}
