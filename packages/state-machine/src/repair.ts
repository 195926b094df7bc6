// The replacement of a damaged member at its own request (docs/decisions/repair.md). At most one repair is open.

import { boolean, struct, text, uint } from '@conclave/formats/fields';
import type { MemberRepair, MemberRepairClose } from '@conclave/protocol';
import type { ApplyContext } from './apply-context.ts';
import { defineTable, type StoredRecord, type Table } from './checkpoint/table.ts';
import type { Hash64 } from './encoding/hash.ts';
import { type MemberState, replaceMember } from './members.ts';

export interface Repair {
  /** The damaged member's ID. */
  readonly member: number;
  /** The ID under which it rejoins. */
  readonly successor: number;
  readonly problem: string;
  /** Unix time on the leader, in milliseconds. */
  readonly startedAtMs: number;
  /** True until the successor has caught up or was removed. */
  readonly isOpen: boolean;
}

/** The latest repair. It is not stored until there is one. */
export class RepairRecord implements StoredRecord {
  readonly table = 'repair';
  checksum: Hash64 | null = null;
  member = 0;
  successor = 0;
  problem = '';
  startedAtMs = 0;
  isClosed = false;
}

interface RepairState extends MemberState {
  readonly repair: RepairRecord;
}

export const repairTable: Table<RepairState> = defineTable({
  name: 'repair',
  prefix: 0x0f,
  fields: struct({ member: uint, successor: uint, problem: text, startedAtMs: uint, isClosed: boolean }),
  load: ({ repair }, row) => Object.assign(repair, row),
});

export function memberRepair(state: RepairState, context: ApplyContext, operation: MemberRepair): void {
  const { joinSecretHash, member, problem, successor } = operation;
  // A successor that is damaged in turn restarts its own repair.
  const isBlocked = isOpen(state) && state.repair.successor !== member;
  if (isBlocked || successor !== state.cluster.nextMember) return;
  if (!replaceMember(state, context, member, joinSecretHash.slice())) return;
  const repair = { member, successor, problem, startedAtMs: context.wallTimeMs, isClosed: false };
  state.tracker.markDirty(Object.assign(state.repair, repair));
}

export function memberRepairClose({ repair, tracker }: RepairState, { successor }: MemberRepairClose): void {
  if (successor === repair.successor) tracker.markDirty(Object.assign(repair, { isClosed: true }));
}

export function describeRepair(state: RepairState): Repair | null {
  const { member, problem, startedAtMs, successor } = state.repair;
  return member === 0 ? null : { member, successor, problem, startedAtMs, isOpen: isOpen(state) };
}

function isOpen({ members, repair }: RepairState): boolean {
  return !repair.isClosed && (members.get(repair.successor)?.role ?? 'removed') !== 'removed';
}
