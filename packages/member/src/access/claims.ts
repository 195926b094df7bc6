import type { ClaimRule, Issuer } from '@conclave/protocol';
import { quote } from './credentials-error.ts';

export type Claims = Readonly<Record<string, unknown>>;

/** OAuth 2.0 writes scopes as one string with spaces (RFC 8693 §4.2). Entra ID and Okta call the claim `scp`. */
const scopeClaim = /^\/?(?:scope|scp)$/;
const maxDescribedClaims = 4;

/** Returns the roles of all rules that the claims match, or `null` if they match none. */
export function rolesForClaims({ rules }: Pick<Issuer, 'rules'>, claims: Claims): string[] | null {
  const matching = rules.filter((rule) => findMismatch(rule, claims) === undefined);
  return matching.length === 0 ? null : [...new Set(matching.flatMap(({ roles }) => roles))];
}

/** Lists the claims that keep a JWT from matching the rules, with the values that it has. */
export function describeMismatches({ rules }: Pick<Issuer, 'rules'>, claims: Claims): string {
  const names = [...new Set(rules.flatMap((rule) => findMismatch(rule, claims) ?? []))].slice(0, maxDescribedClaims);
  return names.map((name) => `${name} is ${quote(readClaim(claims, name))}`).join(', ') || 'there are no rules';
}

/** Returns the name of the first claim that does not match. */
function findMismatch(rule: ClaimRule, claims: Claims): string | undefined {
  return Object.entries(rule.claims).find(([name, expected]) => {
    const values = toList(name, readClaim(claims, name));
    const required = scopeClaim.test(name) ? expected.split(' ') : [expected];
    return !required.every((item) => values.some((value) => matches(value, item)));
  })?.[0];
}

function toList(name: string, claim: unknown): readonly unknown[] {
  if (Array.isArray(claim)) return claim;
  return typeof claim === 'string' && scopeClaim.test(name) ? claim.split(' ') : [claim];
}

/** A name that starts with a slash is a JSON Pointer (RFC 6901). */
export function readClaim(claims: Claims, name: string): unknown {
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
