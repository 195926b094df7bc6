import type { MemberAddress } from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import { ConclaveError } from '../call/error.ts';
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
  /** The earliest retry time that the member requested. */
  notBeforeMs: number;
  /** When an established connection to this URL was last lost. */
  lostMs: number;
}

export interface NextAddress {
  readonly url: string;
  /** The remainder of the retry delay that the member requested. */
  readonly waitMs: number;
  /** Whether the address is probably unreachable: it has never led to a member, although others have worked. */
  readonly isDoubtful: boolean;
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
  /** Address of the last connection, if the client left it. */
  #lastLeft: string | null = null;
  /** Consecutive connections that broke soon after the welcome. */
  #shortConnections = 0;
  /** Whether the last attempt was at a doubtful address. */
  #wasDoubtful = false;

  constructor(configured: readonly string[], random: Random) {
    this.#configured = [...new Set(configured)];
    this.#random = random;
    this.#addresses = shuffle(this.#configured, random).map((url) => createAddress(url, false));
  }

  get count(): number {
    return this.#addresses.length;
  }

  /** Replaces the advertised addresses. The configured ones stay. */
  learn(members: readonly MemberAddress[]): void {
    const advertised = new Set(members.map(({ clientUrl }) => clientUrl).filter((url) => this.#mayUse(url)));
    const newUrls = new Set([...advertised, ...this.#configured]);
    const retained = this.#addresses.filter(({ url }) => newUrls.delete(url));
    for (const address of retained) address.isAdvertised = advertised.has(address.url);
    const added = shuffle([...newUrls], this.#random).map((url) => createAddress(url, true));
    this.#addresses = [...retained, ...added];
  }

  /**
   * Returns the best address that is not busy, or `null` if all are busy. Each address is tried once per round.
   * Doubtful addresses alternate with the rest, so that they cannot crowd out an address that has worked.
   */
  next(nowMs: number, isBusy: (url: string) => boolean): NextAddress | null {
    const free = this.#addresses.filter(({ url }) => !isBusy(url));
    const [soonest] = free.toSorted((a, b) => a.notBeforeMs - b.notBeforeMs);
    if (soonest === undefined) return null;
    const ready = free.filter(({ notBeforeMs }) => notBeforeMs <= nowMs);
    if (ready.length === 0) return this.#candidate(soonest, soonest.notBeforeMs - nowMs);
    const promising = this.#wasDoubtful ? ready.filter((address) => !this.#isDoubtful(address)) : [];
    const eligible = promising.length > 0 ? promising : ready;
    if (eligible.every(({ isTried }) => isTried)) for (const address of eligible) address.isTried = false;
    const [best] = eligible.filter(({ isTried }) => !isTried).toSorted((a, b) => this.#rank(a) - this.#rank(b));
    return this.#candidate(best ?? soonest, 0);
  }

  #candidate(address: Address, waitMs: number): NextAddress {
    return { url: address.url, waitMs, isDoubtful: this.#isDoubtful(address) };
  }

  tried(url: string): void {
    const address = this.#find(url);
    if (address === undefined) return;
    address.isTried = true;
    this.#wasDoubtful = this.#isDoubtful(address);
  }

  /** Whether the client may use this URL and has not lost a connection to it lately. */
  isStable(url: string, nowMs: number): boolean {
    return nowMs - (this.#find(url)?.lostMs ?? nowMs) >= bounds.moveBackAfterMs;
  }

  hasWorked(url: string): boolean {
    return this.#find(url)?.hasWorked === true;
  }

  /** Whether the member at this URL answered the last attempt with an error. */
  hasSentError(url: string): boolean {
    return Boolean(this.#find(url)?.failure?.error);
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

  /**
   * Records the loss of an established connection, which usually starts a new round.
   *
   * If the client keeps leaving one member, the round continues until every other address has been tried. A member
   * without a quorum still accepts connections, so the client would otherwise return to it forever.
   */
  lost(url: string, nowMs: number, end: ConnectionEnd, lastedMs: number): void {
    const isStuck = end.kind === 'left' && url === this.#lastLeft && lastedMs < bounds.stuckConnectionMs;
    this.#lastLeft = end.kind === 'left' ? url : null;
    const isRoundOver = !isStuck || this.#addresses.every((address) => address.isTried || address.url === url);
    for (const address of this.#addresses) {
      if (address.url === url) {
        address.lostMs = nowMs;
        address.isTried = isStuck;
      } else if (isRoundOver) address.isTried = false;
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
