import { ConclaveError } from '@conclave/formats';
import { encodeOperation, limits } from '@conclave/protocol';
import type { Client } from '../client.ts';
import { getCore } from '../client-handle.ts';
import type { Exchange } from '../exchange/exchange.ts';
import { memberErrors, type OutgoingRequest } from '../exchange/request.ts';

/** The calls that receive one signal. The client must identify its writes by idempotency keys. */
export class CallGroup {
  readonly #exchange: Exchange;
  readonly #abort = new AbortController();
  readonly #writes: OutgoingRequest[] = [];
  #requests = 0;

  constructor(client: Client) {
    this.#exchange = getCore(client).exchange;
    this.#exchange.observers.set(this.signal, (request) => {
      this.#requests++;
      if (request.spec.mutates) this.#writes.push(request);
    });
  }

  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  /** How many requests the calls have made, without their retries. */
  get requests(): number {
    return this.#requests;
  }

  /** Whether a write has been applied, or may still be. */
  get mayHaveWritten(): boolean {
    return this.#writes.some(({ outcome }) => outcome === 'unknown');
  }

  abort(): void {
    this.#abort.abort();
  }

  /**
   * Aborts the calls, withdraws every write that the cluster has not executed yet, and returns whether one took effect.
   * Rejects if that cannot be found out before the cluster may have forgotten the write.
   */
  async withdraw(): Promise<boolean> {
    this.abort();
    const effects = await Promise.all(this.#writes.map(async (write) => hadEffect(this.#resultOf(write))));
    return effects.includes(true);
  }

  async #resultOf(write: OutgoingRequest): Promise<unknown> {
    try {
      return (await write.promise).result;
    } catch (error) {
      const message = write.spec.toMessage(0, null);
      if (!isInDoubt(error) || message.type !== 'mutate' || message.identity.by !== 'key') throw error;
      const deadline = { atMs: write.firstSentMs + limits.idempotencyTtlMs / 2 };
      const options = { label: write.spec.label, deadline, key: message.identity.key };
      // The cluster executes one operation per key. So either this one replaces the write, or it is refused.
      try {
        await this.#exchange.mutate({ type: 'lossExplain', bytes: encodeOperation(withoutEffect) }, options);
        return null;
      } catch (refusal) {
        if (!ConclaveError.is(refusal, 'INVALID_ARGUMENT')) throw error;
      }
      const repeated = this.#exchange.mutate({ type: write.spec.resultType, bytes: message.operation }, options);
      // Only an error from the log is the write's own. A member's covers just this attempt.
      return (await repeated.catch((cause: unknown) => Promise.reject(isFromLog(cause) ? cause : error))).result;
    }
  }
}

/** Needs no permission of its own, and names a session that never existed. */
const withoutEffect = { type: 'lossExplain', session: Number.MAX_SAFE_INTEGER, explanation: 'withdrawn' } as const;

function isInDoubt(error: unknown): boolean {
  return !ConclaveError.is(error) || error.outcome === 'unknown';
}

function isFromLog(error: unknown): boolean {
  return ConclaveError.is(error) && !memberErrors.has(error.code);
}

async function hadEffect(response: Promise<unknown>): Promise<boolean> {
  try {
    const result = (await response) as Readonly<Record<string, unknown>> | null;
    return result !== null && ['succeeded', 'revoked', 'existed', 'changed'].every((flag) => result[flag] !== false);
  } catch (error) {
    if (isInDoubt(error)) throw error;
    return false;
  }
}
