// A client that runs random operations on keys and records each call and its result.
import { connect } from '@conclave/client';
import type { HistoryRecorder, RecordedClient } from '../history/recorder.ts';
import { type KeyStore, type Outcome, sdkStore } from './key-store.ts';
import type { Pace } from './pace.ts';

export const keyPrefix = 'k/';
export const defaultKeys: readonly string[] = Array.from({ length: 8 }, (_, index) => `${keyPrefix}${index}`);

export interface KeyClientOptions {
  readonly name: string;
  /** Timeout per call. A short one produces unknown outcomes, and a long one produces retries. */
  readonly timeoutMs: number;
  /** Returns the keys that the next call chooses from. Defaults to eight fixed keys. */
  readonly keys?: () => readonly string[];
  readonly pace: Pace;
}

interface SdkOptions {
  readonly endpoints: readonly string[];
  readonly ca?: string | undefined;
  readonly identity: 'session' | 'idempotency-key';
  readonly preferLeader?: boolean;
}

export class KeyClient {
  readonly #store: KeyStore;
  readonly #recorded: RecordedClient;
  readonly #options: KeyClientOptions;
  #written = 0;
  #acknowledged = 0;
  #completedPuts = 0;

  constructor(store: KeyStore, recorder: HistoryRecorder, options: KeyClientOptions) {
    this.#store = store;
    this.#recorded = recorder.client(options.name);
    this.#options = options;
  }

  /** Returns a client that uses the SDK. */
  static async connect(recorder: HistoryRecorder, options: KeyClientOptions & SdkOptions): Promise<KeyClient> {
    const { ca, endpoints, identity, preferLeader } = options;
    const client = await connect({ endpoints, ca, identity, preferLeader, timeoutMs: 10_000 });
    return new KeyClient(sdkStore(client), recorder, options);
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

  /** Runs until `stopping` aborts. The store's errors are recorded, not thrown. */
  async run(stopping: AbortSignal): Promise<void> {
    while (!stopping.aborted) {
      await this.#step().catch(this.#store.isNotApplied);
      await this.#options.pace.pause();
    }
  }

  /** Writes one key outside the random loop and returns the revision. */
  async put(key: string, timeoutMs: number): Promise<number> {
    const { rev } = await this.#put(key, timeoutMs);
    if (rev === undefined) throw new Error('the put returned no revision');
    return rev;
  }

  async close(): Promise<void> {
    await this.#store.close();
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
    const read = async (): Promise<Outcome<'get'>> => this.#store.get(key, this.#options.timeoutMs);
    await this.#recorded.record('get', key, {}, read, this.#store.isNotApplied);
  }

  async #put(key: string, timeoutMs: number): Promise<Outcome<'put'>> {
    const value = this.#nextValue();
    const put = async (): Promise<Outcome<'put'>> => this.#store.put(key, value, timeoutMs);
    try {
      const out = await this.#recorded.record('put', key, { value }, put, this.#store.isNotApplied);
      this.#acknowledged++;
      return out;
    } finally {
      this.#completedPuts++;
    }
  }

  /** Runs a compare-and-swap against a possibly stale read, so that some attempts fail. */
  async #swap(key: string): Promise<void> {
    const { timeoutMs } = this.#options;
    const seen = await this.#store.peek(key, timeoutMs);
    const value = this.#nextValue();
    const swap = async (): Promise<Outcome<'cas'>> => this.#store.swap(key, seen, value, timeoutMs);
    const input = { expect: seen?.value ?? null, value, ...(this.#store.swapsInTransaction && { txn: value }) };
    const { swapped } = await this.#recorded.record('cas', key, input, swap, this.#store.isNotApplied);
    if (swapped) this.#acknowledged++;
  }

  async #delete(key: string): Promise<void> {
    const remove = async (): Promise<Outcome<'delete'>> => this.#store.delete(key, this.#options.timeoutMs);
    await this.#recorded.record('delete', key, {}, remove, this.#store.isNotApplied);
  }

  #nextValue(): string {
    return `${this.#options.name} ${++this.#written}`;
  }
}
