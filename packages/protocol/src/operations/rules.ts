// The access rules: roles, principals and credentials.

import { principal, Revision, wallTimeMs } from '../fields.ts';
import { limits } from '../limits.ts';
import { list, nullable, struct, variant } from '../schema/composites.ts';
import { boolean, choice, integer, record, string } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';
import { KeyRange } from './keys.ts';

const name = string(limits.maxAuthorBytes);
const roleNames = list(name, limits.maxRolesPerPrincipal);
const text = string(limits.maxRuleTextBytes);
const document = nullable(string(limits.maxIssuerDocumentBytes));

/**
 * How the access rules are applied. `off` allows every request. `observe` does too, but logs and counts those that
 * `enforce` would refuse. Invalid credentials are refused in every mode.
 */
export type AccessMode = Infer<typeof AccessMode>;
export const AccessMode = choice({ off: 0, observe: 1, enforce: 2 });

/** An area and an action. `hold` includes `read`, and `admin` includes everything. */
export type Permission = Infer<typeof Permission>;
export const Permission = choice({
  admin: 0,
  'keys read': 1,
  'keys write': 2,
  'locks read': 3,
  'locks hold': 4,
  'locks revoke': 5,
  'semaphores read': 6,
  'semaphores hold': 7,
  'semaphores revoke': 8,
  'elections read': 9,
  'elections hold': 10,
  'elections revoke': 11,
  'sessions read': 12,
  'sessions revoke': 13,
  'cluster read': 14,
  'cluster operate': 15,
  'backups read': 16,
});

/** A permission, and the keys or names that it applies to. */
export interface Grant extends Infer<typeof Grant> {}
export const Grant = struct({
  permission: Permission,
  /** `null` for all keys or names. Must be `null` for `sessions`, `cluster`, `backups` and `admin`. */
  range: nullable(KeyRange),
});

/** A named list of grants. */
export interface Role extends Infer<typeof Role> {}
export const Role = struct({ name, grants: list<Grant>(Grant, limits.maxGrantsPerRole) });

/** A namespace, from which its roles are derived. */
export interface NamespaceRecord extends Infer<typeof NamespaceRecord> {}
export const NamespaceRecord = struct({
  prefix: string(limits.maxNamespaceBytes),
  /** The start of the names of its roles. */
  rolePrefix: string(limits.maxRolePrefixBytes),
});

/** A person or service that authenticates with access tokens. */
export interface Principal extends Infer<typeof Principal> {}
export const Principal = struct({ name, roles: roleNames });

/** An access token, without its secret or hash. */
export interface TokenDescription extends Infer<typeof TokenDescription> {}
export const TokenDescription = struct({
  id: name,
  principal: name,
  note: text,
  /** Unix time in milliseconds. */
  createdAtMs: wallTimeMs,
  /** Unix time in milliseconds, or `null` if the token never expires. */
  expiresAtMs: nullable(wallTimeMs),
});

/** Gives roles to the JWTs that match all of `claims`. */
export interface ClaimRule extends Infer<typeof ClaimRule> {}
export const ClaimRule = struct({
  /**
   * Expected values by claim name, at least one besides `iss` and `aud`. A name that starts with `/` is a JSON Pointer.
   * A value that ends with `*` is a prefix. A claim that is an array matches if one element does. `scope` and `scp` are
   * lists separated by spaces, and match if they contain all expected scopes.
   */
  claims: record(limits.maxRuleTextBytes),
  roles: roleNames,
});

/** An identity provider. Its JWTs authenticate the principal `NAME/SUBJECT`, if at least one rule matches. */
export interface Issuer extends Infer<typeof Issuer> {}
export const Issuer = struct({
  name,
  /** The expected `iss` claim. */
  issuer: text,
  /** The expected `aud` claim, or the `client_id` of a JWT that has no `aud`. */
  audience: text,
  /** The public keys as a JSON Web Key Set, or `null` to fetch them. */
  keys: document,
  /** The HTTPS URL of the key set, or of a discovery document that names it. */
  keysUrl: nullable(text),
  /** PEM certificates to trust when fetching, or `null` for the default ones. */
  ca: document,
  /** Path, on each member, of a file with a bearer token to send when fetching. */
  bearerFile: nullable(text),
  /** The claim whose value is the `SUBJECT` of a principal, or `null` for `sub`. */
  subjectClaim: nullable(text),
  /** The scopes that people request to sign in, or `null` if they cannot. `audience` is then the client ID. */
  signInScope: nullable(text),
  rules: list<ClaimRule>(ClaimRule, limits.maxClaimRules),
});

export interface RulesSetResult extends Infer<typeof RulesSetResult> {}
export const RulesSetResult = variant('rulesSet', 21, {
  revision: Revision,
  /** False if `ifIndex` did not match. */
  succeeded: boolean,
  /** The rules index afterward. */
  index: integer(0),
});

/** Reads all access rules. */
export interface RulesQuery extends Infer<typeof RulesQuery> {}
export const RulesQuery = variant('rules', 41, {});

/** The lists are in order of creation. */
export interface RulesResult extends Infer<typeof RulesResult> {}
export const RulesResult = variant('rules', 41, {
  /** The rules index: the log index of the latest change, or 0. */
  index: integer(0),
  mode: AccessMode,
  /** Excludes the built-in roles and those of namespaces. */
  roles: list<Role>(Role, limits.maxRoles),
  namespaces: list<NamespaceRecord>(NamespaceRecord, limits.maxNamespaces),
  principals: list<Principal>(Principal, limits.maxPrincipals + limits.reservedRules),
  blocked: list(principal, limits.maxBlockedPrincipals),
  /** Expired tokens stay in the list until their space is needed. */
  tokens: list<TokenDescription>(TokenDescription, limits.maxTokens + limits.reservedRules),
  issuers: list<Issuer>(Issuer, limits.maxIssuers),
});
