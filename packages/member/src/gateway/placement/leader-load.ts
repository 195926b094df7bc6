import type { MemberId } from '@conclave/core';
import type { MemberContext } from '../../component.ts';
import type { Peers } from '../../peers/peers.ts';
import { bounds } from '../../settings.ts';

/**
 * Decides whether followers should serve busy readers.
 *
 * The leader reports its event loop utilization. If it stays saturated, each follower with capacity to spare offers to
 * take readers. The follower then keeps its readers until the load of all members would fit on the leader again. The
 * leader's utilization alone would not do: it drops as soon as the readers have left.
 */
export class LeaderLoad {
  readonly #context: MemberContext;
  readonly #peers: Peers;
  #sampledMs = Number.NEGATIVE_INFINITY;
  #ownUtilization = 0;
  #leaderUtilization = 0;
  #reportedMs = Number.NEGATIVE_INFINITY;
  #saturatedReports = 0;
  /** Samples with room on the leader that must follow each other before readers may return to it. */
  #remainingCalmSamples = 0;

  constructor(context: MemberContext, peers: Peers) {
    this.#context = context;
    this.#peers = peers;
    peers.links.on('leaderLoad', (leader, { percent }) => this.#receive(leader, percent / 100));
  }

  get keepsReaders(): boolean {
    return this.#remainingCalmSamples > 0;
  }

  sweep(nowMs: number, isLeader: boolean): void {
    if (nowMs - this.#sampledMs < bounds.loadSampleMs) return;
    this.#sampledMs = nowMs;
    const utilization = this.#context.host?.cpu?.loopUtilization() ?? 0;
    this.#ownUtilization = utilization;
    if (isLeader && utilization >= bounds.minReportedUtilization) {
      this.#peers.broadcast({ type: 'leaderLoad', percent: Math.round(utilization * 100) });
    }
    if (nowMs - this.#reportedMs > 2 * bounds.loadSampleMs) {
      this.#leaderUtilization = 0;
      this.#saturatedReports = 0;
    }
    if (!this.keepsReaders) return;
    const combined = this.#leaderUtilization + utilization * this.#peers.membership.directory.routes.length;
    this.#remainingCalmSamples =
      combined < bounds.calmUtilization ? this.#remainingCalmSamples - 1 : bounds.calmSamples;
  }

  #receive(leader: MemberId, utilization: number): void {
    const { clock, host } = this.#context;
    this.#reportedMs = clock.nowMs();
    this.#leaderUtilization = utilization;
    this.#saturatedReports = utilization >= bounds.saturatedUtilization ? this.#saturatedReports + 1 : 0;
    if (this.#saturatedReports === 0) return;
    // Measure on every such report, so that the value covers only the time of saturation.
    const idleCores = host?.cpu?.idleCores() ?? 0;
    if (this.#saturatedReports < bounds.saturatedSamples) return;
    // A read costs more on a follower. Without an idle core, as when members share a machine, moving it is a loss.
    if (idleCores < bounds.minIdleCores) return;
    this.#remainingCalmSamples = bounds.calmSamples;
    if (this.#ownUtilization < bounds.calmUtilization) this.#peers.links.send(leader, { type: 'spareCapacity' });
  }
}
