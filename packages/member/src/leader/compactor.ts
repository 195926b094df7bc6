import type { MemberContext } from '../component.ts';
import type { Cancel } from '../environment.ts';
import { bounds } from '../settings.ts';
import type { ClusterClock } from './cluster-clock.ts';
import type { InternalProposer } from './leader.ts';

/** Proposes history compaction when the retention policy calls for it. It does not wait for slow watchers. */
export class Compactor {
  readonly #context: MemberContext;
  readonly #clusterClock: ClusterClock;
  readonly #proposer: InternalProposer;
  #timer: Cancel | null = null;
  /** Prevents a second proposal while the first one may still be in flight. */
  #retryAtMs = 0;

  constructor(context: MemberContext, clusterClock: ClusterClock, proposer: InternalProposer) {
    this.#context = context;
    this.#clusterClock = clusterClock;
    this.#proposer = proposer;
  }

  /** The first check is immediate. Otherwise a series of short terms would never compact. */
  start(): void {
    this.#compactIfDue();
    this.#timer = this.#context.timers.after(bounds.retentionCheckMs, () => this.start());
  }

  stop(): void {
    this.#timer?.();
  }

  #compactIfDue(): void {
    const { clock, machine } = this.#context;
    if (!machine.isRetentionDue(this.#clusterClock.stamp().clusterTimeMs)) this.#retryAtMs = 0;
    else if (clock.nowMs() >= this.#retryAtMs) {
      this.#retryAtMs = clock.nowMs() + bounds.retentionRetryMs;
      this.#proposer.proposeInternal(() => ({ type: 'retentionApply' }));
    }
  }
}
