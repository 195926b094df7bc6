import type { ConclaveErrorCode } from '@conclave/client';

/** Errors that a correct application can receive while faults are injected. */
export const expectedCodes: ReadonlySet<ConclaveErrorCode> = new Set<ConclaveErrorCode>([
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
