import { assertInvariant } from '../../violation.ts';
import type { LockEntry } from '../lock-history.ts';
import type { MemberObserver } from '../observer.ts';

/** A grant's fence is the revision of its entry, and fences increase across all locks. */
export class Fences implements MemberObserver {
  readonly name = 'fences increase';
  #last = 0;
  readonly counts = { grants: 0 };

  onLockChange({ applied: { revision }, entry, steps }: LockEntry): void {
    const granted = steps.filter(({ type }) => type === 'granted' || type === 'converted');
    if (granted.length === 0) return;
    for (const { request } of granted) {
      this.counts.grants++;
      const { fence, sequence, session } = request;
      assertInvariant(
        fence > this.#last && fence === revision,
        this.name,
        () => `${session}:${sequence} got ${fence} at ${entry.index}, revision ${revision}, after ${this.#last}`,
      );
    }
    this.#last = revision;
  }
}
