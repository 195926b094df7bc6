import type { MemberObserver } from '../observer.ts';
import { type AppliedCommand, type DecodedCommand, textOf } from '../oracle.ts';
import type { AccessSettings } from '../settings.ts';
import { covers, grantsOf, type Need, noRules, type Rules, withChanges } from './naive-rules.ts';

/** A lease or session, reconstructed from the log. The `…At` fields are log indexes. */
interface LoggedLease {
  owner: string | null;
  ownedAt: number;
  endedAt: number;
}

/** Returns `null` if the client had no credentials, whatever author it claimed. */
export function principalOf({ author, rulesIndex }: DecodedCommand): string | null {
  return rulesIndex === null ? null : author;
}

/** Returns the sessions that the command opened, resumed or used with success. */
export function sessionsUsedBy({ applied: { repeated, response }, command }: AppliedCommand): number[] {
  if (response?.type === 'sessionOpen') return [response.session];
  if (response?.type === 'sessionAttach')
    return response.sessions.filter(({ ttlMs }) => ttlMs !== null).map(({ session }) => session);
  const identity = command?.identity;
  return identity?.by === 'session' && (repeated || response?.type !== 'error') ? [identity.session] : [];
}

/** Reconstructs the access rules and the owners of leases at every log index, for the access invariants. */
export class AccessHistory implements MemberObserver {
  readonly name = 'access history';
  readonly counts = {
    ruleChanges: 0,
    grantsShrunk: 0,
    grantsGrown: 0,
    tokensRevoked: 0,
    blocks: 0,
    enforcements: 0,
    adoptions: 0,
  };
  /** Includes those that have ended. */
  readonly leases: Map<number, LoggedLease> = new Map();
  readonly #exposure: AccessSettings['exposure'];
  /** The rules after each entry, by log index. */
  readonly #rules: Rules[] = [noRules];

  constructor({ exposure }: Pick<AccessSettings, 'exposure'>) {
    this.#exposure = exposure;
  }

  get index(): number {
    return this.#rules.length - 1;
  }

  get current(): Rules {
    return this.rulesAt(this.index);
  }

  rulesAt(index: number): Rules {
    const rules = this.#rules[index];
    if (rules === undefined) throw new Error(`the history ends at ${this.index}, before ${index}`);
    return rules;
  }

  onApply(logged: AppliedCommand): void {
    const { applied, command, entry } = logged;
    const before = this.current;
    const hasChanged =
      applied.response?.type === 'rulesSet' && applied.response.index === entry.index && !applied.repeated;
    if (hasChanged && command?.operation.type === 'rulesSet') {
      this.#rules[entry.index] = withChanges(before, entry.index, command.operation.changes);
      this.#countChanges(before, this.current);
    } else this.#rules[entry.index] = before;
    if (command !== null) this.#trackLeases(logged, principalOf(command));
  }

  #trackLeases(logged: AppliedCommand, principal: string | null): void {
    const { index } = logged.entry;
    for (const change of logged.applied.deadlines) {
      if (change.type === 'leaseGranted')
        this.leases.set(change.lease, { owner: principal, ownedAt: index, endedAt: Number.POSITIVE_INFINITY });
      const ended = change.type === 'leaseEnded' ? this.leases.get(change.lease) : undefined;
      if (ended !== undefined) ended.endedAt = index;
    }
    // A session without an owner passes to the first principal that presents its secret.
    if (principal === null || logged.command?.identity.by === 'session') return;
    for (const session of sessionsUsedBy(logged)) {
      const lease = this.leases.get(session);
      if (lease?.owner !== null) continue;
      lease.owner = principal;
      lease.ownedAt = index;
      this.counts.adoptions++;
    }
  }

  #countChanges(before: Rules, after: Rules): void {
    const { counts } = this;
    counts.ruleChanges++;
    for (const principal of before.principals.keys()) {
      const [old, next] = [grantsOf(before, principal), grantsOf(after, principal)];
      if (old.some((grant) => !covers(next, grant))) counts.grantsShrunk++;
      if (next.some((grant) => !covers(old, grant))) counts.grantsGrown++;
    }
    for (const token of before.tokens.keys()) if (!after.tokens.has(token)) counts.tokensRevoked++;
    for (const principal of after.blocked) if (!before.blocked.has(principal)) counts.blocks++;
    if (before.index > 0 && before.mode !== 'enforce' && after.mode === 'enforce') counts.enforcements++;
  }

  isEnforced({ mode }: Rules): boolean {
    return this.#exposure === 'enforced' || mode === 'enforce';
  }

  /** Returns why the rules after entry `index` refuse the holder of `token`, or `null` if they allow the request. */
  refusal(index: number, token: string | null, needs: readonly Need[]): string | null {
    const rules = this.rulesAt(index);
    const isEnforced = this.isEnforced(rules);
    const principal = token === null ? null : rules.tokens.get(token);
    if (principal === undefined) return `token ${token} is not valid`;
    if (principal === null && isEnforced) return 'the client has no credentials';
    if (principal !== null && rules.blocked.has(principal)) return `${principal} is blocked`;
    for (const need of needs) {
      if (!isEnforced && (this.#exposure === 'open' || need.permission !== 'admin')) continue;
      if (principal !== null && covers(grantsOf(rules, principal), need)) continue;
      const lease = this.leases.get(need.unlessOwns ?? 0);
      if (lease && (lease.endedAt <= index || (lease.owner === principal && lease.ownedAt <= index))) continue;
      const scope = need.range === null ? '' : ` at ${JSON.stringify(textOf(need.range.key))}`;
      return `${principal} lacks ${need.permission}${scope}`;
    }
    return null;
  }
}
