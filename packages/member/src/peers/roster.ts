import type { MemberId } from '@conclave/core';
import type { Membership } from '@conclave/state-machine';
import type { Roster, RosterEntry } from '@conclave/storage';
import type { MemberSettings } from '../settings.ts';

/** Lists the members that stay, and `contact` even if it is leaving, because it may be the only one that is up. */
export function rosterEntries({ members }: Membership, contact?: MemberId): RosterEntry[] {
  return members
    .filter(({ member, role }) => role !== 'removed' || member === contact)
    .map(({ clientUrl, key, member, peerUrl }) => ({ id: member as MemberId, clientUrl, peerUrl, key }));
}

/** Returns `null` unless the table has this member's key. Until then, a repaired member needs its join secret. */
export function rosterOf({ clusterId, id }: MemberSettings, table: Membership): Roster | null {
  const members = rosterEntries(table);
  const isEnrolled = members.some((member) => member.id === id && member.key !== null);
  return isEnrolled ? { clusterId, member: id, members, joinSecret: null } : null;
}
