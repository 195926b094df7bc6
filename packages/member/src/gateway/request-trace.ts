import { decodeOperation, type ErrorCode, type Traced } from '@conclave/protocol';
import type { Response } from '@conclave/state-machine';
import type { Environment } from '../environment.ts';
import type { Settled } from './writes/mutation.ts';

/**
 * Where a mutation is: `queue`: in this member's queue. `forward`: under way to the leader, until that says where it stands in its log. `commit`:
 * in the log, and not on a majority's disks yet, as far as this member knows. `apply`: committed.
 */
export type Phase = 'queue' | 'forward' | 'commit' | 'apply';

/** What became of a request whose caller traces it. Times are the member's monotonic ones. */
export interface TracedRequest {
  /** Of the caller's span, as its client gave it: not checked. */
  readonly traceparent: string;
  /** Type of the operation. */
  readonly type: string;
  readonly beganMs: number;
  readonly endedMs: number;
  /** Each ends with the next one, the last with the request. None of a read. */
  readonly phases: readonly { readonly phase: Phase; readonly beganMs: number }[];
  /** With what it was refused. */
  readonly code: ErrorCode | null;
}

/** When leaders change all the time, what comes after so many phases counts to the last of them. */
const maxPhases = 32;

type Tracing = Pick<Environment, 'clock' | 'traced'>;

/** Only of requests whose caller records a trace: nothing is measured for others. */
export class RequestTrace {
  readonly #traceparent: string;
  readonly #type: string;
  readonly #environment: Tracing;
  readonly #beganMs: number;
  readonly #phases: { readonly phase: Phase; readonly beganMs: number }[] = [];

  constructor({ traceparent }: Traced, operation: Uint8Array, environment: Tracing) {
    this.#traceparent = traceparent;
    this.#type = decodeOperation(operation).type;
    this.#environment = environment;
    this.#beganMs = environment.clock.nowMs();
  }

  enter(phase: Phase): void {
    if (this.#phases.length < maxPhases) this.#phases.push({ phase, beganMs: this.#environment.clock.nowMs() });
  }

  ended(answer: Settled | { readonly response: Response }): void {
    const refused = 'error' in answer ? answer.error : answer.response.type === 'error' ? answer.response : null;
    this.#environment.traced?.({
      traceparent: this.#traceparent,
      type: this.#type,
      beganMs: this.#beganMs,
      endedMs: this.#environment.clock.nowMs(),
      phases: [...this.#phases],
      code: refused?.code ?? null,
    });
  }
}
