import type { LockKind } from '@conclave/protocol';
import { assertInvariant } from '../../violation.ts';
import type { AccessHistory } from '../access/history.ts';
import { covers, grantsOf, toUseLock } from '../access/naive-rules.ts';
import { describeRequest, type LockEntry, type LoggedClaim } from '../lock-history.ts';
import type { MemberObserver } from '../observer.ts';
import type { AppliedCommand } from '../oracle.ts';

/** While the rules are enforced, a lock is granted only to a principal that may hold it, however long it has waited. */
export class AuthorizedGrants implements MemberObserver {
  readonly name = 'authorized grants';
  readonly counts = { grantsChecked: 0, waitsForbidden: 0 };
  readonly #history: AccessHistory;
  readonly #oracle: { readonly level: number };
  /** The last entry below level 3. Up to there, a lost permission ends no wait. */
  #uncheckedIndex = 0;

  constructor(history: AccessHistory, oracle: { readonly level: number }) {
    this.#history = history;
    this.#oracle = oracle;
  }

  onApply({ entry }: AppliedCommand): void {
    if (this.#oracle.level < 3) this.#uncheckedIndex = entry.index;
  }

  onLockChange({ entry, steps }: LockEntry): void {
    const rules = this.#history.rulesAt(entry.index);
    if (!this.#history.isEnforced(rules)) return;
    for (const { request, type } of steps) {
      if (type === 'forbidden') this.counts.waitsForbidden++;
      const isUpgrade = type === 'converted' && request.claims[0]?.mode === 'exclusive';
      if ((type !== 'granted' && !isUpgrade) || request.order <= this.#uncheckedIndex) continue;
      this.counts.grantsChecked++;
      const owner = this.#history.leases.get(request.session)?.owner ?? '';
      const grants = rules.blocked.has(owner) ? [] : grantsOf(rules, owner);
      const mayHold = ({ lock }: LoggedClaim): boolean => {
        const [kind, ...name] = lock.name.split('/');
        return covers(grants, toUseLock('hold', { kind: kind as LockKind, name: Buffer.from(name.join('/')) }));
      };
      assertInvariant(
        owner.startsWith('host/') || request.claims.every(mayHold),
        this.name,
        () => `${describeRequest(request)} was granted at ${entry.index} to "${owner}", who may not hold it`,
      );
    }
  }
}
