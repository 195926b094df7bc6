import { assertInvariant } from '../../violation.ts';
import type { ClientProcess } from '../client-process.ts';
import type { Claim, MemberObserver } from '../observer.ts';
import type { AppliedCommand } from '../oracle.ts';

/** Cluster time is in whole milliseconds. */
const roundingMs = 1;

/**
 * The cluster never expires a session or lease that its client still believes to be alive, or within one TTL of a
 * successful command, which a client may count as a renewal.
 *
 * An extended TTL applies once a client relies on it. Before a keepalive has reported it, an expiry that the leader
 * proposed under the old TTL can still follow the extension in the log.
 */
export class SessionExpiry implements MemberObserver {
  readonly name = 'no session expires early';
  readonly #clients: readonly ClientProcess[];
  readonly #leases = new Map<number, { ttlMs: number; loggedTtlMs: number; renewedMs: number }>();
  readonly counts = { expired: 0 };

  constructor(clients: readonly ClientProcess[]) {
    this.#clients = clients;
  }

  onTrust({ session }: Claim, forMs: number): void {
    const lease = this.#leases.get(session);
    if (lease !== undefined && forMs > lease.ttlMs) lease.ttlMs = lease.loggedTtlMs;
  }

  onApply({ applied: { deadlines, response }, clusterTimeMs, command }: AppliedCommand): void {
    const renewed = command?.identity.by === 'session' ? this.#leases.get(command.identity.session) : undefined;
    if (renewed !== undefined && response?.type !== 'error') renewed.renewedMs = clusterTimeMs;
    for (const change of deadlines) {
      if ('ttlMs' in change) {
        const { ttlMs } = change.type === 'leaseExtended' ? this.#leases.get(change.lease)! : change;
        this.#leases.set(change.lease, { ttlMs, loggedTtlMs: change.ttlMs, renewedMs: clusterTimeMs });
      }
      if (change.type !== 'leaseEnded' || command?.operation.type !== 'leaseExpire') continue;
      this.counts.expired++;
      const { renewedMs, ttlMs } = this.#leases.get(change.lease)!;
      assertInvariant(
        clusterTimeMs - renewedMs >= ttlMs - roundingMs,
        this.name,
        () => `lease ${change.lease} expired ${clusterTimeMs - renewedMs} ms after a successful command`,
      );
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
