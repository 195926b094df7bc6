import { assertInvariant } from '../../violation.ts';
import type { LockHistory } from '../lock-history.ts';
import type { MemberObserver } from '../observer.ts';
import type { AppliedCommand } from '../oracle.ts';

/** Once a session has moved to a new connection, requests from its older connections have no effect. */
export class Epochs implements MemberObserver {
  readonly name = 'stale epochs are fenced';
  readonly #history: LockHistory;
  /** Number of requests seen with a stale epoch. */
  readonly counts = { fenced: 0 };

  constructor(history: LockHistory) {
    this.#history = history;
  }

  onApply({ applied: { repeated, response }, command, entry }: AppliedCommand): void {
    const identity = command?.identity;
    if (identity?.by !== 'session' || repeated) return;
    const epoch = this.#history.sessions.get(identity.session)?.epoch ?? 0;
    if (identity.epoch >= epoch) return;
    this.counts.fenced++;
    assertInvariant(
      response?.type === 'error',
      this.name,
      () =>
        `${identity.session}:${identity.sequence} took effect at ${entry.index} with epoch ${identity.epoch} < ${epoch}`,
    );
  }
}
