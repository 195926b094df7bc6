import type { ReadSequence } from './message.ts';
import { reachedByQuorum } from './quorum.ts';
import type { Raft } from './raft.ts';
import type { Millis } from './types.ts';

/** Number of heartbeat rounds whose send time is kept. A quorum that lags further behind grants no lease. */
const maxRounds = 64;

/** Send times of recent heartbeat rounds. A lease starts at the send time, the earliest a voter could receive it. */
export class Lease {
  #rounds: { readonly sequence: ReadSequence; readonly sentAtMs: Millis }[] = [];
  #isRevoked = false;

  begin(): void {
    this.#rounds = [];
    this.#isRevoked = false;
  }

  sent(sequence: ReadSequence, sentAtMs: Millis): void {
    this.#rounds.push({ sequence, sentAtMs });
    if (this.#rounds.length > maxRounds) this.#rounds.shift();
  }

  /** Returns when round `sequence` was sent, or -Infinity if it is no longer known. */
  sentAt(sequence: ReadSequence): Millis {
    return this.#rounds.findLast((round) => round.sequence <= sequence)?.sentAtMs ?? Number.NEGATIVE_INFINITY;
  }

  /** Disables lease reads for the rest of this term. */
  revoke(): void {
    this.#isRevoked = true;
  }

  get isRevoked(): boolean {
    return this.#isRevoked;
  }
}

/**
 * Returns whether the leader may serve reads without contacting a quorum (thesis §6.4.1). A voter grants no vote for
 * one election timeout after a heartbeat, even across a restart, so no other leader can be elected in that time. This
 * depends on clock rates only, not on synchronized clocks:
 *
 *     leader  --sent---------------- lease ---------------|  margin  |
 *     voter   -------received------------------- grants no vote ---------------|
 *
 * A voter counts only once it has this term's first entry and the current configuration, so that it knows lease reads
 * are on.
 */
export function holdsLease(raft: Raft): boolean {
  const { configuration, configurations, lease, log, options, progress, reads } = raft;
  if (!configuration.leaseReads || lease.isRevoked || raft.transfer !== null) return false;
  if (configurations.latestIndex > log.committed) return false;
  const requiredMatch = Math.max(configurations.latestIndex, raft.termStart);
  const confirmed = reachedByQuorum(configuration, (member) => {
    if (member === options.id) return reads.sequence;
    const peer = progress.get(member);
    return peer !== undefined && peer.match >= requiredMatch ? peer.readSequence : 0;
  });
  const { electionMs, leaseMarginMs, maxClockDrift } = options;
  const leaseMs = (electionMs * (1 - maxClockDrift)) / (1 + maxClockDrift) - leaseMarginMs;
  return raft.now < lease.sentAt(confirmed) + leaseMs;
}
