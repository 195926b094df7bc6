import type { ConclaveError, ConclaveErrorCode } from '@conclave/client';

const expectedCodes: ReadonlySet<ConclaveErrorCode> = new Set<ConclaveErrorCode>([
  'CANCELLED',
  'CLIENT_CLOSED',
  'COMPACTED',
  'DEADLINE_EXCEEDED',
  'LOCK_BUSY',
  'LOCK_LOST',
  'NO_SPACE',
  'OUTCOME_UNKNOWN',
  'RESPONSE_FORGOTTEN',
  'SESSION_EXPIRED',
]);

/** Returns whether a correct application can receive this error while faults are injected. */
export function isExpected({ code, message }: ConclaveError): boolean {
  // A single attempt gives up if faults that outlast its TTL keep ending its requests.
  return expectedCodes.has(code) || (code === 'UNAVAILABLE' && message.includes('requests in a row were lost'));
}
