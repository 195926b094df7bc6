import { suggestName, toLatin1 } from '@conclave/formats';
import {
  type AccessMode,
  builtInRoles,
  deriveRoleNames,
  encodeResult,
  findNamespaceRole,
  type Issuer,
  limits,
  type NamespaceRecord,
  Permissions,
  ProtocolError,
  type RuleChange,
  type RulesSet,
  type RulesSetResult,
  type TokenDescription,
} from '@conclave/protocol';
import type { ApplyContext } from '../apply-context.ts';
import { maxRulesBytes } from '../bounds.ts';
import { limitExceeded } from '../errors.ts';
import type { State } from '../state.ts';
import { endForbiddenWaits } from './forbidden-waits.ts';
import { checkGrowth, isHostAdmin } from './host-admin.ts';
import type { ListName, RuleList } from './rule-list.ts';
import { AccessRules, type RuleLists } from './rules.ts';
import { checkSubject, invalid, validateChange } from './validation.ts';

/** Only these changes are subject to `maxRulesBytes`, so that a full table cannot prevent a revocation. */
const additions: ReadonlySet<RuleChange['type']> = new Set(['roleSet', 'principalSet', 'tokenAdd', 'issuerSet']);

const maxNamedUsers = 10;

export function rulesSet(state: State, context: ApplyContext, { changes, ifIndex }: RulesSet): RulesSetResult {
  const { current } = state.rules;
  if (ifIndex !== null && ifIndex !== current.index) {
    return { type: 'rulesSet', revision: context.currentRevision, succeeded: false, index: current.index };
  }
  const builder = new RulesBuilder(state, context);
  for (const change of changes) {
    validateChange(change);
    builder.apply(change);
  }
  const next = builder.build();
  if (next.equals(current)) {
    return { type: 'rulesSet', revision: context.currentRevision, succeeded: true, index: current.index };
  }
  if (changes.some(({ type }) => additions.has(type)) && !isHostAdmin(context.principal)) checkSize(current, next);
  state.rules.current = next;
  state.tracker.markDirty(state.rules);
  endForbiddenWaits(state, context, current, changes);
  // The audit record of this change creates the revision.
  return { type: 'rulesSet', revision: context.revision, succeeded: true, index: next.index };
}

/** Adds a namespace to the rules, and with it its roles. */
export function addNamespaceRoles(state: State, context: ApplyContext, namespace: NamespaceRecord): void {
  const builder = new RulesBuilder(state, context);
  builder.addNamespace(namespace);
  state.rules.current = builder.build();
  state.tracker.markDirty(state.rules);
}

export function deleteNamespaceRoles(state: State, context: ApplyContext, namespace: NamespaceRecord): void {
  const builder = new RulesBuilder(state, context);
  builder.deleteNamespace(namespace);
  state.rules.current = builder.build();
  state.tracker.markDirty(state.rules);
}

/**
 * Blocks and namespaces do not count, because they have their own limits. Otherwise an admin could trade them for
 * additions, add them again, and so grow the rules.
 */
function checkSize(current: AccessRules, next: AccessRules): void {
  if (next.maxEncodedBytes <= maxRulesBytes) return;
  const sizeOf = ({ listing }: AccessRules): number => encodeResult({ ...listing, blocked: [], namespaces: [] }).length;
  const bytes = sizeOf(next);
  if (bytes <= maxRulesBytes || bytes <= sizeOf(current)) return;
  throw limitExceeded(`the access rules would take ${bytes} bytes`, maxRulesBytes);
}

/** A mutable copy of the rules. It is discarded if a change is rejected, which makes the command atomic. */
class RulesBuilder {
  readonly #context: ApplyContext;
  readonly #level: number;
  readonly #before: AccessRules;
  readonly #lists: RuleLists;
  /** The hashes of the added tokens, by ID. */
  readonly #addedHashes = new Map<string, string>();
  #mode: AccessMode;
  #revokedAt: number;

  constructor(state: State, context: ApplyContext) {
    const rules = state.rules.current;
    this.#level = state.level.current;
    this.#context = context;
    this.#before = rules;
    const forks = Object.entries(rules.lists).map(([name, list]) => [name, list.fork()]);
    this.#lists = Object.fromEntries(forks) as RuleLists;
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
        this.#refuseDerived(change.role.name);
        return this.#lists.roles.set(change.role);
      case 'roleDelete':
        this.#refuseDerived(change.name);
        this.#requireUnused(`role ${change.name} is`, [change.name]);
        return remove(this.#lists.roles, 'role', change.name);
      case 'principalSet':
        this.#requireRoles(change.principal.roles);
        return this.#lists.principals.set(change.principal);
      case 'principalDelete':
        remove(this.#lists.principals, 'principal', change.name);
        return this.#dropTokens(({ principal }) => principal === change.name);
      case 'blockSet':
        return this.#setBlocked(change.principal, change.blocked);
      case 'tokenAdd':
        return this.#addToken(change);
      case 'tokenRevoke':
        return remove(this.#lists.tokens, 'token', change.id);
      case 'issuerSet':
        this.#requireRoles(rolesOf(change.issuer));
        return this.#lists.issuers.set(change.issuer);
      case 'issuerDelete':
        return remove(this.#lists.issuers, 'issuer', change.name);
    }
  }

  addNamespace(namespace: NamespaceRecord): void {
    const taken = deriveRoleNames(namespace, this.#level).find((name) => this.#lists.roles.items.has(name));
    if (taken !== undefined) throw invalid(`role ${taken} already exists: delete it, or choose another role prefix`);
    this.#lists.namespaces.set(namespace);
  }

  /** Anyone who kept one of the roles would get into a later namespace with the same role prefix. */
  deleteNamespace(namespace: NamespaceRecord): void {
    const derived = deriveRoleNames(namespace, this.#level).filter((name) => !this.#lists.roles.items.has(name));
    this.#requireUnused(`the roles of ${namespace.prefix} are`, derived);
    this.#lists.namespaces.delete(namespace.rolePrefix);
  }

  /** Returns whether the change can forbid a request that was allowed before. */
  #isRevocation(change: RuleChange): boolean {
    switch (change.type) {
      case 'modeSet':
        return change.mode === 'enforce' && this.#mode !== 'enforce';
      case 'roleSet': {
        const after = new Permissions(change.role.grants);
        const before = this.#lists.roles.items.get(change.role.name)?.grants ?? [];
        return !after.includes(before);
      }
      case 'principalSet': {
        const { name, roles } = change.principal;
        return (this.#lists.principals.items.get(name)?.roles ?? []).some((role) => !roles.includes(role));
      }
      case 'blockSet':
        return change.blocked;
      case 'issuerSet':
        return this.#lists.issuers.items.has(change.issuer.name);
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
      if (this.#lists.roles.items.has(name) || builtInRoles.some((role) => role.name === name)) continue;
      if (findNamespaceRole(this.#lists.namespaces.items, name, this.#level) !== undefined) continue;
      const derived = [...this.#lists.namespaces.items.values()].flatMap((namespace) =>
        deriveRoleNames(namespace, this.#level),
      );
      throw notFound('role', name, [
        ...builtInRoles.map((role) => role.name),
        ...this.#lists.roles.items.keys(),
        ...derived,
      ]);
    }
  }

  #refuseDerived(name: string): void {
    const namespace = findNamespaceRole(this.#lists.namespaces.items, name, this.#level)?.namespace;
    if (namespace === undefined || this.#lists.roles.items.has(name)) return;
    throw invalid(
      `role ${name} belongs to the namespace ${namespace} and cannot be changed: put other grants in another role`,
    );
  }

  /** `subject` starts the error message, and includes its verb. */
  #requireUnused(subject: string, names: readonly string[]): void {
    const hasOne = (roles: readonly string[]): boolean => roles.some((role) => names.includes(role));
    const issuers = [...this.#lists.issuers.items.values()].filter((issuer) => hasOne(rolesOf(issuer)));
    const principals = [...this.#lists.principals.items.values()].filter(({ roles }) => hasOne(roles));
    const users = [
      ...issuers.map(({ name }) => `the issuer ${name}`),
      ...principals.map(({ name }) => `the principal ${name}`),
    ];
    if (users.length === 0) return;
    const more = users.length > maxNamedUsers ? ` and ${users.length - maxNamedUsers} more` : '';
    throw invalid(`${subject} still in use by ${users.slice(0, maxNamedUsers).join(', ')}${more}`);
  }

  /** Rejects unknown names, because a typo would silently leave the intended principal unblocked. */
  #setBlocked(principal: string, isBlocked: boolean): void {
    if (!isBlocked && this.#lists.blocked.delete(principal)) return;
    requirePrincipal({ principals: this.#lists.principals.items, issuers: this.#lists.issuers.items }, principal);
    checkSubject(principal);
    if (isBlocked) this.#lists.blocked.set(principal);
  }

  #addToken({ expiresAtMs, hash, id, note, principal }: Extract<RuleChange, { type: 'tokenAdd' }>): void {
    if (!this.#lists.principals.items.has(principal))
      throw notFound('principal', principal, this.#lists.principals.items.keys());
    if (this.#lists.tokens.items.has(id)) throw invalid(`a token with the ID ${id} already exists`);
    this.#lists.tokens.set({ id, principal, note, createdAtMs: this.#context.wallTimeMs, expiresAtMs });
    this.#addedHashes.set(id, toLatin1(hash));
  }

  #dropTokens(matches: (token: TokenDescription) => boolean): void {
    const { tokens } = this.#lists;
    for (const token of [...tokens.items.values()].filter(matches)) tokens.delete(token.id);
    this.#revokedAt = this.#context.index;
  }

  build(): AccessRules {
    const { index, principal, wallTimeMs } = this.#context;
    const [before, lists] = [this.#before, this.#lists];
    // Drop expired tokens only when the table is full. Otherwise a leader with a wrong clock would destroy valid ones.
    if (lists.tokens.items.size > limits.maxTokens) {
      this.#dropTokens(({ expiresAtMs }) => expiresAtMs !== null && expiresAtMs <= wallTimeMs);
    }
    for (const [name, limit] of [
      ['tokens', limits.maxTokens],
      ['principals', limits.maxPrincipals],
    ] as const)
      checkGrowth(principal, name, { before: before[name].size, after: lists[name].items.size, limit });
    const tokens = lists.tokens.items === before.lists.tokens.items ? before.tokens : this.#tokensByHash();
    if (tokens.size < lists.tokens.items.size) throw invalid('the token is already registered under another ID');
    checkLength(lists.roles, 'roles', limits.maxRoles);
    checkLength(lists.blocked, 'blocked principals', limits.maxBlockedPrincipals);
    checkLength(lists.issuers, 'issuers', limits.maxIssuers);
    return new AccessRules({ index, mode: this.#mode, lists, tokens, revokedAt: this.#revokedAt }, before);
  }

  #tokensByHash(): Map<string, TokenDescription> {
    const hashes = new Map([...this.#before.tokens].map(([hash, { id }]) => [id, hash]));
    const tokens = [...this.#lists.tokens.items.values()];
    return new Map(tokens.map((token) => [this.#addedHashes.get(token.id) ?? hashes.get(token.id)!, token]));
  }
}

function rolesOf({ rules }: Issuer): string[] {
  return rules.flatMap(({ roles }) => roles);
}

function checkLength<Name extends ListName>({ items }: RuleList<Name>, plural: string, limit: number): void {
  if (items.size > limit) throw limitExceeded(`the cluster would have ${items.size} ${plural}`, limit);
}

function remove<Name extends ListName>(list: RuleList<Name>, kind: string, name: string): void {
  if (!list.delete(name)) throw notFound(kind, name, list.items.keys());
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
