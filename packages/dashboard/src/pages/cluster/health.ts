import type { ClusterStatus, MemberStatus } from '../../cluster/status.ts';

export interface Health {
  readonly tone: 'good' | 'warn' | 'bad' | 'accent';
  readonly text: string;
}

/** A lag of up to this many entries is normal under load. */
const maxHealthyLag = 1_000;

/** Returns the number of committed entries that the member has not applied, or `null` if unknown. */
export function computeLag(
  { applied }: Pick<MemberStatus, 'applied'>,
  { members }: Pick<ClusterStatus, 'members'>,
): number | null {
  if (applied === null) return null;
  const committed = Math.max(...members.map(({ commit }) => commit ?? 0));
  return Math.max(0, committed - applied);
}

/** Includes learners that will be promoted once they catch up. */
function isJoining({ membership }: Pick<MemberStatus, 'membership'>, desiredRole: string | undefined): boolean {
  return membership === 'joining' || (membership === 'learner' && desiredRole === 'voter');
}

/** Returns the member's most severe condition. */
export function assessHealth(
  member: MemberStatus,
  cluster: Pick<ClusterStatus, 'members'>,
  desiredRole?: string,
): Health {
  const { diskLow, role, membership } = member;
  const joining = isJoining(member, desiredRole);
  if (joining && role === 'unreachable') return { tone: 'accent', text: 'Waiting to start' };
  if (role === 'unreachable') return { tone: 'bad', text: 'Unreachable' };
  if (diskLow === true) return { tone: 'warn', text: 'Disk low' };
  if (joining) return { tone: 'accent', text: 'Catching up' };
  if (membership === 'leaving') return { tone: 'accent', text: 'Leaving' };
  if (role === 'candidate') return { tone: 'warn', text: 'Campaigning' };
  if ((computeLag(member, cluster) ?? 0) > maxHealthyLag) return { tone: 'warn', text: 'Lagging' };
  return { tone: 'good', text: 'Healthy' };
}
