// Signed fences, which a resource can verify without contacting the cluster.

import { requestId, shortString } from '../fields.ts';
import { wireLimits } from '../limits.ts';
import { LockName, LockRequestId } from '../operations/locks.ts';
import { nullable, variant } from '../schema/composites.ts';
import { string } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';

/**
 * Requests a signed fence. The check of the hold is linearizable. Fails with `FENCED` unless the holder's session is
 * attached to this connection, and with `INVALID_ARGUMENT` if the name is not UTF-8 or not one of the hold's locks.
 */
export interface ProofRequest extends Infer<typeof ProofRequest> {}
export const ProofRequest = variant('proofRequest', 30, {
  id: requestId,
  name: LockName,
  holder: LockRequestId,
  /** The resource that the proof is for. */
  audience: shortString,
});

/** The response to `proofRequest`. */
export interface Proof extends Infer<typeof Proof> {}
export const Proof = variant('proof', 100, {
  id: requestId,
  /** `null` if the lock is not held. */
  jwt: nullable(string(wireLimits.maxProofBytes)),
});
