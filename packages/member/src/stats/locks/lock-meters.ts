import { isElection, type LockTransition } from '@conclave/state-machine';
import { Histogram } from '../../meters.ts';
import { endsHold, endsWait, isLoss, isSameStep, isTimeout } from './figures.ts';

/** The lock metrics of one namespace, since the start of the member. */
export class LockMeters {
  readonly waits: Histogram = new Histogram();
  readonly holds: Histogram = new Histogram();
  timeouts = 0;
  losses = 0;
  #last: LockTransition | null = null;

  count(transition: LockTransition, isStandby: boolean): void {
    if (isSameStep(this.#last, transition)) return;
    this.#last = transition;
    if (isLoss(transition) && (!isStandby || isElection(transition.key))) this.losses++;
    if (isStandby) return;
    const ms = transition.atMs - transition.sinceMs;
    if (isTimeout(transition)) this.timeouts++;
    if (endsHold(transition)) this.holds.record(ms);
    else if (transition.type === 'taken' || endsWait(transition)) this.waits.record(ms);
  }
}
