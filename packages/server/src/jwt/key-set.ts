// Parses a JSON Web Key Set (RFC 7517) and selects the keys for a JWT.
import { createPublicKey, type KeyObject, type webcrypto } from 'node:crypto';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';

const rsaAlgorithms = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512'];
/** Only asymmetric algorithms, so that a public key can never serve as an HMAC secret (RFC 8725 §2.1). */
const algorithmsByKeyType = new Map([
  ['RSA', rsaAlgorithms],
  ['P-256', ['ES256']],
  ['P-384', ['ES384']],
  ['P-521', ['ES512']],
  ['Ed25519', ['EdDSA', 'Ed25519']],
]);
export const algorithms: string[] = [...algorithmsByKeyType.values()].flat();

/** RFC 7518 §3.3. */
const minRsaBits = 2_048;
/** Keys to try for one JWT. Several can match if key IDs are missing or repeated. */
const maxCandidates = 16;
const maxKeys = 256;
/** Base64 characters of a key's numbers: 8,192 bits, or 64 for an exponent. Longer ones can take minutes to import. */
const maxNumberLengths = { n: 1_368, e: 12, x: 90, y: 90 } as const;

type JsonWebKey = webcrypto.JsonWebKey & Readonly<Record<string, unknown>>;

export interface SigningKey {
  readonly id: unknown;
  readonly algorithms: readonly string[];
  readonly key: KeyObject;
}

export interface KeySet {
  readonly keys: readonly SigningKey[];
  /** Why the set cannot verify any JWT, or `null` if it can. */
  readonly problem: string | null;
}

/** Skips the keys that cannot verify a signature (RFC 7517 §5). Throws if the document is not a key set. */
export async function parseKeySet(document: unknown): Promise<KeySet> {
  const jwks = (document as { readonly keys?: unknown } | null)?.keys;
  if (!Array.isArray(jwks)) throw new Error('expected a JSON Web Key Set or a discovery document with a jwks_uri');
  if (jwks.length > maxKeys) throw new Error(`the key set has ${jwks.length} keys, the limit is ${maxKeys}`);
  const parsed: (SigningKey | string)[] = [];
  for (const jwk of jwks as unknown[]) {
    // Importing a P-521 key takes 3 ms.
    if (parsed.length > 0) await yieldToEventLoop();
    parsed.push(parseKey(jwk instanceof Object ? withoutUnsetFields(jwk as JsonWebKey) : {}));
  }
  const keys = parsed.filter((key) => typeof key !== 'string');
  if (keys.length > 0) return { keys, problem: null };
  const reasons = new Set(parsed.filter((key) => typeof key === 'string'));
  return { keys, problem: `the key set has no usable key: ${[...reasons].join(', ') || 'it is empty'}` };
}

/** Providers built on .NET write unset fields as `null` or as an empty list, such as `"key_ops": []`. */
function withoutUnsetFields(jwk: JsonWebKey): JsonWebKey {
  const isSet = (value: unknown): boolean => (Array.isArray(value) ? value.length > 0 : value !== null);
  return Object.fromEntries(Object.entries(jwk).filter(([, value]) => isSet(value)));
}

/** Returns the key, or the reason why it is unusable. */
function parseKey(jwk: JsonWebKey): SigningKey | string {
  const { alg, key_ops: operations, kid: id, use = 'sig' } = jwk;
  if (jwk.d !== undefined) return 'a key is private';
  if (id instanceof Object) return 'a key is malformed';
  // SPIFFE trust bundles mark their JWT keys as `jwt-svid`.
  const isForSignatures = use === 'sig' || use === 'jwt-svid';
  if (!isForSignatures || (Array.isArray(operations) && !operations.includes('verify'))) {
    return 'a key is not for signatures';
  }
  const type = jwk.kty === 'RSA' ? jwk.kty : jwk.crv;
  const supported = algorithmsByKeyType.get(type ?? '') ?? [];
  if (supported.length === 0 || (alg !== undefined && !supported.includes(alg))) {
    return 'a key has an unsupported type or algorithm';
  }
  for (const [name, maxLength] of Object.entries(maxNumberLengths)) {
    const number = jwk[name];
    if (typeof number === 'string' && number.length > maxLength)
      return `the number "${name}" of a key has more than ${maxLength} characters`;
  }
  try {
    const key = createPublicKey({ key: jwk, format: 'jwk' });
    if (type !== 'RSA') return { id, algorithms: supported, key };
    const bits = key.asymmetricKeyDetails?.modulusLength ?? 0;
    if (bits < minRsaBits) return `an RSA key has fewer than ${minRsaBits} bits`;
    return { id, algorithms: alg === undefined ? supported : [alg], key };
  } catch {
    return 'a key is malformed';
  }
}

/** Returns the keys that may have signed a JWT with this header. A key without an ID matches any `kid`. */
export function selectKeys(keys: readonly SigningKey[], alg: string, kid: unknown): KeyObject[] {
  const fitting = keys.filter((key) => key.algorithms.includes(alg));
  const named = kid === undefined ? fitting : fitting.filter(({ id }) => id === kid);
  const selected = named.length > 0 ? named : fitting.filter(({ id }) => id === undefined);
  return selected.slice(0, maxCandidates).map(({ key }) => key);
}
