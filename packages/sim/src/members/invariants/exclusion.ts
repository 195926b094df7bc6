import { assertInvariant } from '../../violation.ts';
import { claimsOn, type LockEntry, permitsTaken } from '../lock-history.ts';
import type { MemberObserver } from '../observer.ts';

/** An exclusive holder is the only holder, at most one upgrade is pending, and a semaphore is never overdrawn. */
export class Exclusion implements MemberObserver {
  readonly name = 'mutual exclusion';

  onLockChange({ entry, touched }: LockEntry): void {
    for (const lock of touched) {
      const { holders, limit, name } = lock;
      const listHolders = (): string => [...holders].map((holder) => `${holder.session}:${holder.sequence}`).join();
      const isExclusive = claimsOn(lock).some(({ mode }) => mode === 'exclusive');
      assertInvariant(
        !isExclusive || holders.size === 1,
        this.name,
        () => `${name} is held by ${listHolders()} at ${entry.index}`,
      );
      const upgrades = lock.upgrading.size;
      assertInvariant(upgrades <= 1, this.name, () => `${name} has ${upgrades} deadlocked upgrades at ${entry.index}`);
      const isOverdrawn = name.startsWith('semaphore/') && permitsTaken(lock) > limit;
      assertInvariant(
        !isOverdrawn,
        this.name,
        () => `${name} of ${limit} permits is held by ${listHolders()} at ${entry.index}`,
      );
    }
  }
}
