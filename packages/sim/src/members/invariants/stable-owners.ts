import { assertInvariant } from '../../violation.ts';
import { type AccessHistory, principalOf, sessionsUsedBy } from '../access/history.ts';
import type { MemberObserver } from '../observer.ts';
import { type AppliedCommand, type Oracle, textOf } from '../oracle.ts';

/** A lease never changes its owner. Only the owner can use a session, or receive a response that was cached for it. */
export class StableOwners implements MemberObserver {
  readonly name = 'stable owners';
  /** Attempts to use another principal's session or idempotency key that reached the log. */
  readonly counts = { foreignSessions: 0, foreignKeys: 0 };
  readonly #history: AccessHistory;
  readonly #oracle: Pick<Oracle, 'ownerOf'>;
  /** The principals that have used each idempotency key. */
  readonly #keyUsers = new Map<string, Set<string | null>>();

  constructor(history: AccessHistory, oracle: Pick<Oracle, 'ownerOf'>) {
    this.#history = history;
    this.#oracle = oracle;
  }

  onApply(logged: AppliedCommand): void {
    const { applied, command, entry } = logged;
    if (command === null) return;
    const { leases } = this.#history;
    const principal = principalOf(command);
    if (applied.response?.type === 'error' && applied.response.code === 'PERMISSION_DENIED')
      this.counts.foreignSessions++;
    for (const session of sessionsUsedBy(logged)) {
      const owner = leases.get(session)?.owner;
      assertInvariant(
        owner === principal,
        this.name,
        () => `${principal} used session ${session} of ${owner} at ${entry.index}`,
      );
    }
    for (const [lease, { endedAt, owner }] of leases) {
      if (endedAt <= entry.index) continue;
      const actual = this.#oracle.ownerOf(lease);
      assertInvariant(
        actual === owner,
        this.name,
        () => `lease ${lease} passed from ${owner} to ${actual} at ${entry.index}`,
      );
    }
    const { identity } = command;
    if (identity.by === 'key') this.#checkKey(logged, textOf(identity.key), principal);
  }

  #checkKey({ applied, entry }: AppliedCommand, key: string, principal: string | null): void {
    const users = this.#keyUsers.get(key) ?? new Set();
    if (users.has(principal)) return;
    if (users.size > 0) this.counts.foreignKeys++;
    assertInvariant(
      !applied.repeated,
      this.name,
      () => `${principal} got another principal's response at ${entry.index}`,
    );
    this.#keyUsers.set(key, users.add(principal));
  }
}
