// What the fuzzer has sent, and what came of it.

export class FuzzViolation extends Error {
  override readonly name = 'FuzzViolation';
}

export type Outcome = 'accepted' | 'refused' | 'abandoned';

export interface SentRequest {
  /** The protocol and the operation. */
  readonly operation: string;
  readonly sender: string;
  readonly extremes: readonly string[];
  /** `null` while the fuzzer waits for a response, and after one such as 503 that leaves the outcome open. */
  outcome: Outcome | null;
}

const maxRecentRequests = 5_000;
const maxSuspects = 100;

export class Journal {
  total = 0;
  /** Moving average of the time until a response. */
  latencyMs = 100;
  /** Numbers of requests by operation. They show whether requests get past validation. */
  readonly counts: Map<string, { sent: number; accepted: number }> = new Map();
  readonly #recent: SentRequest[] = [];

  add(request: SentRequest): void {
    this.#recent[this.total++ % maxRecentRequests] = request;
    this.#countsOf(request).sent++;
  }

  settle(request: SentRequest, outcome: Outcome): void {
    if (request.outcome === 'accepted') return;
    if (outcome === 'accepted') this.#countsOf(request).accepted++;
    request.outcome = outcome;
  }

  /** Returns the latest requests that have extreme values and no outcome. */
  suspects(): SentRequest[] {
    const oldest = this.total % maxRecentRequests;
    const requests = [...this.#recent.slice(oldest), ...this.#recent.slice(0, oldest)];
    return requests.filter(({ extremes, outcome }) => outcome === null && extremes.length > 0).slice(-maxSuspects);
  }

  #countsOf({ operation }: SentRequest): { sent: number; accepted: number } {
    return this.counts.getOrInsert(operation, { sent: 0, accepted: 0 });
  }
}
