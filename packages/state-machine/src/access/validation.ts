// Validates a rule change on its own, without looking at the existing rules.
import {
  builtInRoles,
  compareBytes,
  describeGrant,
  type Grant,
  type Issuer,
  isReservedKey,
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
  else if (change.type === 'tokenAdd') checkName('a token ID', change.id);
  else if (change.type === 'issuerSet') checkIssuer(change.issuer);
}

export function invalid(message: string): ProtocolError {
  return new ProtocolError('INVALID_ARGUMENT', message);
}

function checkName(label: string, name: string): void {
  if (namePattern.test(name)) return;
  throw invalid(`${label} must consist of ASCII letters, digits and _.@:+-, got ${JSON.stringify(name)}`);
}

function checkRoleName(name: string): void {
  checkName('a role name', name);
  if (builtInRoles.some((role) => role.name === name)) throw invalid(`role ${name} is built in and cannot be changed`);
}

function checkGrant(grant: Grant): void {
  const { permission, range } = grant;
  if (range === null) return;
  const reject = (problem: string): ProtocolError => invalid(`cannot grant ${describeGrant(grant)}: ${problem}`);
  if (/^(?:admin|cluster|sessions)/.test(permission)) throw reject('this permission takes no key or name');
  if (permission.startsWith('keys') && isReservedKey(range.key)) throw reject('keys that begin with 0x00 are reserved');
  const { end, key } = range;
  if (end !== null && end.length > 0 && compareBytes(key, end) >= 0) throw reject('the range is empty');
}

function checkIssuer({ audience, issuer, name, rules }: Issuer): void {
  checkName('an issuer name', name);
  if (name === 'host') throw invalid('the issuer name host is reserved for host administrators');
  if (issuer === '' || audience === '') throw invalid(`issuer ${name} needs the expected iss and aud claims`);
  // Any user of a public provider such as GitHub can get a JWT for any audience.
  if (rules.some(({ claims }) => Object.keys(claims).every((claim) => /^\/?(?:iss|aud)$/.test(claim)))) {
    throw invalid(`each rule of issuer ${name} must name a claim besides iss and aud`);
  }
}
