import type { Counts } from '../counts.ts';
import type { MemberHost } from './host.ts';

/** The counters of a whole-member run that has passed. */
export interface MemberRunReport {
  readonly hash: string;
  readonly simulatedMs: number;
  readonly events: number;
  readonly entries: number;
  readonly terms: number;
  readonly faults: Counts;
  readonly network: Counts;
  readonly operator: Counts;
  readonly disk: Counts;
  readonly delays: Counts;
  readonly rare: Counts;
  readonly rogues: Counts;
  readonly adapters: Counts;
  readonly access: Counts;
  readonly config: Counts;
  readonly repair: Counts;
  readonly lasting: Counts;
  readonly divergence: Counts;
  readonly load: Counts;
  /** Counts of the events that the invariants checked. A zero means that a check never ran. */
  readonly seen: Counts;
}

/** Describes a member for the message of a run that does not settle. */
export function describeHost({ id, isUp, member }: MemberHost): string {
  if (member === null) return `${id} ${isUp ? 'starting' : 'down'}`;
  const { applied, committed, leader, role, term } = member.raft;
  const progress = `committed ${committed} applied ${applied} pending ${member.stats.counts.pending}`;
  return `${id} ${role} term ${term} leader ${leader} ${progress}`;
}
