// Scalar fields that many operations and messages share.

import { limits, wireLimits } from './limits.ts';
import { nullable } from './schema/composites.ts';
import { bytes, choice, integer, string } from './schema/primitives.ts';
import type { Infer } from './schema/schema.ts';

/** The cluster's logical clock. It starts at 1, and each mutation that changes keys or grants a lock adds one. */
export type Revision = Infer<typeof Revision>;
export const Revision = integer(0);

/** The revision of a new cluster. It is 1 as in etcd, whose clients read 0 as "no revision". */
export const initialRevision: Revision = 1;

/** A fencing token: the revision at which a lock was granted. Later grants always have larger fences. */
export type Fence = Infer<typeof Fence>;
export const Fence = integer(1);

/** The ID of a lease or session. IDs are never reused. */
export type LeaseId = Infer<typeof LeaseId>;
export const LeaseId = integer(1);

export const memberId = integer(1, limits.maxMemberId);
export const level = integer(1, limits.maxLevelNumber);
export const requestId = integer(1, 0xffff_ffff);
export const sequence = integer(1);
export const count = integer(0);
export const term = integer(1);
export const ttlMs = integer(limits.minTtlMs, limits.maxTtlMs);
export const leaseTtlMs = integer(limits.minTtlMs, limits.maxLeaseTtlMs);
export const delayMs = integer(0, limits.maxTtlMs);
/** Milliseconds since the Unix epoch. */
export const wallTimeMs = integer(0);
export const valueBytes = bytes(0, limits.maxRaisedValueBytes);
export const principal = string(limits.maxPrincipalBytes);
export const author = nullable(principal);
export const reason = nullable(string(limits.maxReasonBytes));
/** A client's account of why it could not renew a hold in time. */
export const explanation = string(limits.maxExplanationBytes);
/** A way back from a bad configuration value. */
export type Emergency = 'rollback' | 'forced';
export const emergency = nullable(choice<Emergency>({ rollback: 1, forced: 2 }));
/** Page size of a list query. 0 requests as many entries as fit in one result. */
export const pageLimit = integer(0, limits.maxListEntries);
export const shortString = string(wireLimits.maxNameBytes);
