import { encodeOperation } from '@conclave/protocol';
import type { StateMachine } from '@conclave/state-machine';
import type { Cancel, Clock, Timers } from '../environment.ts';
import type { Mutations } from '../gateway/writes/write-pipeline.ts';
import { bounds, type MemberSettings } from '../settings.ts';
import type { ClusterClock } from './cluster-clock.ts';
import type { LeaseKeeper } from './lessor.ts';

interface World {
  readonly settings: Pick<MemberSettings, 'commands'>;
  readonly machine: Pick<StateMachine, 'isRetentionDue' | 'level'>;
  readonly clock: Clock;
  readonly timers: Timers;
}

/** The leader's part in compaction: it says when it is time, and the log says what that means. It waits for no watcher. */
export class RetentionOffice {
  readonly #world: World;
  readonly #keeper: Pick<LeaseKeeper, 'isInOffice'>;
  readonly #clusterClock: Pick<ClusterClock, 'stamp'>;
  readonly #mutations: Pick<Mutations, 'proposeOwn'>;
  #timer: Cancel | null = null;
  /** Not before it nothing has come of it, and it is proposed again. */
  #patientUntilMs = 0;

  /** `keeper`: whether this member leads, and its state holds everything from before. */
  constructor(
    world: World,
    keeper: Pick<LeaseKeeper, 'isInOffice'>,
    clusterClock: Pick<ClusterClock, 'stamp'>,
    mutations: Pick<Mutations, 'proposeOwn'>,
  ) {
    this.#world = world;
    this.#keeper = keeper;
    this.#clusterClock = clusterClock;
    this.#mutations = mutations;
  }

  start(): void {
    this.#timer = this.#world.timers.after(bounds.retentionLookMs, () => {
      this.#look();
      this.start();
    });
  }

  stop(): void {
    this.#timer?.();
  }

  #look(): void {
    const { clock, machine } = this.#world;
    const mayPropose = this.#keeper.isInOffice;
    if (!mayPropose || !machine.isRetentionDue(this.#clusterClock.stamp().clusterTimeMs)) this.#patientUntilMs = 0;
    else if (clock.nowMs() >= this.#patientUntilMs) {
      this.#patientUntilMs = clock.nowMs() + bounds.retentionRepeatMs;
      this.#mutations.proposeOwn(encodeOperation({ type: 'retentionApply' }));
    }
  }
}
