import type { Driver } from '@conclave/core/testing/driver.ts';
import type { Observer } from '../observer.ts';
import { Violation } from '../violation.ts';

/** A member's internal state is consistent after every output. Modeled on LogCabin's invariants. */
export class LocalState implements Observer {
  readonly name = 'local state';
  readonly #last = new Map<number, { term: number; committed: number }>();

  onStart(host: Driver): void {
    this.#last.set(host.id, { term: host.disk.hardState.term, committed: 0 });
  }

  onOutput(host: Driver): void {
    const raft = host.node?.state;
    const last = this.#last.get(host.id);
    if (raft === undefined || last === undefined) return;
    const { durability, log } = raft;
    const check = (condition: boolean, rule: string, about: number = host.id): void => {
      if (!condition) throw new Violation(this.name, `${host.id} in term ${raft.term} violates for ${about}: ${rule}`);
    };

    check(raft.term >= last.term, 'the term never decreases');
    check(log.committed >= last.committed, 'the commit index never decreases');
    check(log.applied <= log.handedOut && log.handedOut <= log.committed, 'applied <= handed out <= committed');
    check(
      log.handedOut <= durability.durableIndex || (durability.isInstalling && log.handedOut === log.base.index),
      'handed out <= durable, or part of a snapshot that is not durable yet',
    );
    check(
      log.base.index <= host.disk.checkpoint.position.index || durability.isInstalling,
      'the log begins at or before the durable checkpoint',
    );
    check(log.committed <= log.lastIndex && durability.durableIndex <= log.lastIndex, 'committed and durable <= last');
    check(log.windowStart <= log.applied + 1, 'unapplied entries are in memory');
    check((log.lastTerm ?? 0) <= raft.term, 'last term <= current term');
    check(raft.acknowledged.index <= log.lastIndex, 'acknowledged <= last');
    check(
      durability.held.every(({ message }) => message.term === raft.term),
      'held messages are from the current term',
    );
    check(durability.held.length === 0 || !durability.isSettled, 'messages are held only while a write is pending');
    if (raft.role === 'leader') {
      check(raft.vote === host.id && raft.leader === host.id, 'a leader voted for itself and follows itself');
      check(log.lastTerm === raft.term, 'a leader opened its term with an entry');
      for (const [peer, progress] of raft.progress) {
        check(progress.match < progress.next, 'match < next', peer);
        check(progress.match <= log.lastIndex, 'match <= last', peer);
        check((progress.state === 'snapshot') === (progress.snapshot !== null), 'snapshot state is consistent', peer);
        check(progress.inFlight <= raft.options.maxInFlightAppends, 'in-flight appends <= limit', peer);
      }
    } else {
      check(raft.progress.size === 0, 'only a leader tracks progress');
      check(raft.reads.rounds.length === 0, 'only a leader runs read rounds');
    }
    last.term = raft.term;
    last.committed = log.committed;
  }
}
