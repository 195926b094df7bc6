import { messageOf } from '@conclave/formats';

/** Returns a readable reason for an error from a socket, DNS or TLS. */
export function describeNetworkError(error: unknown): string {
  // If a host name has several addresses, Node.js reports an AggregateError without a message.
  if (error instanceof AggregateError) return error.errors.map(describeNetworkError).join(', ');
  const message = messageOf(error);
  // OpenSSL surrounds its reason with a thread ID and a source location.
  const [, tlsReason] = /:SSL routines:[^:]*:([^:]+)/.exec(message) ?? [];
  return tlsReason === undefined ? message : `TLS error: ${tlsReason}`;
}
