import type { CallOptions, Client, ConclaveErrorCode, Entry } from '@conclave/client';
import { ConclaveError } from '@conclave/formats';
import type { Random } from '@conclave/member/in-memory';
import type { Outcome } from '@conclave/protocol';
import type { Item } from '../history/key-history.ts';
import { Violation } from '../violation.ts';
import type { ClientProcess } from './client-process.ts';
import { isExpected } from './expected-codes.ts';
import type { Call, CallResult, MemberObserver } from './observer.ts';

export type CallSpec = Pick<Call, 'action' | 'value'> & Partial<Pick<Call, 'consistency'>>;

/** The result of a call, or the outcome of its failure. */
export type Attempt = CallResult | Outcome;

/** Fraction of calls that get a timeout. */
const timeoutShare = 0.2;
const maxTimeoutMs = 3_000;
const abortShare = 0.05;
const maxAbortMs = 300;

/** Returns `error` if faults or rules explain it or its code is in `extraCodes`. Throws a Violation otherwise. */
export function expectedError(
  client: ClientProcess,
  error: unknown,
  name: string,
  extraCodes: readonly ConclaveErrorCode[] = [],
): ConclaveError {
  if (ConclaveError.is(error) && client.isExpectedRefusal(error)) return error;
  if (ConclaveError.is(error) && (isExpected(error) || extraCodes.includes(error.code))) return error;
  throw new Violation(
    'no unexpected errors',
    `${name} failed with ${error instanceof Error ? error.stack : String(error)}`,
  );
}

/** Makes calls on behalf of the workload and reports their outcomes to the invariants. */
export class Calls {
  /** `unknown` counts the calls that failed with an unknown outcome. */
  readonly counts = { calls: 0, succeeded: 0, unknown: 0, rejected: 0 };
  readonly #observers: readonly MemberObserver[];
  readonly #random: Random;
  /** The highest revision that any linearizable call has returned. */
  #clusterRevision = 0;

  readonly #index: () => number;

  /** `index` returns the highest index applied on any member. */
  constructor(observers: readonly MemberObserver[], random: Random, index: () => number) {
    this.#observers = observers;
    this.#index = index;
    this.#random = random;
  }

  /** A value that no other call writes. */
  get nextValue(): string {
    return `v${this.counts.calls + 1}`;
  }

  /** Runs one SDK call. Returns null if it fails with an expected error. */
  async make(
    client: ClientProcess,
    spec: CallSpec,
    invoke: (sdk: Client, options: CallOptions) => Promise<CallResult>,
    options: CallOptions = this.#randomOptions(client),
  ): Promise<CallResult | null> {
    return this.record(client, spec, async (call) => {
      client.pending++;
      try {
        return await invoke(await client.client(), options);
      } catch (error) {
        if (error instanceof Violation) throw error;
        return expectedError(client, error, `${describe(call)},`).outcome;
      } finally {
        client.pending--;
      }
    });
  }

  /** Runs one call through any API. Returns null if it fails. */
  async record(
    client: Pick<ClientProcess, 'name' | 'seenRevision'>,
    { action, consistency = 'linearizable', value }: CallSpec,
    perform: (call: Call) => Promise<Attempt>,
  ): Promise<CallResult | null> {
    const id = ++this.counts.calls;
    const index = this.#index();
    const call: Call = {
      id,
      client,
      action,
      consistency,
      value,
      index,
      clusterRevision: this.#clusterRevision,
      clientRevision: client.seenRevision,
    };
    const result = await perform(call);
    if (typeof result === 'string') {
      this.#recordFailure(call, result);
      return null;
    }
    this.counts.succeeded++;
    for (const observer of this.#observers) observer.onResult?.(call, result);
    if (result.revision !== null) {
      client.seenRevision = Math.max(client.seenRevision, result.revision);
      if (consistency === 'linearizable') this.#clusterRevision = Math.max(this.#clusterRevision, result.revision);
    }
    return result;
  }

  #recordFailure(call: Call, outcome: Outcome): void {
    if (outcome === 'unknown') {
      this.counts.unknown++;
      return;
    }
    this.counts.rejected++;
    for (const observer of this.#observers) observer.onRejected?.(call);
  }

  #randomOptions({ process }: ClientProcess): CallOptions {
    const random = this.#random;
    const timeout = random.chance(timeoutShare) ? { timeoutMs: random.between(0, maxTimeoutMs) } : {};
    if (!random.chance(abortShare)) return timeout;
    const controller = new AbortController();
    process.after(random.between(0, maxAbortMs), () => controller.abort());
    return { ...timeout, signal: controller.signal };
  }
}

export function describe({ action, client, consistency, id }: Call): string {
  return `call ${id} of ${client.name}, a ${consistency} ${action.type}`;
}

/** Whether a value in the history was written by a call. */
export function isCallValue(value: string): boolean {
  return value.startsWith('v');
}

export function itemsOf(entries: readonly (Entry | null)[]): Item[] {
  const found = entries.filter((entry) => entry !== null);
  return found.map((entry) => ({ key: entry.key, revision: entry.modRevision, value: entry.text() }));
}
