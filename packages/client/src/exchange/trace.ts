import type { ClientMessage } from '@conclave/protocol';
import type { Span, Tracer } from '../platform/environment.ts';

/** OpenTelemetry's SpanKind.CLIENT and SpanStatusCode.ERROR. */
const clientKind = 2;
const errorStatus = 2;
/** The sampled flag of W3C Trace Context. */
const sampledFlag = 1;

/** The span of one request, from the call to the response. Each attempt and each transient error is an event. */
export class RequestSpan {
  readonly #report: (error: unknown, where: string) => void;
  #span: Span | null = null;

  constructor(tracer: Tracer, label: string, report: (error: unknown, where: string) => void) {
    this.#report = report;
    // Use only the first word of the label. Keys in span names would make their cardinality unbounded.
    const attributes = { 'conclave.request': label };
    this.#safely(() => {
      this.#span = tracer.startSpan(`conclave ${label.split(' ', 1)[0]}`, { kind: clientKind, attributes });
    });
  }

  /** The W3C `traceparent` that members attach their spans to, or `null` if the request is not sampled. */
  get parent(): string | null {
    let parent: string | null = null;
    this.#safely(() => {
      const context = this.#span?.spanContext();
      if (context === undefined || (context.traceFlags & sampledFlag) === 0) return;
      parent = `00-${context.traceId}-${context.spanId}-01`;
    });
    return parent;
  }

  recordAttempt(message: ClientMessage): void {
    const identity = message.type === 'mutate' && message.identity.by === 'session' ? message.identity : null;
    this.#safely(() => {
      if (identity !== null) {
        this.#span?.setAttributes({ 'conclave.session': identity.session, 'conclave.sequence': identity.sequence });
      }
      this.#span?.addEvent('sent');
    });
  }

  recordRejection(code: string): void {
    this.#safely(() => this.#span?.addEvent('refused', { code }));
  }

  /** Ends the span. `failure` is `null` on success. */
  end(failure: unknown): void {
    this.#safely(() => {
      if (failure !== null) {
        const { code, message, outcome } = failure as Readonly<Record<string, unknown>>;
        this.#span?.setAttributes({ 'conclave.code': String(code), 'conclave.outcome': String(outcome) });
        this.#span?.setStatus({ code: errorStatus, message: String(message) });
      }
      this.#span?.end();
    });
  }

  /** An exception from the application's tracer ends the trace, but not the request. */
  #safely(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.#span = null;
      this.#report(error, 'the tracer');
    }
  }
}
