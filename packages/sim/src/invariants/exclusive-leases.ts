import type { Output } from '@conclave/core';
import { holdsLease } from '@conclave/core/src/read-index.ts';
import type { Driver } from '@conclave/core/testing/driver.ts';
import type { Observer } from '../observer.ts';
import { assertInvariant } from '../violation.ts';

/**
 * No member wins an election while the leader of an earlier term would still serve a read from its lease. This holds
 * even if that leader is paused or has no reads, so it fails much sooner than a check for stale reads.
 */
export class ExclusiveLeases implements Observer {
  readonly name = 'leases are exclusive';
  readonly #hosts = new Set<Driver>();

  onStart(host: Driver): void {
    this.#hosts.add(host);
  }

  onOutput(host: Driver, { leadership }: Output): void {
    if (leadership?.role !== 'leader') return;
    for (const { id, node, now } of this.#hosts) {
      const raft = node?.state;
      if (raft?.role !== 'leader' || raft.term >= leadership.term) continue;
      assertInvariant(
        !holdsLease(raft, now),
        this.name,
        () => `${host.id} won term ${leadership.term} while ${id} holds a lease for term ${raft.term}`,
      );
    }
  }
}
