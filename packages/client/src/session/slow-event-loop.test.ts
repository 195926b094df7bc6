import assert from 'node:assert/strict';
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

/** The order of the event loop's phases after a step of the application, for each phase in which it can run. */
const phaseOrders = [
  ['immediates', 'timers', 'sockets'],
  ['timers', 'sockets', 'immediates'],
  ['sockets', 'immediates', 'timers'],
] as const;

const ttlMs = 21_000;

for (const phases of phaseOrders) {
  test(`a slow process gets new locks and keeps them, if ${phases[0]} follow its steps`, async (context) => {
    const harness = await Harness.start(context, 1);
    const network = new TestNetwork(harness.cluster);
    const loop = new SlowLoop(network.environment.timers);
    const { endpoints } = harness.cluster;
    await using client = await createClient({ ...network.environment, timers: loop }, { endpoints });
    const { client: other } = await harness.client();
    const busy = await other.lock('busy');
    const signals = new Map([['first', (await client.lock('first', { ttlMs })).signal]]);
    loop.isSlow = true;
    const calls = {
      free: client.lock('free', { ttlMs }),
      busy: client.lock('busy', { ttlMs }),
      leader: client.election('leader').campaign('me', { ttlMs: ttlMs + 1 }),
      session: client.session({ ttlMs }),
    };
    for (const [name, call] of Object.entries(calls))
      call.then(({ signal }) => signals.set(name, signal)).catch(() => {});
    let readSockets = network.holdBack();
    const run = {
      immediates: () => {
        for (const immediate of loop.immediates.splice(0)) immediate();
      },
      timers: () => {
        for (const timer of loop.dueTimers) if (loop.dueTimers.delete(timer)) timer();
      },
      sockets: () => {
        readSockets();
        readSockets = network.holdBack();
      },
    };
    try {
      for (let step = 0; step < 10; step++) {
        if (step === 3) void busy.release();
        await harness.sleep(ttlMs / 3);
        for (const phase of phases) {
          run[phase]();
          // Promises settle between phases, while the cluster stands still.
          for (let i = 0; i < 50; i++) await Promise.resolve();
        }
      }
      const held = [...signals].filter(([, { aborted }]) => !aborted).map(([name]) => name);
      assert.deepEqual(held.toSorted(), ['busy', 'first', 'free', 'leader', 'session']);
      assert.equal(network.connections.length, 1);
    } finally {
      loop.isSlow = false;
      readSockets();
      run.immediates();
    }
  });
}
