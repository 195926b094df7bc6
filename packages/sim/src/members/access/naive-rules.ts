// A second, naive implementation of the permissions in docs/operations/security.md. It imports only types from the
// product, so a mistake in the product's permission tables or interval search cannot hide itself.
import type { AccessMode, Grant, KeyRange, LockName, Operation, Permission, RuleChange } from '@conclave/protocol';
import { textOf } from '../oracle.ts';

/** One version of the access rules. */
export interface Rules {
  /** The log index of the change that produced this version. */
  readonly index: number;
  mode: AccessMode;
  readonly roles: Map<string, readonly Grant[]>;
  /** The roles of each principal. */
  readonly principals: Map<string, readonly string[]>;
  readonly blocked: Set<string>;
  /** The principal of each token. In the simulator, a token's text is also its ID. */
  readonly tokens: Map<string, string>;
}

/** A permission that a request requires. */
export interface Need extends Grant {
  /** If set, the owner of this lease does not need the permission. */
  readonly unlessOwns?: number;
}

export const noRules: Rules = {
  index: 0,
  mode: 'off',
  roles: new Map([['admin', [{ permission: 'admin', range: null }]]]),
  principals: new Map(),
  blocked: new Set(),
  tokens: new Map(),
};

export function withChanges(before: Rules, index: number, changes: readonly RuleChange[]): Rules {
  const rules: Rules = {
    index,
    mode: before.mode,
    roles: new Map(before.roles),
    principals: new Map(before.principals),
    blocked: new Set(before.blocked),
    tokens: new Map(before.tokens),
  };
  for (const change of changes) {
    if (change.type === 'modeSet') rules.mode = change.mode;
    else if (change.type === 'roleSet') rules.roles.set(change.role.name, change.role.grants);
    else if (change.type === 'principalSet') rules.principals.set(change.principal.name, change.principal.roles);
    else if (change.type === 'blockSet') rules.blocked[change.blocked ? 'add' : 'delete'](change.principal);
    else if (change.type === 'tokenAdd') rules.tokens.set(change.id, change.principal);
    else if (change.type === 'tokenRevoke') rules.tokens.delete(change.id);
    else if (change.type === 'principalDelete') {
      rules.principals.delete(change.name);
      for (const token of tokensOf(rules, change.name)) rules.tokens.delete(token);
    } else throw new Error(`the naive rules do not model ${change.type}`);
  }
  return rules;
}

/** Returns the principal's tokens, oldest first. */
export function tokensOf({ tokens }: Rules, principal: string): string[] {
  return [...tokens.keys()].filter((token) => tokens.get(token) === principal);
}

export function grantsOf({ principals, roles }: Rules, principal: string): Grant[] {
  return (principals.get(principal) ?? []).flatMap((role) => roles.get(role) ?? []);
}

const everything: KeyRange = { key: new Uint8Array(), end: new Uint8Array() };

/** Returns whether each key of `wanted` is in some grant. */
export function covers(grants: readonly Grant[], wanted: Grant): boolean {
  if (grants.some(({ permission }) => permission === 'admin')) return true;
  const ranges = grants
    .filter(({ permission }) => [permission, permission.replace('hold', 'read')].includes(wanted.permission))
    .map(({ range }) => range ?? everything);
  const target = wanted.range ?? everything;
  // The first key without a grant is either the start of the target or the first key after some grant.
  const candidates = ranges.map(({ end, key }) => (end === null ? `${textOf(key)}\0` : textOf(end)));
  return [textOf(target.key), ...candidates].every(
    (key) => !contains(target, key) || ranges.some((range) => contains(range, key)),
  );
}

function contains({ end, key: start }: KeyRange, key: string): boolean {
  if (end === null) return key === textOf(start);
  return key >= textOf(start) && (end.length === 0 || key < textOf(end));
}

export function toRead(range: KeyRange): Need {
  if (range.key[0] !== 0) return { permission: 'keys read', range };
  const isElection = range.end === null && textOf(range.key).startsWith('\0e');
  return isElection ? { permission: 'elections read', range: only(range.key.subarray(2)) } : unscoped('admin');
}

export function toUseLease(action: 'read' | 'revoke', lease: number): Need {
  return { ...unscoped(`sessions ${action}`), unlessOwns: lease };
}

export function toUseLock(action: 'read' | 'hold' | 'revoke', { kind, name }: LockName): Need {
  return { permission: `${kind}s ${action}`, range: only(name) };
}

function toWrite(range: KeyRange, returnPrevious: boolean): Need[] {
  return [{ permission: 'keys write', range }, ...(returnPrevious ? [toRead(range)] : [])];
}

function unscoped(permission: Permission): Need {
  return { permission, range: null };
}

function only(key: Uint8Array): KeyRange {
  return { key, end: null };
}

const needs: { readonly [Type in Operation['type']]?: (operation: Extract<Operation, { type: Type }>) => Need[] } = {
  range: ({ range }) => [toRead(range)],
  put: ({ key, lease, returnPrevious }) => [
    ...toWrite(only(key), returnPrevious),
    ...(lease === null ? [] : [toUseLease('revoke', lease)]),
  ],
  delete: ({ range, returnPrevious }) => toWrite(range, returnPrevious),
  txn: (txn) => [
    ...txn.compares.map((compare) =>
      compare.target === 'lock'
        ? toUseLock('read', compare.name)
        : toRead('key' in compare ? only(compare.key) : compare.range),
    ),
    ...[...txn.then, ...txn.else].flatMap(needsOf),
  ],
  compact: () => [unscoped('cluster operate')],
  leaseGrant: () => [],
  sessionOpen: () => [],
  sessionAttach: () => [],
  sessionExtend: () => [],
  leaseRevoke: ({ lease }) => [toUseLease('revoke', lease)],
  sessionClose: ({ session }) => [toUseLease('revoke', session)],
  lease: ({ lease }) => [toUseLease('read', lease)],
  leaseKeys: ({ lease }) => [toUseLease('read', lease)],
  lockRequest: ({ session }) => [toUseLease('read', session)],
  lock: ({ name }) => [toUseLock('read', name)],
  lockAcquire: ({ claims }) => claims.map(({ name }) => toUseLock('hold', name)),
  proclaim: ({ name }) => [toUseLock('hold', name)],
  lockRevoke: ({ name }) => [toUseLock('revoke', name)],
  lockRelease: () => [],
  lockCancel: () => [],
  lossExplain: () => [],
  // An upgrade does not name its lock. `AuthorizedWrites` looks it up.
  lockConvert: () => [],
};

/** An operation without a row counts as requiring `admin`, so a missing row makes the check stricter. */
export function needsOf(operation: Operation): Need[] {
  return needs[operation.type]?.(operation as never) ?? [unscoped('admin')];
}
