import type { ReadSequence } from './message.ts';
import type { Millis } from './types.ts';

/** Number of heartbeat rounds whose send time is kept. A quorum that lags further behind grants no lease. */
const maxRounds = 64;

/** Send times of recent heartbeat rounds. A lease starts at the send time, the earliest a voter could receive it. */
export class LeaderLease {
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
