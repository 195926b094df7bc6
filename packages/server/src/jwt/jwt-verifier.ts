import type { VerifiedJwt } from '@conclave/member';
import { type Issuer, ProtocolError } from '@conclave/protocol';
import { type CryptoKey, decodeJwt, decodeProtectedHeader, errors, type JWTPayload, jwtVerify } from 'jose';
import { CheckQueue } from './check-queue.ts';
import { IssuerKeys, type KeysEnvironment } from './issuer-keys.ts';

/** Only asymmetric algorithms, so that a public key can never serve as an HMAC secret (RFC 8725 §2.1). */
const algorithms = ['RS256', 'PS256', 'ES256', 'EdDSA'];
/** JWTs cannot be revoked individually, so they must be short-lived. */
const maxLifetimeSeconds = 86_400;
/** How far the issuer's clock may be ahead. Expiry has no tolerance, because the member disconnects at `exp`. */
const clockToleranceSeconds = 60;

/** One message covers a wrong issuer, audience, key or signature, so that it reveals nothing about the rules. */
const untrusted = 'the JWT was not signed by a trusted issuer for this audience';

/** Verifies JWTs against the issuers in the access rules. The member maps their claims to roles. */
export class JwtVerifier {
  readonly #environment: KeysEnvironment;
  /** By issuer name. */
  readonly #keys = new Map<string, IssuerKeys>();
  readonly #checks = new CheckQueue();

  constructor(environment: KeysEnvironment) {
    this.#environment = environment;
  }

  /** Rejects with UNAUTHENTICATED, or with UNAVAILABLE if the JWT cannot be checked right now. */
  async verify(jwt: string, issuers: readonly Issuer[], client: string): Promise<VerifiedJwt> {
    const { alg, aud, iss, kid } = decodeUnverified(jwt);
    if (!algorithms.includes(alg)) throw refusal(`the JWT's algorithm must be one of ${algorithms.join(', ')}`);
    // Several Kubernetes clusters can have the same `iss` and different keys.
    const candidates = issuers.filter(({ audience, issuer }) => issuer === iss && [aud].flat().includes(audience));
    let failure = refusal(untrusted);
    for (const issuer of candidates) {
      const keys = await this.#keysOf(issuer, issuers).find(kid === undefined ? { alg } : { alg, kid });
      if (keys === null) failure = new ProtocolError('UNAVAILABLE', "the member cannot fetch the JWT's key");
      for (const key of keys ?? []) {
        const claims = await this.#checks.run(client, async () => this.#check(jwt, key));
        if (claims !== null) return { issuer: issuer.name, claims };
      }
    }
    throw failure;
  }

  #keysOf(issuer: Issuer, issuers: readonly Issuer[]): IssuerKeys {
    const known = this.#keys.get(issuer.name);
    if (known?.hasSameSource(issuer) === true) return known;
    for (const name of this.#keys.keys()) if (!issuers.some((other) => other.name === name)) this.#keys.delete(name);
    const keys = new IssuerKeys(issuer, this.#environment);
    this.#keys.set(issuer.name, keys);
    return keys;
  }

  /** Returns the claims, or `null` if this key did not sign the JWT. */
  async #check(jwt: string, key: CryptoKey): Promise<JWTPayload | null> {
    const wallMs = this.#environment.clock.wallMs();
    let claims: JWTPayload;
    try {
      const times = { currentDate: new Date(wallMs), clockTolerance: clockToleranceSeconds };
      claims = (await jwtVerify(jwt, key, { algorithms, requiredClaims: ['exp', 'sub'], ...times })).payload;
    } catch (error) {
      // jose checks the claims only after the signature.
      if (error instanceof errors.JWTExpired) throw refusal('the JWT has expired');
      if (error instanceof errors.JWTClaimValidationFailed) throw refusal(`the JWT is invalid: ${error.message}`);
      return null;
    }
    const seconds = Math.ceil((claims.exp ?? 0) - wallMs / 1_000);
    if (seconds <= 0) throw refusal('the JWT has expired');
    if (seconds <= maxLifetimeSeconds + clockToleranceSeconds) return claims;
    throw refusal(`the JWT must expire within ${maxLifetimeSeconds} seconds, got ${seconds}`);
  }
}

/** Returns the fields that select the key. Keys and key URLs in the header are ignored. */
function decodeUnverified(jwt: string): { alg: string; aud: unknown; iss: unknown; kid: string | undefined } {
  try {
    const { alg = 'none', kid } = decodeProtectedHeader(jwt);
    const { aud, iss } = decodeJwt(jwt);
    return { alg, aud, iss, kid };
  } catch {
    throw refusal('the credentials are neither an access token nor a JWT');
  }
}

function refusal(message: string): ProtocolError {
  return new ProtocolError('UNAUTHENTICATED', message);
}
