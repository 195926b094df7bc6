// The application of the production guide. It runs on the published SDK, and outlives everything that the guides do.
import assert from 'node:assert/strict';
import type { Child } from '@conclave/harness/processes/child';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import type { Machine } from './machines.ts';

/** Follows a configuration document, and writes under a lock, which it takes again whenever something fails. */
const program = `
  import { readFile } from 'node:fs/promises';
  import { setTimeout as delay } from 'node:timers/promises';
  import { connect } from '@conclave/client';

  const credentials = await readFile('billing.token', 'utf8');
  const client = await connect({ credentials, namespace: 'payments/', timeoutMs: 60_000 });
  const config = await client.config('limits', { '~standard': { version: 1, validate: (value) => ({ value }) } });
  const state = { writes: 0, errors: [] };
  const write = async (lock) => {
    for (; ; await delay(100)) {
      lock.signal.throwIfAborted();
      await client.put('invoice', 'paid');
      const { version } = await client.get('invoice');
      Object.assign(state, { writes: state.writes + 1, version, fence: lock.fence, limit: config.value.limit });
      console.log(JSON.stringify(state));
    }
  };
  for (; ; await delay(100)) await client.withLock('run', write).catch((error) => state.errors.push(String(error)));`;

interface State {
  /** Acknowledged writes, and the version of their key. */
  readonly writes: number;
  readonly version: number;
  readonly errors: readonly string[];
  readonly fence: number;
  readonly limit: number;
}

export class Billing {
  readonly #process: Child;

  /** @param setUp Enters a folder with the SDK and billing.token, and sets the variables for `connect`. */
  constructor(machine: Machine, setUp: string) {
    this.#process = machine.spawn(setUp, `node --input-type=module <<'END'\n${program}\nEND`);
  }

  /** Waits until the application sees the limit, and holds a lock of the cluster after that many restores. */
  async waitFor({ limit, restores }: { readonly limit: number; readonly restores: number }): Promise<void> {
    // Each restore raises the fences by 2^40.
    await this.#waitForState((state) => state.limit === limit && Math.floor(state.fence / 2 ** 40) === restores);
  }

  /** Waits for another write. Asserts that the lock was never lost, and that every write was applied exactly once. */
  async assertUndisturbed(): Promise<void> {
    const before = await this.#waitForState(() => true);
    const { errors, version, writes } = await this.#waitForState((state) => state.writes > before.writes);
    assert.deepEqual({ errors, version }, { errors: [], version: writes });
  }

  async #waitForState(isExpected: (state: State) => boolean): Promise<State> {
    const findState = (): State | null => {
      const line = this.#process.lines.findLast(({ stream }) => stream === 'stdout');
      const state = line === undefined ? null : (JSON.parse(line.text) as State);
      return state !== null && isExpected(state) ? state : null;
    };
    return waitFor(findState, 2 * waitTimeoutMs, () => this.#process.output());
  }
}
