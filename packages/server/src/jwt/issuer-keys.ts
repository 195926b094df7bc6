import type { Environment } from '@conclave/member';
import type { Issuer } from '@conclave/protocol';
import { type CryptoKey, createLocalJWKSet, errors, type JWSHeaderParameters } from 'jose';

/** A key that the provider withdraws stops working within this time. */
const maxAgeMs = 600_000;
/** Limits the load on the provider, because anyone can trigger a fetch by presenting an unknown key ID. */
const minFetchIntervalMs = 5_000;
/** Maximum number of keys to try for a JWT without a key ID. */
const maxCandidates = 4;

export interface KeysEnvironment {
  readonly clock: Environment['clock'];
  readonly log: Pick<Environment['log'], 'warn'>;
  /** Returns the text of the issuer's JSON Web Key Set. */
  readonly fetchKeySet: (issuer: Issuer) => Promise<string>;
}

/** Caches an issuer's public keys. Unlike jose's remote key set, it keeps them while the provider is unreachable. */
export class IssuerKeys {
  readonly #issuer: Issuer;
  readonly #environment: KeysEnvironment;
  #keySet: ReturnType<typeof createLocalJWKSet> = createLocalJWKSet({ keys: [] });
  #loadedMs = Number.NEGATIVE_INFINITY;
  #attemptedMs = Number.NEGATIVE_INFINITY;
  #loading: Promise<void> = Promise.resolve();
  #isFailing = false;

  constructor(issuer: Issuer, environment: KeysEnvironment) {
    this.#issuer = issuer;
    this.#environment = environment;
  }

  hasSameSource(other: Issuer): boolean {
    return (['keys', 'keysUrl', 'ca', 'bearerFile'] as const).every((field) => other[field] === this.#issuer[field]);
  }

  /** Returns the keys that match a JWT's header, or `null` if none is known and the provider is unreachable. */
  async find(header: JWSHeaderParameters): Promise<readonly CryptoKey[] | null> {
    const known = await this.#match(header);
    const nowMs = this.#environment.clock.nowMs();
    if (known.length > 0 && nowMs - this.#loadedMs < maxAgeMs) return known;
    if (nowMs - this.#attemptedMs >= minFetchIntervalMs) this.#loading = this.#load(nowMs);
    // Once a fetch has failed, clients with a known key no longer wait for the retries.
    if (known.length > 0 && this.#isFailing) return known;
    await this.#loading;
    const keys = await this.#match(header);
    return keys.length === 0 && this.#isFailing ? null : keys;
  }

  async #load(nowMs: number): Promise<void> {
    const { fetchKeySet, log } = this.#environment;
    this.#attemptedMs = nowMs;
    try {
      this.#keySet = createLocalJWKSet(JSON.parse(this.#issuer.keys ?? (await fetchKeySet(this.#issuer))));
      this.#loadedMs = nowMs;
      this.#isFailing = false;
    } catch (error) {
      this.#isFailing = true;
      // A SyntaxError quotes the response body, which must stay out of the log.
      const reason = error instanceof SyntaxError ? 'the key set is not JSON' : String(error);
      log.warn({ issuer: this.#issuer.name, reason }, 'could not load the keys of a JWT issuer');
    }
  }

  async #match(header: JWSHeaderParameters): Promise<readonly CryptoKey[]> {
    try {
      return [await this.#keySet(header)];
    } catch (error) {
      if (!(error instanceof errors.JWKSMultipleMatchingKeys)) return [];
      const keys: CryptoKey[] = [];
      for await (const key of error) if (keys.push(key) === maxCandidates) break;
      return keys;
    }
  }
}
