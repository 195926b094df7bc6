import type { Member } from '@conclave/member';
import type { MemberMessage } from '@conclave/protocol';
import { assertInvariant } from '../../violation.ts';
import type { AccessHistory } from '../access/history.ts';
import { noRules, type Rules } from '../access/naive-rules.ts';
import type { TappedConnection, WireObserver } from '../access/wiretap.ts';
import type { MemberHost } from '../host.ts';

interface MemberRecord {
  /** The rules that the connections were last checked against. */
  rules: Rules;
  /** The host's number of installed snapshots at the member's last progress. */
  installed: number;
  applied: number;
  readonly connections: Set<TappedConnection>;
}

/**
 * A member that has applied a block has no connection of that principal. The same holds for a revoked token, and under
 * enforcement for clients without credentials. `TimelyExpiry` checks that their sessions then end.
 */
export class BlockedPrincipals implements WireObserver {
  readonly name = 'blocked principals';
  readonly counts = { disconnected: 0, rulesBySnapshot: 0 };
  readonly #history: AccessHistory;
  readonly #hosts: readonly MemberHost[];
  readonly #members = new WeakMap<Member, MemberRecord>();

  constructor(history: AccessHistory, hosts: readonly MemberHost[]) {
    this.#history = history;
    this.#hosts = hosts;
  }

  onSent(to: TappedConnection, message: MemberMessage): void {
    if (message.type === 'welcome') this.#recordOf(to.member).connections.add(to);
    if (message.type === 'goodbye' && message.error.code === 'UNAUTHENTICATED' && to.connection.isOpen)
      this.counts.disconnected++;
  }

  afterEvent(): void {
    for (const { counts, id, member } of this.#hosts) {
      if (member === null) continue;
      const { applied } = member;
      const record = this.#recordOf(member);
      if (applied === record.applied || applied > this.#history.index) continue;
      const rules = this.#history.rulesAt(applied);
      if (rules !== record.rules) {
        if (counts.installed > record.installed) this.counts.rulesBySnapshot++;
        this.#checkConnections(id, applied, record.connections);
      }
      record.rules = rules;
      record.applied = applied;
      record.installed = counts.installed;
    }
  }

  #checkConnections(member: number, applied: number, connections: Set<TappedConnection>): void {
    for (const tapped of connections) if (tapped.connection.client.isClosed) connections.delete(tapped);
    for (const { token } of connections) {
      const refusal = this.#history.refusal(applied, token, []);
      assertInvariant(
        refusal === null,
        this.name,
        () => `member ${member} keeps a connection at ${applied}, but ${refusal}`,
      );
    }
  }

  #recordOf(member: Member): MemberRecord {
    return this.#members.getOrInsertComputed(member, () => ({
      rules: noRules,
      installed: Number.POSITIVE_INFINITY,
      applied: -1,
      connections: new Set(),
    }));
  }
}
