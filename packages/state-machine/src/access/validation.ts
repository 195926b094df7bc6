// Validates a rule change on its own, without looking at the existing rules.

import { compareBytes, isReservedKey } from '@conclave/formats';
import {
  builtInRoles,
  type ClaimRule,
  describeGrant,
  type Grant,
  type Issuer,
  limits,
  ProtocolError,
  type RuleChange,
} from '@conclave/protocol';

/** A name has no slash, so it cannot be mistaken for a workload (`ISSUER/SUBJECT`) or a host (`host/ID`). */
const namePattern = /^[\w.@:+-]+$/;

/** Throws INVALID_ARGUMENT. */
export function validateChange(change: RuleChange): void {
  if (change.type === 'roleSet') {
    checkRoleName(change.role.name);
    change.role.grants.forEach(checkGrant);
  } else if (change.type === 'roleDelete') checkRoleName(change.name);
  else if (change.type === 'principalSet') checkName('a principal name', change.principal.name);
  else if (change.type === 'tokenAdd') checkToken(change);
  else if (change.type === 'issuerSet') validateIssuer(change.issuer);
}

export function invalid(message: string): ProtocolError {
  return new ProtocolError('INVALID_ARGUMENT', message);
}

function checkName(label: string, name: string): void {
  if (namePattern.test(name)) return;
  throw invalid(`${label} must consist of ASCII letters, digits and _.@:+-, got ${JSON.stringify(name)}`);
}

/** Rejects a workload that no JWT can authenticate. A command line could not name it to undo the change. */
export function checkSubject(principal: string): void {
  if (!/\p{Cc}/u.test(principal)) return;
  throw invalid(`a principal must not contain control characters, got ${JSON.stringify(principal)}`);
}

function checkToken({ expiresAtMs, id }: Extract<RuleChange, { type: 'tokenAdd' }>): void {
  checkName('a token ID', id);
  if (expiresAtMs === null || expiresAtMs <= limits.maxWallTimeMs) return;
  throw invalid(`expiresAtMs must be at most ${limits.maxWallTimeMs}, got ${expiresAtMs}`);
}

function checkRoleName(name: string): void {
  checkName('a role name', name);
  if (builtInRoles.some((role) => role.name === name)) throw invalid(`role ${name} is built in and cannot be changed`);
}

function checkGrant(grant: Grant): void {
  const { permission, range } = grant;
  if (range === null) return;
  const reject = (problem: string): ProtocolError => invalid(`cannot grant ${describeGrant(grant)}: ${problem}`);
  if (/^(?:admin|backups|cluster|sessions)/.test(permission)) throw reject('this permission takes no key or name');
  if (permission.startsWith('keys') && isReservedKey(range.key)) throw reject('keys that begin with 0x00 are reserved');
  const { end, key } = range;
  if (end !== null && end.length > 0 && compareBytes(key, end) >= 0) throw reject('the range is empty');
}

/** Throws INVALID_ARGUMENT. Whether the keys work depends on the member, so `issuerCheck` tests that beforehand. */
export function validateIssuer(definition: Issuer): void {
  const { audience, bearerFile, ca, issuer, keys, keysUrl, name, rules, subjectClaim } = definition;
  checkName('an issuer name', name);
  if (name === 'host') throw invalid('the issuer name host is reserved for host administrators');
  if (issuer === '' || audience === '') throw invalid(`issuer ${name} needs the expected iss and aud claims`);
  if ((keys === null) === (keysUrl === null)) throw invalid(`issuer ${name} needs exactly one of keys and a key URL`);
  if (keysUrl === null && (ca !== null || bearerFile !== null)) {
    throw invalid(`issuer ${name} has stored keys, so it takes neither a CA nor a bearer file`);
  }
  // The audit trail and the log show the URL, so it must not contain a password.
  if (keysUrl !== null && !/^https:\/\/[^\s/?@]+(?:[/?]\S*)?$/.test(keysUrl)) {
    throw invalid(`the key URL of issuer ${name} must be https://HOST/PATH, without spaces or a password`);
  }
  if (ca?.includes('CERTIFICATE-----') === false) throw invalid(`the CA of issuer ${name} must be PEM certificates`);
  if (subjectClaim === '') throw invalid(`the subject claim of issuer ${name} must not be empty`);
  checkSignIn(definition);
  for (const rule of rules) checkClaimRule(name, rule);
}

function checkSignIn({ issuer, name, signInScope }: Issuer): void {
  if (signInScope === null) return;
  // RFC 6749 §3.3. Without `openid`, the provider returns no ID token.
  const scopes = signInScope.split(' ');
  if (!scopes.includes('openid') || !scopes.every((scope) => /^[!#-[\]-~]+$/.test(scope))) {
    const expected = 'must include openid and be separated by single spaces';
    throw invalid(`the sign-in scopes of issuer ${name} ${expected}, got ${JSON.stringify(signInScope)}`);
  }
  if (!/^https:\/\/[^\s/?#@]+(?:\/[^\s?#]*)?$/.test(issuer)) {
    throw invalid(`to offer sign-in, the iss of issuer ${name} must be an https:// URL, got ${JSON.stringify(issuer)}`);
  }
}

function checkClaimRule(issuer: string, { claims }: ClaimRule): void {
  // Any user of a public provider such as GitHub can get a JWT for any audience.
  if (Object.keys(claims).every((claim) => /^\/?(?:iss|aud)$/.test(claim))) {
    throw invalid(`each rule of issuer ${issuer} must name a claim besides iss and aud`);
  }
  const misplaced = Object.values(claims).find((value) => value.slice(0, -1).includes('*'));
  if (misplaced !== undefined) {
    throw invalid(`a rule of issuer ${issuer} can use * only at the end of a value, got ${JSON.stringify(misplaced)}`);
  }
}
