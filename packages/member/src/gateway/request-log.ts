import type { ErrorCode, Identity } from '@conclave/protocol';
import type { Clock, Logger } from '../environment.ts';
import { bounds } from '../settings.ts';

/** Request identifiers that the client also knows, so that client and member logs can be correlated. */
export interface RequestInfo {
  /** The request's ID on its connection. */
  readonly request: number;
  /** Only writes have an identity. */
  readonly identity?: Identity | undefined;
  readonly author: string | null;
  readonly address: string | undefined;
}

/** A rate-limited log of slow and rejected requests. It never contains keys or values. */
export class RequestLog {
  readonly #clock: Clock;
  readonly #log: Logger;
  readonly #slow = { second: 0, count: 0 };
  readonly #rejected = { second: 0, count: 0 };

  constructor(clock: Clock, log: Logger) {
    this.#clock = clock;
    this.#log = log;
  }

  slow(info: RequestInfo, operation: string, tookMs: number): void {
    const suppressedLines = this.#checkRateLimit(this.#slow);
    const timing = { operation, tookMs: Math.round(tookMs) };
    if (suppressedLines !== null) this.#log.warn({ ...logFields(info), ...timing, ...suppressedLines }, 'slow request');
  }

  rejected(info: RequestInfo, code: ErrorCode): void {
    const suppressedLines = this.#checkRateLimit(this.#rejected);
    if (suppressedLines !== null)
      this.#log.warn({ ...logFields(info), code, ...suppressedLines }, 'rejected a request');
  }

  /** Returns `null` if the per-second limit is reached. The next logged line reports how many were suppressed. */
  #checkRateLimit(lines: { second: number; count: number }): { readonly suppressedLines?: number } | null {
    const second = Math.floor(this.#clock.nowMs() / 1_000);
    const suppressedLines = lines.second === second ? 0 : lines.count - bounds.maxRequestsLogged;
    if (lines.second !== second) Object.assign(lines, { second, count: 0 });
    if (++lines.count > bounds.maxRequestsLogged) return null;
    return suppressedLines > 0 ? { suppressedLines } : {};
  }
}

function logFields({ address, author, identity, request }: RequestInfo): Readonly<Record<string, unknown>> {
  const sessionFields = identity?.by === 'session' ? { session: identity.session, sequence: identity.sequence } : {};
  return { ...sessionFields, author, client: address, request };
}
