import { ProtocolError } from '@conclave/protocol';

const maxQuotedLength = 256;

/** A refusal whose specific reason would tell the client about the access rules. Only the logs show `reason`. */
export class CredentialsError extends ProtocolError {
  readonly reason: string;

  constructor(code: 'UNAUTHENTICATED' | 'UNAVAILABLE', message: string, reason: string) {
    super(code, message);
    this.reason = reason;
  }
}

/** Formats a value from a JWT or an identity provider for a log line. Its sender controls its size and depth. */
export function quote(value: unknown): string {
  if (value === undefined) return 'missing';
  const flat = Array.isArray(value) ? value.slice(0, maxQuotedLength).map(elideObject) : elideObject(value);
  const text = JSON.stringify(flat);
  return text.length > maxQuotedLength ? `${text.slice(0, maxQuotedLength)}…` : text;
}

function elideObject(value: unknown): unknown {
  return typeof value === 'object' && value !== null ? '{…}' : value;
}
