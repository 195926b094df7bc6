import type { MemberId } from '@conclave/core';
import type { Packed } from '../peers/messages.ts';
import { admissionLimits } from './limits.ts';

const { dominanceFactor, minThrottledRate, periodMs, unthrottledMs, usageWindowMs } = admissionLimits;

/** How the load of one client compares to that of the others. Rates are milliseconds of work per millisecond. */
export interface Load {
  /** The client causes more work in the cluster than all others together, and more than a short burst would. */
  readonly isDominant: boolean;
  /** The client's recent rate on this member. */
  readonly rate: number;
  /** The client's minimum rate on this member, no matter how much the member lags. */
  readonly guaranteedRate: number;
  /** Another client has sent a request to some member in the latest period. */
  readonly areOthersWaiting: boolean;
}

/** A client counts as active for this long after its last request. */
const activeMs = 3 * usageWindowMs;
const decayPerPeriod = 1 - periodMs / usageWindowMs;
/** A client whose usage has decayed to this is dropped from the table. */
const negligibleMs = 0.1;
/** Requesters per report. Two are enough to show that a client other than the dominant one is active. */
const reportedRequesters = 2;
const microsecondsPerMs = 1_000;

/** Tracks each client's recent work on this member and, from peer reports, on the other members. */
export class Usage {
  readonly #clients = new Map<string, { usedMs: number }>();
  #totalMs = 0;
  #top = { client: '', usedMs: 0 };
  /** Clients that have sent requests to this member in this period. */
  #requesters: string[] = [];
  /** The clients that most recently sent a request to any member, newest first. */
  #latestRequesters: { readonly client: string; readonly atMs: number }[] = [];
  readonly #reports = new Map<MemberId, { readonly report: Packed<'usage'>; readonly atMs: number }>();

  get isIdle(): boolean {
    return this.#clients.size === 0;
  }

  /** The client that causes the most work on this member. */
  get top(): string {
    return this.#top.client;
  }

  requested(client: string): void {
    const requesters = this.#requesters;
    if (requesters.length < reportedRequesters && !requesters.includes(client)) requesters.push(client);
  }

  /** Records work. Returns true if `client` is the top client and just crossed a multiple of `unthrottledMs`. */
  add(client: string, costMs: number): boolean {
    let usage = this.#clients.get(client);
    if (usage === undefined) {
      usage = { usedMs: 0 };
      this.#clients.set(client, usage);
    }
    usage.usedMs += costMs;
    this.#totalMs += costMs;
    const top = this.#top;
    if (usage.usedMs <= top.usedMs) return false;
    top.client = client;
    top.usedMs = usage.usedMs;
    return usage.usedMs % unthrottledMs < costMs && usage.usedMs >= unthrottledMs;
  }

  receive(peer: MemberId, report: Packed<'usage'>, nowMs: number): void {
    this.#reports.set(peer, { report, atMs: nowMs });
    this.#recordRequesters(report.requesters, nowMs);
  }

  /** Decays all usage. Returns the report to broadcast, or null if there were no requests and little work. */
  endPeriod(nowMs: number): Packed<'usage'> | null {
    const requesters = this.#requesters;
    this.#requesters = [];
    this.#recordRequesters(requesters, nowMs);
    this.#top.usedMs *= decayPerPeriod;
    this.#totalMs = 0;
    for (const [client, usage] of this.#clients) {
      usage.usedMs *= decayPerPeriod;
      this.#totalMs += usage.usedMs;
      if (usage.usedMs < negligibleMs) this.#clients.delete(client);
    }
    if (requesters.length === 0 && this.#totalMs < unthrottledMs) return null;
    const topUs = Math.round(this.#top.usedMs * microsecondsPerMs);
    const totalUs = Math.round(this.#totalMs * microsecondsPerMs);
    return { type: 'usage', top: this.#top.client, topUs, totalUs, requesters };
  }

  /** Returns null if no other client is active. */
  loadOf(client: string, nowMs: number): Load | null {
    const usedMs = this.#clients.get(client)?.usedMs ?? 0;
    const other = this.#latestRequesters.find((requester) => requester.client !== client);
    if (other === undefined || nowMs - other.atMs > activeMs) return null;
    let [clientMs, totalMs, members] = [usedMs, this.#totalMs, 1];
    for (const [peer, { atMs, report }] of this.#reports) {
      if (nowMs - atMs > usageWindowMs) {
        this.#reports.delete(peer);
        continue;
      }
      totalMs += report.totalUs / microsecondsPerMs;
      if (report.top !== client) continue;
      clientMs += report.topUs / microsecondsPerMs;
      members++;
    }
    const othersMs = totalMs - clientMs;
    return {
      isDominant: clientMs > othersMs && usedMs >= unthrottledMs,
      rate: usedMs / usageWindowMs,
      guaranteedRate: Math.max(minThrottledRate, (dominanceFactor * othersMs) / usageWindowMs) / members,
      // The periods of other members end at other times, and their reports may be late.
      areOthersWaiting: nowMs - other.atMs <= 1.5 * periodMs,
    };
  }

  #recordRequesters(clients: readonly string[], atMs: number): void {
    const earlier = this.#latestRequesters.filter(({ client }) => !clients.includes(client));
    this.#latestRequesters = [...clients.map((client) => ({ client, atMs })), ...earlier].slice(0, reportedRequesters);
  }
}
