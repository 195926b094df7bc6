import {
  type Configuration,
  decodeConfiguration,
  type Entry,
  EntryKind,
  type MemberId,
  type Message,
  type Output,
} from '@conclave/core';
import type { Driver } from '@conclave/core/testing/driver.ts';
import type { Observer } from '../observer.ts';
import { assertInvariant } from '../violation.ts';
import { disjointQuorums, isQuorum } from './quorum.ts';

interface LoggedConfiguration {
  readonly index: number;
  readonly configuration: Configuration;
}

/**
 * A member uses the latest configuration in its log, the quorums of consecutive configurations intersect, and a leader
 * has at most one uncommitted configuration (Raft §6).
 */
export class Configurations implements Observer {
  readonly name = 'configurations';
  readonly #histories = new Map<MemberId, LoggedConfiguration[]>();
  readonly #compared = new Set<string>();
  readonly #formatted = new Map<Configuration, string>();

  onStart(host: Driver): void {
    const { checkpoint, entries } = host.disk;
    const history: LoggedConfiguration[] = [
      { index: checkpoint.position.index, configuration: checkpoint.configuration },
    ];
    this.#histories.set(host.id, history);
    this.#add(
      history,
      entries.filter((entry) => entry.index > checkpoint.position.index),
    );
    this.#checkCurrent(host, history);
  }

  onOutput(host: Driver, { persist }: Output): void {
    let history = this.#histories.get(host.id) ?? [];
    if (persist === null) return;
    if (persist.snapshot !== null) {
      history = [{ index: persist.snapshot.position.index, configuration: persist.snapshot.configuration }];
      this.#histories.set(host.id, history);
    }
    const first = persist.entries[0]?.index ?? Number.POSITIVE_INFINITY;
    while (history.length > 1 && (history.at(-1)?.index ?? 0) >= first) history.pop();
    this.#add(history, persist.entries);
    this.#checkCurrent(host, history);
  }

  #add(history: LoggedConfiguration[], entries: readonly Entry[]): void {
    for (const entry of entries) {
      if (entry.kind !== EntryKind.Configuration) continue;
      const { configuration } = decodeConfiguration(entry.data);
      this.#checkIntersection(history.at(-1)?.configuration, configuration, entry.index);
      history.push({ index: entry.index, configuration });
    }
  }

  #checkIntersection(before: Configuration | undefined, after: Configuration, index: number): void {
    // A joining member starts with an empty configuration.
    if (before === undefined || before.voters.length === 0) return;
    const pair = JSON.stringify([before, after]);
    if (this.#compared.has(pair)) return;
    this.#compared.add(pair);
    const disjoint = disjointQuorums(before, after);
    assertInvariant(
      disjoint === null,
      this.name,
      () => `the change at ${index} allows disjoint quorums ${JSON.stringify(disjoint)}: ${pair}`,
    );
  }

  #format(configuration: Configuration): string {
    return this.#formatted.getOrInsertComputed(configuration, () => JSON.stringify(configuration));
  }

  #checkCurrent(host: Driver, history: readonly LoggedConfiguration[]): void {
    const raft = host.node?.state;
    const last = history.at(-1);
    if (raft === undefined || last === undefined) return;
    const [expected, actual] = [this.#format(last.configuration), this.#format(raft.configuration)];
    assertInvariant(expected === actual, this.name, () => `${host.id} uses ${actual}, but its log has ${expected}`);
    if (raft.role !== 'leader') return;
    const uncommitted = history.filter((logged) => logged.index > raft.log.committed).length;
    assertInvariant(
      uncommitted <= 1,
      this.name,
      () => `leader ${host.id} has ${uncommitted} changes that are not committed`,
    );
  }
}

/** A leader has received votes from a quorum of its configuration. */
export class ElectedByVoters implements Observer {
  readonly name = 'elected by voters';
  readonly #granted = new Map<string, Set<MemberId>>();

  onSend(_host: Driver, message: Message): void {
    if (message.type !== 'voteResponse' || !message.granted) return;
    const key = `${message.to}@${message.term}`;
    this.#granted.getOrInsertComputed(key, () => new Set([message.to])).add(message.from);
  }

  onOutput(host: Driver, { leadership }: Output): void {
    if (leadership?.role !== 'leader') return;
    const granted = this.#granted.get(`${host.id}@${leadership.term}`) ?? new Set([host.id]);
    const configuration = host.node?.state.configuration;
    assertInvariant(
      configuration !== undefined && isQuorum(configuration, granted),
      this.name,
      () =>
        `${host.id} won term ${leadership.term} with votes ${[...granted].join()} in ${JSON.stringify(configuration)}`,
    );
  }
}

/** A restored snapshot matches the committed log and moves the applied index forward. */
export class RestoredSnapshots implements Observer {
  readonly name = 'restored from snapshots';
  readonly #committedTerm: (index: number) => number | undefined;

  constructor(committedTerm: (index: number) => number | undefined) {
    this.#committedTerm = committedTerm;
  }

  onRestore(host: Driver, index: number, term: number): void {
    assertInvariant(
      index > host.appliedIndex,
      this.name,
      () => `${host.id} went from ${host.appliedIndex} to ${index}`,
    );
    assertInvariant(
      this.#committedTerm(index) === term,
      this.name,
      () => `${host.id} restored ${index} of term ${term}`,
    );
  }
}
