import type { ErrorCode, Identity } from '@conclave/protocol';
import type { Clock, Logger } from '../environment.ts';
import { bounds } from '../settings.ts';

/** Whose request it is, as its client knows it, too: so one request is found in the logs of both. */
export interface Asked {
  /** Its id on this connection. */
  readonly request: number;
  /** Of a mutation. */
  readonly identity?: Identity | undefined;
  readonly author: string | null;
  readonly address: string | undefined;
}

/** Names requests that went badly. What is in them, keys included, never stands in the log; and a storm of them does not fill it. */
export class RequestLog {
  readonly #clock: Clock;
  readonly #log: Logger;
  readonly #slow = { second: 0, count: 0 };
  readonly #refused = { second: 0, count: 0 };

  constructor(clock: Clock, log: Logger) {
    this.#clock = clock;
    this.#log = log;
  }

  /** `operation`: its type. */
  slow(asked: Asked, operation: string, tookMs: number): void {
    const leftOut = this.#take(this.#slow);
    const what = { operation, tookMs: Math.round(tookMs) };
    if (leftOut !== null) this.#log.warn({ ...factsOf(asked), ...what, ...leftOut }, 'a slow request');
  }

  /** By this member: what the state answers is no refusal. */
  refused(asked: Asked, code: ErrorCode): void {
    const leftOut = this.#take(this.#refused);
    if (leftOut !== null) this.#log.warn({ ...factsOf(asked), code, ...leftOut }, 'refused a request');
  }

  /** Null: there were enough in this second. The next line says how many were left out. */
  #take(lines: { second: number; count: number }): { readonly leftOut?: number } | null {
    const second = Math.floor(this.#clock.nowMs() / 1_000);
    const leftOut = lines.second === second ? 0 : lines.count - bounds.maxRequestsLogged;
    if (lines.second !== second) Object.assign(lines, { second, count: 0 });
    if (++lines.count > bounds.maxRequestsLogged) return null;
    return leftOut > 0 ? { leftOut } : {};
  }
}

function factsOf({ address, author, identity, request }: Asked): Readonly<Record<string, unknown>> {
  const who = identity?.by === 'session' ? { session: identity.session, sequence: identity.sequence } : {};
  return { ...who, author, client: address, request };
}
