import { supportedLevels } from '@conclave/protocol';
import { assertInvariant } from '../../violation.ts';
import type { MemberObserver } from '../observer.ts';
import type { AppliedCommand, Oracle } from '../oracle.ts';

/**
 * The previous release opens every directory until an operator has finalized the upgrade, and none that holds newer
 * data. Finalizing requires the new release on every member.
 */
export class ReversibleUpgrades implements MemberObserver {
  readonly name = 'upgrades are reversible';
  readonly #oracle: Pick<Oracle, 'level' | 'members'>;
  /** The members that have never run the new release, and have been in the cluster from the start. */
  readonly #oldFounders: Set<number>;
  /** Index of the entry that raised the cluster to its present level. */
  #raisedAt = 0;

  constructor(oracle: Pick<Oracle, 'level' | 'members'>, founders: number) {
    this.#oracle = oracle;
    this.#oldFounders = new Set(Array.from({ length: founders }, (_, index) => index + 1));
  }

  onStarted(member: number, maxLevel: number): void {
    if (maxLevel > supportedLevels.maxLevel) this.#oldFounders.delete(member);
  }

  /** A member is writing a checkpoint or installing a snapshot of the state at `index`. */
  onStateStored(member: number, index: number, directoryLevel: number): void {
    assertInvariant(
      index < this.#raisedAt || directoryLevel >= this.#oracle.level,
      this.name,
      () => `member ${member} stores the state at ${index} in a directory of level ${directoryLevel}`,
    );
  }

  onDirectoryRaised(member: number, level: number): void {
    const committed = this.#oracle.level;
    assertInvariant(level <= committed, this.name, () => `member ${member} stores level ${level} at ${committed}`);
  }

  /** A member has exited, or refused to start, because its release is too old. */
  onTooOld(member: number, maxLevel: number): void {
    const committed = this.#oracle.level;
    assertInvariant(maxLevel < committed, this.name, () => `member ${member} cannot run at level ${committed}`);
  }

  onApply({ applied: { repeated, response }, command, entry }: AppliedCommand): void {
    if (response?.type !== 'clusterLevel' || !response.changed || repeated) return;
    this.#raisedAt = entry.index;
    const isFounding = this.#oracle.members.length === 0;
    if (isFounding) return;
    assertInvariant(command?.identity.by !== 'none', this.name, () => `no client asked for entry ${entry.index}`);
    const old = this.#oracle.members.find(({ member, role }) => role !== 'removed' && this.#oldFounders.has(member));
    assertInvariant(old === undefined, this.name, () => `entry ${entry.index} leaves member ${old?.member} behind`);
  }
}
