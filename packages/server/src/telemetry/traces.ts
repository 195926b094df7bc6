import type { MemberId, TracedRequest } from '@conclave/member';
import { ROOT_CONTEXT, SpanKind, SpanStatusCode, TraceFlags, trace } from '@opentelemetry/api';
import type { Logger } from 'pino';
import { registeredTelemetry } from './open-telemetry.ts';

/** W3C Trace Context version 00 with the sampled flag set. */
const traceparentPattern = /^00-(?<traceId>[\da-f]{32})-(?<spanId>[\da-f]{16})-01$/;

/** Returns a callback that records a traced request as a child of the client's span. */
export function createSpanRecorder(member: MemberId, log: Logger): (request: TracedRequest) => void {
  let isBroken = false;
  return (request) => {
    if (isBroken) return;
    try {
      record(member, request);
    } catch (error) {
      log.warn({ error: String(error) }, 'OpenTelemetry failed to record a span: tracing is now disabled');
      isBroken = true;
    }
  };
}

function record(member: MemberId, request: TracedRequest): void {
  const { spanId, traceId } = traceparentPattern.exec(request.traceparent)?.groups ?? {};
  const tracer = registeredTelemetry().trace?.getTracer('@conclave/server');
  if (tracer === undefined || spanId === undefined || traceId === undefined) return;
  // The member reports monotonic times, but spans need wall-clock times.
  const epochMs = Date.now() - performance.now();
  const { startedMs, code, endedMs, phases, type } = request;
  const caller = { traceId, spanId, traceFlags: TraceFlags.SAMPLED, isRemote: true };
  const span = tracer.startSpan(
    `conclave member ${type}`,
    { kind: SpanKind.SERVER, startTime: epochMs + startedMs, attributes: { 'conclave.member': member } },
    trace.setSpanContext(ROOT_CONTEXT, caller),
  );
  if (code !== null) span.setAttribute('conclave.code', code).setStatus({ code: SpanStatusCode.ERROR });
  const spanContext = trace.setSpan(ROOT_CONTEXT, span);
  for (const [i, { startedMs: fromMs, phase }] of phases.entries()) {
    const untilMs = phases[i + 1]?.startedMs ?? endedMs;
    tracer.startSpan(phase, { startTime: epochMs + fromMs }, spanContext).end(epochMs + untilMs);
  }
  span.end(epochMs + endedMs);
}
