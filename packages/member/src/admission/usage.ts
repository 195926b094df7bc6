import type { MemberId } from '@conclave/core';
import type { UsageReport } from '../peers/messages.ts';
import { bounds } from '../settings.ts';

/** How the load of one client compares to that of the others. Rates are milliseconds of work per millisecond. */
export interface Load {
  /** The client causes more work in the cluster than all others together, and more than a short burst would. */
  readonly isDominant: boolean;
  /** The client's recent rate on this member. */
  readonly rate: number;
  /** The rate that the client keeps on this member, however much the member lags. */
  readonly guaranteedRate: number;
  /** Another client has sent a request to some member in the latest period. */
  readonly areOthersWaiting: boolean;
}

/** Usage is a moving sum over about this time. Reports are forgotten after it, too. */
const memoryMs = 1_000;
/** A client counts as active for this long after its last request. */
const activeMs = 3_000;
const decayPerPeriod = 1 - bounds.throttlePeriodMs / memoryMs;
/** A client whose usage has decayed to this is dropped from the table. */
const negligibleMs = 0.1;
/** Two are enough, because only one client can be dominant. */
const reportedRequesters = 2;
const microsecondsPerMs = 1_000;

/** How much work each client has caused lately: on this member, and on the others as far as they report it. */
export class Usage {
  readonly #clients = new Map<string, { usedMs: number }>();
  #totalMs = 0;
  #top = { client: '', usedMs: 0 };
  /** Clients that have sent requests to this member in this period. */
  #requesters: string[] = [];
  /** The clients that sent requests last, to any member, newest first. */
  #latestRequesters: { readonly client: string; readonly atMs: number }[] = [];
  readonly #reports = new Map<MemberId, { readonly report: UsageReport; readonly atMs: number }>();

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

  /** Adds work of `client`. Returns true each time the top client has added another `unthrottledMs`. */
  add(client: string, costMs: number): boolean {
    let own = this.#clients.get(client);
    if (own === undefined) {
      own = { usedMs: 0 };
      this.#clients.set(client, own);
    }
    own.usedMs += costMs;
    this.#totalMs += costMs;
    const top = this.#top;
    if (own.usedMs <= top.usedMs) return false;
    top.client = client;
    top.usedMs = own.usedMs;
    return own.usedMs % bounds.unthrottledMs < costMs && own.usedMs >= bounds.unthrottledMs;
  }

  receive(peer: MemberId, report: UsageReport, nowMs: number): void {
    this.#reports.set(peer, { report, atMs: nowMs });
    this.#noteRequesters(report.requesters, nowMs);
  }

  /** Lets all usage decay. Returns the report for the other members, or null if it would not matter to them. */
  endPeriod(nowMs: number): UsageReport | null {
    const requesters = this.#requesters;
    this.#requesters = [];
    this.#noteRequesters(requesters, nowMs);
    this.#top.usedMs *= decayPerPeriod;
    this.#totalMs = 0;
    for (const [client, own] of this.#clients) {
      own.usedMs *= decayPerPeriod;
      this.#totalMs += own.usedMs;
      if (own.usedMs < negligibleMs) this.#clients.delete(client);
    }
    if (requesters.length === 0 && this.#totalMs < bounds.unthrottledMs) return null;
    const topUs = Math.round(this.#top.usedMs * microsecondsPerMs);
    const totalUs = Math.round(this.#totalMs * microsecondsPerMs);
    return { type: 'usage', top: this.#top.client, topUs, totalUs, requesters };
  }

  /** Returns null if no other client is active. */
  loadOf(client: string, nowMs: number): Load | null {
    const usedMs = this.#clients.get(client)?.usedMs ?? 0;
    const other = this.#latestRequesters.find((requester) => requester.client !== client);
    if (other === undefined || nowMs - other.atMs > activeMs) return null;
    let [ownMs, totalMs, members] = [usedMs, this.#totalMs, 1];
    for (const [peer, { atMs, report }] of this.#reports) {
      if (nowMs - atMs > memoryMs) {
        this.#reports.delete(peer);
        continue;
      }
      totalMs += report.totalUs / microsecondsPerMs;
      if (report.top !== client) continue;
      ownMs += report.topUs / microsecondsPerMs;
      members++;
    }
    const othersMs = totalMs - ownMs;
    return {
      isDominant: ownMs > othersMs && usedMs >= bounds.unthrottledMs,
      rate: usedMs / memoryMs,
      guaranteedRate: Math.max(bounds.minThrottledRate, (bounds.dominanceFactor * othersMs) / memoryMs) / members,
      // The periods of other members end at other times, and their reports may be late.
      areOthersWaiting: nowMs - other.atMs <= 1.5 * bounds.throttlePeriodMs,
    };
  }

  #noteRequesters(clients: readonly string[], atMs: number): void {
    const earlier = this.#latestRequesters.filter(({ client }) => !clients.includes(client));
    this.#latestRequesters = [...clients.map((client) => ({ client, atMs })), ...earlier].slice(0, reportedRequesters);
  }
}
