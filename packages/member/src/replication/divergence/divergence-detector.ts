import type { MemberId, Millis } from '@conclave/core';
import { ProtocolError } from '@conclave/protocol';
import type { RewriteRecord, SnapshotExport } from '@conclave/storage';
import type { MemberContext } from '../../component.ts';
import type { Cancel } from '../../environment.ts';
import { QuarantineError } from '../../errors.ts';
import type { Peers } from '../../peers/peers.ts';
import { bounds } from '../../settings.ts';
import type { MemberReports } from '../member-reports.ts';
import type { DigestSamples } from './digest-samples.ts';

/** Exports this member's state for a snapshot or a backup. */
export type StateExporter = Pick<DivergenceDetector, 'exportChecked'>;

/** A snapshot or backup that waits until the state at `index` has been compared. */
interface Waiter {
  readonly index: number;
  readonly deadlineMs: Millis;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

/**
 * Acts on the digests that members report (docs/decisions/divergence.md). Each member judges only itself:
 *
 * - If a majority of the voters agrees on another digest, it has *diverged*, and stops.
 * - If it differs from a voter and no majority decides, its state is *disputed*. It then serves only admin requests,
 *   but still replicates and votes, so that a returning voter or an operator can break the tie.
 */
export class DivergenceDetector {
  /** The peers that differed from a majority when they were last compared, and the index at which they did. */
  readonly divergedPeers: Map<MemberId, number> = new Map();
  readonly #context: MemberContext;
  readonly #peers: Peers;
  readonly #samples: DigestSamples;
  readonly #reports: MemberReports;
  #confirmedIndex = 0;
  /** Start of the current disagreement that no majority has decided, or `null`. */
  #undecidedSinceMs: Millis | null = null;
  #dispute: string | null = null;
  #waiters: Waiter[] = [];
  #timer: Cancel | null = null;
  #isStopped = false;

  constructor(context: MemberContext, peers: Peers, samples: DigestSamples, reports: MemberReports) {
    this.#context = context;
    this.#peers = peers;
    this.#samples = samples;
    this.#reports = reports;
    peers.messenger.on('report', (peer, { digests }) => {
      samples.receive(peer, digests);
      this.#check();
    });
    peers.messenger.on('reportRequest', (peer) => {
      samples.take();
      peers.messenger.send(peer, reports.local);
    });
  }

  start(): void {
    this.#tick();
  }

  #tick(): void {
    const { settings, timers } = this.#context;
    this.#timer?.();
    this.#check();
    if (this.#isStopped) return;
    const isWaiting = this.#waiters.length > 0;
    if (isWaiting) {
      this.#samples.take();
      this.#peers.broadcast({ type: 'reportRequest' });
    }
    this.#timer = timers.after(isWaiting ? settings.heartbeatMs : bounds.housekeepingMs, () => this.#tick());
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.();
    this.#serveWaiters();
  }

  /** The reason why this member's state is disputed, or `null` if it is not. */
  get dispute(): string | null {
    return this.#dispute;
  }

  /** The latest index at which a majority of the voters had this member's digest, or 0. */
  get confirmedIndex(): number {
    return this.#confirmedIndex;
  }

  /**
   * Returns the latest index at which a member is known to have had this member's state. Returns `null` if it has not
   * reported recently, has no sample in common with this member, or differs in the latest one.
   */
  matchedIndex(member: MemberId): number | null {
    const comparison = this.#reports.get(member) === null ? null : this.#samples.compareWithPeer(member);
    return comparison?.isEqual === true ? comparison.index : null;
  }

  /**
   * Exports the last checkpoint once another voter has matched it, or none is able to. A copy of a diverged state could
   * otherwise outvote the intact one. Rejects with `ProtocolError` if the state is disputed or has diverged.
   */
  async exportChecked(rewrite?: RewriteRecord): Promise<SnapshotExport> {
    const exported = await this.#context.store.snapshots.export(rewrite);
    try {
      await this.#crossCheck(exported.meta.position.index);
      return exported;
    } catch (error) {
      // If this fails, closing the database releases the export.
      exported.release().catch(() => undefined);
      throw error;
    }
  }

  async #crossCheck(index: number): Promise<void> {
    const deadlineMs = this.#context.clock.nowMs() + bounds.crossCheckTimeoutMs;
    await new Promise<void>((resolve, reject) => {
      this.#waiters.push({ index, deadlineMs, resolve, reject });
      this.#tick();
    });
  }

  #check(): void {
    if (!this.#isStopped) this.#judge();
    this.#serveWaiters();
  }

  #judge(): void {
    // An uncommitted configuration must not count: the voters that it leaves out are still needed to commit it.
    const { committedVoters: voters, directory } = this.#peers.membership;
    this.#judgePeers(
      directory.routes.map(({ id }) => id),
      voters,
    );
    const verdict = this.#samples.compareWithMajority(this.#context.settings.id, voters);
    if (verdict?.isEqual === false) return this.#fail(verdict.index);
    this.#confirmedIndex = verdict?.index ?? this.#confirmedIndex;
    this.#updateDispute(
      this.#otherVoters.filter((voter) => {
        const comparison = this.#samples.compareWithPeer(voter);
        return comparison?.isEqual === false && comparison.index > this.#confirmedIndex;
      }),
    );
  }

  #judgePeers(peers: readonly MemberId[], voters: readonly MemberId[]): void {
    this.#samples.retain(peers);
    for (const peer of this.divergedPeers.keys()) if (!peers.includes(peer)) this.divergedPeers.delete(peer);
    for (const peer of peers) {
      const verdict = this.#samples.compareWithMajority(peer, voters);
      if (verdict?.isEqual === true) this.divergedPeers.delete(peer);
      else if (verdict !== null) this.divergedPeers.set(peer, verdict.index);
    }
  }

  /** The voters whose digests matter, apart from this member. */
  get #otherVoters(): MemberId[] {
    const { id } = this.#context.settings;
    return this.#peers.membership.committedVoters.filter((voter) => voter !== id && !this.divergedPeers.has(voter));
  }

  #fail(index: number): void {
    // The peers may not have this member's latest digests yet. They need them to tell the operator why it is down.
    this.#peers.broadcast(this.#reports.local);
    this.#peers.messenger.flush();
    const finding = `this member's state differs from that of a majority of the voters at log index ${index}`;
    this.#context.events.failed(new QuarantineError('diverged', finding));
  }

  /** Reports do not arrive together, so a disagreement becomes a dispute only after all voters had time to report. */
  #updateDispute(opponents: readonly MemberId[]): void {
    const nowMs = this.#context.clock.nowMs();
    const wasDisputed = this.#dispute !== null;
    this.#undecidedSinceMs = opponents.length === 0 ? null : (this.#undecidedSinceMs ?? nowMs);
    const isDisputed = nowMs - (this.#undecidedSinceMs ?? nowMs) >= bounds.disputeDelayMs;
    const others = opponents.map((id) => `member ${id}`).join(' and ');
    this.#dispute = isDisputed ? `this member's state differs from that of ${others}, and no majority decides` : null;
    if (this.#dispute !== null && !wasDisputed) this.#context.events.unavailable(this.#dispute);
  }

  #serveWaiters(): void {
    if (this.#waiters.length === 0) return;
    const refusal = this.#isStopped ? 'this member is stopping' : this.#dispute;
    for (const waiter of this.#waiters.splice(0)) {
      if (refusal !== null) waiter.reject(new ProtocolError('UNAVAILABLE', refusal));
      else if (this.#isCrossChecked(waiter)) waiter.resolve();
      else this.#waiters.push(waiter);
    }
  }

  #isCrossChecked({ deadlineMs, index }: Waiter): boolean {
    if (this.#undecidedSinceMs !== null) return false;
    const witnesses = this.#otherVoters.filter((voter) => {
      const report = this.#reports.get(voter);
      return report !== null && this.#reports.isCaughtUp(report);
    });
    if (witnesses.length === 0 || this.#context.clock.nowMs() >= deadlineMs) return true;
    return witnesses.some((voter) => (this.matchedIndex(voter) ?? -1) >= index);
  }
}
