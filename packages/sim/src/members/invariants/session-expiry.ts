import { assertInvariant } from '../../violation.ts';
import type { ClientProcess } from '../client-process.ts';
import type { MemberObserver } from '../observer.ts';
import type { AppliedCommand } from '../oracle.ts';

/** The cluster never expires a session or lease that its client still believes to be alive. */
export class SessionExpiry implements MemberObserver {
  readonly name = 'no session expires early';
  readonly #clients: readonly ClientProcess[];
  expired = 0;

  constructor(clients: readonly ClientProcess[]) {
    this.#clients = clients;
  }

  onApply({ applied: { deadlines }, command }: AppliedCommand): void {
    for (const change of deadlines) {
      if (change.type !== 'leaseEnded' || command?.operation.type !== 'leaseExpire') continue;
      this.expired++;
      for (const client of this.#clients) {
        for (const { sequence, session } of client.claims()) {
          assertInvariant(
            sequence !== null || session !== change.lease,
            this.name,
            () => `session ${session} expired while ${client.name} still claims it`,
          );
        }
      }
    }
  }
}
