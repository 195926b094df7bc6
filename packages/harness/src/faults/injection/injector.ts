// Executes the rounds of a plan: injects each fault on time, heals it, and waits for the cluster to recover.
import { setTimeout as delay } from 'node:timers/promises';
import { HistoryRandom } from '../../history/testing/random.ts';
import { waitFor } from '../../processes/wait-for.ts';
import type { Round, Step } from '../plan.ts';
import { type FaultName, faults, type System } from './faults.ts';

export interface FaultEvent {
  readonly fault: FaultName;
  readonly outcome: 'injected' | 'skipped' | 'healed';
  readonly detail: string;
}

type Heal = () => Promise<void>;

/** A member replacement may have to wait for a restart, an election and a catch-up. */
const roundTimeoutMs = 90_000;
/** A check for recovery sends several requests to each member. */
const recoveryPollMs = 100;

export class Injector {
  readonly #system: System;
  readonly #onEvent: (event: FaultEvent) => void;

  constructor(system: System, onEvent: (event: FaultEvent) => void) {
    this.#system = system;
    this.#onEvent = onEvent;
  }

  /** Resolves when all faults of the round are healed, membership changes are complete, and every member is ready. */
  async runRound(round: Round): Promise<void> {
    const { members, operator, workload } = this.#system;
    const heals = (await this.#runSteps(round)).filter((heal) => heal !== null);
    if (heals.length > 0) await workload.waitForProgress();
    for (const heal of heals) await heal();
    await this.#superviseUntil(
      async () => (await operator.reconcile()) && members.areAllReady(),
      'the cluster did not recover after all faults were healed',
      recoveryPollMs,
    );
    members.endRound();
  }

  async #runSteps(round: Round): Promise<(Heal | null)[]> {
    const steps = round.map(async (step) => this.#runStep(step));
    let isDone = false;
    const done = Promise.allSettled(steps).then(() => (isDone = true));
    try {
      // A membership change can be waiting for a member that has exited on a full disk.
      await this.#superviseUntil(async () => isDone, 'a step did not complete');
    } finally {
      // Even after a failure, no step may outlive the round and restart a member of a disposed cluster.
      await done;
    }
    return Promise.all(steps);
  }

  /** Runs one step. If it has no duration, leaves the fault in effect and returns the function that heals it. */
  async #runStep({ durationMs, fault, seed, startMs, target }: Step): Promise<Heal | null> {
    await delay(startMs);
    const elapsed = delay(durationMs ?? 0);
    const injection = await faults[fault]({ ...this.#system, target, random: new HistoryRandom(seed) });
    this.#onEvent({ fault, outcome: injection === null ? 'skipped' : 'injected', detail: injection?.detail ?? '' });
    if (injection?.heal === undefined) return null;
    const heal = async (): Promise<void> => {
      await injection.heal?.();
      this.#onEvent({ fault, outcome: 'healed', detail: injection.detail });
    };
    if (durationMs === null) return heal;
    await elapsed;
    await heal();
    return null;
  }

  async #superviseUntil(condition: () => Promise<boolean>, problem: string, pollMs?: number): Promise<void> {
    const poll = async (): Promise<boolean> => {
      this.#system.members.supervise();
      return condition();
    };
    await waitFor(poll, roundTimeoutMs, () => problem, pollMs);
  }
}
