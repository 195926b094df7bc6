// Ends the waits for locks that a change to the access rules has forbidden, in the same entry. Otherwise the next
// release would grant the lock to a principal that may no longer hold it.
//
// The state has no session's token or claims, so this ends every wait that *may* have lost its permission. The client
// then asks again, and its member decides. docs/decisions/access-control.md explains the exception.
import { lockPermissions, Permissions, type RuleChange } from '@conclave/protocol';
import type { ApplyContext } from '../apply-context.ts';
import { cancelWaiting, grantWaiting, locksOf, sessionOf, stopUpgrading } from '../locks/grant.ts';
import type { Lock, LockRequest } from '../locks/lock.ts';
import { replaceResponse } from '../sessions/deduplication.ts';
import type { State } from '../state.ts';
import { isHostAdmin } from './host-admin.ts';
import type { AccessRules } from './rules.ts';

/** The permissions that a principal may have. For a JWT, each rule of its issuer is an entry, keyed by its claims. */
type Sources = ReadonlyMap<string, Permissions>;

export function endForbiddenWaits(
  state: State,
  context: ApplyContext,
  before: AccessRules,
  changes: readonly RuleChange[],
): void {
  const after = state.rules.current;
  if (state.level.current < 3 || after.revokedAt === before.revokedAt) return;
  const startsEnforcement = after.mode === 'enforce' && before.mode !== 'enforce';
  const [sourcesBefore, sourcesAfter] = [findSources(before), findSources(after)];
  const withRevokedToken = new Set<string | null>(
    changes.flatMap(
      (change) => (change.type === 'tokenRevoke' && before.lists.tokens.items.get(change.id)?.principal) || [],
    ),
  );
  const isForbidden = (owner: string | null, { name: { kind, name } }: Lock): boolean => {
    if (withRevokedToken.has(owner)) return true;
    const allows = (permissions?: Permissions): boolean =>
      permissions?.covers(lockPermissions[kind].hold, name, null) === true;
    const now = sourcesAfter(owner);
    if (startsEnforcement && (now.size === 0 || !now.values().every(allows))) return true;
    return sourcesBefore(owner)
      .entries()
      .some(([source, permissions]) => allows(permissions) && !allows(now.get(source)));
  };
  const forbidden = [...state.waiters].filter((request) => {
    const { owner } = sessionOf(request);
    return !isHostAdmin(owner) && locksOf(request).some((lock) => isForbidden(owner, lock));
  });
  // The order of the set differs after a restart.
  forbidden.sort((a, b) => a.order - b.order || a.owner - b.owner || a.sequence - b.sequence);
  for (const request of forbidden) endWait(state, context, request);
  grantWaiting(state, context, forbidden.flatMap(locksOf));
}

/** A hold that waits for an upgrade stays shared. */
function endWait(state: State, context: ApplyContext, request: LockRequest): void {
  context.notify({ type: 'forbidden', session: request.owner, sequence: request.sequence });
  if (request.isUpgrading) return stopUpgrading(state, request);
  context.report(request, 'gave-up');
  cancelWaiting(state, request);
  replaceResponse(state, request, { form: 'cancelled' });
}

/** Returns a lookup that compiles each set of roles once, and the rules of each issuer once. */
function findSources(rules: AccessRules): (owner: string | null) => Sources {
  const compiled = new Map<string, Permissions>();
  const compile = (roles: readonly string[]): Permissions =>
    compiled.getOrInsertComputed(
      roles.join(' '),
      () => new Permissions(roles.flatMap((role) => rules.findRole(role)?.grants ?? [])),
    );
  const byIssuer = new Map<string, Sources>();
  const ofIssuer = (name: string): Sources => {
    const claimRules = rules.issuers.get(name)?.rules ?? [];
    const byClaims = Map.groupBy(claimRules, ({ claims }) => JSON.stringify(claims, Object.keys(claims).toSorted()));
    return new Map(byClaims.entries().map(([claims, same]) => [claims, compile(same.flatMap(({ roles }) => roles))]));
  };
  return (owner) => {
    if (owner === null || rules.isBlocked(owner)) return new Map();
    const roles = rules.principals.get(owner)?.roles;
    if (roles !== undefined) return new Map([['', compile(roles)]]);
    return owner.includes('/') ? byIssuer.getOrInsertComputed(owner.slice(0, owner.indexOf('/')), ofIssuer) : new Map();
  };
}
