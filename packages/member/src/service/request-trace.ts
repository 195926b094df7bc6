import type { ErrorCode } from '@conclave/protocol';
import type { MemberContext } from '../component.ts';
import type { Phase } from '../environment.ts';

/** Bounds the trace of a write that is retried many times. The last phase absorbs the remaining time. */
const maxPhases = 32;

/** Records the phases of a request that carries a trace context. */
export class RequestTrace {
  readonly #traceparent: string;
  readonly #type: string;
  readonly #context: MemberContext;
  readonly #startedMs: number;
  readonly #phases: { readonly phase: Phase; readonly startedMs: number }[] = [];

  constructor(context: MemberContext, traceparent: string, type: string) {
    this.#traceparent = traceparent;
    this.#type = type;
    this.#context = context;
    this.#startedMs = context.clock.nowMs();
  }

  enter(phase: Phase): void {
    if (this.#phases.length < maxPhases) this.#phases.push({ phase, startedMs: this.#context.clock.nowMs() });
  }

  /** `code` is `null` if the request succeeded. */
  end(code: ErrorCode | null): void {
    this.#context.traced?.({
      traceparent: this.#traceparent,
      type: this.#type,
      startedMs: this.#startedMs,
      endedMs: this.#context.clock.nowMs(),
      phases: [...this.#phases],
      code,
    });
  }
}
