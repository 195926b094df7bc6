import type { InternalProposer, MemberContext } from '../component.ts';
import type { Cancel } from '../environment.ts';
import { bounds } from '../settings.ts';
import type { ClusterClock } from './cluster-clock.ts';
import type { MemoryGuard } from './memory-guard.ts';

/** Proposes history compaction when retention or memory calls for it. It does not wait for slow watchers. */
export class Compactor {
  readonly #context: MemberContext;
  readonly #clusterClock: ClusterClock;
  readonly #memory: Pick<MemoryGuard, 'upkeep'>;
  readonly #proposer: InternalProposer;
  #timer: Cancel | null = null;

  constructor(
    context: MemberContext,
    clusterClock: ClusterClock,
    memory: Pick<MemoryGuard, 'upkeep'>,
    proposer: InternalProposer,
  ) {
    this.#context = context;
    this.#clusterClock = clusterClock;
    this.#memory = memory;
    this.#proposer = proposer;
  }

  /** The first check is immediate. Otherwise a series of short terms would never compact. */
  start(): void {
    this.#compactIfDue();
    const upkeep = this.#memory.upkeep();
    if (upkeep !== null) this.#proposer.proposeInternal(() => upkeep);
    this.#timer = this.#context.timers.after(bounds.housekeepingMs, () => this.start());
  }

  stop(): void {
    this.#timer?.();
  }

  /** A duplicate proposal is harmless, so this does not wait for the previous one to be applied. */
  #compactIfDue(): void {
    if (!this.#context.machine.isRetentionDue(this.#clusterClock.stamp().clusterTimeMs)) return;
    this.#proposer.proposeInternal(() => ({ type: 'retentionApply' }));
  }
}
