import type { IncomingMessage } from 'node:http';
import { ProtocolError, wireLimits } from '@conclave/protocol';

/**
 * Returns the credentials in `Authorization: Bearer` (RFC 6750 §2.1), or `null`. Other schemes belong to a proxy and
 * are ignored. Throws ProtocolError if the header is malformed or repeated.
 */
export function bearerCredentials({ headersDistinct }: IncomingMessage): string | null {
  const headers = headersDistinct['authorization'] ?? [];
  if (!headers.some((header) => /^Bearer\b/i.test(header))) return null;
  const credentials = /^Bearer +([\w.~+/-]+=*)$/i.exec(headers.join())?.[1];
  if (credentials !== undefined && credentials.length <= wireLimits.maxCredentialsBytes) return credentials;
  throw new ProtocolError('UNAUTHENTICATED', 'expected one Authorization header of the form "Bearer TOKEN"');
}
