import { ProtocolError, wireLimits } from '@conclave/protocol';
import type { HttpExchange } from './exchange.ts';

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
