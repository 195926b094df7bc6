import type { MemberId } from '@conclave/core';
import type { MemberSettings } from '@conclave/member';
import type { RosterEntry } from '@conclave/storage';
import type { MemberHost } from './host.ts';
import type { Oracle } from './oracle.ts';

/** A new member that has been added but not yet started. */
export interface Joiner {
  readonly id: MemberId;
  readonly clientUrl: string;
  readonly peerUrl: string;
  readonly joinSecret: Uint8Array;
  /** The members that its token lists. By default, those in the latest member table. */
  readonly members?: readonly RosterEntry[];
}

/** Returns the settings that a new member gets from its join token. */
export function joinSettings(
  { clientUrl, id, joinSecret, members, peerUrl }: Joiner,
  hosts: readonly MemberHost[],
  oracle: Oracle,
): Pick<MemberSettings, 'enrollment' | 'members'> {
  const others = hosts.map((host) => ({
    id: host.id,
    name: `m${host.id}`,
    clientUrl: host.clientUrl,
    peerUrl: host.peerUrl,
  }));
  const listed = members ?? oracle.members.map(({ key, member }) => ({ id: member as MemberId, key }));
  const keys = new Map(listed.flatMap(({ id: member, key }) => (key === null ? [] : [[member, key] as const])));
  return {
    members: [...others, { id, name: `member-${id}`, clientUrl, peerUrl }],
    enrollment: { by: 'token', secret: joinSecret, keys },
  };
}
