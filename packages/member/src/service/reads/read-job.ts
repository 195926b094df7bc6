import {
  type ClientOperation,
  type Consistency,
  decodeOperation,
  isReadOnly,
  limits,
  missingForOperation,
  ProtocolError,
  type Query,
  type Txn,
} from '@conclave/protocol';
import type { Response, StateMachine } from '@conclave/state-machine';
import type { MemberQuotas } from '../../access/member-quotas.ts';
import { restrictQuery, visiblePart } from '../../access/visibility.ts';
import { admissionLimits } from '../../admission/limits.ts';
import type { MemberContext } from '../../component.ts';
import { copyViews } from '../../copy-views.ts';
import type { QueryCall } from '../calls.ts';
import type { Job } from '../job.ts';
import type { Request } from '../request.ts';
import type { Staleness } from './staleness.ts';

export interface ReadServices extends Pick<MemberContext, 'clock' | 'machine'> {
  readonly quotas: MemberQuotas;
  readonly staleness: Staleness;
}

/** Size of a transaction with a few steps. Decoded, a larger one can take fifty times its size, so it waits encoded. */
const maxDecodedBytes = 128;

const lent = { isLent: true } as const;

/** Evaluates a query. A large one takes several steps, and other clients get their turn in between. */
export class ReadJob implements Job {
  readonly request: Request;
  readonly consistency: Consistency;
  readonly minRevision: number;
  readonly isPointRead: boolean;
  readonly #services: ReadServices;
  #query: Query | Txn | Uint8Array;
  #steps: ReturnType<StateMachine['queryInSteps']> | null = null;
  /** For a local read, when the evaluation began, and the staleness of the state at that time. */
  #began: { readonly atMs: number; readonly stalenessMs: number } | null = null;
  #sweeps = 0;

  /** Throws `ProtocolError` if the operation writes. */
  constructor(services: ReadServices, request: Request, call: QueryCall, query: ClientOperation) {
    if (!isReadOnly(query))
      throw new ProtocolError('INVALID_ARGUMENT', `operation: ${query.type} writes, so send it as a mutation`);
    this.request = request;
    this.consistency = call.consistency;
    this.minRevision = call.minRevision;
    this.isPointRead = query.type === 'range' && query.range.end === null;
    this.#services = services;
    this.#query = query.type === 'txn' && call.operation.length > maxDecodedBytes ? copyViews(call.operation) : query;
    if (query.type === 'range' && call.first !== undefined) this.#query = Object.assign(query, { first: call.first });
    if (query.type === 'range' && request.envelope.borrowsReply === true) Object.assign(query, lent);
  }

  estimateResponseBytes(): number {
    // One revision can release thousands of reads, so decoding them must wait for the scheduler.
    if (this.#query instanceof Uint8Array) return limits.maxRangeBytes;
    return this.#services.machine.estimateResponseBytes(this.#query);
  }

  execute(): boolean {
    if (this.#steps === null) {
      const { clock, machine, staleness } = this.#services;
      if (this.consistency === 'local') this.#began = { atMs: clock.nowMs(), stalenessMs: staleness.boundMs() };
      const query = restrictQuery(this.request.client.caller, this.#decoded);
      if (this.request.outputBytes <= admissionLimits.smallBytes) return this.#complete(machine.query(query));
      this.#steps = machine.queryInSteps(query);
    }
    const { done, value } = this.#steps.next();
    return done === true ? this.#complete(value) : true;
  }

  #complete(response: Response): false {
    const { clock, quotas } = this.#services;
    const began = this.#began;
    const ageMs = began === null || this.#steps === null ? 0 : Math.ceil(clock.nowMs() - began.atMs);
    const stalenessMs = began === null ? null : Math.min(began.stalenessMs + ageMs, Number.MAX_SAFE_INTEGER);
    this.request.completeWith(visiblePart(this.request.client.caller, quotas.complete(response)), stalenessMs);
    return false;
  }

  recheck(): ProtocolError | null {
    return this.request.client.caller.recheck(missingForOperation, this.#decoded);
  }

  /** Most reads complete before their second sweep, so copying on the first would be wasted. */
  onSweep(): void {
    if (++this.#sweeps === 2) this.#query = copyViews(this.#query);
  }

  get #decoded(): Query | Txn {
    return this.#query instanceof Uint8Array ? (decodeOperation(this.#query) as Txn) : this.#query;
  }
}
