import { type Client, ConclaveError, connect } from '@conclave/client';

export interface ClientResults {
  /** Latencies of the successful requests. */
  readonly latenciesMs: readonly number[];
  /** Requests that failed, with the error. */
  readonly failures: readonly string[];
}

/** An application that uses the cluster as the SDK's documentation shows: with all defaults, one request at a time. */
export class OrdinaryClient implements AsyncDisposable {
  readonly #client: Client;

  private constructor(client: Client) {
    this.#client = client;
  }

  static async connect(endpoints: readonly string[]): Promise<OrdinaryClient> {
    return new OrdinaryClient(await connect({ endpoints, author: 'ordinary' }));
  }

  /** Connects, works for `seconds`, and disconnects. A connection error is reported as a failure. */
  static async visit(endpoints: readonly string[], seconds: number): Promise<ClientResults> {
    try {
      await using client = await OrdinaryClient.connect(endpoints);
      return await client.work(seconds);
    } catch (error) {
      return { latenciesMs: [], failures: [formatError('connect', error)] };
    }
  }

  /** Writes, reads, and takes and releases a lock, over and over for `seconds`. */
  async work(seconds: number): Promise<ClientResults> {
    const latenciesMs: number[] = [];
    const failures: string[] = [];
    const measure = async <T>(label: string, request: () => Promise<T>): Promise<T | null> => {
      const startedMs = performance.now();
      try {
        const result = await request();
        latenciesMs.push(performance.now() - startedMs);
        return result;
      } catch (error) {
        failures.push(formatError(label, error));
        return null;
      }
    };
    const endMs = performance.now() + seconds * 1_000;
    while (performance.now() < endMs) {
      await measure('put', async () => this.#client.put('ordinary', 'value'));
      await measure('get', async () => this.#client.get('ordinary'));
      const lock = await measure('lock', async () => this.#client.lock('ordinary', { timeoutMs: 30_000 }));
      if (lock !== null) await measure('release', async () => lock.release());
    }
    return { latenciesMs, failures };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#client.close();
  }
}

function formatError(label: string, error: unknown): string {
  const code = error instanceof ConclaveError ? `${error.code}: ` : '';
  return `${label}: ${code}${error instanceof Error ? error.message : String(error)}`;
}
