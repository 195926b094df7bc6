import type { Issuer } from '@conclave/protocol';
import type { VerifiedJwt } from '../environment.ts';

type Claims = VerifiedJwt['claims'];

/** Returns the roles of all rules that the claims match, or `null` if they match none. */
export function rolesForClaims({ rules }: Pick<Issuer, 'rules'>, claims: Claims): string[] | null {
  const matching = rules.filter((rule) =>
    Object.entries(rule.claims).every(([name, expected]) =>
      [readClaim(claims, name)].flat().some((value) => matches(value, expected)),
    ),
  );
  return matching.length === 0 ? null : [...new Set(matching.flatMap(({ roles }) => roles))];
}

/** A name that starts with a slash is a JSON Pointer (RFC 6901). */
function readClaim(claims: Claims, name: string): unknown {
  const path = name.startsWith('/') ? name.slice(1).split('/').map(unescapeSegment) : [name];
  let value: unknown = claims;
  for (const segment of path) {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, segment)) return undefined;
    value = (value as Claims)[segment];
  }
  return value;
}

function unescapeSegment(segment: string): string {
  return segment.replaceAll('~1', '/').replaceAll('~0', '~');
}

function matches(value: unknown, expected: string): boolean {
  if (typeof value !== 'string' && typeof value !== 'number' && typeof value !== 'boolean') return false;
  // JSON.parse rounds a 64-bit ID, which could then equal the ID of another account.
  if (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER) return false;
  return expected.endsWith('*') ? String(value).startsWith(expected.slice(0, -1)) : String(value) === expected;
}
