// The operations that give a member its addresses. Their results are in cluster.ts.

import { memberId } from '../fields.ts';
import { limits } from '../limits.ts';
import { memberUrlProblem } from '../member-url.ts';
import { nullable, refine, variant } from '../schema/composites.ts';
import { bytes, string } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';
import { SchemaViolation } from '../schema/violation.ts';
import { DesiredRole, memberName } from './cluster.ts';

export type MemberUrl = Infer<typeof MemberUrl>;
export const MemberUrl = refine(string(limits.maxMemberUrlBytes), '`ws://HOST:PORT` or `wss://HOST:PORT`', (url) => {
  const problem = memberUrlProblem(url);
  if (problem !== null) throw new SchemaViolation(problem);
});

/** Registers a member under a new ID. Its URLs must be unique in the cluster. */
export interface MemberAdd extends Infer<typeof MemberAdd> {}
export const MemberAdd = variant('memberAdd', 13, {
  /** Display name. Defaults to `member-ID`. */
  name: nullable(memberName),
  clientUrl: MemberUrl,
  peerUrl: MemberUrl,
  /** SHA-256 of the public half of the join key, or of a plain secret of 16 bytes. */
  joinSecretHash: bytes(limits.joinSecretHashBytes, limits.joinSecretHashBytes),
  role: DesiredRole,
});

/** Changes a member's name or URLs. `null` leaves a field unchanged. */
export interface MemberUpdate extends Infer<typeof MemberUpdate> {}
export const MemberUpdate = variant('memberUpdate', 14, {
  member: memberId,
  name: nullable(memberName),
  clientUrl: nullable(MemberUrl),
  peerUrl: nullable(MemberUrl),
});
