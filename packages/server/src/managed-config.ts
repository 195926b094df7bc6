import { Controller, ReleaseCensus, review, type Summarize, ValidatorMemory } from '@conclave/config-server';
import { Validator } from '@conclave/config-server/validator';
import type { Clock, LeaderDuty, Logger, Member, ReviewRequest, Timers } from '@conclave/member';
import type { ProtocolError } from '@conclave/protocol';
import { random } from './system-time.ts';

interface Dependencies {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
  readonly member: () => Member;
  readonly memoryBudgetBytes: number;
  /** Returns how much the resident memory can grow before the member must close connections. */
  readonly measureSpareBytes: () => number;
}

/** Gives a member its reviews, its release controller and the summaries in its notifications. */
export class ManagedConfig {
  readonly controller: LeaderDuty;
  readonly #ordinary: Validator;
  /** A rollback must not wait for the slow schemas of other writes. */
  readonly #emergency: Validator;

  constructor(dependencies: Dependencies) {
    const createCensus = () => new ReleaseCensus(dependencies.member().stats);
    const { clock, member } = dependencies;
    // The error can name a document, which readers of alarms may not be allowed to see.
    const onFailure = () =>
      member().stats.meters.failingTasks.record('advancing releases', 'see the log', clock.nowMs());
    this.controller = new Controller({ ...dependencies, random, createCensus, onFailure });
    const memory = new ValidatorMemory(dependencies.measureSpareBytes);
    this.#ordinary = new Validator(dependencies.memoryBudgetBytes, memory);
    this.#emergency = new Validator(dependencies.memoryBudgetBytes, memory, 'emergency');
  }

  async review(request: ReviewRequest): Promise<ProtocolError | null> {
    const validator = request.isEmergency ? this.#emergency : this.#ordinary;
    return review(request, async (validation) => validator.validate(validation, request));
  }

  readonly summarize: Summarize = async (comparison, signal) => this.#ordinary.summarize(comparison, signal);

  /** Frees their memory. A review in progress fails with UNAVAILABLE, and the next one starts a new process. */
  stopValidators(): void {
    this.#ordinary.stop();
    this.#emergency.stop();
  }
}
