import type { MemberId } from '@conclave/core';
import { IdMap } from '@conclave/formats';
import { encodeCommand, limits } from '@conclave/protocol';
import type { MemberContext } from '../../component.ts';
import type { Cancel } from '../../environment.ts';
import type { Packed, PeerRequestId } from '../../peers/messages.ts';
import type { PeerMessenger } from '../../peers/messenger.ts';
import { bounds } from '../../settings.ts';
import type { ClientWrites } from './client-writes.ts';
import { type Flight, InFlight } from './in-flight.ts';
import type { Mutation } from './mutation.ts';
import { type PendingWrites, refusals } from './pending-writes.ts';

interface Forwarded {
  /** `null` once the write has been given up. */
  mutation: Mutation | null;
  readonly flight: Flight;
  /** When a sweep first noticed that the leader had acknowledged a later request. */
  overtakenMs: number | null;
}

/**
 * The follower's role: sends writes to the leader, and tracks each until the leader reports its place or declines it.
 *
 * Writes without room stay in the fair queue rather than in a socket buffer, which preserves fairness and limits how
 * many writes a broken connection can lose.
 */
export class Forwarder {
  readonly #context: MemberContext;
  readonly #messenger: PeerMessenger;
  readonly #pending: PendingWrites;
  readonly #clients: Pick<ClientWrites, 'awaitCommit'>;
  readonly #requests = new IdMap<Forwarded>();
  readonly #inFlight: InFlight;
  /** Time of the leader's last response, including responses to requests that counted as lost. */
  #lastResponseMs = Number.NEGATIVE_INFINITY;
  #newestAcknowledged: PeerRequestId = 0;
  /** The tolerated silence. Each late response doubles it, or else writes to a slow leader would be resent forever. */
  #patienceMs: number;
  #isDisconnected = false;
  #reconnectTimer: Cancel | null = null;

  constructor(
    context: MemberContext,
    messenger: PeerMessenger,
    pending: PendingWrites,
    clients: Pick<ClientWrites, 'awaitCommit'>,
  ) {
    this.#context = context;
    this.#messenger = messenger;
    this.#pending = pending;
    this.#clients = clients;
    this.#inFlight = new InFlight(context);
    this.#patienceMs = context.tuning.forwardTimeoutMs;
    messenger.on('proposed', (peer, message) => this.handleProposed(peer, message));
    messenger.on('declined', (peer, message) => this.#handleDeclined(peer, message));
  }

  forward(leader: MemberId, max: number): void {
    const room = this.#isDisconnected ? null : this.#inFlight.roomToForward(this.#messenger.bulkBacklogBytes(leader));
    // The leader's next response asks for another turn, and so does the next sweep.
    if (room === null) return;
    for (const mutation of this.#pending.take(max, room)) {
      // A write travels one hop at most. The peer that sent it here retries with the real leader.
      if (mutation.origin.from === 'client') this.#send(leader, mutation);
      else this.#pending.end(mutation, refusals.notLeader);
    }
  }

  #send(leader: MemberId, mutation: Mutation): void {
    let command: Uint8Array;
    try {
      command = encodeCommand(mutation.intent);
    } catch (error) {
      return this.#pending.end(mutation, this.#pending.reportBug(error));
    }
    const request = this.#messenger.nextRequestId();
    mutation.moveTo('forwarded');
    mutation.trace?.enter('forward');
    this.#requests.set(request, { mutation, flight: this.#inFlight.add([mutation]), overtakenMs: null });
    this.#messenger.send(leader, { type: 'forward', request, command });
  }

  handleProposed(peer: MemberId, message: Packed<'proposed'>): void {
    const mutation = this.#acknowledge(peer, message.request);
    if (mutation === null) return;
    // If the entry was already applied, its response was missed. A retry gets it from the deduplication table.
    if (message.index <= this.#context.machine.applied.index) this.#retry(mutation);
    else this.#clients.awaitCommit(mutation, message);
  }

  #handleDeclined(peer: MemberId, { code, message, request }: Packed<'declined'>): void {
    const mutation = this.#acknowledge(peer, request);
    if (mutation === null) return;
    mutation.ruleOutAttempt();
    if (code === 'NOT_LEADER') this.#retry(mutation);
    else if (code === 'UNSUPPORTED_VERSION' || code === 'NO_SPACE' || code === 'INVALID_ARGUMENT')
      this.#pending.end(mutation, { code, message });
    else this.#pending.end(mutation, code === 'INTERNAL' ? refusals.bug : refusals.overloaded);
  }

  /** Records the leader's response. Returns the write, or `null` if it was given up or counted as lost. */
  #acknowledge(peer: MemberId, request: PeerRequestId): Mutation | null {
    if (peer !== this.#pending.leaderId) return null;
    this.#pending.wakeIfQueued();
    this.#lastResponseMs = this.#context.clock.nowMs();
    const forwarded = this.#requests.delete(request);
    if (forwarded === undefined) {
      // The leader keeps a write no longer than this. With less patience, copies would pile up in its queue.
      this.#patienceMs = Math.min(2 * this.#patienceMs, bounds.defaultDeadlineMs);
      return null;
    }
    // Only known requests count. A response to a previous process of this member may have a larger ID.
    this.#newestAcknowledged = Math.max(this.#newestAcknowledged, request);
    this.#inFlight.deliver(forwarded.flight);
    this.#inFlight.remove(forwarded.flight);
    if (this.#requests.size === 0) this.#patienceMs = this.#context.tuning.forwardTimeoutMs;
    return forwarded.mutation;
  }

  items(): readonly Mutation[] {
    return this.#requests.values().flatMap(({ mutation }) => mutation ?? []);
  }

  /** Gives writes up. They keep their room, because the leader still has them. */
  remove(matches: (mutation: Mutation) => boolean): Mutation[] {
    const removed: Mutation[] = [];
    for (const forwarded of this.#requests.values()) {
      if (forwarded.mutation === null || !matches(forwarded.mutation)) continue;
      removed.push(forwarded.mutation);
      forwarded.mutation = null;
    }
    return removed;
  }

  /** Retries all writes, because no response will arrive. */
  reset(isDisconnected: boolean): void {
    this.#isDisconnected = isDisconnected;
    this.#patienceMs = this.#context.tuning.forwardTimeoutMs;
    this.#retryWhere(() => true);
  }

  /** Sends again after one heartbeat interval. An immediate retry would spin while disconnected. */
  disconnected(): void {
    this.reset(true);
    this.#reconnectTimer ??= this.#context.timers.after(this.#context.settings.heartbeatMs, () => {
      this.#reconnectTimer = null;
      this.#isDisconnected = false;
      this.#pending.wakeIfQueued();
    });
  }

  /**
   * Retries the writes that were probably lost: see `Intent.ifLost`. A slow network can delay a request
   * for a long time, so the timeout restarts with each response, until a later request overtakes this one.
   */
  retryLost(nowMs: number): void {
    const { forwardTimeoutMs, peerFrameBytes } = this.#context.tuning;
    // The leader cannot respond before a whole frame has arrived, so the timeout allows for the largest one.
    const inFlightBytes = Math.min(this.#inFlight.bytes, peerFrameBytes + limits.maxOperationBytes);
    const silenceMs = this.#patienceMs + (inFlightBytes / bounds.minForwardBytesPerSecond) * 1_000;
    this.#retryWhere((forwarded, request) => {
      if (forwarded.mutation?.isRetryable === false && forwarded.mutation.intent.ifLost !== 'fail') return false;
      if (request > this.#newestAcknowledged)
        return nowMs - Math.max(forwarded.flight.sentMs, this.#lastResponseMs) >= silenceMs;
      forwarded.overtakenMs ??= nowMs;
      return nowMs - forwarded.overtakenMs >= forwardTimeoutMs;
    });
  }

  #retryWhere(isLost: (forwarded: Forwarded, request: PeerRequestId) => boolean): void {
    const lost = this.#requests.entries().filter(([request, forwarded]) => isLost(forwarded, request));
    for (const [request, { flight }] of lost) {
      this.#requests.delete(request);
      this.#inFlight.remove(flight);
    }
    for (const [, { mutation }] of lost) if (mutation !== null) this.#retry(mutation);
  }

  #retry(mutation: Mutation): void {
    if (mutation.isRetryable) this.#pending.enqueue(mutation);
    else this.#pending.end(mutation, refusals.lost);
  }

  stop(): void {
    this.#reconnectTimer?.();
  }
}
