import type { MemberId } from '@conclave/core';
import type { MemberContext } from '../../component.ts';
import type { Cancel } from '../../environment.ts';
import type { Peers } from '../../peers/peers.ts';
import { bounds } from '../../settings.ts';
import type { ClientConnection } from '../connection.ts';
import { LeaderLoad } from './leader-load.ts';

/**
 * Suggests a better member to busy clients (docs/decisions/leader-preference.md).
 *
 * A follower sends them to the leader, which saves forwarding. A saturated leader sends readers to a follower.
 */
export class Placement {
  readonly #context: MemberContext;
  readonly #peers: Peers;
  readonly #connections: ReadonlySet<ClientConnection>;
  readonly #load: LeaderLoad;
  #leaderId: MemberId | null = null;
  /** Suggestions that wait for their turn, the next one last. At most one second's worth. */
  #queue: { readonly connection: ClientConnection; readonly to: MemberId }[] = [];
  #cancelTimer: Cancel | null = null;

  constructor(context: MemberContext, peers: Peers, connections: ReadonlySet<ClientConnection>) {
    this.#context = context;
    this.#peers = peers;
    this.#connections = connections;
    this.#load = new LeaderLoad(context, peers);
    peers.links.on('spareCapacity', (peer) => this.#shedReaders(peer));
  }

  leaderChanged(leaderId: MemberId | null): void {
    if (leaderId === this.#leaderId) return;
    this.#leaderId = leaderId;
    this.stop();
    for (const { activity } of this.#connections) activity.resetBackoff();
  }

  /** Ends a period of measurement. */
  sweep(nowMs: number): void {
    const to = this.#leaderId;
    const isLeader = to === this.#context.settings.id;
    this.#load.sweep(nowMs, isLeader);
    for (const { activity } of this.#connections) activity.endPeriod();
    if (to === null || isLeader) return;
    const { keepsReaders } = this.#load;
    const busy = this.#candidates(nowMs, ({ activity }) => activity.isBusy && (activity.isWriter || !keepsReaders));
    this.#queue = [];
    this.#enqueue(busy, to);
  }

  stop(): void {
    this.#queue = [];
    this.#cancelTimer?.();
    this.#cancelTimer = null;
  }

  /** Sheds a small share at a time, because the effect shows only in the next measurement. */
  #shedReaders(to: MemberId): void {
    const { clock, settings } = this.#context;
    if (this.#leaderId !== settings.id) return;
    let total = 0;
    for (const { activity } of this.#connections) total += activity.requests;
    const queued = new Set(this.#queue.map(({ connection }) => connection));
    const readers: ClientConnection[] = [];
    let shed = 0;
    for (const connection of this.#candidates(clock.nowMs(), ({ activity }) => activity.isReader)) {
      const { requests } = connection.activity;
      // Moving the only busy client would just saturate the follower instead.
      if (queued.has(connection) || requests > total * (1 - bounds.shedShare)) continue;
      readers.push(connection);
      shed += requests;
      if (shed >= total * bounds.shedShare) break;
    }
    this.#enqueue(readers, to);
  }

  /** Returns the busiest first. */
  #candidates(nowMs: number, wants: (connection: ClientConnection) => boolean): ClientConnection[] {
    return [...this.#connections]
      .filter((connection) => wants(connection) && connection.activity.isDue(nowMs) && connection.isMovable)
      .toSorted((a, b) => b.activity.requests - a.activity.requests);
  }

  #enqueue(connections: readonly ClientConnection[], to: MemberId): void {
    const admitted = connections.slice(0, bounds.maxMovesPerSecond - this.#queue.length);
    this.#queue.unshift(...admitted.toReversed().map((connection) => ({ connection, to })));
    if (this.#cancelTimer === null) this.#suggestNext();
  }

  #suggestNext(): void {
    const { clock, timers } = this.#context;
    this.#cancelTimer = null;
    const next = this.#queue.pop();
    if (next === undefined) return;
    next.connection.activity.suggested(clock.nowMs());
    next.connection.notify({ type: 'moveSuggested', memberId: next.to });
    // All followers send their clients to the same leader, so they share the rate.
    const followers = this.#peers.membership.directory.routes.length;
    this.#cancelTimer = timers.after((1_000 * followers) / bounds.maxMovesPerSecond, () => this.#suggestNext());
  }
}
