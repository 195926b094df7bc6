import type { FaultCounts } from '../nemesis.ts';
import type { CallCounts } from './calls.ts';
import type { CheckCounts } from './checkers.ts';
import type { Holders } from './holders.ts';
import type { MemberHost } from './host.ts';
import type { LockAdmin } from './lock-admin.ts';
import type { MemberOperator } from './operator.ts';
import type { PeerNetwork } from './peer-network.ts';
import type { ReaderCounts } from './readers.ts';
import type { RogueCounts } from './rogue-client.ts';
import type { StaleLeader } from './stale-leader.ts';
import type { Workload } from './workload.ts';

/** The counters of a whole-member run that has passed. */
export interface MemberRunReport {
  readonly hash: string;
  readonly simulatedMs: number;
  readonly events: number;
  readonly entries: number;
  readonly terms: number;
  readonly faults: FaultCounts & StaleLeader['counts'];
  readonly network: PeerNetwork['counts'];
  readonly operator: MemberOperator['counts'];
  readonly disk: MemberHost['counts'];
  readonly delays: Readonly<Record<string, number>>;
  readonly rare: Readonly<Record<string, number>>;
  readonly rogues: RogueCounts;
  readonly adapters: Readonly<Record<string, number>>;
  readonly access: Readonly<Record<string, number>>;
  readonly config: Readonly<Record<string, number>>;
  readonly lasting: Readonly<Record<string, number>>;
  readonly load: CallCounts & Holders['counts'] & LockAdmin['counts'] & Workload['counts'];
  readonly seen: CheckCounts &
    ReaderCounts & {
      readonly connections: number;
      readonly sessions: number;
      readonly sessionsLost: number;
      /** Checkpoints of members that were compared with the history. */
      readonly compared: number;
      readonly sharedEntries: number;
      readonly lingers: number;
    };
}

export function countDisks(hosts: readonly MemberHost[]): MemberHost['counts'] {
  const totals = { writes: 0, stalls: 0, failed: 0, fatal: 0, exports: 0, installed: 0 };
  for (const { counts } of hosts) {
    for (const [name, count] of Object.entries(counts)) totals[name as keyof typeof totals] += count;
  }
  return totals;
}

/** Describes a member for the message of a run that does not settle. */
export function describeHost({ id, isUp, member }: MemberHost): string {
  if (member === null) return `${id} ${isUp ? 'starting' : 'down'}`;
  const { applied, committed, leader, role, term } = member.raft;
  const progress = `committed ${committed} applied ${applied} pending ${member.stats.counts.pending}`;
  return `${id} ${role} term ${term} leader ${leader} ${progress}`;
}
