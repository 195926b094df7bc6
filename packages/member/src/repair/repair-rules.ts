import type { Configuration, MemberId } from '@conclave/core';
import type { Repair } from '@conclave/state-machine';
import { isQuorumOf } from '../leader/membership-plan.ts';
import type { RepairRequest } from './messages.ts';

/** A damaged member, as the leader sees it. */
export interface Requester extends Pick<RepairRequest, 'isDiverged' | 'release'> {
  readonly id: MemberId;
  /** Time since its last report. */
  readonly silentMs: number;
  readonly minSilentMs: number;
  /** All other voters are leaving, or have not joined yet. */
  readonly isLastVoter: boolean;
}

/** The rest of the cluster, as the leader sees it. */
export interface RepairConditions {
  readonly configuration: Configuration;
  /** The voters whose recent digests match the leader's, including the leader. */
  readonly healthy: readonly MemberId[];
  /** Returns `null` if the member has not reported recently. */
  readonly releaseOf: (member: MemberId) => string | null;
  readonly lastRepair: Repair | null;
}

/** Returns why the leader must not grant the repair now, for how long, and how to end that. `null` if it may. */
export function findObstacle(requester: Requester, conditions: RepairConditions): string | null {
  const { configuration, healthy, lastRepair, releaseOf } = conditions;
  const { voters, votersOutgoing } = configuration;
  if (lastRepair?.isOpen === true && lastRepair.successor !== requester.id) {
    return `the repair of member ${lastRepair.successor} is open until it has caught up: wait, or remove that member`;
  }
  if (requester.isLastVoter) return 'it is the last voter that is meant to stay: promote another member';
  const witnesses = new Set(healthy.filter((id) => id !== requester.id));
  if (!isQuorumOf(voters, witnesses) || (votersOutgoing.length > 0 && !isQuorumOf(votersOutgoing, witnesses))) {
    return 'the other voters that are up and have equal states are no majority: start the rest';
  }
  // The majority may be the side that is wrong, if its release has a bug.
  if (requester.isDiverged && voters.some((id) => id !== requester.id && releaseOf(id) !== requester.release)) {
    return 'not all voters are known to run the same release: start them, and finish or roll back the upgrade';
  }
  if (requester.silentMs < requester.minSilentMs) {
    const leftSeconds = Math.ceil((requester.minSilentMs - requester.silentMs) / 1_000);
    const wait = `the member must be silent for ${requester.minSilentMs / 1_000} s`;
    return `${wait}: wait ${leftSeconds} s more, or stop it and run \`conclave member replace\``;
  }
  return null;
}
