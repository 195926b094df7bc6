import type { Traced } from '@conclave/protocol';
import type { MemberContext } from '../component.ts';
import type { Phase } from '../environment.ts';
import type { RequestResult } from './responder.ts';

/** Bounds the trace of a write that is retried many times. The last phase absorbs the remaining time. */
const maxPhases = 32;

/** Records the phases of a request that carries a trace context. */
export class RequestTrace {
  readonly #traceparent: string;
  readonly #type: string;
  readonly #context: MemberContext;
  readonly #startedMs: number;
  readonly #phases: { readonly phase: Phase; readonly startedMs: number }[] = [];

  constructor(context: MemberContext, { traceparent }: Traced, type: string) {
    this.#traceparent = traceparent;
    this.#type = type;
    this.#context = context;
    this.#startedMs = context.clock.nowMs();
  }

  enter(phase: Phase): void {
    if (this.#phases.length < maxPhases) this.#phases.push({ phase, startedMs: this.#context.clock.nowMs() });
  }

  end(result: RequestResult): void {
    const error = 'error' in result ? result.error : result.response.type === 'error' ? result.response : null;
    this.#context.traced?.({
      traceparent: this.#traceparent,
      type: this.#type,
      startedMs: this.#startedMs,
      endedMs: this.#context.clock.nowMs(),
      phases: [...this.#phases],
      code: error?.code ?? null,
    });
  }
}
