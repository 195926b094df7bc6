import { utf8Length } from '@conclave/formats';
import { type Access, type Issuer, limits, ProtocolError } from '@conclave/protocol';
import type { AccessRules } from '@conclave/state-machine';
import type { VerifiedJwt } from '../environment.ts';
import { type Claims, describeMismatches, readClaim, rolesForClaims } from './claims.ts';
import { CredentialsError, quote } from './credentials-error.ts';

/** A TLS client certificate that a trusted CA has signed. */
export interface ClientCertificate {
  readonly commonName: string;
  readonly expiresAtMs: number;
}

/** A verified credential. It holds no secret, and is evaluated again whenever the access rules change. */
export type Credential =
  | { readonly kind: 'none' }
  | { readonly kind: 'host'; readonly member: number }
  | { readonly kind: 'token'; readonly hash: Uint8Array }
  | ({ readonly kind: 'certificate' } & ClientCertificate)
  /** `issuer` is the record that the JWT was verified against. */
  | { readonly kind: 'jwt'; readonly issuer: Issuer; readonly payload: VerifiedJwt['payload'] };

/** The holder of a credential. */
export type Subject = Pick<Access, 'expiresAtMs' | 'principal' | 'roles' | 'sub' | 'tokenId'>;

export const anonymous: Subject = { principal: null, tokenId: null, sub: null, expiresAtMs: null, roles: [] };

export function unauthenticated(message: string): ProtocolError {
  return new ProtocolError('UNAUTHENTICATED', message);
}

/** Returns the credential's holder, or an error if the rules do not recognize it. Ignores expiry and blocking. */
export function identify(credential: Credential, rules: AccessRules): Subject | ProtocolError {
  switch (credential.kind) {
    case 'none':
      return anonymous;
    case 'host':
      return { ...anonymous, principal: `host/${credential.member}`, roles: ['admin'] };
    case 'token': {
      const token = rules.findToken(credential.hash);
      if (token === undefined) return unauthenticated('the access token is unknown or has been revoked');
      const { expiresAtMs, id, principal } = token;
      return { principal, tokenId: id, sub: null, expiresAtMs, roles: rules.principals.get(principal)?.roles ?? [] };
    }
    case 'certificate': {
      // The prefix keeps a CA from impersonating other principals.
      const principal = `cert:${credential.commonName}`;
      const roles = rules.principals.get(principal)?.roles;
      if (roles === undefined)
        return unauthenticated(`the certificate names the unknown principal ${quote(principal)}`);
      return { ...anonymous, principal, expiresAtMs: credential.expiresAtMs, roles };
    }
    case 'jwt':
      return identifyWorkload(credential.issuer, readClaims(credential.payload), rules);
  }
}

const issuerTexts = new WeakMap<Issuer, string>();

/**
 * Returns a JWT's current issuer as text, or `null` if there is none. While that text stays the same, so does the
 * result of `identify`, which is too slow to repeat for every connection whenever the rules change.
 */
export function describeIssuer(credential: Credential, rules: AccessRules): string | null {
  const issuer = credential.kind === 'jwt' ? rules.issuers.get(credential.issuer.name) : undefined;
  if (issuer === undefined) return null;
  return issuerTexts.getOrInsertComputed(issuer, () => JSON.stringify(issuer));
}

/** Each flag with the claim that it vouches for. `xms_edov` is the one of Entra ID. */
const verificationFlags = { email_verified: 'email', xms_edov: 'email', phone_number_verified: 'phone_number' };

/** Leaves out an address that the provider has not verified, because anyone can enter another person's. */
function readClaims(payload: string): Claims {
  const claims = JSON.parse(payload) as Record<string, unknown>;
  for (const [flag, claim] of Object.entries(verificationFlags)) {
    // Okta and Entra ID omit the flag. Other providers send it as a string or a number.
    if (flag in claims && !/^"?(?:true|1)"?$/i.test(JSON.stringify(claims[flag]))) delete claims[claim];
  }
  return claims;
}

/** Returns the client that the provider gave the JWT to. With several audiences, the JWT must name it. */
function readClient({ audience }: Issuer, { aud = audience, azp, client_id: clientId }: Claims): unknown {
  return azp ?? clientId ?? [aud].flat().find((other) => other !== audience) ?? audience;
}

const verifiedFields = ['issuer', 'audience', 'keys', 'keysUrl', 'ca', 'subjectClaim'] as const;

function identifyWorkload(verifier: Issuer, claims: Claims, rules: AccessRules): Subject | ProtocolError {
  const issuer = rules.issuers.get(verifier.name);
  if (issuer === undefined) return unauthenticated('the issuer of the JWT has been removed');
  if (verifiedFields.some((field) => issuer[field] !== verifier[field])) {
    // The JWT may still be valid, so this error lets the client reconnect with it.
    return new ProtocolError('UNAVAILABLE', 'the issuer has changed, so the JWT must be verified again');
  }
  const { exp, sub } = claims;
  const client = readClient(issuer, claims);
  // Another client of the provider can name this one as a further audience (OpenID Connect Core §3.1.3.7).
  if (issuer.signInScope !== null && client !== issuer.audience)
    return unauthenticated(`the JWT was issued to the client ${quote(client)}, which is not this cluster's`);
  const expiresAtMs = typeof exp === 'number' ? Math.floor(exp * 1_000) : Number.NaN;
  if (!Number.isSafeInteger(expiresAtMs) || expiresAtMs < 0) return unauthenticated('the JWT has no valid exp claim');
  const subject = readSubject(issuer, claims);
  if (subject instanceof ProtocolError) return subject;
  const principal = `${issuer.name}/${subject}`;
  const bytes = utf8Length(principal);
  if (bytes > limits.maxPrincipalBytes) {
    return unauthenticated(`the principal of the JWT has ${bytes} bytes; the limit is ${limits.maxPrincipalBytes}`);
  }
  const roles = rolesForClaims(issuer, claims);
  if (roles === null) {
    const reason = `issuer ${issuer.name}: ${describeMismatches(issuer, claims)}`;
    return new CredentialsError('UNAUTHENTICATED', `no rule matches the JWT with the subject ${subject}`, reason);
  }
  const hasSub = isName(sub) && utf8Length(sub) <= limits.maxPrincipalBytes;
  return { principal, tokenId: null, sub: hasSub ? sub : null, expiresAtMs, roles };
}

/** Returns the part of a JWT's principal that follows the issuer's name. */
function readSubject({ subjectClaim }: Issuer, claims: Claims): string | ProtocolError {
  // Some providers, such as Duende IdentityServer, give a `sub` only to people. RFC 9068 §2.2 uses the client's ID.
  const { client_id: clientId, sub = clientId } = claims;
  const subject = subjectClaim === null ? sub : readClaim(claims, subjectClaim);
  if (!isName(subject)) {
    const claim = subjectClaim === null ? 'a sub or client_id claim that is' : `the claim ${subjectClaim} as`;
    const note = /^\/?email$/.test(subjectClaim ?? '') ? '. An address that is not verified does not count' : '';
    return unauthenticated(`the JWT needs ${claim} a string without control characters${note}`);
  }
  return subject;
}

function isName(claim: unknown): claim is string {
  return typeof claim === 'string' && /^[^\p{Cc}\p{Cs}]+$/u.test(claim);
}
