import {
  assertMutationEnabled,
  type ClientOperation,
  isReadOnly,
  type Mutate,
  ProtocolError,
} from '@conclave/protocol';
import { maxCachedResponseBytes } from '@conclave/state-machine';
import type { Policy } from '../../access/policy.ts';
import { stepsOf, stepsPerDeletion, writeCostMs } from '../../admission/cost.ts';
import type { MemberContext } from '../../component.ts';
import type { Job } from '../job.ts';
import type { Request } from '../request.ts';
import { type Intent, Mutation, type MutationResult } from './mutation.ts';
import { refusePlaintext } from './plaintext-check.ts';
import type { WritePipeline } from './write-pipeline.ts';

/** The part of a command that depends on the call. The client supplies the rest. */
type Write = Omit<Intent, 'author' | 'rulesIndex' | 'review'>;

/** Validates writes, and turns them into jobs for the write pipeline. */
export class WriteRequests {
  readonly #context: MemberContext;
  readonly #pipeline: WritePipeline;
  readonly #policy: Policy;

  constructor(context: MemberContext, pipeline: WritePipeline, policy: Policy) {
    this.#context = context;
    this.#pipeline = pipeline;
    this.#policy = policy;
  }

  mutate(request: Request, { identity, operation, reason }: Mutate, decoded: ClientOperation): Job {
    const { machine } = this.#context;
    const { client } = request;
    if (isReadOnly(decoded))
      throw new ProtocolError('INVALID_ARGUMENT', `operation: ${decoded.type} only reads, so send it as a query`);
    if (decoded.type === 'rulesSet') this.#policy.assertModeAllowed(decoded);
    assertMutationEnabled(decoded.type, machine.level);
    if (identity.by === 'session') client.sessions.assertAttached(identity);
    refusePlaintext(machine, decoded);
    // A session's commands count against the client that opened it.
    const write = { identity, reason, flow: identity.by === 'session' ? null : client.flow, operation };
    const steps = stepsOf(decoded) + stepsPerDeletion * machine.estimateDeletions(decoded);
    return this.job(request, write, steps, null, machine.estimateResponseBytes(decoded));
  }

  /**
   * Returns the job that writes a command. `steps` is the result of `stepsOf`. If `onResult` is not `null`, it must
   * complete the request.
   */
  job(
    request: Request,
    { flow, identity, isIdempotent = false, operation, reason }: Write,
    steps: number,
    onResult: ((result: MutationResult) => void) | null,
    responseBytes = 0,
  ): Job {
    const { client } = request;
    const { author, caller } = client;
    const intent = {
      identity,
      author,
      reason,
      flow,
      rulesIndex: caller.rulesIndex,
      review: null,
      operation,
      isIdempotent,
    };
    const respond = onResult ?? ((result) => completeWrite(request, result));
    const mutation = new Mutation(intent, { from: 'client', client, caller, request, respond }, request.deadlineMs);
    mutation.trace = request.trace;
    this.#pipeline.limitDeadline(mutation);
    // The leader checks memory before the writes in flight are applied, so their window must bound what they store.
    const cachedBytes = identity.by === 'none' ? 0 : Math.min(responseBytes, maxCachedResponseBytes);
    return {
      request,
      writeCostMs: writeCostMs(operation.length + cachedBytes, steps),
      estimateResponseBytes: () => responseBytes,
      execute: () => this.#pipeline.submit(mutation),
      onSweep: () => mutation.onSweep(),
    };
  }
}

export function completeWrite(request: Request, result: MutationResult): void {
  if ('error' in result) request.fail(result.error);
  else request.completeWith(result.response);
}
