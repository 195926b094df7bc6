// Host administrators connect through a member's data directory. They must be able to undo whatever an intruder with
// the admin role has stored, so a full table does not stop them.
import { limits } from '@conclave/protocol';
import { limitExceeded } from '../errors.ts';

export function isHostAdmin(principal: string | null): boolean {
  return principal?.startsWith('host/') === true;
}

interface Growth {
  readonly before: number;
  readonly after: number;
  readonly limit: number;
}

/**
 * Throws LIMIT_EXCEEDED if a table grows beyond its limit, which includes a reserve for host administrators. Other
 * admins can still change a table that reaches into the reserve.
 */
export function checkGrowth(principal: string | null, plural: string, { after, before, limit }: Growth): void {
  const allowed = isHostAdmin(principal) ? limit + limits.reservedRules : limit;
  if (after > Math.max(allowed, before)) throw limitExceeded(`the cluster would have ${after} ${plural}`, allowed);
}
