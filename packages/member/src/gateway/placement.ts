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
 * Suggests to clients that they move (docs/decisions/leader-preference.md): busy ones to the leader, and the quiet ones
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
    for (const { activity } of this.#connections) activity.resetBackoff();
  }

  /** Ends a period of measurement. */
  sweep(nowMs: number): void {
    for (const { activity } of this.#connections) activity.endPeriod();
    this.#reports.connections = this.#connections.size;
    const leaderId = this.#leaderId;
    if (leaderId === null) return;
    const suggest = (memberId: MemberId | null, isBusy: boolean): Suggestion[] => {
      if (memberId === null || memberId === this.#context.settings.id) return [];
      return [...this.#connections]
        .filter(({ activity }) => activity.isBusy === isBusy && activity.isDue(nowMs))
        .filter((connection) => this.#isMovable(connection))
        .toSorted((a, b) => b.activity.requests - a.activity.requests)
        .map((connection) => ({ connection, memberId }));
    };
    this.#queue = [...suggest(leaderId, true), ...suggest(this.#findRelief(), false)].toReversed();
    if (this.#cancelTimer === null) this.#suggestNext();
  }

  /**
   * Returns the member with the fewest connections if this one is crowded, or else `null`. After a rolling restart, one
   * member can have three quarters of all clients. If it failed, they could not all reconnect within their TTL.
   */
  #findRelief(): MemberId | null {
    const { size } = this.#connections;
    if (size <= bounds.crowdedConnections) return null;
    const loads = this.#directory.members
      .flatMap(({ id }) => {
        const report = this.#reports.get(id);
        return report === null ? [] : { id, connections: report.connections };
      })
      .toSorted((a, b) => a.connections - b.connections);
    const average = loads.reduce((total, { connections }) => total + connections, 0) / loads.length;
    return size > bounds.crowdedRatio * average ? (loads[0]?.id ?? null) : null;
  }

  /** Returns whether another member would take over the sessions and watches without delay. */
  #isMovable({ isOpen, link }: ClientConnection): boolean {
    if (!isOpen || link.sessions.count > bounds.maxMovedSessions) return false;
    return this.#quotas.fitsOnOneMember(link.caller.principal, this.#directory.members.length);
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
    next.connection.activity.suggested(clock.nowMs());
    next.connection.notify({ type: 'moveSuggested', memberId: next.memberId });
    // All other members may send their clients to the same one, so they share the rate.
    const senders = this.#directory.routes.length;
    this.#cancelTimer = timers.after((1_000 * senders) / bounds.maxMovesPerSecond, () => this.#suggestNext());
  }
}
