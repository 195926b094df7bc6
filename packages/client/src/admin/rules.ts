// Administration of the access rules. Every function requires `admin`.

import {
  array,
  ConclaveError,
  check,
  checkArgumentCount,
  checkedLater,
  checkOptions,
  checkPart,
  configKeys,
  dayMs,
  integer,
  invalidArgument,
  mapList,
  oneOf,
  orNull,
  type Rules,
  shortText,
  textRecord,
  toBytes,
} from '@conclave/formats';
import {
  type AccessMode,
  builtInRoles,
  deriveRoleNames,
  deriveRoles,
  type Issuer,
  limits,
  type NamespaceRecord,
  type Principal,
  type Role,
  type RuleChange,
} from '@conclave/protocol';
import { sha256 } from '@noble/hashes/sha2.js';
import { type CallOptions, callRules, pickCallOptions, type WriteOptions, writeRules } from '../call/call.ts';
import type { Client } from '../client.ts';
import { beginCall, getCore, getInternals, unwrap } from '../client-handle.ts';
import { formatGrants, parseGrant } from './grants.ts';
import { toExpiry } from './whoami.ts';

/** A named list of grants. */
export interface RoleInfo {
  readonly name: string;
  /** In the form that `setRole` accepts. */
  readonly grants: readonly string[];
  /** `true` for `admin`, `operator`, `viewer` and the roles of namespaces, which cannot be changed. */
  readonly builtIn: boolean;
}

/** A person, a service or a blocked workload. */
export interface PrincipalInfo {
  readonly name: string;
  readonly roles: readonly string[];
  readonly blocked: boolean;
}

/** An access token, without its secret. */
export interface TokenInfo {
  readonly id: string;
  readonly principal: string;
  readonly note: string;
  readonly createdAt: Date;
  /** `null` if the token never expires. */
  readonly expiresAt: Date | null;
}

/** The result of `getAccessRules`. */
export interface AccessRules {
  /** The log index of the latest change, or 0. */
  readonly index: number;
  readonly mode: AccessMode;
  readonly roles: readonly RoleInfo[];
  readonly principals: readonly Principal[];
  /** The names of blocked principals. */
  readonly blocked: readonly string[];
  /** May include expired tokens. */
  readonly tokens: readonly TokenInfo[];
  readonly issuers: readonly Issuer[];
}

/** Options for `createToken`. */
export interface CreateTokenOptions extends WriteOptions {
  /** Creates the principal, or replaces its roles for all of its tokens. Default: the principal must exist. */
  readonly roles?: readonly string[];
  /** Lifetime in milliseconds, from one second to ten years, or `null` for no expiry. Default: 90 days. */
  readonly ttlMs?: number | null;
  /** A description for other admins, such as where the token is deployed. Default: none. */
  readonly note?: string;
}

/** The result of `createToken`. */
export interface CreatedToken {
  /** The public name of the token, for `revokeToken` and in audit logs. */
  readonly id: string;
  /** The secret to pass as `credentials`. It cannot be retrieved later. */
  readonly token: string;
  readonly expiresAt: Date | null;
}

/** Gives roles to the JWTs that match all of `claims`. See docs/operations/security.md. */
export interface ClaimRule {
  readonly claims: Readonly<Record<string, string>>;
  readonly roles: readonly string[];
}

/** An identity provider, for `setIssuer`. Members get its keys from `keys` or from `keysUrl`. */
export interface IssuerDefinition {
  /** The issuer's JWTs authenticate the principal `NAME/SUBJECT`. */
  readonly name: string;
  /** The expected `iss` claim. */
  readonly issuer: string;
  /** The expected `aud` claim. Use a value that no other service accepts. */
  readonly audience: string;
  /** The public keys, as the text of a JSON Web Key Set. */
  readonly keys?: string | null;
  /**
   * The `https://` URL of the key set or of a discovery document. Default without `keys`: `issuer`, followed by
   * `/.well-known/openid-configuration`.
   */
  readonly keysUrl?: string | null;
  /** PEM certificates to trust for `keysUrl`. Default: those of Node.js. */
  readonly ca?: string | null;
  /** The path, on each member, of a file with a JWT to present to `keysUrl`. */
  readonly bearerFile?: string | null;
  /** The claim that is the `SUBJECT` of a principal, such as `email`. Users must not control it. Default: `sub`. */
  readonly subjectClaim?: string | null;
  /**
   * Lets people sign in with OpenID Connect, on the dashboard and with `conclave login`. They request these scopes,
   * such as `openid email groups`, for the public client whose ID is `audience`. Default: no sign-in.
   */
  readonly signInScope?: string | null;
  /** A JWT gets the roles of every rule that it matches. It is refused if it matches none. */
  readonly rules: readonly ClaimRule[];
}

/** Every function that changes a role, a principal or a token accepts these. Not public API. */
export interface RuleChangeOptions extends WriteOptions {
  /** Changes nothing and throws unless this is still the `index` of `getAccessRules`. */
  readonly ifIndex?: number;
}

const maxNamedPolicies = 10;
const tokenIdBytes = 6;
const tokenSecretBytes = 32;

const nameRule = shortText(limits.maxAuthorBytes, 1);
const principalRule = shortText(limits.maxPrincipalBytes, 1);
const textRule = shortText(limits.maxRuleTextBytes);
const changeRules: Rules<RuleChangeOptions> = { ...writeRules, ifIndex: { ...integer(0), isHidden: true } };
const tokenRules: Rules<CreateTokenOptions> = {
  ...changeRules,
  roles: array,
  ttlMs: orNull(integer(1_000, 3_650 * dayMs)),
  note: textRule,
};
const issuerRules: Rules<IssuerDefinition> = {
  name: nameRule,
  issuer: textRule,
  audience: textRule,
  keys: checkedLater,
  keysUrl: orNull(textRule),
  ca: orNull(shortText(limits.maxIssuerDocumentBytes)),
  bearerFile: orNull(textRule),
  subjectClaim: orNull(textRule),
  signInScope: orNull(textRule),
  rules: array,
};

/** Returns all roles, principals, tokens and issuers from one read. */
export async function getAccessRules(client: Client, options: CallOptions = {}): Promise<AccessRules> {
  checkOptions(options, callRules);
  const { result } = await getCore(client).query('getAccessRules', { type: 'rules' }, options);
  const { blocked, index, issuers, mode, principals } = result;
  // The level decides which roles a namespace has.
  const level = result.namespaces.length === 0 ? 1 : (await client.status(options)).level;
  let roles: readonly RoleInfo[] | undefined;
  const tokens = result.tokens.map(({ createdAtMs, expiresAtMs, ...token }) => ({
    ...token,
    createdAt: new Date(createdAtMs),
    expiresAt: toExpiry(expiresAtMs),
  }));
  return {
    index,
    mode,
    principals,
    blocked,
    tokens,
    issuers,
    // A thousand namespaces have tens of thousands of grants, which most callers do not need.
    get roles() {
      return (roles ??= describeRoles(result.roles, result.namespaces, level));
    },
  };
}

/** Returns the names of the roles that a namespace has. Unlike `listRoles`, it derives those of no other namespace. */
export async function listNamespaceRoles(client: Client, rolePrefix: string, options: CallOptions): Promise<string[]> {
  const { result } = await getCore(client).query('listNamespaceRoles', { type: 'rules' }, options);
  const { level } = await client.status(options);
  const namespace = result.namespaces.find((each) => each.rolePrefix === rolePrefix);
  const names = namespace === undefined ? [] : deriveRoleNames(namespace, level);
  return names.filter((name) => !result.roles.some((role) => role.name === name));
}

/** A stored role hides a derived one with its name. */
function describeRoles(own: readonly Role[], namespaces: readonly NamespaceRecord[], level: number): RoleInfo[] {
  const [stored, taken] = [new Set(own), new Set(own.map(({ name }) => name))];
  const derived = namespaces.flatMap((each) => deriveRoles(each, level)).filter(({ name }) => !taken.has(name));
  return [...builtInRoles, ...stored, ...derived].map((role) => ({
    name: role.name,
    grants: formatGrants(role.grants),
    builtIn: !stored.has(role),
  }));
}

/** Returns all roles, including the built-in ones and those of namespaces. */
export async function listRoles(client: Client, options: CallOptions = {}): Promise<readonly RoleInfo[]> {
  checkArgumentCount('listRoles', arguments, 2);
  return (await getAccessRules(client, options)).roles;
}

/** Returns all people and services, and the blocked workloads of issuers, which have no roles of their own. */
export async function listPrincipals(client: Client, options: CallOptions = {}): Promise<readonly PrincipalInfo[]> {
  checkArgumentCount('listPrincipals', arguments, 2);
  const rules = await getAccessRules(client, options);
  const roles = new Map(rules.principals.map((principal) => [principal.name, principal.roles]));
  const blocked = new Set(rules.blocked);
  const names = new Set([...roles.keys(), ...blocked]);
  return Array.from(names, (name) => ({ name, roles: roles.get(name) ?? [], blocked: blocked.has(name) }));
}

/** Returns all access tokens, without their secrets. Some may have expired. */
export async function listTokens(client: Client, options: CallOptions = {}): Promise<readonly TokenInfo[]> {
  checkArgumentCount('listTokens', arguments, 2);
  return (await getAccessRules(client, options)).tokens;
}

/** Returns all issuers of JWTs. */
export async function listIssuers(client: Client, options: CallOptions = {}): Promise<readonly IssuerDefinition[]> {
  checkArgumentCount('listIssuers', arguments, 2);
  return (await getAccessRules(client, options)).issuers;
}

/** Sets how the rules apply, which `whoami` reports. `enforce` disconnects every client that has no credentials. */
export async function setAccessMode(client: Client, mode: AccessMode, options: WriteOptions = {}): Promise<void> {
  checkArgumentCount('setAccessMode', arguments, 3);
  check('mode', mode, oneOf('off', 'observe', 'enforce'));
  await change(client, 'setAccessMode', [{ type: 'modeSet', mode }], options);
}

/**
 * Creates or replaces a role. A grant is an area, actions and a scope, such as `keys read,write payments/`. A scope
 * that ends with `/` or `*` is a prefix. See docs/operations/security.md.
 */
export async function setRole(
  client: Client,
  name: string,
  grants: readonly string[],
  options: WriteOptions = {},
): Promise<void> {
  checkArgumentCount('setRole', arguments, 4);
  check('name', name, nameRule);
  const parsed = mapList('grants', grants, limits.maxGrantsPerRole, parseGrant).flat();
  if (parsed.length > limits.maxGrantsPerRole)
    throw invalidArgument('the number of actions in grants', `at most ${limits.maxGrantsPerRole}`, parsed.length);
  getInternals(client).space.checkIsRoot('setRole()');
  await change(client, 'setRole', [{ type: 'roleSet', role: { name, grants: parsed } }], options);
}

/**
 * Deletes a role that no principal, issuer or policy uses.
 * @throws `NOT_FOUND` if the role does not exist.
 */
export async function deleteRole(client: Client, name: string, options: WriteOptions = {}): Promise<void> {
  checkArgumentCount('deleteRole', arguments, 3);
  check('name', name, nameRule);
  const call = beginCall(client, options, changeRules);
  // The state machine checks principals and issuers, but does not parse policies.
  const documents: string[] = [];
  for await (const policy of unwrap(client).root.list(configKeys.policy, pickCallOptions(call))) {
    if ((policy.json() as { readonly approval?: string }).approval === name)
      documents.push(policy.key.slice(configKeys.policy.length));
  }
  if (documents.length > 0) {
    const named = documents.slice(0, maxNamedPolicies).join(', ');
    const more = documents.length > maxNamedPolicies ? ` and ${documents.length - maxNamedPolicies} more` : '';
    throw new ConclaveError('INVALID_ARGUMENT', `role ${name} is still in use by the policy of ${named}${more}`);
  }
  await change(client, 'deleteRole', [{ type: 'roleDelete', name }], call);
}

/**
 * Creates a person or service, or replaces its roles. The change also applies to open connections.
 * @throws `NOT_FOUND` if a role does not exist.
 */
export async function setPrincipal(
  client: Client,
  name: string,
  roles: readonly string[],
  options: WriteOptions = {},
): Promise<void> {
  checkArgumentCount('setPrincipal', arguments, 4);
  check('name', name, nameRule);
  checkRoles('roles', roles);
  await change(client, 'setPrincipal', [{ type: 'principalSet', principal: { name, roles } }], options);
}

/**
 * Deletes a person or service and revokes its tokens.
 * @throws `NOT_FOUND` if the principal does not exist.
 */
export async function deletePrincipal(client: Client, name: string, options: WriteOptions = {}): Promise<void> {
  checkArgumentCount('deletePrincipal', arguments, 3);
  check('name', name, nameRule);
  await change(client, 'deletePrincipal', [{ type: 'principalDelete', name }], options);
}

/** Disconnects a principal, which may be `ISSUER/SUBJECT`, and refuses its credentials until `unblockPrincipal`. */
export async function blockPrincipal(client: Client, name: string, options: WriteOptions = {}): Promise<void> {
  checkArgumentCount('blockPrincipal', arguments, 3);
  check('name', name, principalRule);
  await change(client, 'blockPrincipal', [{ type: 'blockSet', principal: name, blocked: true }], options);
}

/** Accepts the credentials of a blocked principal again. */
export async function unblockPrincipal(client: Client, name: string, options: WriteOptions = {}): Promise<void> {
  checkArgumentCount('unblockPrincipal', arguments, 3);
  check('name', name, principalRule);
  await change(client, 'unblockPrincipal', [{ type: 'blockSet', principal: name, blocked: false }], options);
}

/**
 * Generates an access token for a principal. The cluster stores only its hash.
 * @throws `NOT_FOUND` if a role does not exist, or if the principal does not and `roles` is not set.
 */
export async function createToken(
  client: Client,
  principal: string,
  options: CreateTokenOptions = {},
): Promise<CreatedToken> {
  checkArgumentCount('createToken', arguments, 3);
  const { clock, random } = getCore(client).environment;
  check('principal', principal, nameRule);
  checkOptions(options, tokenRules);
  const { note = '', roles, ttlMs = 90 * dayMs, ...write } = options;
  if (roles !== undefined) checkRoles('roles', roles);
  const id = random.bytes(tokenIdBytes).toHex();
  // Secret scanners can match the prefix, and the ID shows which token to revoke after a leak.
  const token = `conclave_${id}_${random.bytes(tokenSecretBytes).toHex()}`;
  const expiresAtMs = ttlMs === null ? null : Math.floor(clock.wallMs()) + ttlMs;
  const changes: RuleChange[] =
    roles === undefined ? [] : [{ type: 'principalSet', principal: { name: principal, roles } }];
  changes.push({ type: 'tokenAdd', id, principal, hash: sha256(toBytes(token, 'token')), note, expiresAtMs });
  await change(client, 'createToken', changes, write);
  return { id, token, expiresAt: toExpiry(expiresAtMs) };
}

/**
 * Revokes a token and closes its connections. Their locks are released after their TTL.
 * @throws `NOT_FOUND` if no token has this ID.
 */
export async function revokeToken(client: Client, id: string, options: WriteOptions = {}): Promise<void> {
  checkArgumentCount('revokeToken', arguments, 3);
  // The request is stored in the Raft log even if it fails.
  if (/conclave_\w{64}/.test(id)) {
    throw new ConclaveError('INVALID_ARGUMENT', 'id must be the ID between the underscores, got the whole token');
  }
  check('id', id, nameRule);
  await change(client, 'revokeToken', [{ type: 'tokenRevoke', id }], options);
}

/**
 * Creates or replaces an issuer of JWTs. If the source of its keys is new, the connected member tries it first.
 * @throws `INVALID_ARGUMENT` if that member gets no usable key.
 * @throws `NOT_FOUND` if a rule names a role that does not exist.
 */
export async function setIssuer(client: Client, issuer: IssuerDefinition, options: WriteOptions = {}): Promise<void> {
  checkArgumentCount('setIssuer', arguments, 3);
  checkPart('issuer', issuer, issuerRules);
  for (const name of ['name', 'issuer', 'audience'] as const) check(`issuer.${name}`, issuer[name], issuerRules[name]);
  mapList('issuer.rules', issuer.rules, limits.maxClaimRules, checkClaimRule);
  const call = beginCall(client, options, writeRules);
  const { bearerFile = null, ca = null, keys = null, signInScope = null, subjectClaim = null } = issuer;
  const discoveryUrl = `${issuer.issuer.replace(/\/$/, '')}/.well-known/openid-configuration`;
  const keysUrl = issuer.keysUrl ?? (keys === null ? discoveryUrl : null);
  if (keysUrl?.startsWith('https://') === false) throw invalidArgument('issuer.keysUrl', 'an https:// URL', keysUrl);
  if (typeof keys === 'string') toBytes(keys, 'issuer.keys', 0, limits.maxIssuerDocumentBytes);
  if (keys !== null && !isPublicKeySet(keys)) {
    throw new ConclaveError(
      'INVALID_ARGUMENT',
      'issuer.keys must be JSON text like {"keys":[…]} with only public keys',
    );
  }
  if (ca?.includes('PRIVATE KEY') === true)
    throw new ConclaveError('INVALID_ARGUMENT', 'issuer.ca must not contain a private key');
  const record = { ...issuer, bearerFile, ca, keys, keysUrl, signInScope, subjectClaim };
  await getCore(client).control('setIssuer', 'issuerCheck', { issuer: record }, call);
  await change(client, 'setIssuer', [{ type: 'issuerSet', issuer: record }], call);
}

/**
 * Deletes an issuer and disconnects the clients that use its JWTs.
 * @throws `NOT_FOUND` if the issuer does not exist.
 */
export async function deleteIssuer(client: Client, name: string, options: WriteOptions = {}): Promise<void> {
  checkArgumentCount('deleteIssuer', arguments, 3);
  check('name', name, nameRule);
  await change(client, 'deleteIssuer', [{ type: 'issuerDelete', name }], options);
}

function checkRoles(name: string, roles: readonly string[]): void {
  mapList(name, roles, limits.maxRolesPerPrincipal, (role, path) => check(path, role, nameRule));
}

function checkClaimRule(rule: ClaimRule, path: string): void {
  checkPart(path, rule, { claims: checkedLater, roles: checkedLater });
  check(`${path}.claims`, rule.claims, textRecord(limits.maxRuleTextBytes));
  checkRoles(`${path}.roles`, rule.roles);
}

function isPublicKeySet(text: string): boolean {
  try {
    const { keys } = JSON.parse(text) as { readonly keys: readonly Readonly<Record<string, unknown>>[] };
    return keys.length > 0 && keys.every(({ d, k, kty }) => kty !== undefined && (d ?? k ?? null) === null);
  } catch {
    return false;
  }
}

async function change(
  client: Client,
  label: string,
  changes: readonly RuleChange[],
  options: RuleChangeOptions,
): Promise<void> {
  checkOptions(options, changeRules);
  const { ifIndex = null } = options;
  const { succeeded } = await getCore(client).mutate(label, { type: 'rulesSet', changes, ifIndex }, options);
  if (!succeeded) throw new ConclaveError('INVALID_ARGUMENT', 'the access rules have just changed. Try again');
}
