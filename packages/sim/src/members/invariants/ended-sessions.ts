import { assertInvariant } from '../../violation.ts';
import { describeRequest, type LockEntry, type LockHistory } from '../lock-history.ts';
import type { MemberObserver } from '../observer.ts';
import type { AppliedCommand } from '../oracle.ts';

/** A session that has ended is granted nothing, and its requests fail. */
export class EndedSessions implements MemberObserver {
  readonly name = 'ended sessions hold nothing';
  readonly #history: LockHistory;

  constructor(history: LockHistory) {
    this.#history = history;
  }

  onLockChange({ entry, steps }: LockEntry): void {
    for (const { request, type } of steps) {
      if (type !== 'granted') continue;
      const isAlive = this.#history.sessions.get(request.session)?.alive === true;
      assertInvariant(
        isAlive,
        this.name,
        () => `${describeRequest(request)} was granted at ${entry.index} to an ended session`,
      );
    }
  }

  onApply({ applied: { response }, command, entry }: AppliedCommand): void {
    const identity = command?.identity;
    if (identity?.by !== 'session' || response === null || response.type === 'error') return;
    // These operations can end their own session and still succeed.
    if (command?.operation.type === 'sessionClose' || command?.operation.type === 'leaseRevoke') return;
    const isAlive = this.#history.sessions.get(identity.session)?.alive === true;
    assertInvariant(
      isAlive,
      this.name,
      () => `${command?.operation.type} of ended session ${identity.session} succeeded at ${entry.index}`,
    );
  }
}
