import type { MemberId } from '@conclave/core';
import { encodeCommand, IdMap, limits } from '@conclave/protocol';
import type { MemberContext } from '../../component.ts';
import type { Clock } from '../../environment.ts';
import type { PeerRequestId } from '../../peers/messages.ts';
import type { PeerMessenger } from '../../peers/messenger.ts';
import { bounds } from '../../settings.ts';
import type { Tuning } from '../../tuning.ts';
import type { Mutation } from './mutation.ts';
import { SendWindow, type Sent } from './send-window.ts';

interface Forwarded {
  /** `null` once the write has been given up. */
  mutation: Mutation | null;
  readonly sent: Sent;
  readonly workMs: number;
  /** When a sweep first noticed that the leader had acknowledged a later request. */
  overtakenMs: number | null;
}

/**
 * Sends writes to the leader, and tracks each until the leader reports its log index or declines it.
 *
 * A window limits the writes in flight. The rest stay in the fair queue rather than in a socket buffer, which preserves
 * fairness and limits how many writes a broken connection can lose.
 */
export class Forwarder {
  readonly #messenger: PeerMessenger;
  readonly #clock: Clock;
  readonly #tuning: Tuning;
  readonly #inFlight = new IdMap<Forwarded>();
  readonly #window: SendWindow;
  #workMs = 0;
  /** Time of the leader's last response, including responses to requests that counted as lost. */
  #lastResponseMs = Number.NEGATIVE_INFINITY;
  #newestAcknowledged: PeerRequestId = 0;
  /** The tolerated silence. Each late response doubles it, or else writes to a slow leader would be resent forever. */
  #patienceMs: number;

  constructor(context: MemberContext, messenger: PeerMessenger) {
    this.#messenger = messenger;
    this.#clock = context.clock;
    this.#tuning = context.tuning;
    this.#window = new SendWindow(context);
    this.#patienceMs = context.tuning.forwardTimeoutMs;
  }

  /** Returns a function that gives the share of the free room that a write takes, or `null` if there is no room. */
  measureRoom(leader: MemberId): ((mutation: Mutation) => number) | null {
    const { forwardWindowMs, forwardWindowRequests, sendWindowBytes } = this.#tuning;
    // Requests that count as lost may still fill the socket buffer, and the transport would drop frames behind them.
    if (this.#messenger.bulkBacklogBytes(leader) > sendWindowBytes.max) return null;
    // The leader serves a follower's writes in order, so their work is also what a newcomer must wait for.
    const [roomBytes, roomMs] = [this.#window.roomBytes, forwardWindowMs - this.#workMs];
    if (Math.min(roomBytes, roomMs, forwardWindowRequests - this.#inFlight.size) <= 0) return null;
    return ({ bytes, worstCost }) => Math.max(bytes / roomBytes, worstCost.workMs / roomMs);
  }

  /** Throws, without any effect, if the write cannot be encoded. */
  send(leader: MemberId, mutation: Mutation): void {
    const command = encodeCommand(mutation.intent);
    const request = this.#messenger.nextRequestId();
    mutation.trace?.enter('forward');
    mutation.unresolvedAttempts++;
    const { workMs } = mutation.worstCost;
    this.#workMs += workMs;
    this.#inFlight.set(request, { mutation, sent: this.#window.add(mutation.bytes), workMs, overtakenMs: null });
    this.#messenger.send(leader, { type: 'forward', request, command });
  }

  /** Records the leader's response. Returns the write, or `null` if it was given up or counted as lost. */
  acknowledge(request: PeerRequestId): Mutation | null {
    this.#lastResponseMs = this.#clock.nowMs();
    const forwarded = this.#inFlight.get(request);
    if (forwarded === undefined) {
      // The leader keeps a write no longer than this. With less patience, copies would pile up in its queue.
      this.#patienceMs = Math.min(2 * this.#patienceMs, bounds.defaultDeadlineMs);
      return null;
    }
    // Only known requests count. A response to a previous process of this member may have a larger ID.
    this.#newestAcknowledged = Math.max(this.#newestAcknowledged, request);
    this.#window.measure(forwarded.sent);
    this.#forget(request, forwarded);
    if (this.#inFlight.size === 0) this.#patienceMs = this.#tuning.forwardTimeoutMs;
    return forwarded.mutation;
  }

  items(): readonly Mutation[] {
    return this.#inFlight.values().flatMap(({ mutation }) => mutation ?? []);
  }

  /** Gives writes up. They keep their room in the window, because the leader still has them. */
  remove(matches: (mutation: Mutation) => boolean): Mutation[] {
    const removed: Mutation[] = [];
    for (const forwarded of this.#inFlight.values()) {
      if (forwarded.mutation === null || !matches(forwarded.mutation)) continue;
      removed.push(forwarded.mutation);
      forwarded.mutation = null;
    }
    return removed;
  }

  /** Empties the window and returns its writes, because no response will arrive. */
  clear(): Mutation[] {
    this.#patienceMs = this.#tuning.forwardTimeoutMs;
    return this.#removeWhere(() => true);
  }

  /**
   * Removes and returns the writes that were probably lost: see `Intent.ifLost`. A slow network can delay a request
   * for a long time, so the timeout restarts with each response, until a later request overtakes this one.
   */
  takeTimedOut(nowMs: number): Mutation[] {
    const { forwardTimeoutMs, peerFrameBytes } = this.#tuning;
    // The leader cannot respond before a whole frame has arrived, so the timeout allows for the largest one.
    const inFlightBytes = Math.min(this.#window.bytes, peerFrameBytes + limits.maxOperationBytes);
    const silenceMs = this.#patienceMs + (inFlightBytes / bounds.minForwardBytesPerSecond) * 1_000;
    return this.#removeWhere((forwarded, request) => {
      if (forwarded.mutation?.isRetryable === false && forwarded.mutation.intent.ifLost !== 'fail') return false;
      if (request > this.#newestAcknowledged)
        return nowMs - Math.max(forwarded.sent.atMs, this.#lastResponseMs) >= silenceMs;
      forwarded.overtakenMs ??= nowMs;
      return nowMs - forwarded.overtakenMs >= forwardTimeoutMs;
    });
  }

  #removeWhere(matches: (forwarded: Forwarded, request: PeerRequestId) => boolean): Mutation[] {
    const removed: Mutation[] = [];
    for (const [request, forwarded] of this.#inFlight.entries()) {
      if (!matches(forwarded, request)) continue;
      this.#forget(request, forwarded);
      if (forwarded.mutation !== null) removed.push(forwarded.mutation);
    }
    return removed;
  }

  #forget(request: PeerRequestId, { sent, workMs }: Forwarded): void {
    this.#inFlight.delete(request);
    this.#window.remove(sent);
    this.#workMs -= workMs;
  }
}
