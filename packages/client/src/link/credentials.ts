import { ConclaveError, type Credentials, invalidArgument, isConfidential, toToken } from '@conclave/formats';
import { type Access, asConclaveError, type Welcome } from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import { startTimeout, toDeadline, waitFor } from '../call/call.ts';
import type { Cancel, Environment } from '../platform/environment.ts';

/**
 * Holds the token that a client presents. If the application supplied a function, calls it at the start, after a
 * refusal and before expiry. A reconnect reuses the token, so failover never waits for an identity provider.
 */
export class CredentialSource {
  /** `null` without credentials, and until the function has returned for the first time. */
  token: string | null = null;
  /** Time for one call of the function, after which it is called again. */
  timeoutMs: number = bounds.credentialsTimeoutMs;
  readonly #environment: Environment;
  readonly #provide: Exclude<Credentials, string> | null = null;
  readonly #authenticate: (token: string) => Promise<Access>;
  readonly #closed = new AbortController();
  #cancelTimer: Cancel | null = null;
  #isReplacing = false;
  /** The token that the current connection has. */
  #presented: string | null = null;
  /** Calls of the function since the last welcome, and when the latest one ended. */
  #replacements = 0;
  #replacedMs = 0;

  /** `authenticate` presents a token on the open connection. */
  constructor(
    environment: Environment,
    credentials: Credentials | undefined,
    authenticate: (token: string) => Promise<Access>,
  ) {
    this.#environment = environment;
    this.#authenticate = authenticate;
    if (typeof credentials === 'function') this.#provide = credentials;
    else if (credentials !== undefined) this.token = toToken(credentials, 'credentials, unless a function,');
  }

  get isRenewable(): boolean {
    return this.#provide !== null;
  }

  /** Whether the application has no newer token, so that a refusal of this one is worth reporting. */
  get isLatest(): boolean {
    const ageMs = this.#environment.clock.nowMs() - this.#replacedMs;
    return !this.isRenewable || (this.#replacements > 0 && ageMs < bounds.credentialsTimeoutMs);
  }

  maySendTo(url: string, configured: readonly string[]): boolean {
    if (this.token === null && !this.isRenewable) return true;
    // A member behind a TLS proxy may advertise a loopback address, where another process listens on this machine.
    const isDowngrade = !/^wss:/i.test(url) && configured.every((endpoint) => /^wss:/i.test(endpoint));
    return isConfidential(url) && !isDowngrade;
  }

  /** Whether to dial an address while the connection to `currentUrl` works. That is stricter than `maySendTo`. */
  isTrusted(url: string, currentUrl: string, configured: readonly string[]): boolean {
    if (url.startsWith('wss:')) return true;
    // Behind a tunnel, any local process could be listening on a member's loopback address.
    return currentUrl.startsWith('ws:') && (configured.includes(url) || this.token === null);
  }

  checkEndpoints(urls: readonly string[]): void {
    const exposed = urls.find((url) => !this.maySendTo(url, urls));
    if (exposed !== undefined) throw invalidArgument('endpoints', 'wss:// or loopback to carry credentials', exposed);
  }

  /** Calls `ready` once there is a token to connect with, and `failed` each time the function fails before that. */
  start(ready: () => void, failed: (error: ConclaveError) => void): void {
    if (!this.isRenewable) return ready();
    this.replace((error) => {
      if (error === null) return ready();
      this.start(ready, failed);
      failed(error);
    });
  }

  /** Gets a new token for the next connection, with backoff. */
  replace(done: (error: ConclaveError | null) => void = (error) => this.#report(error)): void {
    if (!this.isRenewable || this.#isReplacing) return;
    this.#isReplacing = true;
    this.#schedule(Math.min(this.#replacements * bounds.credentialsRetryMs, bounds.maxCredentialsRetryMs), async () => {
      let failure: ConclaveError | null = null;
      try {
        this.token = await this.#fetch();
      } catch (error) {
        failure = asConclaveError(error);
      }
      this.#isReplacing = false;
      this.#replacements++;
      this.#replacedMs = this.#environment.clock.nowMs();
      if (!this.#closed.signal.aborted) done(failure);
    });
  }

  /** An idle connection can have an older token than the latest one. */
  connected({ access }: Welcome, presented: string | null): void {
    this.#presented = presented;
    this.#cancelTimer?.();
    this.#isReplacing = false;
    this.#replacements = 0;
    if (this.isRenewable) this.#renewBefore(access.expiresAtMs);
  }

  close(): void {
    this.#closed.abort();
    this.#cancelTimer?.();
  }

  /** Tries after half of the remaining time, and again after half of the rest until there is a new token. */
  #renewBefore(expiresAtMs: number | null): void {
    if (expiresAtMs === null || this.#isReplacing) return;
    const remainingMs = expiresAtMs - this.#environment.clock.wallMs();
    // This machine's clock may be ahead of the member's.
    const delayMs = remainingMs > 0 ? remainingMs / 2 : bounds.blindRenewalMs;
    this.#schedule(Math.max(delayMs, bounds.credentialsRetryMs), async () => {
      try {
        const token = await this.#fetch();
        // A token that the member refuses must not replace one that still works.
        if (token !== this.#presented) ({ expiresAtMs } = await this.#authenticate(token));
        this.token = this.#presented = token;
      } catch (error) {
        this.#report(error);
      }
      this.#renewBefore(expiresAtMs);
    });
  }

  async #fetch(): Promise<string> {
    const deadline = toDeadline(this.#environment, { signal: this.#closed.signal }, this.timeoutMs);
    try {
      const options = { label: 'call', deadline, lastError: () => null };
      return toToken(await waitFor(this.#environment, Promise.resolve(this.#provide?.()), options), 'its result');
    } catch (cause) {
      if (ConclaveError.is(cause, 'UNAUTHENTICATED')) throw cause;
      const message = `the credentials function failed: ${asConclaveError(cause).message}`;
      throw new ConclaveError('UNAUTHENTICATED', message, { cause });
    }
  }

  #schedule(delayMs: number, run: () => Promise<void>): void {
    this.#cancelTimer?.();
    if (!this.#closed.signal.aborted) this.#cancelTimer = this.#environment.timers.after(delayMs, () => void run());
  }

  #report(error: unknown): void {
    if (error !== null && !this.#closed.signal.aborted) this.#environment.report(error, 'renewing credentials');
  }
}

/** The grace period is counted in this many timeouts, so that a blocked event loop uses up only one of them. */
const graceSteps = 8;

/**
 * Tracks which addresses may still accept the latest credentials. One member's refusal is not final: its clock may be
 * wrong, or it alone may require credentials.
 */
export class Acceptance {
  readonly #environment: Environment;
  /** The addresses tried since the last welcome. One that is still within its grace period has a timer. */
  readonly #tried = new Map<string, Cancel | null>();

  constructor(environment: Environment) {
    this.#environment = environment;
  }

  isPossible(addressCount: number): boolean {
    return this.#tried.size < addressCount || this.#tried.values().some((timer) => timer !== null);
  }

  tried(url: string): void {
    if (!this.#tried.has(url)) this.#countDown(url, graceSteps);
  }

  /** Ends the grace period of a member that is unreachable or has refused. */
  settled(url: string): void {
    this.#tried.get(url)?.();
    if (this.#tried.has(url)) this.#tried.set(url, null);
  }

  reset(): void {
    for (const cancel of this.#tried.values()) cancel?.();
    this.#tried.clear();
  }

  #countDown(url: string, steps: number): void {
    const stepMs = bounds.credentialsGraceMs / graceSteps;
    const next = (): void => this.#countDown(url, steps - 1);
    this.#tried.set(url, steps === 0 ? null : startTimeout(this.#environment, stepMs, next));
  }
}
