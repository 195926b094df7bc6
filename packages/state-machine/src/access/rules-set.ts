import {
  type AccessMode,
  builtInRoles,
  encodeResult,
  type Issuer,
  limits,
  Permissions,
  type Principal,
  ProtocolError,
  type Role,
  type RuleChange,
  type RulesSet,
  type RulesSetResult,
  suggestName,
  type TokenDescription,
} from '@conclave/protocol';
import type { ApplyContext } from '../apply-context.ts';
import { maxRulesBytes } from '../bounds.ts';
import { toLatin1 } from '../encoding/key-bytes.ts';
import { limitExceeded } from '../errors.ts';
import type { State } from '../state.ts';
import { checkGrowth, isHostAdmin } from './host-admin.ts';
import { AccessRules, byName } from './rules.ts';
import { checkSubject, invalid, validateChange } from './validation.ts';

/** Only these changes are subject to `maxRulesBytes`, so that a full table cannot prevent a revocation. */
const additions: ReadonlySet<RuleChange['type']> = new Set(['roleSet', 'principalSet', 'tokenAdd', 'issuerSet']);

export function rulesSet(state: State, context: ApplyContext, { changes, ifIndex }: RulesSet): RulesSetResult {
  const { current } = state.rules;
  if (ifIndex !== null && ifIndex !== current.index) {
    return { type: 'rulesSet', revision: context.currentRevision, succeeded: false, index: current.index };
  }
  const builder = new RulesBuilder(current, context);
  for (const change of changes) {
    validateChange(change);
    builder.apply(change);
  }
  const next = builder.build();
  if (changes.some(({ type }) => additions.has(type)) && !isHostAdmin(context.principal)) checkSize(current, next);
  state.rules.current = next;
  state.tracker.markDirty(state.rules);
  // The audit record of this change creates the revision.
  return { type: 'rulesSet', revision: context.revision, succeeded: true, index: next.index };
}

/** Blocks do not count. Otherwise an admin could trade them for additions, block again, and so grow the rules. */
function checkSize(current: AccessRules, next: AccessRules): void {
  if (next.encodedListing.length <= maxRulesBytes) return;
  const sizeOf = ({ listing }: AccessRules): number => encodeResult({ ...listing, blocked: [] }).length;
  const bytes = sizeOf(next);
  if (bytes <= maxRulesBytes || bytes <= sizeOf(current)) return;
  throw limitExceeded(`the access rules would take ${bytes} bytes`, maxRulesBytes);
}

/** A mutable copy of the rules. It is discarded if a change is rejected, which makes the command atomic. */
class RulesBuilder {
  readonly #context: ApplyContext;
  readonly #before: AccessRules;
  readonly #roles: Map<string, Role>;
  readonly #principals: Map<string, Principal>;
  readonly #issuers: Map<string, Issuer>;
  readonly #blocked: Set<string>;
  /** Keyed by ID. */
  readonly #tokens: Map<string, { readonly hash: string; readonly token: TokenDescription }>;
  #mode: AccessMode;
  #revokedAt: number;

  constructor(rules: AccessRules, context: ApplyContext) {
    this.#context = context;
    this.#before = rules;
    this.#roles = byName(rules.listing.roles);
    this.#principals = new Map(rules.principals);
    this.#issuers = new Map(rules.issuers);
    this.#blocked = new Set(rules.blocked);
    this.#tokens = new Map([...rules.tokens].map(([hash, token]) => [token.id, { hash, token }]));
    this.#mode = rules.mode;
    this.#revokedAt = rules.revokedAt;
  }

  apply(change: RuleChange): void {
    // Additions do not advance `revokedAt`, so they do not affect in-flight requests (etcd#13300).
    if (this.#isRevocation(change)) this.#revokedAt = this.#context.index;
    switch (change.type) {
      case 'modeSet':
        this.#mode = change.mode;
        return;
      case 'roleSet':
        return void this.#roles.set(change.role.name, change.role);
      case 'roleDelete':
        return this.#deleteRole(change.name);
      case 'principalSet':
        this.#requireRoles(change.principal.roles);
        return void this.#principals.set(change.principal.name, change.principal);
      case 'principalDelete':
        remove(this.#principals, 'principal', change.name);
        return this.#dropTokens(({ principal }) => principal === change.name);
      case 'blockSet':
        return this.#setBlocked(change.principal, change.blocked);
      case 'tokenAdd':
        return this.#addToken(change);
      case 'tokenRevoke':
        return remove(this.#tokens, 'token', change.id);
      case 'issuerSet':
        this.#requireRoles(rolesOf(change.issuer));
        return void this.#issuers.set(change.issuer.name, change.issuer);
      case 'issuerDelete':
        return remove(this.#issuers, 'issuer', change.name);
    }
  }

  /** Returns whether the change can forbid a request that was allowed before. */
  #isRevocation(change: RuleChange): boolean {
    switch (change.type) {
      case 'modeSet':
        return change.mode === 'enforce' && this.#mode !== 'enforce';
      case 'roleSet': {
        const after = new Permissions(change.role.grants);
        const before = this.#roles.get(change.role.name)?.grants ?? [];
        return !after.includes(before);
      }
      case 'principalSet': {
        const { name, roles } = change.principal;
        return (this.#principals.get(name)?.roles ?? []).some((role) => !roles.includes(role));
      }
      case 'blockSet':
        return change.blocked;
      case 'issuerSet':
        return this.#issuers.has(change.issuer.name);
      case 'principalDelete':
      case 'tokenRevoke':
      case 'issuerDelete':
        return true;
      case 'roleDelete':
      case 'tokenAdd':
        return false;
    }
  }

  #requireRoles(names: readonly string[]): void {
    for (const name of names) {
      if (this.#roles.has(name) || builtInRoles.some((role) => role.name === name)) continue;
      throw notFound('role', name, [...builtInRoles.map((role) => role.name), ...this.#roles.keys()]);
    }
  }

  #deleteRole(name: string): void {
    const user =
      [...this.#principals.values()].find(({ roles }) => roles.includes(name)) ??
      [...this.#issuers.values()].find((issuer) => rolesOf(issuer).includes(name));
    if (user !== undefined) throw invalid(`role ${name} cannot be deleted, because ${user.name} still uses it`);
    remove(this.#roles, 'role', name);
  }

  /** Rejects unknown names, because a typo would silently leave the intended principal unblocked. */
  #setBlocked(principal: string, isBlocked: boolean): void {
    if (!isBlocked && this.#blocked.delete(principal)) return;
    requirePrincipal({ principals: this.#principals, issuers: this.#issuers }, principal);
    checkSubject(principal);
    if (isBlocked) this.#blocked.add(principal);
  }

  #addToken({ expiresAtMs, hash, id, note, principal }: Extract<RuleChange, { type: 'tokenAdd' }>): void {
    if (!this.#principals.has(principal)) throw notFound('principal', principal, this.#principals.keys());
    if (this.#tokens.has(id)) throw invalid(`a token with the ID ${id} already exists`);
    const token = { id, principal, note, createdAtMs: this.#context.wallTimeMs, expiresAtMs };
    this.#tokens.set(id, { hash: toLatin1(hash), token });
  }

  #dropTokens(matches: (token: TokenDescription) => boolean): void {
    for (const [id, { token }] of this.#tokens) if (matches(token)) this.#tokens.delete(id);
    this.#revokedAt = this.#context.index;
  }

  build(): AccessRules {
    const { index, principal, wallTimeMs } = this.#context;
    // Drop expired tokens only when the table is full. Otherwise a leader with a wrong clock would destroy valid ones.
    if (this.#tokens.size > limits.maxTokens) {
      this.#dropTokens(({ expiresAtMs }) => expiresAtMs !== null && expiresAtMs <= wallTimeMs);
    }
    const [tokens, principals] = [[...this.#tokens.values()], [...this.#principals.values()]];
    const before = this.#before;
    checkGrowth(principal, 'tokens', { before: before.tokens.size, after: tokens.length, limit: limits.maxTokens });
    checkGrowth(principal, 'principals', {
      before: before.principals.size,
      after: principals.length,
      limit: limits.maxPrincipals,
    });
    const hashes = tokens.map(({ hash }) => hash);
    if (new Set(hashes).size < hashes.length) throw invalid('the token is already registered under another ID');
    const listing = encodeResult({
      type: 'rules',
      index,
      mode: this.#mode,
      roles: toList(this.#roles.values(), 'roles', limits.maxRoles),
      principals,
      blocked: toList(this.#blocked, 'blocked principals', limits.maxBlockedPrincipals),
      tokens: tokens.map(({ token }) => token),
      issuers: toList(this.#issuers.values(), 'issuers', limits.maxIssuers),
    });
    return new AccessRules(listing, hashes, this.#revokedAt);
  }
}

function rolesOf({ rules }: Issuer): string[] {
  return rules.flatMap(({ roles }) => roles);
}

function toList<T>(items: Iterable<T>, plural: string, limit: number): T[] {
  const list = [...items];
  if (list.length > limit) throw limitExceeded(`the cluster would have ${list.length} ${plural}`, limit);
  return list;
}

function remove(table: Map<string, unknown>, kind: string, name: string): void {
  if (!table.delete(name)) throw notFound(kind, name, table.keys());
}

/** Throws NOT_FOUND unless the principal exists, or for `ISSUER/SUBJECT`, its issuer. */
export function requirePrincipal(
  { issuers, principals }: Record<'issuers' | 'principals', ReadonlyMap<string, unknown>>,
  principal: string,
): void {
  const [name = '', subject] = principal.split('/');
  const [kind, table] = subject === undefined ? ['principal', principals] : ['issuer', issuers];
  if (!table.has(name)) throw notFound(kind, name, table.keys());
}

function notFound(kind: string, name: string, known: Iterable<string>): ProtocolError {
  return new ProtocolError('NOT_FOUND', `there is no ${kind} ${JSON.stringify(name)}${suggestName(name, known)}`);
}
