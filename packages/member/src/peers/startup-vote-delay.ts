import type { MemberId, Message } from '@conclave/core';
import type { MemberContext } from '../component.ts';
import type { Clock } from '../environment.ts';
import type { Membership } from './membership.ts';

/**
 * Keeps a member from voting right after it starts, until its peers have had a chance to check its disk.
 *
 * Only some peers may be able to detect that this member runs on an old copy of its data directory. Without the delay,
 * it could first help to elect a candidate that lacks committed entries. The delay ends when every voter has accepted
 * this member's hello, or after one election timeout. Raft tolerates the dropped vote requests like any message loss.
 */
export class StartupVoteDelay {
  readonly #id: MemberId;
  readonly #clock: Clock;
  readonly #membership: Pick<Membership, 'voters'>;
  readonly #acceptedBy = new Set<MemberId>();
  readonly #untilMs: number;
  #isOver = false;

  constructor({ clock, settings }: MemberContext, membership: Pick<Membership, 'voters'>) {
    this.#id = settings.id;
    this.#clock = clock;
    this.#membership = membership;
    this.#untilMs = clock.nowMs() + settings.electionMs;
  }

  acceptedBy(peer: MemberId): void {
    if (!this.#isOver) this.#acceptedBy.add(peer);
  }

  shouldDrop(message: Message): boolean {
    if (this.#isOver || (message.type !== 'vote' && message.type !== 'preVote')) return false;
    this.#isOver = this.#clock.nowMs() >= this.#untilMs || this.#isAcceptedByAll();
    return !this.#isOver;
  }

  #isAcceptedByAll(): boolean {
    return this.#membership.voters.every((voter) => voter === this.#id || this.#acceptedBy.has(voter));
  }
}
