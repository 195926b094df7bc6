import type { ProtocolError } from '@conclave/protocol';
import type { Outbox } from '../outbox.ts';
import type { Progress, RequestScheduler, ScheduledRequest } from '../request-scheduler.ts';
import type { Mutation } from './mutation.ts';
import type { Mutations } from './write-pipeline.ts';

/**
 * A command that reads or deletes many keys. Every member does that while it applies the command, and the answer cannot
 * wait for the client. So the command goes into the log when there is room for its answer, and few others like it are
 * there.
 */
export class LargeCommand implements ScheduledRequest {
  readonly outbox: Outbox;
  readonly #mutation: Mutation;
  readonly #answerBytes: number;
  readonly #mutations: Pick<Mutations, 'submit'>;
  readonly #scheduler: Pick<RequestScheduler, 'commandEnded'>;

  constructor(
    outbox: Outbox,
    mutation: Mutation,
    answerBytes: number,
    mutations: Pick<Mutations, 'submit'>,
    scheduler: Pick<RequestScheduler, 'commandEnded'>,
  ) {
    this.outbox = outbox;
    this.#mutation = mutation;
    this.#answerBytes = answerBytes;
    this.#mutations = mutations;
    this.#scheduler = scheduler;
  }

  get deadlineMs(): number {
    return this.#mutation.deadlineMs;
  }

  run(): Progress {
    if (!this.outbox.hasRoom(this.#answerBytes)) return 'blocked';
    this.outbox.reserve(this.#answerBytes);
    // Bypass the write window: this command holds one of the few slots for large commands.
    this.#mutation.place = 'reserved';
    this.outbox.budget.charge(this.#mutation.costMs);
    this.#mutation.onSettled = () => {
      this.outbox.unreserve(this.#answerBytes);
      this.#scheduler.commandEnded();
    };
    this.#mutations.submit(this.#mutation);
    return 'done';
  }

  refuse(error: ProtocolError): void {
    this.#mutation.answer({ error });
  }

  stillWaits(): void {
    this.#mutation.stillWaits();
  }
}
