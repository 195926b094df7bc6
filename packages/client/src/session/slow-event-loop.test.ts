import { test } from 'node:test';
import { Harness } from '../../testing/harness.ts';
import { TestNetwork } from '../../testing/network.ts';
import { createClient } from '../connect.ts';
import type { Timers } from '../environment.ts';

/** A client's event loop whose phases the test runs, in the order of Node.js, once it has become slow. */
class SlowLoop implements Timers {
  isSlow = false;
  readonly dueTimers = new Set<() => void>();
  readonly immediates: (() => void)[] = [];
  readonly #timers: Timers;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  after(delayMs: number, run: () => void): () => void {
    const cancel = this.#timers.after(delayMs, () => (this.isSlow ? void this.dueTimers.add(run) : run()));
    return () => {
      cancel();
      this.dueTimers.delete(run);
    };
  }

  soon(run: () => void): void {
    if (this.isSlow) this.immediates.push(run);
    else this.#timers.soon(run);
  }
}

for (const stepMs of [2_000, 4_000, 4_490, 5_000]) {
  test(`a job that yields every ${stepMs} ms keeps a lock with a TTL of 15 seconds`, async (context) => {
    const harness = await Harness.start(context);
    const network = new TestNetwork(harness.cluster);
    const loop = new SlowLoop(network.environment.timers);
    const { endpoints } = harness.cluster;
    await using client = await createClient({ ...network.environment, timers: loop }, { endpoints });
    const lock = await client.lock('job');
    loop.isSlow = true;
    try {
      for (let step = 0; step < 12; step++) {
        const readSockets = network.holdBack();
        await harness.sleep(stepMs);
        for (const run of loop.immediates.splice(0)) run();
        for (const run of loop.dueTimers) if (loop.dueTimers.delete(run)) run();
        readSockets();
        lock.assertHeld();
      }
    } finally {
      loop.isSlow = false;
      for (const run of loop.immediates) run();
    }
  });
}
