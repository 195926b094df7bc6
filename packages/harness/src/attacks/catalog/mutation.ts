import { encodeOperation, type Identity, type Mutation } from '@conclave/protocol';
import type { Request } from '../raw-connection.ts';

/** Returns the request for a mutation, without a reason and without a deadline. */
export function mutate(id: number, identity: Identity, operation: Mutation): Request {
  return {
    type: 'mutate',
    id,
    identity,
    reason: null,
    emergency: null,
    deadlineMs: null,
    operation: encodeOperation(operation),
  };
}
