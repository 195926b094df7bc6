import type { Random, VirtualScheduler } from '@conclave/member/in-memory';
import { type LevelRange, supportedLevels } from '@conclave/protocol';
import { repeat } from '../repeat.ts';
import type { MemberHost } from './host.ts';
import type { MemberObserver } from './observer.ts';
import type { AppliedCommand } from './oracle.ts';

/** A later release. It runs the same code, but supports one more level. */
const nextRelease: LevelRange = { ...supportedLevels, maxLevel: supportedLevels.maxLevel + 1 };

/** Maximum time for which a member is down while a release is installed. */
const maxInstallMs = 100;
/** A rollback that races with a finalization begins within this time. */
const maxRaceMs = 10;

interface World {
  /** Mean interval between two steps. */
  readonly everyMs: number;
  readonly scheduler: VirtualScheduler;
  readonly random: Random;
  readonly hosts: readonly MemberHost[];
  readonly finalize: (level: number) => void;
}

/**
 * A careless operator, who upgrades, rolls back and finalizes in any order and whatever the health of the cluster.
 * Members join with the old release, even after finalization.
 */
export class Upgrades implements MemberObserver {
  readonly name = 'upgrades';
  readonly counts = { upgraded: 0, rolledBack: 0, finalized: 0, tooOld: 0 };
  readonly #world: World;
  #isStopped = false;

  constructor(world: World) {
    this.#world = world;
    repeat({ ...world, isOver: () => this.#isStopped }, world.everyMs, () => this.#step());
  }

  /** Upgrades the remaining members, because a finalization may still be on its way. */
  stop(): void {
    this.#isStopped = true;
    for (const host of this.#world.hosts) this.prepare(host);
  }

  /** Gives a member the new release if no later step will. */
  prepare(host: MemberHost): void {
    if (this.#isStopped && this.#world.everyMs < Number.POSITIVE_INFINITY) this.#install(host, nextRelease);
  }

  /** Follows the advice of a member that has exited because its release is too old. */
  onTooOld(host: MemberHost): void {
    this.counts.tooOld++;
    this.#install(host, nextRelease);
  }

  onApply({ applied: { repeated, response } }: AppliedCommand): void {
    if (response?.type === 'clusterLevel' && response.changed && !repeated) this.counts.finalized++;
  }

  #step(): void {
    const { finalize, hosts, random, scheduler } = this.#world;
    const old = hosts.filter(({ levels }) => levels !== nextRelease);
    const kind = random.pick(['upgrade', 'upgrade', 'upgrade', 'rollBack', 'finalize', 'finalize'] as const);
    if (kind === 'upgrade' && old.length > 0) this.#install(random.pick(old), nextRelease);
    if (kind === 'rollBack') this.#rollBack();
    if (kind !== 'finalize') return;
    finalize(nextRelease.maxLevel);
    if (random.chance(0.3)) scheduler.after(random.between(0, maxRaceMs), () => this.#rollBack());
  }

  #rollBack(): void {
    if (!this.#isStopped) this.#install(this.#world.random.pick(this.#world.hosts), supportedLevels);
  }

  #install(host: MemberHost, levels: LevelRange): void {
    const { random, scheduler } = this.#world;
    if (host.levels === levels) return;
    this.counts[levels === nextRelease ? 'upgraded' : 'rolledBack']++;
    const wasUp = host.isUp;
    host.install(levels);
    if (!wasUp) return;
    scheduler.after(random.between(0, maxInstallMs), () => {
      if (!host.isUp) host.start();
    });
  }
}
