import type { ProtocolError } from '@conclave/protocol';
import type { Response, StateMachine } from '@conclave/state-machine';
import type { MemberContext } from '../../component.ts';
import { copyViews } from '../../copy-views.ts';
import type { Outbox } from '../outbox.ts';
import type { Progress, ScheduledRequest } from '../request-scheduler.ts';
import type { Staleness } from './staleness.ts';
import { toQuery, type WaitingQuery } from './waiting-query.ts';

export type ReadResult =
  /** `stalenessMs` is `null` for a linearizable read. */
  { readonly response: Response; readonly stalenessMs: number | null } | { readonly error: ProtocolError };

export interface ReadRequest {
  readonly outbox: Outbox;
  /** Replaced with a copy if the read has to wait. */
  query: WaitingQuery;
  readonly consistency: 'linearizable' | 'local';
  readonly deadlineMs: number;
  readonly respond: (result: ReadResult) => void;
}

/** A read that is evaluated in steps, once its client has room for the response. */
export class ScheduledRead implements ScheduledRequest {
  readonly outbox: Outbox;
  readonly deadlineMs: number;
  readonly #context: MemberContext;
  readonly #staleness: Staleness;
  readonly #request: ReadRequest;
  /** Estimated size of the response. `null` until an encoded query first runs. */
  #responseBytes: number | null;
  #steps: ReturnType<StateMachine['queryInSteps']> | null = null;
  /** When evaluation began, and the staleness of the state at that time. */
  #readAtMs = 0;
  #stalenessMs = 0;
  #sweeps = 0;

  constructor(context: MemberContext, staleness: Staleness, request: ReadRequest, responseBytes: number | null) {
    this.outbox = request.outbox;
    this.deadlineMs = request.deadlineMs;
    this.#context = context;
    this.#staleness = staleness;
    this.#request = request;
    this.#responseBytes = responseBytes;
  }

  run(hasTime: () => boolean): Progress {
    this.#steps ??= this.#begin();
    if (this.#steps === null) return 'blocked';
    do {
      const { done, value } = this.#steps.next();
      if (done === true) {
        this.#end(value);
        return 'done';
      }
    } while (hasTime());
    return 'unfinished';
  }

  #begin(): ReturnType<StateMachine['queryInSteps']> | null {
    const { clock, machine } = this.#context;
    this.#responseBytes ??= machine.estimateResponseBytes(toQuery(this.#request.query));
    if (!this.outbox.hasRoom(this.#responseBytes)) return null;
    this.outbox.reserve(this.#responseBytes);
    this.#readAtMs = clock.nowMs();
    if (this.#request.consistency === 'local') this.#stalenessMs = this.#staleness.boundMs();
    return machine.queryInSteps(toQuery(this.#request.query));
  }

  #end(response: Response): void {
    this.outbox.unreserve(this.#responseBytes ?? 0);
    const { clock } = this.#context;
    const ageMs = Math.ceil(clock.nowMs() - this.#readAtMs) + this.#stalenessMs;
    const stalenessMs = Math.min(ageMs, Number.MAX_SAFE_INTEGER);
    this.#request.respond({ response, stalenessMs: this.#request.consistency === 'local' ? stalenessMs : null });
  }

  reject(error: ProtocolError): void {
    if (this.#steps !== null) this.outbox.unreserve(this.#responseBytes ?? 0);
    this.#request.respond({ error });
  }

  onSweep(): void {
    // Copy the query so that it does not keep its frame in memory. Most reads complete before their second sweep.
    if (++this.#sweeps === 2) this.#request.query = copyViews(this.#request.query);
  }
}
