import { type ErrorCode, ProtocolError } from '@conclave/protocol';
import type { MemberContext } from '../component.ts';
import { bounds } from '../settings.ts';
import type { Reply } from './calls.ts';
import type { Request } from './request.ts';

/** Errors from the state machine that an operator may have to act on. The others are regular outcomes. */
const limitErrors: ReadonlySet<ErrorCode> = new Set(['LIMIT_EXCEEDED', 'TOO_LARGE']);

/** Reports a completed request to the metrics, the trace and the log. */
export function recordOutcome(context: MemberContext, request: Request, outcome: Reply | ProtocolError | null): void {
  const { clock, log, meters } = context;
  const isRejected = outcome instanceof ProtocolError;
  const error = isRejected ? outcome : outcome?.type === 'error' ? outcome.error : null;
  request.trace?.end(error?.code ?? null);
  if (request.client.isClosed) return;
  if (request.operationType !== null) {
    const tookMs = clock.nowMs() - request.startedMs;
    if (!isRejected) (request.callType === 'query' ? meters.reads : meters.writes).record(tookMs);
    if (tookMs >= bounds.slowRequestMs)
      log.warn({ ...describe(request), operation: request.operationType, tookMs: Math.round(tookMs) }, 'slow request');
  }
  if (error === null) return;
  if (!isRejected) meters.countIfOverQuota(error);
  if (!isRejected && !limitErrors.has(error.code)) return;
  meters.countRejection(error.code);
  // The auditor logs a missing permission.
  if (error.code !== 'PERMISSION_DENIED')
    log.warn({ ...describe(request), code: error.code, reason: error.message }, 'rejected a request');
}

/** Returns identifiers that the client also knows, so that the logs of both can be correlated. */
function describe({ id, client, session }: Request): Readonly<Record<string, unknown>> {
  const sender = session === null ? {} : { session: session.session, sequence: session.sequence };
  return { ...sender, author: client.author, address: client.transport.address, request: id };
}
