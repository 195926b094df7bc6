import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@conclave/client';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';

const pauseMs = 10;

/**
 * Writes a key under a lock, again and again, and checks that each write is applied exactly once. Unlike
 * `RecordedLoad`, it works with access rules and a compacted history.
 */
export class CounterLoad implements AsyncDisposable {
  readonly #loop: Promise<void>;
  #writes = 0;
  #isStopping = false;

  constructor(client: Client) {
    this.#loop = this.#run(client);
    // `waitForProgress` and the disposal report this error.
    this.#loop.catch(() => {});
  }

  async waitForProgress(writes: number): Promise<void> {
    const target = this.#writes + writes;
    const describe = (): string => `${this.#writes} of ${target} writes`;
    await Promise.race([waitFor(() => this.#writes >= target, waitTimeoutMs, describe), this.#loop]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopping = true;
    await this.#loop;
  }

  async #run(client: Client): Promise<void> {
    while (!this.#isStopping) {
      await sleep(pauseMs);
      await using _lock = await client.lock('counter');
      await client.put('counter', '');
      this.#writes++;
      assert.equal((await client.get('counter'))?.version, this.#writes);
    }
  }
}
