import type { ProtocolError } from '@conclave/protocol';
import type { Gateway } from '../gateway.ts';
import type { Outbox } from '../outbox.ts';
import type { Progress, ScheduledRequest } from '../request-scheduler.ts';
import type { Mutation } from './mutation.ts';

/**
 * A write that reads or deletes many keys.
 *
 * Every member does that work when it applies the entry, and cannot postpone it for a slow client. So the write is
 * proposed only when the client has room for the response and few other large commands are in flight.
 */
export class LargeCommand implements ScheduledRequest {
  readonly outbox: Outbox;
  readonly #mutation: Mutation;
  readonly #responseBytes: number;
  readonly #gateway: Gateway;

  constructor(gateway: Gateway, outbox: Outbox, mutation: Mutation, responseBytes: number) {
    this.outbox = outbox;
    this.#mutation = mutation;
    this.#responseBytes = responseBytes;
    this.#gateway = gateway;
  }

  get deadlineMs(): number {
    return this.#mutation.deadlineMs;
  }

  run(): Progress {
    if (!this.outbox.hasRoom(this.#responseBytes)) return 'blocked';
    this.outbox.reserve(this.#responseBytes);
    // Bypass the write window: this command holds one of the few slots for large commands.
    this.#mutation.slot = 'reserved';
    this.outbox.budget.charge(this.#mutation.costMs);
    this.#mutation.onSettled = () => {
      this.outbox.unreserve(this.#responseBytes);
      this.#gateway.scheduler.commandEnded();
    };
    this.#gateway.writes.submit(this.#mutation);
    return 'done';
  }

  reject(error: ProtocolError): void {
    this.#mutation.settle({ error });
  }

  onSweep(): void {
    this.#mutation.onSweep();
  }
}
