import { type ErrorCode, ProtocolError, wireLimits } from '@conclave/protocol';

/**
 * One parsed request, and the means to stream its response. The API knows nothing else about its transport, so it also
 * runs in the simulator.
 */
export interface HttpExchange {
  readonly method: string;
  /** The path and the query. */
  readonly url: string;
  /** All values of each header, by its name in lower case. */
  readonly headersDistinct: Readonly<Partial<Record<string, readonly string[]>>>;
  /** Remote IP address. Without it the client counts as local. */
  readonly address: string | undefined;
  /** Aborts when the response has been sent or the client has left. */
  readonly signal: AbortSignal;
  readBody(): AsyncIterable<Buffer> | Iterable<Buffer>;
  /** Must be called before a request waits or streams. Throws `ProtocolError` if there is no room for it. */
  keepOpen(): void;
  /** Sends server-sent events. The first call responds with status 200. */
  sendEvents(events: Buffer, onWritten: () => void): void;
  /** Closes the connection, and drops all that is unsent. */
  destroy(): void;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  /** Encoded JSON. */
  readonly body: Buffer;
}

/** The last events of a response that `sendEvents` has begun. */
export interface StreamEnd {
  readonly events: string;
}

/**
 * Returns the credentials in `Authorization: Bearer` (RFC 6750 §2.1), or `null`. Other schemes belong to a proxy and
 * are ignored. Throws ProtocolError if the header is malformed, repeated or too long.
 */
export function bearerCredentials({ headersDistinct }: Pick<HttpExchange, 'headersDistinct'>): string | null {
  const headers = headersDistinct['authorization'] ?? [];
  if (!headers.some((header) => /^Bearer\b/i.test(header))) return null;
  const credentials = /^Bearer +([\w.~+/-]+=*)$/i.exec(headers.join())?.[1];
  if (credentials === undefined) {
    throw new ProtocolError('UNAUTHENTICATED', 'expected one Authorization header of the form "Bearer TOKEN"');
  }
  const limit = wireLimits.maxCredentialsBytes;
  if (credentials.length <= limit) return credentials;
  throw new ProtocolError('UNAUTHENTICATED', `the credentials have ${credentials.length} bytes; the limit is ${limit}`);
}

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
