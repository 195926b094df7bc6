import { decodeOperation, type Operation, ProtocolError } from '@conclave/protocol';

/** Returns `null` for an operation that a member with a different release has forwarded. */
export function decodeKnown(operation: Uint8Array): Operation | null {
  try {
    return decodeOperation(operation);
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}
