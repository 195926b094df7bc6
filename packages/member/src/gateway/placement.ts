import type { MemberId } from '@conclave/core';
import type { MemberQuotas } from '../access/member-quotas.ts';
import type { MemberContext } from '../component.ts';
import type { Cancel } from '../environment.ts';
import type { Directory } from '../peers/directory.ts';
import { bounds } from '../settings.ts';
import type { ClientConnection } from './connection.ts';

/** Suggests to a follower's busy clients that they move to the leader (docs/decisions/leader-preference.md). */
export class Placement {
  readonly #context: MemberContext;
  readonly #directory: Directory;
  readonly #quotas: MemberQuotas;
  readonly #connections: ReadonlySet<ClientConnection>;
  #leaderId: MemberId | null = null;
  /** Clients that wait for their suggestion, the busiest last. */
  #queue: ClientConnection[] = [];
  #cancelTimer: Cancel | null = null;

  constructor(
    context: MemberContext,
    directory: Directory,
    quotas: MemberQuotas,
    connections: ReadonlySet<ClientConnection>,
  ) {
    this.#context = context;
    this.#directory = directory;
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
    const leaderId = this.#leaderId;
    if (leaderId === null || leaderId === this.#context.settings.id) return;
    this.#queue = [...this.#connections]
      .filter(
        (connection) => connection.activity.isBusy && connection.activity.isDue(nowMs) && this.#isMovable(connection),
      )
      .toSorted((a, b) => b.activity.requests - a.activity.requests)
      .toReversed();
    if (this.#cancelTimer === null) this.#suggestNext(leaderId);
  }

  /** Returns whether the leader would take over the sessions and watches without delay. */
  #isMovable({ isOpen, link }: ClientConnection): boolean {
    if (!isOpen || link.sessions.count > bounds.maxMovedSessions) return false;
    return this.#quotas.fitsOnOneMember(link.caller.principal, this.#directory.members.length);
  }

  stop(): void {
    this.#queue = [];
    this.#cancelTimer?.();
    this.#cancelTimer = null;
  }

  #suggestNext(leaderId: MemberId): void {
    const { clock, timers } = this.#context;
    this.#cancelTimer = null;
    const next = this.#queue.pop();
    if (next === undefined) return;
    next.activity.suggested(clock.nowMs());
    next.notify({ type: 'moveSuggested', memberId: leaderId });
    // All followers send their clients to the same leader, so they share the rate.
    const followers = this.#directory.routes.length;
    this.#cancelTimer = timers.after((1_000 * followers) / bounds.maxMovesPerSecond, () => this.#suggestNext(leaderId));
  }
}
