import type { MemberId } from '@conclave/core';
import type { MemberQuotas } from '../access/member-quotas.ts';
import type { MemberContext } from '../component.ts';
import type { Cancel } from '../environment.ts';
import type { Directory } from '../peers/directory.ts';
import type { MemberReports } from '../replication/member-reports.ts';
import { bounds } from '../settings.ts';
import type { ClientConnection } from './connection.ts';

export interface PlacementSources {
  readonly directory: Directory;
  readonly reports: MemberReports;
}

interface Suggestion {
  readonly connection: ClientConnection;
  readonly memberId: MemberId;
}

/**
 * Suggests to clients that they move (docs/decisions/changing-members.md): busy ones to the leader, and the quiet ones
 * of a crowded member to the emptiest.
 */
export class Placement {
  readonly #context: MemberContext;
  readonly #directory: Directory;
  readonly #reports: MemberReports;
  readonly #quotas: MemberQuotas;
  readonly #connections: ReadonlySet<ClientConnection>;
  #leaderId: MemberId | null = null;
  /** Suggestions that wait for their turn, the most urgent last. */
  #queue: Suggestion[] = [];
  #cancelTimer: Cancel | null = null;

  constructor(
    context: MemberContext,
    { directory, reports }: PlacementSources,
    quotas: MemberQuotas,
    connections: ReadonlySet<ClientConnection>,
  ) {
    this.#context = context;
    this.#directory = directory;
    this.#reports = reports;
    this.#quotas = quotas;
    this.#connections = connections;
  }

  leaderChanged(leaderId: MemberId | null): void {
    if (leaderId === this.#leaderId) return;
    this.#leaderId = leaderId;
    this.stop();
    for (const { traffic } of this.#connections) traffic.resetBackoff();
  }

  /** Ends a period of measurement. */
  sweep(nowMs: number): void {
    this.#reports.connections = 0;
    for (const { isActive, traffic } of this.#connections) {
      traffic.endPeriod();
      if (isActive) this.#reports.connections++;
    }
    const leaderId = this.#leaderId;
    if (leaderId === null) return;
    this.#queue = [...this.#busyToLeader(leaderId, nowMs), ...this.#quietToRelief(nowMs)].toReversed();
    if (this.#cancelTimer === null) this.#suggestNext();
  }

  /** Returns suggestions for the busy clients of a follower, the busiest first. */
  #busyToLeader(memberId: MemberId, nowMs: number): Suggestion[] {
    if (memberId === this.#context.settings.id) return [];
    const members = this.#directory.members.length;
    return [...this.#connections]
      .filter((connection) => connection.traffic.isBusy && this.#isMovable(connection, members, nowMs))
      .toSorted((a, b) => b.traffic.requests - a.traffic.requests)
      .map((connection) => ({ connection, memberId }));
  }

  /** Returns suggestions for the quiet clients of a crowded member, the oldest connection first. */
  #quietToRelief(nowMs: number): Suggestion[] {
    const memberId = this.#findRelief();
    if (memberId === null) return [];
    // The destination ends up with at most its own watches and this member's.
    return [...this.#connections]
      .filter((connection) => connection.traffic.isQuiet && this.#isMovable(connection, 2, nowMs))
      .map((connection) => ({ connection, memberId }));
  }

  /**
   * Returns the member with the fewest connections if this one is crowded, or else `null`. After a rolling restart, one
   * member can have three quarters of all clients. If it failed, they could not all reconnect within their TTL.
   */
  #findRelief(): MemberId | null {
    const size = this.#reports.connections;
    if (size <= bounds.crowdedConnections) return null;
    const loads = this.#directory.members
      .flatMap(({ id }) => {
        const report = this.#reports.get(id);
        // A member that lags cannot take over a session. One that is stopping soon has the fewest connections.
        const isUsable = report !== null && this.#reports.isCaughtUp(report) && !report.isStopping;
        return isUsable ? { id, connections: report.connections } : [];
      })
      .toSorted((a, b) => a.connections - b.connections);
    const average = loads.reduce((total, { connections }) => total + connections, 0) / loads.length;
    return size > bounds.crowdedRatio * average ? (loads[0]?.id ?? null) : null;
  }

  /** Returns whether to suggest a move now, to a member that may collect the watches of `members` members. */
  #isMovable({ client, isActive, traffic }: ClientConnection, members: number, nowMs: number): boolean {
    if (!isActive || !traffic.isDue(nowMs) || client.sessions.count > bounds.maxMovedSessions) return false;
    return this.#quotas.fitsOnOneMember(client.caller.principal, members);
  }

  stop(): void {
    this.#queue = [];
    this.#cancelTimer?.();
    this.#cancelTimer = null;
  }

  #suggestNext(): void {
    const { clock, timers } = this.#context;
    this.#cancelTimer = null;
    const next = this.#queue.pop();
    if (next === undefined) return;
    next.connection.traffic.suggested(clock.nowMs());
    next.connection.notify({ type: 'moveSuggested', memberId: next.memberId });
    // All other members may send their clients to the same one, so they share the rate.
    const senders = this.#directory.routes.length;
    this.#cancelTimer = timers.after((1_000 * senders) / bounds.maxMovesPerSecond, () => this.#suggestNext());
  }
}
