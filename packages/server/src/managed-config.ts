import type { Validator } from '@conclave/config-server/validator';
import type { Clock, Environment, LeaderDuty, Logger, Member, ReviewRequest, Timers } from '@conclave/member';
import { ProtocolError } from '@conclave/protocol';
import { random } from './system-time.ts';

interface Dependencies {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
  readonly member: () => Member;
  readonly memoryBudgetBytes: number;
}

interface Loaded {
  readonly review: NonNullable<Environment['review']>;
  readonly controller: LeaderDuty;
  readonly validators: readonly Validator[];
}

/** Gives a member its reviews and its release controller. A cluster without policies never loads their code. */
export class ManagedConfig implements LeaderDuty {
  readonly #dependencies: Dependencies;
  #loading: Promise<Loaded> | null = null;

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies;
  }

  /** Input from a client must not stop the member, so a bug here only fails the request. */
  async review(request: ReviewRequest): Promise<ProtocolError | null> {
    try {
      return await (await this.#load()).review(request);
    } catch (error) {
      if (error instanceof ProtocolError) throw error;
      this.#logFailure(error);
      throw new ProtocolError('INTERNAL', 'the review of a configuration change failed: see the log of the member');
    }
  }

  wake(): void {
    this.#load()
      .then(({ controller }) => controller.wake())
      .catch((error: unknown) => this.#logFailure(error));
  }

  stop(): void {
    this.#loading?.then(({ controller }) => controller.stop()).catch(() => {});
  }

  async close(): Promise<void> {
    await this.#loading
      ?.then(({ validators }) => {
        for (const validator of validators) validator.stop();
      })
      .catch(() => {});
  }

  /** Not async, so that `wake` and `stop` keep their order. */
  #load(): Promise<Loaded> {
    this.#loading ??= load(this.#dependencies);
    return this.#loading;
  }

  #logFailure(error: unknown): void {
    this.#dependencies.log.error({ error: String(error) }, 'managed configuration has failed');
  }
}

async function load(dependencies: Dependencies): Promise<Loaded> {
  const { Controller, ReleaseCensus, review } = await import('@conclave/config-server');
  const { Validator } = await import('@conclave/config-server/validator');
  // A rollback must not wait for the slow schemas of other writes.
  const { memoryBudgetBytes } = dependencies;
  const [ordinary, emergency] = [new Validator(memoryBudgetBytes), new Validator(memoryBudgetBytes)];
  const createCensus = () => new ReleaseCensus(dependencies.member().stats);
  return {
    review: async (request) => {
      const validator = request.isEmergency ? emergency : ordinary;
      return review(request, async (validation) => validator.validate(validation, request));
    },
    controller: new Controller({ ...dependencies, random, createCensus }),
    validators: [ordinary, emergency],
  };
}
