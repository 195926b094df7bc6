import type { MemberMessage, Welcome } from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import { startTimeout } from '../call/call.ts';
import { ConclaveError } from '../call/error.ts';
import type { Cancel, Environment } from '../platform/environment.ts';
import { type Link, type LinkListener, type Need, noQuorum } from './link.ts';

/** Request ID of all probes. The exchange never uses it. */
const probeId = 0xffff_ffff;
/** Bounds the backoff for slow transfers: a probe gets at most 32 times its usual time. */
const maxDoublings = 5;
const slowResume = 'the member did not resume a session';

type ProbedLink = Pick<
  Link,
  'flush' | 'hasAlternatives' | 'isAnswering' | 'isReady' | 'lastReceivedMs' | 'leave' | 'patienceMs' | 'send' | 'stay'
>;

export interface ProbeTiming {
  /** Returns whether the client waits for a response or a grant, and not only for events. */
  readonly isWaiting: () => boolean;
  /** Returns whether it needs nothing but renewals, and gets them. A member that lags can still pass those on. */
  readonly isOnlyRenewing: () => boolean;
  /** Returns how long the member may take to resume the client's sessions, or `null` if it has resumed them all. */
  readonly resumeMs: () => number | null;
  /** Returns the time between checks while it does. */
  readonly checkEveryMs: () => number;
  /** Returns how long the member may stay silent, or `null` if the client is not waiting for anything. */
  readonly silenceMs: () => number | null;
}

/**
 * Leaves a member that has stopped responding, or that has no quorum or resumes no session while another member might.
 * The client stays if the member passes a probe before another one has answered.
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
  #connectedMs = 0;
  /** Connections in a row that went silent right after their welcome. A large value on a slow link does that. */
  #silences = 0;
  #hasGoneSilent = false;
  #respondedMs = 0;
  #progressMs = 0;
  #withoutQuorumSinceMs: number | null = null;
  /** When to report the loss of the quorum, or `null` if there is none. It outlasts connections. */
  #reportAtMs: number | null = null;
  #hasQuorum = false;
  /** When the current member was last seen without a quorum, or else when the client switched to it. */
  #excusedMs = 0;
  /** Members in a row that were slow to resume the sessions. If all of them are, leaving only adds to their work. */
  #slowResumes = 0;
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

  connected(_welcome: Welcome | null, hasQuorum: boolean): void {
    this.#slowResumes = this.#isSlowToResume(this.#environment.clock.nowMs()) ? this.#slowResumes + 1 : 0;
    if (!this.#hasGoneSilent) this.#silences = 0;
    this.#hasGoneSilent = false;
    this.#setQuorum(hasQuorum);
    this.#probedMs = null;
    this.#respondedMs = this.#connectedMs = this.#excusedMs = this.#environment.clock.nowMs();
    this.#withoutQuorumSinceMs = null;
    this.#schedule();
  }

  disconnected(): void {
    this.close();
  }

  foundQuorum(): void {
    this.#probe();
  }

  close(): void {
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
    this.#probedMs = null;
    this.#respondedMs = this.#environment.clock.nowMs();
    this.#noteQuorum(message.hasQuorum, this.#respondedMs);
    // A renewal can be handled before the deadlines are checked, so it must not run the application's listeners (P3).
    if (isPong && !this.#link.isReady) this.#reconsider(this.#respondedMs);
    return isPong;
  }

  #reconsider(nowMs: number): void {
    if (!this.#hasQuorum) this.#link.leave(noQuorum, 'quorum');
    else if (this.#isSlowToResume(nowMs)) this.#link.leave(slowResume, 'quorum');
    else this.#link.stay();
  }

  /** A member that has just begun to lag answers probes, but completes no claim until it has caught up. */
  #isSlowToResume(nowMs: number): boolean {
    const limitMs = this.#timing.resumeMs();
    if (limitMs === null || !this.#hasQuorum) return false;
    return nowMs - this.#excusedMs >= this.#link.patienceMs(limitMs) * 2 ** Math.min(this.#slowResumes, maxDoublings);
  }

  /** When the member last showed that it can give the client what it waits for. */
  get #heardMs(): number {
    return this.#timing.isWaiting() ? this.#respondedMs : Math.max(this.#respondedMs, this.#progressMs);
  }

  #noteQuorum(hasQuorum: boolean, nowMs: number): void {
    this.#setQuorum(hasQuorum);
    if (hasQuorum) this.#withoutQuorumSinceMs = this.#reportAtMs = null;
    else this.#noteNoQuorum(nowMs);
  }

  #setQuorum(hasQuorum: boolean): void {
    this.#hasQuorum = hasQuorum;
    if (!hasQuorum) return;
    this.#quorumMs = this.#environment.clock.nowMs();
    this.#noQuorumMs = Number.NEGATIVE_INFINITY;
  }

  /** Members without a quorum still accept connections and watches, so nothing else would explain the silence. */
  #noteNoQuorum(nowMs: number): void {
    this.wake();
    this.#noQuorumMs = this.#excusedMs = nowMs;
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
    const [reason, need] = (this.#link.isAnswering ? this.#findProblem(halfLimitMs, readMs) : null) ?? [];
    // While the client looks for a quorum, only a fresh pong makes it leave.
    if (reason !== undefined && need !== undefined && (this.#link.isReady || need === 'member'))
      this.#link.leave(reason, need);
    else this.#probeIfDue(halfLimitMs, readMs);
  }

  /** Returns a reason to leave the member, or `null`. */
  #findProblem(halfLimitMs: number, nowMs: number): readonly [reason: string, need: Need] | null {
    const probedMs = this.#probedMs;
    const silentMs = nowMs - this.#link.lastReceivedMs;
    // Two members can fail in quick succession, so the first silence does not count.
    const doublings = Math.min(Math.max(0, this.#silences - 1), maxDoublings);
    const patienceMs = this.#link.patienceMs(halfLimitMs);
    const probeLimitMs = patienceMs * 2 ** doublings;
    if (probedMs !== null && Math.min(silentMs, nowMs - probedMs) >= probeLimitMs) {
      this.#silences++;
      this.#hasGoneSilent = true;
      return [`the member was silent for ${Math.round(silentMs)} ms`, 'member'];
    }
    // A member that sends events but never responds is unusable too.
    if (probedMs !== null && nowMs - probedMs >= 4 * probeLimitMs)
      return ['the member does not respond to requests', 'member'];
    if (this.#isSlowToResume(nowMs)) return [slowResume, 'quorum'];
    const noQuorumSinceMs = this.#withoutQuorumSinceMs;
    const isUseless = noQuorumSinceMs !== null && nowMs - noQuorumSinceMs >= patienceMs;
    return isUseless && this.#link.hasAlternatives && !this.#timing.isOnlyRenewing() ? [noQuorum, 'quorum'] : null;
  }

  #probeIfDue(halfLimitMs: number, nowMs: number): void {
    // Frequent probes notice the end of an ordinary election before a mirror counts as stale.
    const isElecting = !this.#hasQuorum && this.#reportAtMs !== Number.POSITIVE_INFINITY;
    if (isElecting || nowMs - this.#heardMs >= halfLimitMs) this.#probe();
  }

  #probe(): void {
    if (this.#probedMs !== null) return;
    this.#probedMs = this.#environment.clock.nowMs();
    this.#link.send({ type: 'ping', id: probeId });
    this.#link.flush();
  }
}
