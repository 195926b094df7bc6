import { EntryKind } from '@conclave/core';
import type { MemberHost } from './host.ts';
import type { Claim, MemberObserver } from './observer.ts';
import type { AppliedCommand } from './oracle.ts';

/** Counts the states in which bugs have hidden. If one is never reached, the invariants say nothing about it. */
export class RareStates implements MemberObserver {
  readonly name = 'rare states';
  readonly counts = {
    /** Commands that entered the log behind the expiry of their session. */
    writesBehindExpiry: 0,
    /** Lease checkpoints that a renewal had to wait for, and those that a write cleared. */
    renewalsOfCheckpointed: 0,
    writesOfCheckpointed: 0,
    /** Batches that had as many writes as one turn may propose. */
    fullBatches: 0,
    /** Batches that were applied while a member's pool of writes made requests wait. */
    fullPools: 0,
    /** Holders that missed the notification of a revocation, and found out with a keepalive. */
    revocationsByKeepalive: 0,
    /** Expiries that were first applied after their leader was deposed. */
    expiriesAcrossTerms: 0,
    lockDelaysAcrossTerms: 0,
  };
  readonly #hosts: readonly MemberHost[];
  readonly #maxBatchWrites: number;
  #batch = { clusterTimeMs: 0, writes: 0 };
  readonly #expired = new Set<number>();
  #runningDelays = 0;

  constructor(hosts: readonly MemberHost[], maxBatchWrites: number) {
    this.#hosts = hosts;
    this.#maxBatchWrites = maxBatchWrites;
  }

  onHold({ signal }: Claim): void {
    // The notification of a revocation has more details.
    signal.addEventListener('abort', () => {
      if (String(signal.reason).endsWith(': revoked')) this.counts.revocationsByKeepalive++;
    });
  }

  onApply({ applied, clusterTimeMs, command, entry }: AppliedCommand): void {
    const { counts } = this;
    if (entry.kind === EntryKind.Noop) counts.lockDelaysAcrossTerms += this.#runningDelays;
    if (command === null) return;
    const { identity, operation } = command;
    if (clusterTimeMs !== this.#batch.clusterTimeMs) {
      this.#batch = { clusterTimeMs, writes: 0 };
      if (this.#hosts.some(({ member }) => member?.admission.pools.writes.hasWaiters)) counts.fullPools++;
    }
    if (++this.#batch.writes === this.#maxBatchWrites) counts.fullBatches++;
    if (identity.by === 'session' && this.#expired.has(identity.session)) counts.writesBehindExpiry++;
    if (operation.type === 'leaseCheckpoint')
      counts.renewalsOfCheckpointed += operation.leases.filter(({ remainingMs }) => remainingMs === null).length;
    if (operation.type === 'leaseExpire') {
      this.#expired.add(operation.lease);
      if (this.#hosts.some(({ member }) => (member?.raft.term ?? 0) > entry.term)) counts.expiriesAcrossTerms++;
    }
    for (const { type } of applied.deadlines) {
      if (type === 'leaseTtlRestored') counts.writesOfCheckpointed++;
      if (type === 'delayStarted') this.#runningDelays++;
      if (type === 'delayEnded') this.#runningDelays--;
    }
  }
}
