import {
  assertMutationEnabled,
  type ClientOperation,
  decodeClientOperation,
  isPackedOperation,
  isReadOnly,
  type Mutate,
  ProtocolError,
  packedLevel,
  verifyValues,
} from '@conclave/protocol';
import { maxCachedResponseBytes } from '@conclave/state-machine';
import type { Policy } from '../../access/policy.ts';
import { stepsOf, stepsPerDeletion, writeCostMs, writeWindowUs } from '../../admission/cost.ts';
import type { MemberContext } from '../../component.ts';
import type { Job, WriteEstimate } from '../job.ts';
import type { Request } from '../request.ts';
import { type Intent, Mutation, type MutationResult } from './mutation.ts';
import type { PendingWrites } from './pending-writes.ts';
import { refusePlaintext } from './plaintext-check.ts';

/** The part of a command that depends on the call. The client supplies the rest. */
type Write = Omit<Intent, 'author' | 'rulesIndex' | 'review'>;

/** Validates writes, and turns them into jobs for the write pipeline. */
export class WriteRequests {
  readonly #context: MemberContext;
  readonly #pending: PendingWrites;
  readonly #policy: Policy;

  constructor(context: MemberContext, pending: PendingWrites, policy: Policy) {
    this.#context = context;
    this.#pending = pending;
    this.#policy = policy;
  }

  mutate(request: Request, { emergency, identity, operation, reason }: Mutate, decoded: ClientOperation): Job {
    const { machine } = this.#context;
    const { client } = request;
    if (isReadOnly(decoded))
      throw new ProtocolError('INVALID_ARGUMENT', `operation: ${decoded.type} only reads, so send it as a query`);
    if (decoded.type === 'rulesSet') this.#policy.assertModeAllowed(decoded);
    assertMutationEnabled(decoded.type, machine.level);
    if (identity.by === 'session') client.sessions.assertAttached(identity);
    if (isPackedOperation(operation)) {
      // The client has learned the level from another member, and this one lags behind.
      if (machine.level < packedLevel)
        throw new ProtocolError('UNAVAILABLE', `a packed operation needs level ${packedLevel}, not ${machine.level}`);
      verifyValues(decoded);
    }
    refusePlaintext(machine, decoded);
    // A session's commands count against the client that opened it.
    const write = { identity, reason, emergency, flow: identity.by === 'session' ? null : client.flow, operation };
    const responseBytes = machine.estimateResponseBytes(decoded);
    return this.job(request, write, this.#stepsOf(decoded), null, responseBytes, readsState(decoded));
  }

  /** A decoded transaction can take fifty times its size, so it waits encoded. */
  #estimate(write: Write): WriteEstimate {
    const decoded = decodeClientOperation(write.operation);
    const responseBytes = this.#context.machine.estimateResponseBytes(decoded);
    return { writeCostMs: costOf(write, this.#stepsOf(decoded), responseBytes), responseBytes };
  }

  #stepsOf(operation: ClientOperation): number {
    return stepsOf(operation) + stepsPerDeletion * this.#context.machine.estimateDeletions(operation);
  }

  /**
   * Returns the job that writes a command. `steps` is the result of `stepsOf`. If `onResult` is not `null`, it must
   * complete the request. If the cost `dependsOnState`, the job estimates it again after it has waited.
   */
  job(
    request: Request,
    { emergency, flow, identity, ifLost = 'wait', operation, reason }: Write,
    steps: number,
    onResult: ((result: MutationResult) => void) | null,
    responseBytes = 0,
    dependsOnState = false,
  ): Job {
    const { client } = request;
    const { author, caller } = client;
    const intent = {
      identity,
      author,
      reason,
      emergency,
      flow,
      rulesIndex: caller.rulesIndex,
      review: null,
      operation,
      ifLost,
    };
    const respond = onResult ?? ((result) => completeWrite(request, result));
    const window = {
      leave: () => request.leaveWriteWindow(),
      reenter: async () => {
        const estimate = this.#estimate(mutation.intent);
        await request.reenterWriteWindow(writeWindowUs(estimate.writeCostMs, estimate.responseBytes));
      },
    };
    const mutation: Mutation = new Mutation(
      intent,
      { from: 'client', client, caller, window, respond },
      request.deadlineMs,
    );
    mutation.trace = request.trace;
    this.#pending.limitDeadline(mutation);
    const { machine } = this.#context;
    let estimatedAt = machine.revision;
    const reestimate = (): WriteEstimate | null => {
      if (estimatedAt === machine.revision) return null;
      estimatedAt = machine.revision;
      return this.#estimate(mutation.intent);
    };
    return {
      request,
      writeCostMs: costOf(intent, steps, responseBytes),
      reestimate: dependsOnState ? reestimate : undefined,
      estimateResponseBytes: () => responseBytes,
      execute: () => this.#pending.submit(mutation),
      onSweep: () => mutation.onSweep(),
    };
  }
}

function readsState(operation: ClientOperation): boolean {
  if (operation.type === 'put') return operation.returnPrevious;
  if (operation.type === 'delete') return operation.returnPrevious || operation.range.end !== null;
  return operation.type === 'txn';
}

function costOf({ identity, operation }: Write, steps: number, responseBytes: number): number {
  // Every member also stores the response.
  const cachedBytes = identity.by === 'none' ? 0 : Math.min(responseBytes, maxCachedResponseBytes);
  return writeCostMs(operation.length + cachedBytes, steps);
}

export function completeWrite(request: Request, result: MutationResult): void {
  if ('error' in result) request.fail(result.error);
  else request.completeWith(result.response);
}
