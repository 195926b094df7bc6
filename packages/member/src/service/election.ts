import type { Scheduler } from '../admission/scheduler.ts';
import type { Leadership, MemberContext } from '../component.ts';
import type { Cancel, Timers } from '../environment.ts';

/**
 * Holds back clients' work in the first seconds without a leader. Little of it could succeed, and on a member that is
 * short of CPU time, the refusals and retries would keep the election from ending.
 */
export class Election {
  readonly #timers: Timers;
  readonly #scheduler: Pick<Scheduler, 'giveWay'>;
  readonly #maxMs: number;
  #hadLeader = false;
  #current: { readonly waiting: (() => void)[]; readonly cancelTimeout: Cancel } | null = null;

  constructor({ timers, tuning }: MemberContext, scheduler: Pick<Scheduler, 'giveWay'>) {
    this.#timers = timers;
    this.#scheduler = scheduler;
    this.#maxMs = tuning.renewalTimeoutMs;
  }

  get isUnderWay(): boolean {
    return this.#current !== null;
  }

  /** Calls `run` when the election that is under way has ended, or has taken too long. */
  afterward(run: () => void): void {
    this.#current?.waiting.push(run);
  }

  leadershipChanged({ leaderId }: Leadership): void {
    if (leaderId !== null) this.#end();
    else if (this.#hadLeader) this.#begin();
    this.#hadLeader = leaderId !== null;
  }

  stop(): void {
    this.#hadLeader = false;
    this.#end();
  }

  #begin(): void {
    this.#current = { waiting: [], cancelTimeout: this.#timers.after(this.#maxMs, () => this.#end()) };
    this.#scheduler.giveWay(true);
  }

  #end(): void {
    const election = this.#current;
    if (election === null) return;
    this.#current = null;
    election.cancelTimeout();
    this.#scheduler.giveWay(false);
    for (const run of election.waiting) run();
  }
}
