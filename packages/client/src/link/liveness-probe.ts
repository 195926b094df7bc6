import { ConclaveError } from '@conclave/formats';
import type { MemberMessage, Welcome } from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import { startTimeout } from '../call/call.ts';
import type { Cancel, Environment } from '../platform/environment.ts';
import type { Connection } from './connection.ts';
import { type Link, type LinkListener, type Need, noQuorum } from './link.ts';

/** Request ID of all probes. The exchange never uses it. */
const probeId = 0xffff_ffff;

type ProbedLink = Pick<
  Link,
  'flush' | 'hasAlternatives' | 'isAnswering' | 'isReady' | 'lastReceivedMs' | 'leave' | 'patienceMs' | 'send' | 'stay'
>;

export interface ProbeTiming {
  /** Returns whether the client waits for a response or a grant, and not only for events. */
  readonly isWaiting: () => boolean;
  /** Returns whether it needs nothing but renewals, and gets them. A member that lags can still pass those on. */
  readonly isOnlyRenewing: () => boolean;
  /** Returns the time between checks while it waits. */
  readonly checkEveryMs: () => number;
  /** Returns how long the member may stay silent, or `null` if the client is not waiting for anything. */
  readonly silenceMs: () => number | null;
}

/**
 * Has the link look for a better member while the current one does not respond, or has no quorum. The client stays if
 * the member passes a probe before there is one.
 *
 * The probe is a `ping` message. It is sent only while the application waits for a response or for events, so idle
 * clients cause no traffic. For a client that only waits for events, a watch's progress is as good as a `pong`.
 */
export class LivenessProbe implements LinkListener {
  readonly #environment: Pick<Environment, 'clock' | 'report' | 'timers'>;
  readonly #link: ProbedLink;
  readonly #timing: ProbeTiming;
  #timer: Cancel | null = null;
  /** Whether the timer is set for the next probe, because nothing can go wrong before it. */
  #isResting = false;
  #probedMs: number | null = null;
  #probeTookMs = 0;
  #connectedMs = 0;
  /** Connections in a row that went silent right after their welcome. A large value on a slow link does that. */
  #silences = 0;
  #respondedMs = 0;
  #progressMs = 0;
  #withoutQuorumSinceMs: number | null = null;
  /** When to report the loss of the quorum, or `null` if there is none. It outlasts connections. */
  #reportAtMs: number | null = null;
  #hasQuorum = false;
  /** When a member last reported a quorum. */
  #quorumMs = Number.NEGATIVE_INFINITY;
  /** When a member last reported no quorum. A welcome does not count, because nothing may correct it later. */
  #noQuorumMs = Number.NEGATIVE_INFINITY;

  constructor(environment: Pick<Environment, 'clock' | 'report' | 'timers'>, link: ProbedLink, timing: ProbeTiming) {
    this.#environment = environment;
    this.#link = link;
    this.#timing = timing;
  }

  /** Monotonic time after which the member's reports prove nothing, because it has no quorum. `Infinity` if it has. */
  get trustedUntilMs(): number {
    return this.#hasQuorum ? Number.POSITIVE_INFINITY : this.#quorumMs;
  }

  /** True if a member has recently reported that it has no quorum, and none has reported one since. */
  get lacksQuorum(): boolean {
    return this.#environment.clock.nowMs() - this.#noQuorumMs < 2 * bounds.eventSilenceMs;
  }

  connected(_welcome: Welcome | null, { answer }: Pick<Connection, 'answer'>): void {
    if (this.#probedMs === null) this.#silences = 0;
    this.#setQuorum(answer.hasQuorum);
    [this.#probedMs, this.#probeTookMs] = [null, 0];
    this.#respondedMs = this.#connectedMs = this.#environment.clock.nowMs();
    this.#withoutQuorumSinceMs = null;
    this.#schedule();
  }

  /** After an election, every member has a quorum. So one that answers gets a last chance. */
  foundCandidate(): void {
    if (this.#link.isAnswering) this.#probe();
    else this.#check(this.#environment.clock.nowMs());
  }

  disconnected(): void {
    this.#timer?.();
    this.#timer = null;
  }

  /** Restarts the timer after the check interval has become shorter. */
  reschedule(): void {
    if (this.#timer !== null) this.#schedule();
  }

  /** Resumes the frequent checks, because the client has begun to wait. */
  wake(): void {
    if (this.#isResting) this.reschedule();
  }

  handleMessage(message: MemberMessage): boolean {
    if (message.type === 'watchProgress') {
      this.#progressMs = this.#environment.clock.nowMs();
      this.#noteQuorum(message.hasQuorum, this.#progressMs);
      return false;
    }
    // Only a local read has a staleness. The pong will make the client ready.
    if (message.type === 'result' && message.stalenessMs === null && !this.#hasQuorum) this.#probe();
    const isPong = message.type === 'pong' && message.id === probeId;
    // A renewal with a quorum counts as a pong. One without is ignored, because a lagging member still renews locks.
    if (!isPong && (message.type !== 'keepaliveResponse' || !message.hasQuorum)) return false;
    this.#respondedMs = this.#environment.clock.nowMs();
    this.#probeTookMs = this.#respondedMs - (this.#probedMs ?? this.#respondedMs);
    this.#probedMs = null;
    this.#noteQuorum(message.hasQuorum, this.#respondedMs);
    if (this.#link.isReady) return isPong;
    // A renewal can be handled before the deadlines are checked, so it must not run the application's listeners (P3).
    if (!isPong) this.#probe();
    else if (this.#hasQuorum) this.#link.stay();
    else this.#link.leave(noQuorum, 'quorum');
    return isPong;
  }

  /** When the member last showed that it can give the client what it waits for. */
  get #heardMs(): number {
    return this.#timing.isWaiting() ? this.#respondedMs : Math.max(this.#respondedMs, this.#progressMs);
  }

  #setQuorum(hasQuorum: boolean): void {
    this.#hasQuorum = hasQuorum;
    if (!hasQuorum) return;
    this.#quorumMs = this.#environment.clock.nowMs();
    this.#noQuorumMs = Number.NEGATIVE_INFINITY;
  }

  /** Members without a quorum still accept connections and watches, so nothing else would explain the silence. */
  #noteQuorum(hasQuorum: boolean, nowMs: number): void {
    this.#setQuorum(hasQuorum);
    if (hasQuorum) {
      this.#withoutQuorumSinceMs = this.#reportAtMs = null;
      return;
    }
    this.wake();
    this.#noQuorumMs = nowMs;
    this.#withoutQuorumSinceMs ??= nowMs;
    this.#reportAtMs ??= nowMs + bounds.outageReportMs;
    if (nowMs < this.#reportAtMs) return;
    this.#reportAtMs = Number.POSITIVE_INFINITY;
    this.#environment.report(new ConclaveError('UNAVAILABLE', noQuorum), 'reconnecting');
  }

  #schedule(): void {
    this.#timer?.();
    this.#isResting = this.#hasQuorum && this.#probedMs === null && !this.#timing.isWaiting();
    const delayMs = this.#isResting ? this.#restMs : this.#timing.checkEveryMs();
    const check = (firedMs: number): void => {
      this.#check(firedMs);
      this.reschedule();
    };
    // A probe is written at once, so a blocked event loop cannot have delayed it, and it needs no grace.
    this.#timer = startTimeout(this.#environment, delayMs, check, 0);
  }

  get #restMs(): number {
    const limitMs = this.#timing.silenceMs();
    // The application may start a watch meanwhile.
    if (limitMs === null) return bounds.eventSilenceMs / 2;
    return Math.max(1, this.#heardMs + limitMs / 2 - this.#environment.clock.nowMs());
  }

  /** The socket has been read since `readMs`. Later silence may be the application's doing. */
  #check(readMs: number): void {
    const limitMs = this.#timing.silenceMs();
    const settledMs = this.#connectedMs + this.#link.patienceMs(limitMs ?? bounds.responseSilenceMs);
    if (this.#probedMs === null && readMs > settledMs) this.#silences = 0;
    if (limitMs === null) {
      this.#probedMs = null;
      return;
    }
    const halfLimitMs = limitMs / 2 - bounds.timerToleranceMs;
    const [reason, need] = this.#findProblem(halfLimitMs, readMs) ?? [];
    // While the client looks for a quorum, only a fresh pong makes it leave.
    if (reason !== undefined && need !== undefined && (this.#link.isReady || need === 'member'))
      this.#link.leave(reason, need, readMs - (this.#probedMs ?? readMs));
    else this.#probeIfDue(halfLimitMs, readMs);
  }

  /** Returns a reason to leave the member, or `null`. */
  #findProblem(halfLimitMs: number, nowMs: number): readonly [reason: string, need: Need] | null {
    const probedMs = this.#probedMs;
    const silentMs = nowMs - this.#link.lastReceivedMs;
    if (probedMs !== null && !this.#link.isAnswering) return ['the member does not respond', 'member'];
    // Two members can fail in quick succession, so the first silence does not count.
    const doublings = Math.min(Math.max(0, this.#silences - 1), bounds.maxProbeDoublings);
    const patienceMs = this.#link.patienceMs(halfLimitMs);
    const probeLimitMs = patienceMs * 2 ** doublings;
    if (probedMs !== null && Math.min(silentMs, nowMs - probedMs) >= probeLimitMs) {
      this.#silences++;
      return [`the member was silent for ${Math.round(silentMs)} ms`, 'member'];
    }
    // A member that sends events but never responds is unusable too.
    if (probedMs !== null && nowMs - probedMs >= 4 * probeLimitMs)
      return ['the member does not respond to requests', 'member'];
    const isUseless = this.#withoutQuorumSinceMs !== null && nowMs - this.#withoutQuorumSinceMs >= patienceMs;
    return isUseless && this.#link.hasAlternatives && !this.#timing.isOnlyRenewing() ? [noQuorum, 'quorum'] : null;
  }

  #probeIfDue(halfLimitMs: number, nowMs: number): void {
    // Frequent probes notice the end of an ordinary election before a mirror counts as stale.
    const isElecting = !this.#hasQuorum && Number.isFinite(this.#reportAtMs ?? 0) && !this.#timing.isOnlyRenewing();
    const tookMs = this.#isResting ? 0 : Math.min(this.#probeTookMs, this.#timing.checkEveryMs());
    if (nowMs - this.#heardMs >= Math.max(bounds.busyProbeFactor * tookMs, isElecting ? 0 : halfLimitMs)) this.#probe();
  }

  #probe(): void {
    if (this.#probedMs !== null) return;
    this.#probedMs = this.#environment.clock.nowMs();
    this.#link.send({ type: 'ping', id: probeId });
    this.#link.flush();
  }
}
