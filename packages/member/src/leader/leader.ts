import type { MemberId, Output } from '@conclave/core';
import type { Parts } from '../parts.ts';
import type { TermHistory } from '../stats/term-history.ts';

/** Who leads, as core says it, told to every part of the member that it means something to. */
export class Leadership {
  readonly #parts: Parts;
  readonly #terms: TermHistory;
  leader: MemberId | null = null;
  /** The term in which this member leads; null: it does not. */
  ledTerm: number | null = null;

  constructor(parts: Parts, terms: TermHistory) {
    this.#parts = parts;
    this.#terms = terms;
  }

  changed({ leader, role, term }: NonNullable<Output['leadership']>): void {
    const { clock, clusterClock, keeper, log, machine, membership } = this.#parts;
    const leads = role === 'leader';
    const changed = leader !== this.leader;
    this.leader = leader;
    if (leads && this.ledTerm !== term) clusterClock.goOnFrom(machine.clusterTimeMs);
    if (!leads || this.ledTerm !== term) {
      keeper.leaveOffice();
      membership.office.close();
    }
    this.ledTerm = leads ? term : null;
    const { mutations, queries, renewals, snapshots, transfers } = this.#parts;
    snapshots.leadershipChanged();
    for (const part of [mutations, transfers, renewals]) part.leadership(leader, leads);
    queries.leadership(leader !== null);
    if (!changed) return;
    this.#terms.leadership(leader, term, leads, clock.wallMs());
    log.info({ term, role, leader }, leader === null ? 'there is no leader' : `member ${leader} leads`);
  }
}
