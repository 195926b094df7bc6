import { checkArgumentCount, checkOptions, limitArguments } from '@conclave/formats';
import { type AccessMode, limits, type Permission, Permissions } from '@conclave/protocol';
import { type CallOptions, callRules } from '../call/call.ts';
import type { Client } from '../client.ts';
import { getInternals } from '../client-handle.ts';
import { KeySpace, type Selector } from '../entries/key-space.ts';
import { formatGrants, parseGrant } from './grants.ts';

interface Range {
  readonly from: Uint8Array;
  readonly to?: Uint8Array;
}

/** The result of `whoami`. It does not follow later changes to the access rules. */
export interface AccessInfo {
  /** `null` if the client has no credentials. */
  readonly principal: string | null;
  /** `null` unless the credentials are an access token. */
  readonly tokenId: string | null;
  /** The `sub` claim if the credentials are a JWT that has one, and otherwise `null`. */
  readonly sub: string | null;
  /** `null` if the credentials never expire. */
  readonly expiresAt: Date | null;
  readonly roles: readonly string[];
  /** The effective grants. Unless `mode` is `enforce`, they exceed what the roles grant. */
  readonly grants: readonly string[];
  readonly mode: AccessMode;
  /** The log index of the latest change to the access rules, or 0. */
  readonly rulesIndex: number;
  /**
   * Returns whether the grants cover all selected keys or names in the client's namespace, as in
   * `allows('keys write', { prefix: 'payments/' })`. Without a selector, they must cover the whole cluster.
   */
  readonly allows: (permission: Permission, selector?: Selector) => boolean;
  /** @hidden Not public API. Returns the sorted, disjoint ranges of a permission, ignoring the namespace. */
  ranges(permission: Permission): Range[];
}

/** Returns the client's principal and permissions, as the connected member sees them. Needs no permission. */
export async function whoami(client: Client, options: CallOptions = {}): Promise<AccessInfo> {
  checkArgumentCount('whoami', arguments, 2);
  const { core, space } = getInternals(client);
  checkOptions(options, callRules);
  const { access } = await core.control('whoami', 'accessRequest', {}, options);
  const { expiresAtMs, grants, mode, principal, roles, rulesIndex, sub, tokenId } = access;
  const permissions = new Permissions(grants);
  return {
    principal,
    tokenId,
    sub,
    expiresAt: toExpiry(expiresAtMs),
    roles,
    grants: formatGrants(grants),
    mode,
    rulesIndex,
    allows: toPredicate(permissions, space),
    ranges: (permission) =>
      permissions
        .intervals(permission)
        .map(({ end, key }) => ({ from: key.slice(), ...(end.length > 0 && { to: end.slice() }) })),
  };
}

/** Returns a function like `AccessInfo.allows` for any grants, such as those of a role. It has no namespace. */
export function compileGrants(grants: readonly string[]): AccessInfo['allows'] {
  return toPredicate(new Permissions(grants.flatMap(parseGrant)), new KeySpace());
}

function toPredicate(permissions: Permissions, space: KeySpace): AccessInfo['allows'] {
  return limitArguments('allows', 2, (permission: Permission, selector?: Selector) =>
    permissions.allows(permission, selector === undefined ? null : space.range(selector)),
  );
}

/** Converts the expiry of a credential. A JWT may expire later than a `Date` can express, so this clamps the time. */
export function toExpiry(expiresAtMs: number | null): Date | null {
  return expiresAtMs === null ? null : new Date(Math.min(expiresAtMs, limits.maxWallTimeMs));
}
