import { assertInvariant } from '../../violation.ts';
import type { EtcdHold, MemberObserver } from '../observer.ts';

/**
 * Mutual exclusion and fences for etcd's locks. These are keys, which the lock history knows nothing about, so only the
 * clients can tell who holds one.
 */
export class EtcdLocks implements MemberObserver {
  readonly name = "etcd's locks exclude each other";
  #latest: EtcdHold | undefined;

  onEtcdHold(hold: EtcdHold): void {
    const previous = this.#latest;
    this.#latest = hold;
    if (previous === undefined) return;
    const describe = (problem: string) => (): string =>
      `${hold.name} got fence ${hold.fence}, but ${previous.name} ${problem} fence ${previous.fence}`;
    assertInvariant(!previous.isTrusted(), this.name, describe('still trusts its hold with'));
    assertInvariant(hold.fence > previous.fence, this.name, describe('had'));
  }
}
