import type { ErrorCode, ProtocolError } from '@conclave/protocol';
import type { HttpResponse } from './exchange.ts';

const statuses: Readonly<Partial<Record<ErrorCode, number>>> = {
  INVALID_ARGUMENT: 400,
  UNAUTHENTICATED: 401,
  PERMISSION_DENIED: 403,
  TOO_LARGE: 413,
  POLICY_VIOLATION: 422,
  NOT_FOUND: 404,
  COMPACTED: 410,
  SESSION_EXPIRED: 410,
  FUTURE_REVISION: 409,
  FENCED: 409,
  RESPONSE_FORGOTTEN: 409,
  LIMIT_EXCEEDED: 409,
  NOT_LEADER: 503,
  UNAVAILABLE: 503,
  OVERLOADED: 503,
  NO_SPACE: 507,
  DEADLINE_EXCEEDED: 504,
  OUTCOME_UNKNOWN: 504,
};

export function errorResponse({ code, details, message, outcome }: ProtocolError): HttpResponse {
  const body = { error: code, message, outcome, ...(code === 'POLICY_VIOLATION' && { details }) };
  return {
    status: statuses[code] ?? 500,
    headers: code === 'UNAUTHENTICATED' ? { 'www-authenticate': 'Bearer' } : {},
    body: Buffer.from(`${JSON.stringify(body)}\n`),
  };
}
