import type { Failure, MemberId, RaftStatus, TransferId } from '@conclave/core';
import type { Outcome } from '@conclave/protocol';
import type { Leadership, MemberContext } from '../component.ts';
import {
  type Packed,
  type PeerRequestId,
  type TransferCause,
  type TransferFailure,
  transferFailures,
} from '../peers/messages.ts';
import type { PeerMessenger } from '../peers/messenger.ts';
import type { RaftDriver } from './raft-driver.ts';

interface Waiter<Value = void> {
  readonly resolve: (value: Value) => void;
  readonly reject: (error: TransferError) => void;
}

/** Every other failure can also occur after the leader has sent its timeoutNow, so the target may still take over. */
const failuresBeforeStart: ReadonlySet<TransferFailure> = new Set(['invalid-target', 'transferring'] as const);

/** A leadership transfer failed. */
export class TransferError extends Error {
  override readonly name = 'TransferError';
  readonly reason: TransferFailure;
  readonly outcome: Outcome;

  constructor(reason: TransferFailure, outcome: Outcome = failuresBeforeStart.has(reason) ? 'not-applied' : 'unknown') {
    super(transferFailures[reason]);
    this.reason = reason;
    this.outcome = outcome;
  }
}

/** Transfers leadership (Raft thesis §3.10). A follower forwards the request to the leader. */
export class LeaderTransfers {
  readonly #context: MemberContext;
  readonly #driver: Pick<RaftDriver, 'push' | 'wake'>;
  readonly #messenger: PeerMessenger;
  readonly #inFlight = new Map<TransferId, Waiter & { readonly cause: TransferCause }>();
  readonly #forwarded = new Map<PeerRequestId, Waiter & { readonly leader: MemberId }>();
  /** Requests for which the old leader has stepped down, and the new one is not known yet. */
  readonly #awaitingLeader = new Set<Waiter<MemberId>>();
  #isStopped = false;
  #leader: MemberId | null = null;
  #isLeader = false;
  #isInProgress = false;
  #nextId = 1;

  constructor(context: MemberContext, driver: Pick<RaftDriver, 'push' | 'wake'>, messenger: PeerMessenger) {
    this.#context = context;
    this.#driver = driver;
    this.#messenger = messenger;
    messenger.on('transferRequest', (from, message) => this.#handleRequest(from, message));
    messenger.on('transferResponse', (_, message) => this.handleResponse(message));
  }

  /** True while this leader is transferring leadership. New writes wait for the outcome. */
  get isInProgress(): boolean {
    return this.#isInProgress;
  }

  /** Starts a transfer on the leader. Resolves when it has stepped down, or rejects with `TransferError`. */
  async begin(to: MemberId | null, cause: TransferCause): Promise<void> {
    if (this.#isStopped) throw new TransferError('not-leader');
    return new Promise((resolve, reject) => {
      const id = this.#nextId++;
      this.#inFlight.set(id, { resolve, reject, cause });
      this.#isInProgress = this.#isLeader;
      this.#driver.push({ type: 'transferLeadership', id, to: to ?? 'best' });
    });
  }

  /**
   * Requests a transfer, whether or not this member leads. Resolves to the new leader. Rejects with `TransferError`.
   */
  async request(to: MemberId | null): Promise<MemberId> {
    const oldLeader = this.#leader;
    if (oldLeader === null) throw new TransferError('not-leader', 'not-applied');
    await (this.#isLeader ? this.begin(to, 'requested') : this.#forward(oldLeader, to));
    if (this.#leader !== null && this.#leader !== oldLeader) return this.#leader;
    return this.#withTimeout<MemberId>((waiter) => {
      this.#awaitingLeader.add(waiter);
      return () => this.#awaitingLeader.delete(waiter);
    });
  }

  /** Tells the successor why it is about to receive a timeoutNow. */
  explainTo(successor: MemberId): void {
    const [transfer] = this.#inFlight.values();
    // Without a request, Raft resigns only if this member is no longer a voter or its disk has stalled.
    const { configuration, id } = this.#context.raft.status();
    const cause = transfer?.cause ?? (configuration.voters.includes(id) ? 'diskStalled' : 'leaving');
    this.#messenger.send(successor, { type: 'transferCause', cause });
  }

  leadershipChanged({ leaderId: leader, local }: Leadership): void {
    this.#leader = leader;
    this.#isLeader = local !== null;
    this.#isInProgress = false;
    if (leader === null) return;
    for (const { resolve } of this.#awaitingLeader) resolve(leader);
    // A new leader completes the forwarded requests, because the old leader may never respond.
    for (const pending of this.#forwarded.values()) if (pending.leader !== leader) pending.resolve();
  }

  async #forward(leader: MemberId, to: MemberId | null): Promise<void> {
    return this.#withTimeout((waiter) => {
      const request = this.#messenger.nextRequestId();
      this.#forwarded.set(request, { ...waiter, leader });
      this.#messenger.send(leader, { type: 'transferRequest', request, to });
      return () => this.#forwarded.delete(request);
    });
  }

  /** Waits with a timeout. `begin` registers the waiter and returns a function that unregisters it. */
  async #withTimeout<Value>(begin: (waiter: Waiter<Value>) => () => void): Promise<Value> {
    if (this.#isStopped) throw new TransferError('not-leader');
    const cleanups: (() => void)[] = [];
    return new Promise<Value>((resolve, reject) => {
      // Outlast the leader's own timeout, because its error is more precise.
      const timeoutMs = this.#context.settings.electionMs + this.#context.tuning.forwardTimeoutMs;
      const cancelTimeout = this.#context.timers.after(timeoutMs, () => reject(new TransferError('transfer-timeout')));
      cleanups.push(cancelTimeout, begin({ resolve, reject }));
    }).finally(() => {
      for (const cleanup of cleanups) cleanup();
    });
  }

  #handleRequest(from: MemberId, { request, to }: Packed<'transferRequest'>): void {
    const respond = (failure: TransferFailure | null): void =>
      this.#messenger.send(from, { type: 'transferResponse', request, failure });
    this.begin(to, 'requested').then(
      () => respond(null),
      (error: TransferError) => respond(error.reason),
    );
  }

  handleResponse({ failure, request }: Packed<'transferResponse'>): void {
    const waiter = this.#forwarded.get(request);
    if (failure === null) waiter?.resolve();
    else waiter?.reject(new TransferError(failure));
  }

  completed(id: TransferId): void {
    this.#take(id)?.resolve();
  }

  failed({ id, reason }: Failure): void {
    const transfer = this.#take(id);
    // Resume writes only if no transfer remains. This failure may be for a second, concurrent request.
    if (this.#inFlight.size === 0) {
      this.#isInProgress = false;
      this.#driver.wake();
    }
    transfer?.reject(new TransferError(reason in transferFailures ? (reason as TransferFailure) : 'not-leader'));
  }

  stop(): void {
    this.#isStopped = true;
    const waiters = [...this.#inFlight.values(), ...this.#forwarded.values(), ...this.#awaitingLeader];
    this.#inFlight.clear();
    for (const { reject } of waiters) reject(new TransferError('not-leader'));
  }

  #take(id: TransferId): Waiter | undefined {
    const transfer = this.#inFlight.get(id);
    this.#inFlight.delete(id);
    return transfer;
  }
}

/** Returns the peers that are replicating normally and have responded within an election timeout. */
export function replicatingPeers({ raft, settings }: MemberContext): RaftStatus['peers'] {
  const { peers } = raft.status();
  return peers.filter((peer) => peer.state === 'replicate' && peer.sinceLastContactMs <= settings.electionMs);
}

/** Returns the eligible, replicating voter with the longest log, or `null` if there is none. */
export function chooseSuccessor(context: MemberContext, isEligible: (peer: MemberId) => boolean): MemberId | null {
  const { voters } = context.raft.status().configuration;
  const candidates = replicatingPeers(context).filter(({ id }) => voters.includes(id) && isEligible(id));
  return candidates.toSorted((a, b) => b.match - a.match)[0]?.id ?? null;
}
