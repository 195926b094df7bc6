/** The subset of OpenTelemetry's `Span` that the client uses. */
export interface Span {
  /** Returns the IDs that members attach their own spans to. */
  spanContext(): { readonly traceId: string; readonly spanId: string; readonly traceFlags: number };
  /** Receives the session and sequence number of a write, and the code and outcome of a failure. */
  setAttributes(attributes: Record<string, string | number | boolean>): unknown;
  /** Receives `sent` for each attempt and `refused` for each transient error. */
  addEvent(name: string, attributes?: Record<string, string | number | boolean>): unknown;
  /** Called if the request fails. */
  setStatus(status: { code: number; message?: string }): unknown;
  /** Called once, when the request settles. */
  end(): void;
}

/** The subset of OpenTelemetry's `Tracer` that the client uses. */
export interface Tracer {
  /** Called at the start of each request. */
  startSpan(name: string, options?: { kind?: number; attributes?: Record<string, string | number | boolean> }): Span;
}
