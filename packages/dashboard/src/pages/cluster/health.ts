import type { Problem } from '@conclave/admin-tasks';
import { countVoters, describeAlarm, type MemberSample } from '@conclave/protocol';
import type { ClusterStatus, MemberStatus } from '../../cluster/status.ts';
import { formatCount } from '../../design/format.ts';

export interface Health {
  readonly tone: 'good' | 'warn' | 'bad' | 'accent' | 'muted';
  readonly text: string;
}

export function toneOf({ severity }: Pick<Problem, 'severity'>): 'bad' | 'warn' {
  return severity === 'outage' || severity === 'critical' ? 'bad' : 'warn';
}

/** Sums up the cluster in one sentence. `problems` are ordered worst first, and `null` if unknown. */
export function assessCluster({ leader }: Pick<ClusterStatus, 'leader'>, problems: readonly Problem[] | null): Health {
  if (problems === null) return { tone: 'muted', text: 'The health of the cluster is unknown' };
  const [worst] = problems;
  if (worst === undefined) return { tone: 'good', text: 'No problems found' };
  if (leader === null) return { tone: 'bad', text: 'The cluster is unavailable' };
  if (problems.some(({ kind }) => kind === 'writesRefused')) return { tone: 'bad', text: 'The cluster rejects writes' };
  return { tone: toneOf(worst), text: 'The cluster is available, but needs attention' };
}

/** Says how many voters are online, and how many more can fail or are needed. */
export function assessVoters({ members }: Pick<ClusterStatus, 'members'>): {
  readonly tone: 'bad' | 'warn' | '';
  readonly online: string;
  readonly margin: string;
} {
  const { needed, reachable, voters } = countVoters(members);
  const online = `${reachable} of ${voters}`;
  if (reachable < needed) return { tone: 'bad', online, margin: `${needed} needed` };
  return { tone: reachable < voters ? 'warn' : '', online, margin: `${reachable - needed} can fail` };
}

export interface SampleSummary {
  /** `null` until a member has reported. */
  readonly connections: number | null;
  /** The member with the least free space, or `null` if none has reported it. */
  readonly fullestDisk: { readonly member: MemberStatus; readonly freeBytes: number } | null;
}

/** Leaves out unreachable and removed members, whose last samples are old. */
export function summarizeSamples(
  { members }: Pick<ClusterStatus, 'members'>,
  samples: ReadonlyMap<number, Pick<MemberSample, 'connections' | 'freeBytes'>>,
): SampleSummary {
  let connections: SampleSummary['connections'] = null;
  let fullestDisk: SampleSummary['fullestDisk'] = null;
  for (const member of members) {
    const sample = samples.get(member.id);
    if (sample === undefined || member.role === 'unreachable') continue;
    connections = (connections ?? 0) + sample.connections;
    const { freeBytes } = sample;
    if (freeBytes !== null && (fullestDisk === null || freeBytes < fullestDisk.freeBytes))
      fullestDisk = { member, freeBytes };
  }
  return { connections, fullestDisk };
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

/** Describes a member's lag. Members report at different moments, so a small one means nothing. */
export function describeLag(lag: number | null): string {
  if (lag === null) return '';
  return lag > maxHealthyLag ? `${formatCount(lag)} behind` : 'up to date';
}

/** Returns the member's most severe condition. */
export function assessHealth(
  member: MemberStatus,
  cluster: Pick<ClusterStatus, 'members'>,
  problems: readonly Problem[] | null,
): Health {
  if (problems === null) return { tone: 'muted', text: 'Unknown' };
  const { id, role, membership } = member;
  const joining = membership === 'joining';
  if (joining && role === 'unreachable') return { tone: 'accent', text: 'Waiting to start' };
  const isDamaged = problems.some((problem) => problem.kind === 'dataLost' && problem.member === id);
  if (role === 'unreachable') return { tone: 'bad', text: isDamaged ? 'Waiting for repair' : 'Unreachable' };
  const worst = problems.find((problem) => (problem.member ?? id) === id);
  if (worst !== undefined) return { tone: toneOf(worst), text: describeAlarm(worst.kind).title };
  if (joining) return { tone: 'accent', text: 'Catching up' };
  if (membership === 'leaving') return { tone: 'accent', text: 'Leaving' };
  if (role === 'candidate') return { tone: 'warn', text: 'Campaigning' };
  if ((computeLag(member, cluster) ?? 0) > maxHealthyLag) return { tone: 'warn', text: 'Lagging' };
  return { tone: 'good', text: 'Healthy' };
}
