import type { KeyObject } from 'node:crypto';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { scanJson } from '@conclave/formats';
import { type Admission, CredentialsError, quote, type VerifiedJwt } from '@conclave/member';
import { type Issuer, noConnection, ProtocolError } from '@conclave/protocol';
import { base64url, decodeJwt, decodeProtectedHeader, errors, type JWTPayload, jwtVerify } from 'jose';
import { haveSameKeys, IssuerKeys, type KeysEnvironment, loadKeySet } from './issuer-keys.ts';
import { algorithms, selectKeys } from './key-set.ts';

/** JWTs cannot be revoked individually, so they must be short-lived. */
const maxLifetimeSeconds = 86_400;
/** How far the issuer's clock may be ahead. Expiry has no tolerance, because the member disconnects at `exp`. */
const clockToleranceSeconds = 60;
/** Limits on the JSON of a header or a payload. Members parse a payload again whenever the access rules change. */
const maxItems = 1_024;
const maxDepth = 16;

/** The fields of a JWT that select its issuer and key. */
interface Unverified {
  readonly alg: string;
  readonly kid: unknown;
  readonly iss: unknown;
  readonly aud: unknown;
}

/** Verifies JWTs against the issuers in the access rules. The member maps their claims to roles. */
export class JwtVerifier {
  readonly #environment: KeysEnvironment;
  /** By issuer name. */
  readonly #keys = new Map<string, IssuerKeys>();
  readonly #pools: () => Pick<Admission['pools'], 'jwts' | 'signatures'>;

  constructor(environment: KeysEnvironment, pools: () => Pick<Admission['pools'], 'jwts' | 'signatures'>) {
    this.#pools = pools;
    this.#environment = environment;
  }

  /** Rejects with UNAUTHENTICATED, or with UNAVAILABLE if the JWT cannot be checked right now. */
  async verify(jwt: string, issuers: readonly Issuer[], client: string): Promise<VerifiedJwt> {
    const { jwts } = this.#pools();
    const waiting = jwts.open({ client, connection: noConnection });
    if (!waiting.take(1)) {
      const message = `client ${client} has used up its share of the ${jwts.limits.total} JWT checks`;
      throw new ProtocolError('UNAVAILABLE', message);
    }
    return this.#findSigner(jwt, issuers, client).finally(() => waiting.close());
  }

  async #findSigner(jwt: string, issuers: readonly Issuer[], client: string): Promise<VerifiedJwt> {
    const { alg, kid, selected } = selectFor(jwt, issuers);
    const candidates = selected.map((issuer) => this.#keysOf(issuer, issuers));
    const tried = new Set<KeyObject>();
    // If no cached key fits, the provider may have added one, or replaced one and kept its ID.
    for (const lookUp of ['get', 'reload'] as const) {
      for (const candidate of candidates) {
        for (const key of selectKeys(await candidate[lookUp](), alg, kid)) {
          if (tried.has(key)) continue;
          tried.add(key);
          if (await this.#checkInTurn(client, jwt, key))
            return { issuer: candidate.issuer.name, payload: payloadOf(jwt) };
        }
      }
    }
    const failing = candidates.find(({ failure }) => failure !== null);
    if (failing !== undefined) {
      const reason = `issuer ${failing.issuer.name}: ${failing.failure}`;
      throw new CredentialsError('UNAVAILABLE', "the member cannot fetch the JWT's key", reason);
    }
    const names = candidates.map(({ issuer }) => issuer.name).join(' or ');
    const key = `${alg} key${kid === undefined ? '' : ` with the ID ${quote(kid)}`}`;
    throw untrusted(tried.size === 0 ? `issuer ${names} has no ${key}` : `no ${key} of issuer ${names} signed it`);
  }

  /** See `Environment.checkIssuer`. */
  async checkIssuer(issuer: Issuer, stored: Issuer | undefined): Promise<void> {
    // An admin must be able to tighten the rules while the provider is down.
    if (stored !== undefined && haveSameKeys(issuer, stored)) return;
    const { problem } = await loadKeySet(issuer, this.#environment);
    if (problem !== null) throw new Error(problem);
  }

  async #checkInTurn(client: string, jwt: string, key: KeyObject): Promise<boolean> {
    const running = this.#pools().signatures.open({ client, connection: noConnection });
    try {
      await running.acquire(1);
      // A malformed JWT fails without waiting for the thread pool, so a thousand of them would share one turn.
      await yieldToEventLoop();
      return await this.#check(jwt, key);
    } finally {
      running.close();
    }
  }

  #keysOf(issuer: Issuer, issuers: readonly Issuer[]): IssuerKeys {
    const known = this.#keys.get(issuer.name);
    if (known !== undefined && haveSameKeys(known.issuer, issuer)) return known;
    for (const name of this.#keys.keys()) if (!issuers.some((other) => other.name === name)) this.#keys.delete(name);
    const keys = new IssuerKeys(issuer, this.#environment);
    this.#keys.set(issuer.name, keys);
    return keys;
  }

  /** Returns whether this key signed the JWT. */
  async #check(jwt: string, key: KeyObject): Promise<boolean> {
    const now = new Date(this.#environment.clock.wallMs());
    let claims: JWTPayload;
    try {
      const times = { currentDate: now, clockTolerance: clockToleranceSeconds };
      claims = (await jwtVerify(jwt, key, { algorithms, requiredClaims: ['exp'], ...times })).payload;
    } catch (error) {
      if (error instanceof errors.JWSSignatureVerificationFailed) return false;
      throw error instanceof errors.JOSEError ? describeInvalid(error, now) : error;
    }
    const seconds = secondsUntil(claims.exp, now);
    if (seconds <= 0) throw expired(claims, now);
    if (seconds <= maxLifetimeSeconds + clockToleranceSeconds) return true;
    throw refusal(`the JWT must expire within ${maxLifetimeSeconds} seconds, got ${seconds}`);
  }
}

/** Returns no part of the JWT whose shape its sender chooses, because the result waits for keys and for its turn. */
function selectFor(
  jwt: string,
  issuers: readonly Issuer[],
): { alg: string; kid: unknown; selected: readonly Issuer[] } {
  const fields = decodeUnverified(jwt);
  const { alg, kid } = fields;
  if (!algorithms.includes(alg)) {
    throw refusal(`the JWT's algorithm must be one of ${algorithms.join(', ')}, got ${quote(alg)}`);
  }
  if (kid instanceof Object) throw refusal(`the JWT's key ID must be a string, got ${quote(kid)}`);
  return { alg, kid, selected: selectIssuers(issuers, fields) };
}

function payloadOf(jwt: string): string {
  return new TextDecoder().decode(base64url.decode(jwt.split('.')[1]!));
}

/** Keys and key URLs in the header are ignored. */
function decodeUnverified(jwt: string): Unverified {
  for (const part of jwt.split('.', 2)) {
    if (typeof scanJson(Buffer.from(part, 'base64url'), maxItems, maxDepth) === 'string')
      throw refusal(`a JWT may have at most ${maxItems} values on ${maxDepth} levels: send fewer groups`);
  }
  try {
    const { alg = 'none', kid } = decodeProtectedHeader(jwt);
    const { aud, client_id: clientId, iss } = decodeJwt(jwt);
    // Amazon Cognito's access tokens have no audience. They name only the application that they were issued to.
    return { alg, kid, iss, aud: aud ?? clientId };
  } catch {
    throw refusal('the credentials are neither an access token nor a signed JWT');
  }
}

/** Returns at least one issuer. Several Kubernetes clusters can have the same `iss` and different keys. */
function selectIssuers(issuers: readonly Issuer[], { aud, iss }: Unverified): readonly Issuer[] {
  const named = issuers.filter(({ issuer }) => issuer === iss);
  if (named.length === 0) throw untrusted(`no issuer has the iss ${quote(iss)}`);
  const selected = named.filter(({ audience }) => [aud].flat().includes(audience));
  if (selected.length > 0) return selected;
  const expectations = named.map(({ audience, name }) => `issuer ${name} expects ${quote(audience)}`);
  throw untrusted(`the aud is ${quote(aud)}, but ${expectations.join(' and ')}`);
}

function describeInvalid(error: errors.JOSEError, now: Date): ProtocolError {
  // jose checks the claims only after the signature, so the client may learn what is wrong with them.
  if (error instanceof errors.JWTExpired) return expired(error.payload, now);
  if (!(error instanceof errors.JWTClaimValidationFailed)) return untrusted(`it is malformed: ${quote(error.message)}`);
  if (error.claim !== 'nbf' || error.reason !== 'check_failed') return refusal(`the JWT is invalid: ${error.message}`);
  const seconds = secondsUntil(error.payload.nbf, now);
  return refusal(`the JWT's "nbf" is ${seconds} seconds after the member's time, ${now.toISOString()}`);
}

function expired({ exp }: JWTPayload, now: Date): ProtocolError {
  return refusal(`the JWT expired ${-secondsUntil(exp, now)} seconds before the member's time, ${now.toISOString()}`);
}

function secondsUntil(unixSeconds: number | undefined, now: Date): number {
  return Math.ceil((unixSeconds ?? 0) - now.getTime() / 1_000);
}

/** The client gets one message for a wrong issuer, audience, key or signature, so it learns nothing about the rules. */
function untrusted(reason: string): ProtocolError {
  const message = "the JWT was not signed by a trusted issuer for this audience (the member's log has details)";
  return new CredentialsError('UNAUTHENTICATED', message, reason);
}

function refusal(message: string): ProtocolError {
  return new ProtocolError('UNAUTHENTICATED', message);
}
