import {
  decodeOperation,
  isEmergencyWrite,
  noConnection,
  ProtocolError,
  type Review,
  savedBytesOf,
  toErrorBody,
} from '@conclave/protocol';
import type { ReviewSubject } from '@conclave/state-machine';
import type { Caller } from '../../access/caller.ts';
import type { Admission } from '../../admission/admission.ts';
import { admissionLimits } from '../../admission/limits.ts';
import type { MemberContext } from '../../component.ts';
import { toRequestError } from '../../errors.ts';
import { clientOf, type Mutation } from './mutation.ts';

/** Receives a write with its verdict, with `null` if it no longer needs one, or with the error that ends it. */
type Reviewed = (mutation: Mutation, outcome: Review | ProtocolError | null) => void;

/**
 * Writes for which the state machine has asked for a review. The host reviews one write of each client at a time.
 *
 * A refusal goes through the log as well, because another attempt of the same write may have passed on another member.
 */
export class Reviews {
  readonly #context: MemberContext;
  readonly #admission: Admission;
  readonly #reviewed: Reviewed;
  readonly #byClient = new Map<object, Set<Mutation>>();

  constructor(context: MemberContext, admission: Admission, reviewed: Reviewed) {
    this.#context = context;
    this.#admission = admission;
    this.#reviewed = reviewed;
  }

  add(mutation: Mutation, client: object): void {
    const queue = this.#byClient.get(client);
    if (queue !== undefined) queue.add(mutation);
    else this.#drain(client, new Set([mutation])).catch((error: unknown) => this.#context.events.failed(error));
  }

  async #drain(client: object, queue: Set<Mutation>): Promise<void> {
    this.#byClient.set(client, queue);
    while (queue.size > 0) {
      // An iterator that waits with this loop would keep every write that times out meanwhile.
      const mutation = queue.values().next().value as Mutation;
      const outcome = await this.#prepare(mutation, () => queue.has(mutation)).catch((error: unknown) =>
        toRequestError(this.#context, error, 'not-applied'),
      );
      if (queue.delete(mutation)) this.#reviewed(mutation, outcome);
    }
    if (this.#byClient.get(client) === queue) this.#byClient.delete(client);
  }

  async #prepare(mutation: Mutation, isWanted: () => boolean): Promise<Review | null> {
    const { caller, window } = clientOf(mutation);
    const verdict = await this.#review(mutation, caller, isWanted);
    // Otherwise a client could collect thousands of writes here, and send them into the log at once.
    await window.reenter();
    return verdict;
  }

  async #review({ bytes, intent }: Mutation, caller: Caller, isWanted: () => boolean): Promise<Review | null> {
    const { machine, review } = this.#context;
    const client = caller.shareName;
    const { pools, scheduler } = this.#admission;
    const flow = { client, connection: noConnection };
    // This can read megabytes. Without a task, a queue of writes that are refused below would never yield.
    const { isEmergency, savedBytes, subject } = await scheduler.inTurn(flow, bytes, () => {
      const operation = decodeOperation(intent.operation);
      return {
        isEmergency: isEmergencyWrite(intent.emergency, operation),
        savedBytes: savedBytesOf(operation),
        subject: isWanted() ? machine.reviewSubject(operation) : null,
      };
    });
    if (subject === null) return null;
    if (review === undefined) throw new ProtocolError('INVALID_ARGUMENT', 'this cluster does not support policies');
    const account = pools[isEmergency ? 'emergencyReviews' : 'reviews'].open(flow);
    // The review unpacks compressed values.
    const heldBytes = bytes + savedBytes + storedBytes(subject);
    if (!account.take(Math.max(admissionLimits.minReviewBytes, heldBytes)))
      throw new ProtocolError('OVERLOADED', 'too many configuration changes wait for their review');
    try {
      const { permissions, principal, roles, sub } = caller;
      const sender = { author: intent.author, principal, sub, roles, permissions };
      const inTurn = async <Result>(work: () => Result): Promise<Result> => scheduler.inTurn(flow, heldBytes, work);
      const { basis, ...changes } = subject;
      const storedValue = (key: Uint8Array): Uint8Array | null => machine.storedValue(key);
      const refusal = await review({
        ...changes,
        sender,
        client,
        isEmergency,
        isWanted,
        inTurn,
        storedValue,
        writtenValue: (key, revision) => machine.writtenValue(key, revision),
        oldestRevisionOf: (key) => machine.oldestRevisionOf(key),
        findRole: (name) => machine.rules.findRole(name),
        hasIssuer: (name) => machine.rules.issuers.has(name),
      });
      return { basis, refusal: refusal === null ? null : toErrorBody(refusal) };
    } finally {
      account.close();
    }
  }

  *items(): Iterable<Mutation> {
    for (const queue of this.#byClient.values()) yield* queue;
  }

  remove(matches: (mutation: Mutation) => boolean): Mutation[] {
    return [...this.#byClient.values()].flatMap((queue) =>
      [...queue].filter((item) => matches(item) && queue.delete(item)),
    );
  }

  removeSource(client: object): Mutation[] {
    const queue = this.#byClient.get(client);
    const removed = [...(queue ?? [])];
    queue?.clear();
    this.#byClient.delete(client);
    return removed;
  }
}

function storedBytes({ stored }: ReviewSubject): number {
  return stored.reduce((sum, { value }) => sum + (value?.length ?? 0), 0);
}
