import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@conclave/client';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';

const key = 'large-document';
const pauseMs = 50;
const routes = Array.from({ length: 400 }, (_, i) => ({ id: randomUUID(), upstream: `https://web-${i}.example.com` }));

function versionOf(version: number): string {
  return JSON.stringify({
    routes: routes.with(version % routes.length, { id: routes[0]!.id, upstream: `${version}` }),
  });
}

/** Edits a large document with each client in turn, and checks that a watch of each gets every version. */
export class LargeValuesLoad implements AsyncDisposable {
  readonly #running: Promise<unknown>;
  readonly #stopping = new AbortController();
  /** The last version that each client has received. */
  readonly #received: number[];

  constructor(clients: readonly Client[]) {
    this.#received = clients.map(() => 0);
    this.#running = Promise.all([this.#write(clients), ...clients.map(async (client, i) => this.#follow(client, i))]);
    // `waitForProgress` and the disposal report this error.
    this.#running.catch(() => {});
  }

  async waitForProgress(versions: number): Promise<void> {
    const target = Math.max(...this.#received) + versions;
    const describe = (): string => `the watches have the versions ${this.#received.join()} of ${target}`;
    await Promise.race([waitFor(() => Math.min(...this.#received) >= target, waitTimeoutMs, describe), this.#running]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopping.abort();
    await this.#running;
  }

  async #write(clients: readonly Client[]): Promise<void> {
    for (let version = 1; !this.#stopping.signal.aborted; version++) {
      await clients[version % clients.length]!.put(key, versionOf(version), { timeoutMs: waitTimeoutMs });
      await sleep(pauseMs);
    }
  }

  async #follow(client: Client, index: number): Promise<void> {
    const watcher = await client.watch(key, { from: 1 });
    this.#stopping.signal.addEventListener('abort', () => void watcher.close());
    for await (const batch of watcher) {
      for (const event of batch.type === 'events' ? batch.events : []) {
        const version = ++this.#received[index]!;
        assert.ok(event.type === 'put' && event.entry.text() === versionOf(version), `version ${version} differs`);
      }
    }
  }
}
