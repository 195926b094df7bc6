import type { ProtocolError, Query, Txn } from '@conclave/protocol';
import type { Response, StateMachine } from '@conclave/state-machine';
import { owned } from '../../copy-views.ts';
import type { Clock } from '../../environment.ts';
import type { Outbox } from '../outbox.ts';
import type { Progress, ScheduledRequest } from '../request-scheduler.ts';

export type ReadAnswer =
  /** `stalenessMs` is `null` for a linearizable read. */
  { readonly response: Response; readonly stalenessMs: number | null } | { readonly error: ProtocolError };

export interface ReadRequest {
  readonly outbox: Outbox;
  readonly query: Query | Txn;
  readonly consistency: 'linearizable' | 'local';
  readonly deadlineMs: number;
  readonly settle: (answer: ReadAnswer) => void;
}

/** What a read needs of its member. */
export interface ReadServices {
  readonly machine: Pick<StateMachine, 'answerBytes' | 'query' | 'queryInSteps' | 'revision'>;
  readonly clock: Clock;
  /** Returns how old the state may be, in milliseconds. */
  readonly stalenessMs: () => number;
}

/** A read that is evaluated in steps, when its client has room for the answer. */
export class ScheduledRead implements ScheduledRequest {
  readonly outbox: Outbox;
  readonly deadlineMs: number;
  readonly #services: ReadServices;
  readonly #request: ReadRequest;
  readonly #answerBytes: number;
  #query: Query | Txn;
  #steps: ReturnType<StateMachine['queryInSteps']> | null = null;
  /** When the state was current that it reads, and how old that was then. */
  #readAtMs = 0;
  #stalenessMs = 0;
  /** How often it was found waiting. */
  #looks = 0;

  constructor(services: ReadServices, request: ReadRequest, answerBytes: number) {
    this.outbox = request.outbox;
    this.deadlineMs = request.deadlineMs;
    this.#services = services;
    this.#request = request;
    this.#query = request.query;
    this.#answerBytes = answerBytes;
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
    if (!this.outbox.hasRoom(this.#answerBytes)) return null;
    this.outbox.reserve(this.#answerBytes);
    const { clock, machine, stalenessMs } = this.#services;
    this.#readAtMs = clock.nowMs();
    if (this.#request.consistency === 'local') this.#stalenessMs = stalenessMs();
    return machine.queryInSteps(this.#query);
  }

  #end(response: Response): void {
    this.outbox.unreserve(this.#answerBytes);
    const { clock } = this.#services;
    const ageMs = Math.ceil(clock.nowMs() - this.#readAtMs) + this.#stalenessMs;
    const stalenessMs = Math.min(ageMs, Number.MAX_SAFE_INTEGER);
    this.#request.settle({ response, stalenessMs: this.#request.consistency === 'local' ? stalenessMs : null });
  }

  refuse(error: ProtocolError): void {
    if (this.#steps !== null) this.outbox.unreserve(this.#answerBytes);
    this.#request.settle({ error });
  }

  stillWaits(): void {
    // A copy at the first look would be made for many that are about to be answered.
    if (++this.#looks === 2) this.#query = owned(this.#query);
  }
}
