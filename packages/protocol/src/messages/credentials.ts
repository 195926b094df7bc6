// The credentials of a connection, and what they allow.

import { author, requestId, shortString, wallTimeMs } from '../fields.ts';
import { limits, wireLimits } from '../limits.ts';
import { AccessMode, Grant, Issuer } from '../operations/rules.ts';
import { list, nullable, struct, variant } from '../schema/composites.ts';
import { integer, string } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';

/** A JWT if it contains a dot, otherwise an access token. */
export type Credentials = Infer<typeof Credentials>;
export const Credentials = string(wireLimits.maxCredentialsBytes);

/** The identity and the permissions of a connection. */
export interface Access extends Infer<typeof Access> {}
export const Access = struct({
  /** `null` without credentials. */
  principal: author,
  /** `null` unless the credentials are an access token. */
  tokenId: nullable(shortString),
  /** The `sub` claim of a JWT, or `null`. It stays the same when a person gets another name. */
  sub: author,
  /** Unix time in milliseconds at which the member closes the connection, or `null` for never. */
  expiresAtMs: nullable(wallTimeMs),
  roles: list(shortString, 2 * limits.maxRoles + 5 * limits.maxNamespaces),
  /** The effective grants. Unless the mode is `enforce`, they allow more than the roles grant. */
  grants: list<Grant>(Grant, 2 * limits.maxRoles * limits.maxGrantsPerRole),
  mode: AccessMode,
  /** The log index of the latest change to the access rules. */
  rulesIndex: integer(0),
});

/**
 * Replaces the connection's credentials with new ones for the same principal. The response is `access`. After an
 * error, the old credentials stay in effect. Send one at a time.
 */
export interface Authenticate extends Infer<typeof Authenticate> {}
export const Authenticate = variant('authenticate', 23, { id: requestId, credentials: Credentials });

/** Requests the connection's identity and permissions. It needs neither a permission nor a quorum. */
export interface AccessRequest extends Infer<typeof AccessRequest> {}
export const AccessRequest = variant('accessRequest', 24, { id: requestId });

export interface AccessMessage extends Infer<typeof AccessMessage> {}
export const AccessMessage = variant('access', 93, { id: requestId, access: Access });

/**
 * Asks the member to load an issuer's keys, without storing the issuer. Fails with `INVALID_ARGUMENT` and the reason if
 * it gets no usable key. The member skips this if a stored issuer of that name gets its keys in the same way.
 */
export interface IssuerCheck extends Infer<typeof IssuerCheck> {}
export const IssuerCheck = variant('issuerCheck', 31, { id: requestId, issuer: Issuer });

/** The response to `issuerCheck`. */
export interface IssuerChecked extends Infer<typeof IssuerChecked> {}
export const IssuerChecked = variant('issuerChecked', 101, { id: requestId });
