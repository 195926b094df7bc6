import type { MemberMessage } from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import type { Cancel, Environment } from '../environment.ts';
import type { Link, LinkUser } from './link.ts';

/** Request id of the probes. The exchange never reaches it. */
const probeId = 0xffff_ffff;

export interface Patience {
  /** Time between two checks. Asked anew for each. */
  readonly checkEveryMs: () => number;
  /** How long the member may be silent now, or `null` if nothing depends on it. */
  readonly silenceMs: () => number | null;
}

/**
 * Leaves a member that has stopped answering, or that has been without a quorum while others may have one.
 *
 * The probe is a status request. It is sent only while the application waits for something that a silent member would
 * keep from it, so idle clients cause no traffic.
 */
export class LivenessProbe implements LinkUser {
  readonly #environment: Pick<Environment, 'clock' | 'timers'>;
  readonly #link: Pick<Link, 'hasAlternatives' | 'isReady' | 'lastReceivedMs' | 'leave' | 'send'>;
  readonly #patience: Patience;
  #timer: Cancel | null = null;
  #probedMs: number | null = null;
  #answeredMs = 0;
  #withoutQuorumSinceMs: number | null = null;

  constructor(
    environment: Pick<Environment, 'clock' | 'timers'>,
    link: Pick<Link, 'hasAlternatives' | 'isReady' | 'lastReceivedMs' | 'leave' | 'send'>,
    patience: Patience,
  ) {
    this.#environment = environment;
    this.#link = link;
    this.#patience = patience;
  }

  connected(): void {
    this.#probedMs = null;
    this.#answeredMs = this.#environment.clock.nowMs();
    this.#withoutQuorumSinceMs = null;
    this.#schedule();
  }

  disconnected(): void {
    this.close();
  }

  close(): void {
    this.#timer?.();
    this.#timer = null;
  }

  /** Call when checks have become due sooner than the last one announced. */
  reschedule(): void {
    if (this.#timer !== null) this.#schedule();
  }

  message(message: MemberMessage): boolean {
    if (message.type !== 'status' || message.id !== probeId) return false;
    this.#probedMs = null;
    this.#answeredMs = this.#environment.clock.nowMs();
    if (message.status.hasQuorum) this.#withoutQuorumSinceMs = null;
    else this.#withoutQuorumSinceMs ??= this.#answeredMs;
    return true;
  }

  #schedule(): void {
    this.#timer?.();
    this.#timer = this.#environment.timers.after(this.#patience.checkEveryMs(), () => {
      this.#schedule();
      // If this process was paused, answers wait in the socket. Read them first.
      this.#environment.timers.soon(() => this.#check());
    });
  }

  #check(): void {
    const patienceMs = this.#link.isReady ? this.#patience.silenceMs() : null;
    if (patienceMs === null) {
      this.#probedMs = null;
      return;
    }
    const problem = this.#problem(patienceMs / 2 - bounds.timerToleranceMs);
    if (problem !== null) this.#link.leave(problem);
  }

  /** Returns why the member should be left, or `null`. Sends the next probe when it is due. */
  #problem(halfPatienceMs: number): string | null {
    const nowMs = this.#environment.clock.nowMs();
    const probedMs = this.#probedMs;
    const silentMs = nowMs - this.#link.lastReceivedMs;
    if (probedMs !== null && Math.min(silentMs, nowMs - probedMs) >= halfPatienceMs) {
      return `it answered nothing for ${Math.round(silentMs)} ms`;
    }
    // A member that only sends events and never an answer is of no use either.
    if (probedMs !== null && nowMs - probedMs >= 4 * halfPatienceMs) return 'it does not answer';
    const alone = this.#withoutQuorumSinceMs;
    if (alone !== null && nowMs - alone >= halfPatienceMs && this.#link.hasAlternatives) return 'it has no quorum';
    if (probedMs === null && nowMs - this.#answeredMs >= halfPatienceMs) {
      this.#probedMs = nowMs;
      this.#link.send({ type: 'statusRequest', id: probeId });
    }
    return null;
  }
}
