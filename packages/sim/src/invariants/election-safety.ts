import type { Message, Output } from '@conclave/core';
import type { Driver } from '@conclave/core/testing/driver.ts';
import type { Observer } from '../observer.ts';
import { assertInvariant } from '../violation.ts';

/** At most one leader in a term (Raft, figure 3). */
export class ElectionSafety implements Observer {
  readonly name = 'election safety';
  readonly #leaders = new Map<number, number>();

  onOutput(host: Driver, { leadership }: Output): void {
    if (leadership?.role !== 'leader') return;
    const other = this.#leaders.getOrInsert(leadership.term, host.id);
    assertInvariant(other === host.id, this.name, () => `${other} and ${host.id} both led term ${leadership.term}`);
  }
}

/** A member votes at most once per term, even across crashes (Raft §5.2). Campaigning counts as a self-vote. */
export class OneVotePerTerm implements Observer {
  readonly name = 'one vote per term';
  readonly #votes = new Map<string, number>();

  onSend(host: Driver, message: Message): void {
    if (message.type === 'vote') this.#cast(host.id, message.term, host.id);
    if (message.type === 'voteResponse' && message.granted) this.#cast(host.id, message.term, message.to);
  }

  #cast(voter: number, term: number, candidate: number): void {
    const key = `${voter}@${term}`;
    const earlier = this.#votes.getOrInsert(key, candidate);
    assertInvariant(
      earlier === candidate,
      this.name,
      () => `${voter} voted for ${earlier} and for ${candidate} in term ${term}`,
    );
  }
}
