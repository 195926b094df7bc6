import type { Environment } from '@conclave/member';
import type { Issuer } from '@conclave/protocol';
import { type KeySet, parseKeySet, type SigningKey } from './key-set.ts';

/** A key that the provider withdraws stops working within this time. */
const maxAgeMs = 600_000;
/** Limits the load on the provider, because anyone can trigger a fetch by presenting a forged JWT. */
const minFetchIntervalMs = 5_000;
/** Shorter than the time that a client waits for its welcome. A slower fetch continues, and serves the next attempt. */
const maxWaitMs = 3_000;

export interface KeysEnvironment {
  readonly clock: Environment['clock'];
  readonly log: Pick<Environment['log'], 'warn'>;
  /** Returns the issuer's JSON Web Key Set as parsed JSON. */
  readonly fetchKeySet: (issuer: Issuer) => Promise<unknown>;
  readonly onFailure?: (issuer: string) => void;
}

/** Returns whether two issuers get their keys in the same way. Discovery depends on the expected `iss`. */
export function haveSameKeys(a: Issuer, b: Issuer): boolean {
  return (['issuer', 'keys', 'keysUrl', 'ca', 'bearerFile'] as const).every((field) => a[field] === b[field]);
}

export async function loadKeySet(issuer: Issuer, { fetchKeySet }: KeysEnvironment): Promise<KeySet> {
  return parseKeySet(issuer.keys === null ? await fetchKeySet(issuer) : JSON.parse(issuer.keys));
}

/** Caches an issuer's public keys. Unlike jose's remote key set, it keeps them while the provider is unreachable. */
export class IssuerKeys {
  readonly issuer: Issuer;
  readonly #environment: KeysEnvironment;
  #keys: readonly SigningKey[] = [];
  #loadedMs = Number.NEGATIVE_INFINITY;
  /** Earliest start of the next fetch. Infinite while one is running. */
  #nextFetchMs = Number.NEGATIVE_INFINITY;
  #loading: Promise<void> = Promise.resolve();
  #failure: string | null = null;

  constructor(issuer: Issuer, environment: KeysEnvironment) {
    this.issuer = issuer;
    this.#environment = environment;
  }

  /** Why the latest attempt to load the keys failed, or `null` if it succeeded. */
  get failure(): string | null {
    return this.#failure;
  }

  /** Returns the keys, after reloading them if they are too old. */
  async get(): Promise<readonly SigningKey[]> {
    if (this.#environment.clock.nowMs() - this.#loadedMs < maxAgeMs) return this.#keys;
    const reloaded = this.reload();
    // Once a fetch has failed, clients with a known key no longer wait for the retries.
    return this.#failure === null ? reloaded : this.#keys;
  }

  /** Returns the newest keys that the rate limit allows. Never rejects. */
  async reload(): Promise<readonly SigningKey[]> {
    const nowMs = this.#environment.clock.nowMs();
    if (nowMs >= this.#nextFetchMs) this.#loading = this.#limitWait(this.#load(nowMs));
    await this.#loading;
    return this.#keys;
  }

  async #limitWait(load: Promise<void>): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        this.#failure ??= `the provider has not responded within ${maxWaitMs} ms`;
        resolve();
      }, maxWaitMs);
      void load.finally(() => clearTimeout(timer)).then(resolve);
    });
  }

  async #load(nowMs: number): Promise<void> {
    this.#nextFetchMs = Number.POSITIVE_INFINITY;
    try {
      const { keys, problem } = await loadKeySet(this.issuer, this.#environment);
      // A set without usable keys also replaces the cache, because the provider has withdrawn the old ones.
      this.#keys = keys;
      this.#failure = problem;
    } catch (error) {
      this.#failure = (error as Error).message;
    }
    this.#nextFetchMs = nowMs + minFetchIntervalMs;
    const { issuer, failure: reason } = this;
    if (reason === null) this.#loadedMs = nowMs;
    else {
      this.#environment.log.warn({ issuer: issuer.name, reason }, 'could not load the keys of a JWT issuer');
      this.#environment.onFailure?.(issuer.name);
    }
  }
}
