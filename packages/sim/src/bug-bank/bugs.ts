import type { Bug } from './bug.ts';
import { accessBugs } from './bugs/access.ts';
import { adapterBugs } from './bugs/adapters.ts';
import { batchBugs } from './bugs/batches.ts';
import { configBugs } from './bugs/config.ts';
import { contractBugs } from './bugs/contract.ts';
import { divergenceBugs } from './bugs/divergence.ts';
import { durabilityBugs } from './bugs/durability.ts';
import { electionBugs } from './bugs/elections.ts';
import { leaderBugs } from './bugs/leaders.ts';
import { lockBugs } from './bugs/locks.ts';
import { logBugs } from './bugs/log.ts';
import { membershipBugs } from './bugs/membership.ts';
import { readBugs } from './bugs/reads.ts';
import { repairBugs } from './bugs/repair.ts';
import { snapshotBugs } from './bugs/snapshots.ts';
import { stalledDiskBugs } from './bugs/stalled-disks.ts';
import { upgradeBugs } from './bugs/upgrades.ts';
import { wholeBugs } from './bugs/whole.ts';

export const bugs: readonly Bug[] = [
  ...electionBugs,
  ...durabilityBugs,
  ...logBugs,
  ...readBugs,
  ...membershipBugs,
  ...snapshotBugs,
  ...wholeBugs,
  ...batchBugs,
  ...lockBugs,
  ...leaderBugs,
  ...contractBugs,
  ...stalledDiskBugs,
  ...divergenceBugs,
  ...upgradeBugs,
  ...adapterBugs,
  ...accessBugs,
  ...configBugs,
  ...repairBugs,
];
