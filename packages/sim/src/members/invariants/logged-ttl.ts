import { assertInvariant } from '../../violation.ts';
import type { Claim, MemberObserver } from '../observer.ts';
import type { AppliedCommand } from '../oracle.ts';

/** A client never counts on a session or hold for longer than the session's TTL in the log. */
export class LoggedTtl implements MemberObserver {
  readonly name = 'clients keep to the logged TTL';
  readonly counts = { extended: 0 };
  readonly #ttlsMs = new Map<number, number>();

  onApply({ applied }: AppliedCommand): void {
    for (const change of applied.deadlines) {
      if ('ttlMs' in change) this.#ttlsMs.set(change.lease, change.ttlMs);
      if (change.type === 'leaseExtended') this.counts.extended++;
    }
  }

  onTrust({ client, session }: Claim, forMs: number): void {
    const ttlMs = this.#ttlsMs.get(session) ?? 0;
    assertInvariant(
      forMs <= ttlMs,
      this.name,
      () => `${client.name} counts on session ${session} for ${Math.round(forMs)} ms, but its TTL is ${ttlMs} ms`,
    );
  }
}
