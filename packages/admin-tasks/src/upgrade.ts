// The progress of a rolling upgrade.
import type { ClusterStatus } from '@conclave/client';

export interface UpgradeProgress {
  /**
   * - `complete`: all members run one release, and the cluster uses its newest level
   * - `mixed`: the members run different releases
   * - `ready`: all members run one release, and the upgrade can be finalized
   * - `unknown`: the reachable members run one release, but others are unreachable
   */
  readonly phase: 'complete' | 'mixed' | 'ready' | 'unknown';
  /** The highest level that the cluster uses or that a reachable member supports. */
  readonly targetLevel: number;
  /** Advice for the operator. */
  readonly nextStep: string;
}

type Running = Pick<ClusterStatus['members'][number], 'id' | 'release' | 'maxLevel'>;

/** Returns the progress that `conclave upgrade status`, `conclave check` and the dashboard report. */
export function assessUpgrade(status: Pick<ClusterStatus, 'level'> & { members: readonly Running[] }): UpgradeProgress {
  const { level, members } = status;
  const unreachable = members.filter(({ release }) => release === null);
  const reachable = members.filter(({ release }) => release !== null).toSorted(byRelease);
  const newest = reachable.at(-1);
  const older = reachable.filter((member) => byRelease(member, newest ?? member) < 0);
  const targetLevel = Math.max(level, newest?.maxLevel ?? level);
  if (older.length > 0) {
    // Two commits of `main` can have the same version.
    const isSameVersion = older.some(({ release }) => release === newest?.release);
    const target = isSameVersion ? `the build of member ${newest?.id}` : newest?.release;
    const nextStep = `Upgrade ${formatMembers(older)} to ${target}, or roll back the others.`;
    return { phase: 'mixed', targetLevel, nextStep };
  }
  if (unreachable.length > 0) {
    const nextStep = `Start or remove ${formatMembers(unreachable)}, whose release is unknown.`;
    return { phase: 'unknown', targetLevel, nextStep };
  }
  if (targetLevel > level) {
    const nextStep = `Once you trust ${newest?.release}, run conclave upgrade finalize. Until then, you can roll back.`;
    return { phase: 'ready', targetLevel, nextStep };
  }
  return { phase: 'complete', targetLevel, nextStep: 'There is nothing to finalize.' };
}

function byRelease(a: Running, b: Running): number {
  return (a.maxLevel ?? 0) - (b.maxLevel ?? 0) || sortKey(a).localeCompare(sortKey(b), 'en', { numeric: true });
}

/** The suffix makes a release such as 1.2.0 sort after its prereleases, such as 1.2.0-rc.1. */
function sortKey({ release }: Running): string {
  return `${release}z`;
}

function formatMembers(members: readonly Running[]): string {
  return `${members.length === 1 ? 'member' : 'members'} ${members.map(({ id }) => id).join(', ')}`;
}
