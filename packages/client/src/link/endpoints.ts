import { ConclaveError } from '@conclave/formats';
import { bounds } from '../bounds.ts';
import type { Random } from '../platform/environment.ts';
import type { ConnectionEnd } from './connection.ts';

/** Maximum number of addresses listed in an error message. */
const maxShownFailures = 3;

/** The connection history of one URL. */
interface Address {
  readonly url: string;
  /** Whether the cluster advertises this URL. Advertised URLs may be unreachable from this client. */
  isAdvertised: boolean;
  /** A member has welcomed this client at this URL. */
  hasWorked: boolean;
  /** A member has welcomed this client here, or has turned it away for a reason that may pass. */
  isReachable: boolean;
  /**
   * Why the last attempt failed, or why the client left the member. `null` if the last attempt succeeded or there was
   * none.
   */
  failure: ConnectionEnd | null;
  /** Already tried in this round. */
  isTried: boolean;
  /** The earliest time for the next attempt. */
  notBeforeMs: number;
  /** When an established connection to this URL was last lost. */
  lostMs: number;
}

/**
 * Decides which address to try next.
 *
 * After a connection breaks, its address is retried first, because the others may be unreachable from behind a tunnel
 * or load balancer. The rest follow in random order, so that the clients of a dead member spread out.
 */
export class Endpoints {
  readonly #configured: readonly string[];
  readonly #random: Random;
  #addresses: readonly Address[];
  /** Address of the last connection, if it is worth another try before all others. */
  #preferred: string | null = null;
  /** Consecutive connections that broke soon after the welcome. */
  #shortConnections = 0;

  constructor(configured: readonly string[], random: Random) {
    this.#configured = [...new Set(configured)];
    this.#random = random;
    this.#addresses = shuffle(this.#configured, random).map((url) => createAddress(url, false));
  }

  get count(): number {
    return this.#addresses.length;
  }

  get advertised(): readonly string[] {
    return this.#addresses.filter(({ isAdvertised }) => isAdvertised).map(({ url }) => url);
  }

  /** Replaces the advertised addresses. The configured ones stay. */
  learn(urls: readonly string[]): void {
    const advertised = new Set(urls.filter((url) => this.#mayUse(url)));
    const newUrls = new Set([...advertised, ...this.#configured]);
    const retained = this.#addresses.filter(({ url }) => newUrls.delete(url));
    for (const address of retained) address.isAdvertised = advertised.has(address.url);
    const added = shuffle([...newUrls], this.#random).map((url) => createAddress(url, true));
    this.#addresses = [...retained, ...added];
  }

  /**
   * Takes the best address that is not busy, or returns `null`. Each is taken once per round. The doubtful ones, which
   * have never led to a member although others have, get rounds of their own, so that they crowd out no other.
   */
  takeNext(nowMs: number, isDoubtful: boolean, isBusy: (url: string) => boolean): string | null {
    const eligible = this.#addresses.filter(
      (address) => this.#isDoubtful(address) === isDoubtful && address.notBeforeMs <= nowMs && !isBusy(address.url),
    );
    if (eligible.every(({ isTried }) => isTried)) for (const address of eligible) address.isTried = false;
    const [best] = eligible.filter(({ isTried }) => !isTried).toSorted((a, b) => this.#rank(a) - this.#rank(b));
    if (best !== undefined) best.isTried = true;
    return best?.url ?? null;
  }

  /** Whether the client may use this URL and has not lost a connection to it lately. */
  isStable(url: string, nowMs: number): boolean {
    return nowMs - (this.#find(url)?.lostMs ?? nowMs) >= bounds.moveBackAfterMs;
  }

  /**
   * Returns how long to wait before a parallel attempt, or `null` unless the URL can lead to several members: it is the
   * only one that was configured, and no member's own. Before the first welcome, that is a guess.
   */
  balancerDelayMs(url: string): number | null {
    const { hasWorked = false, isAdvertised = false } = this.#find(url) ?? {};
    if (isAdvertised || this.#configured.length > 1 || url !== this.#configured[0]) return null;
    return hasWorked ? bounds.silentAttemptMs : bounds.silentHandshakeMs;
  }

  /** The configured URLs that are not known to belong to the client's cluster. */
  get unchecked(): readonly string[] {
    return this.#addresses.filter(({ hasWorked, isAdvertised }) => !hasWorked && !isAdvertised).map(({ url }) => url);
  }

  /** Records that a member has welcomed this client. */
  worked(url: string): void {
    const address = this.#find(url);
    if (address === undefined) return;
    address.hasWorked = true;
    address.isReachable = true;
    address.failure = null;
  }

  failed(url: string, nowMs: number, failure: ConnectionEnd): void {
    const address = this.#find(url);
    if (address === undefined) return;
    address.failure = failure;
    address.isReachable ||= failure.kind === 'left' && failure.error !== null;
    address.notBeforeMs = nowMs + Math.min(failure.retryAfterMs, bounds.backoffCapMs);
  }

  /** Records the loss of an established connection, and starts a new round. A member that was left comes last in it. */
  lost(url: string, nowMs: number, end: ConnectionEnd, lastedMs: number): void {
    for (const address of this.#addresses) {
      address.isTried = address.url === url && end.kind === 'left';
      if (address.url === url) address.lostMs = nowMs;
    }
    this.#shortConnections = lastedMs < bounds.stableConnectionMs ? this.#shortConnections + 1 : 0;
    // Stop preferring a member that keeps accepting connections and then dropping them.
    const shouldRetryFirst = end.kind === 'broken' && !this.isFlapping;
    this.#preferred = shouldRetryFirst ? url : null;
    if (!shouldRetryFirst) this.failed(url, nowMs, end);
  }

  /** Whether several connections in a row have ended soon after the welcome. */
  get isFlapping(): boolean {
    return this.#shortConnections > 1;
  }

  /** An error that lists the failure of each address, or `null` if none has failed. */
  get lastError(): ConclaveError | null {
    const failed = this.#addresses.flatMap(({ failure, url }) => (failure === null ? [] : [{ failure, url }]));
    if (failed.length === 0) return null;
    const shown = failed.slice(0, maxShownFailures).map(({ failure, url }) => `${url}: ${failure.reason}`);
    const more = failed.length > shown.length ? [`and ${failed.length - shown.length} more`] : [];
    const error = failed.find(({ failure }) => failure.error !== null)?.failure.error;
    const code = error?.code ?? (this.areAllRejecting ? 'INVALID_ARGUMENT' : 'UNAVAILABLE');
    return new ConclaveError(code, [...shown, ...more].join('; '), { details: error?.details ?? {} });
  }

  /** Whether every address has rejected this client permanently. */
  get areAllRejecting(): boolean {
    return this.#addresses.every(({ failure }) => failure?.kind === 'rejected');
  }

  /** Whether the last attempt at every address failed outright, as opposed to timing out or being asked to retry. */
  get areAllRefusing(): boolean {
    return this.#addresses.every(({ failure }) => failure !== null && failure.kind !== 'left');
  }

  /** A client never falls back from TLS to plain text, or from an admin socket to the network. */
  #mayUse(advertised: string): boolean {
    if (advertised.startsWith('unix:')) return false;
    const schemes = advertised.startsWith('wss:') ? /^wss?:/ : /^ws:/;
    return this.#configured.some((url) => schemes.test(url));
  }

  #rank(address: Address): number {
    if (this.#isDoubtful(address)) return 3;
    if (address.url === this.#preferred) return 0;
    return address.failure === null ? 1 : 2;
  }

  #isDoubtful({ failure, isAdvertised, isReachable, url }: Address): boolean {
    if (isReachable || !this.#addresses.some((address) => address.hasWorked)) return false;
    return failure !== null || (isAdvertised && !this.#configured.includes(url) && this.#areAdvertisedUnreachable);
  }

  /**
   * Whether to assume that all advertised addresses are unreachable, because one has failed and none was reached.
   * Otherwise a client behind a tunnel would wait for each of them in turn.
   */
  get #areAdvertisedUnreachable(): boolean {
    const advertised = this.#addresses.filter(({ isAdvertised }) => isAdvertised);
    return advertised.some(({ failure }) => failure !== null) && !advertised.some(({ isReachable }) => isReachable);
  }

  #find(url: string): Address | undefined {
    return this.#addresses.find((address) => address.url === url);
  }
}

function createAddress(url: string, isAdvertised: boolean): Address {
  return {
    url,
    isAdvertised,
    hasWorked: false,
    isReachable: false,
    failure: null,
    isTried: false,
    notBeforeMs: 0,
    lostMs: Number.NEGATIVE_INFINITY,
  };
}

/** Returns an exponential backoff with full jitter. `attempt` counts from 0. */
export function backoffMs(attempt: number, random: Random): number {
  return random.fraction() * Math.min(bounds.backoffCapMs, bounds.backoffBaseMs * 2 ** Math.min(attempt, 16));
}

function shuffle(urls: readonly string[], random: Random): string[] {
  const order = [...urls];
  for (let last = order.length - 1; last > 0; last--) {
    const other = Math.floor(random.fraction() * (last + 1));
    [order[last], order[other]] = [order[other] as string, order[last] as string];
  }
  return order;
}
