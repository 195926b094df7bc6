// A client that runs random operations on keys and records each call and its result.
import { setTimeout as pause } from 'node:timers/promises';
import { type Client, ConclaveError, connect } from '@conclave/client';
import type { HistoryRecorder, RecordedClient } from '../history/recorder.ts';

export const keyPrefix = 'k/';
export const defaultKeys: readonly string[] = Array.from({ length: 8 }, (_, index) => `${keyPrefix}${index}`);

export interface KeyClientOptions {
  readonly endpoints: readonly string[];
  readonly name: string;
  /** Timeout per call. A short one produces unknown outcomes, and a long one produces retries. */
  readonly timeoutMs: number;
  readonly identity: 'session' | 'idempotency-key';
  /** Returns the keys that the next call chooses from. Defaults to eight fixed keys. */
  readonly keys?: () => readonly string[];
  /** Mean pause between calls, which keeps the history of a long run small. Defaults to 0. */
  readonly pauseMs?: number;
  readonly preferLeader?: boolean;
}

/** Returns whether the operation certainly had no effect. Rethrows errors that are not from the SDK. */
export function isNotApplied(error: unknown): boolean {
  if (!ConclaveError.is(error)) throw error;
  return error.outcome === 'not-applied';
}

export class KeyClient {
  readonly #client: Client;
  readonly #recorded: RecordedClient;
  readonly #options: KeyClientOptions;
  #written = 0;
  #acknowledged = 0;
  #completedPuts = 0;

  private constructor(client: Client, recorder: HistoryRecorder, options: KeyClientOptions) {
    this.#client = client;
    this.#recorded = recorder.client(options.name);
    this.#options = options;
  }

  static async connect(recorder: HistoryRecorder, options: KeyClientOptions): Promise<KeyClient> {
    const { endpoints, identity, preferLeader } = options;
    return new KeyClient(await connect({ endpoints, identity, preferLeader, timeoutMs: 10_000 }), recorder, options);
  }

  get name(): string {
    return this.#options.name;
  }

  get acknowledged(): number {
    return this.#acknowledged;
  }

  /** Number of puts that have completed with any outcome. */
  get completedPuts(): number {
    return this.#completedPuts;
  }

  /** Runs until `stopping` aborts. SDK errors are recorded, not thrown. */
  async run(stopping: AbortSignal): Promise<void> {
    const { pauseMs = 0 } = this.#options;
    while (!stopping.aborted) {
      await this.#step().catch(isNotApplied);
      if (pauseMs > 0) await pause(pauseMs * 2 * Math.random());
    }
  }

  /** Writes one key outside the random loop and returns the revision. */
  async put(key: string, timeoutMs: number): Promise<number> {
    const { rev } = await this.#put(key, timeoutMs);
    if (rev === undefined) throw new Error('the put returned no revision');
    return rev;
  }

  async close(): Promise<void> {
    await this.#client.close();
  }

  async #step(): Promise<void> {
    const keys = this.#options.keys?.() ?? defaultKeys;
    const key = keys[Math.floor(Math.random() * keys.length)] ?? keyPrefix;
    const roll = Math.random();
    if (roll < 0.4) await this.#get(key);
    else if (roll < 0.75) await this.#put(key, this.#options.timeoutMs);
    else if (roll < 0.93) await this.#swap(key);
    else await this.#delete(key);
  }

  async #get(key: string): Promise<void> {
    const { timeoutMs } = this.#options;
    const read = async (): Promise<{ value: string | null; rev: number }> => {
      const { entry, revision } = await this.#client.read(key, { timeoutMs });
      return { value: entry?.text() ?? null, rev: revision };
    };
    await this.#recorded.record('get', key, {}, read, isNotApplied);
  }

  async #put(key: string, timeoutMs: number): Promise<{ readonly rev?: number }> {
    const value = this.#nextValue();
    const put = async (): Promise<{ rev: number }> => {
      const { revision } = await this.#client.put(key, value, { timeoutMs });
      return { rev: revision };
    };
    try {
      const out = await this.#recorded.record('put', key, { value }, put, isNotApplied);
      this.#acknowledged++;
      return out;
    } finally {
      this.#completedPuts++;
    }
  }

  /** Runs a compare-and-swap against a possibly stale read, so that some attempts fail. */
  async #swap(key: string): Promise<void> {
    const { timeoutMs } = this.#options;
    const seen = await this.#client.get(key, { consistency: 'local', timeoutMs });
    const expect = seen?.text() ?? null;
    const value = this.#nextValue();
    const swap = async (): Promise<{ swapped: boolean; rev: number; value: string | null }> => {
      const compare =
        expect === null
          ? ({ key, target: 'version', op: '=', value: 0 } as const)
          : ({ key, target: 'value', op: '=', value: expect } as const);
      const result = await this.#client.txn(
        { if: [compare], then: [{ put: key, value }], else: [{ get: key }] },
        { timeoutMs },
      );
      if (result.ok) return { swapped: true, rev: result.revision, value };
      return { swapped: false, rev: result.revision, value: result.results[0]?.text() ?? null };
    };
    const { swapped } = await this.#recorded.record('cas', key, { expect, value }, swap, isNotApplied);
    if (swapped) this.#acknowledged++;
  }

  async #delete(key: string): Promise<void> {
    const { timeoutMs } = this.#options;
    const remove = async (): Promise<{ existed: boolean; rev: number }> => {
      const { deleted, revision } = await this.#client.delete(key, { timeoutMs });
      return { existed: deleted > 0, rev: revision };
    };
    await this.#recorded.record('delete', key, {}, remove, isNotApplied);
  }

  #nextValue(): string {
    return `${this.#options.name} ${++this.#written}`;
  }
}
