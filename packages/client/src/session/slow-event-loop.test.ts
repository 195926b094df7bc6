import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';
import { TestNetwork } from '../../testing/network.ts';
import { bounds } from '../bounds.ts';
import type { Client } from '../client.ts';
import { createClient } from '../connect.ts';
import { connectedMember } from '../internal.ts';
import { once } from '../jobs.ts';
import type { Timers } from '../platform/environment.ts';

/** A client's event loop whose phases the test runs, in the order of Node.js, once it has become slow. */
class SlowLoop implements Timers {
  isSlow = false;
  readonly dueTimers = new Set<() => void>();
  readonly immediates: (() => void)[] = [];
  readonly everyTurnCallbacks = new Set<() => void>();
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

  readonly everyTurn = (run: () => void): (() => void) => {
    this.everyTurnCallbacks.add(run);
    return () => this.everyTurnCallbacks.delete(run);
  };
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
      assert.equal(network.used.length, 1);
    } finally {
      loop.isSlow = false;
      readSockets();
      run.immediates();
    }
  });
}

type Phase = 'timers' | 'sockets' | 'immediates' | 'step';

interface SlowProcess {
  readonly harness: Harness;
  readonly network: TestNetwork;
  readonly client: Client;
  /** Runs the phases in order. A step blocks the event loop for `stepMs`. */
  readonly run: (stepMs: number, phases: readonly Phase[]) => Promise<void>;
}

async function startSlowProcess(context: TestContext, members = 1): Promise<SlowProcess> {
  const harness = await Harness.start(context, members);
  const network = new TestNetwork(harness.cluster);
  const loop = new SlowLoop(network.environment.timers);
  const { endpoints } = harness.cluster;
  const client = await createClient({ ...network.environment, timers: loop }, { endpoints });
  const run = async (stepMs: number, phases: readonly Phase[]): Promise<void> => {
    let readSockets = network.holdBack();
    const actions = {
      step: async () => harness.sleep(stepMs),
      timers: () => {
        for (const timer of loop.dueTimers) if (loop.dueTimers.delete(timer)) timer();
      },
      sockets: () => {
        readSockets();
        readSockets = network.holdBack();
      },
      immediates: () => {
        for (const immediate of [...loop.everyTurnCallbacks, ...loop.immediates.splice(0)]) immediate();
      },
    };
    loop.isSlow = true;
    for (const phase of phases) {
      await actions[phase]();
      for (let i = 0; i < 50; i++) await Promise.resolve();
    }
    loop.isSlow = false;
    readSockets();
    actions.immediates();
    actions.timers();
  };
  return { harness, network, client, run };
}

function repeat(count: number, phases: readonly Phase[]): Phase[] {
  return Array.from({ length: count }, () => phases).flat();
}

/** The phases of Node.js, from the first step of a job. See docs/internals/lock-safety.md#a-slow-event-loop. */
const yields: Readonly<Record<string, readonly Phase[]>> = {
  setImmediate: ['step', 'immediates', ...repeat(4, ['step', 'timers', 'sockets', 'immediates'])],
  setTimeout: ['step', 'immediates', 'timers', ...repeat(4, ['step', 'sockets', 'immediates', 'timers'])],
  'quick I/O': repeat(3, ['step', 'immediates', 'timers', 'step', 'sockets', 'immediates', 'timers']),
};

for (const [name, phases] of Object.entries(yields)) {
  test(`a job that awaits ${name} once in each third of the TTL keeps its locks`, async (context) => {
    const { client, harness, run } = await startSlowProcess(context);
    await using _ = client;
    // Its progress precedes the responses to keepalives.
    await client.mirror('k');
    const locks = [await client.lock('long'), await client.lock('short', { ttlMs: 9_000 })];
    for (const idleMs of [0, 2_500]) {
      await harness.sleep(idleMs);
      await run(3_000, phases);
      for (const lock of locks) lock.assertHeld();
    }
  });
}

test('an overdue lock is lost before other messages are handled, unless a renewal is among them', async (context) => {
  const { client, harness, network, run } = await startSlowProcess(context);
  await using _ = client;
  const { client: other } = await harness.client();
  const lock = await client.lock('job', { ttlMs: 3_000 });
  const mirror = await client.mirror('k');
  const wasAborted: boolean[] = [];
  mirror.on('change', () => wasAborted.push(lock.signal.aborted));
  network.current?.silence('to-member');
  await Promise.all([run(1_000, ['step', 'timers', 'step', 'step', 'sockets', 'immediates']), other.put('k', 'v')]);
  assert.deepEqual(wasAborted, [true]);
});

test('a call does not time out if only a blocked event loop has delayed it', async (context) => {
  const { client, harness, run } = await startSlowProcess(context);
  await using _ = client;
  const { client: other } = await harness.client();
  const mirror = await client.mirror('k');
  const lock = await client.lock('job', { ttlMs: 60_000 });
  const { revision } = await other.get('k').then(async () => other.put('k', 'first'));
  const options = { timeoutMs: 1_000 };
  const slow = run(2_000, repeat(3, ['step', 'immediates', 'timers', 'sockets']));
  const calls = [client.get('k', options), mirror.waitFor(revision + 2, options), lock.release(options)];
  await Promise.all([slow, ...calls, other.put('k', 'second').then(async () => other.put('k', 'third'))]);
});

test('a job records its start and outcome while other work blocks the loop for a third of its TTL', async (context) => {
  const { client, network, run } = await startSlowProcess(context);
  await using _ = client;
  const slow = run(12_000, repeat(10, ['step', 'immediates', 'timers', 'sockets']));
  const [result] = await Promise.all([once(client, 'report', () => 1, { ttlMs: 36_000 }), slow]);
  assert.deepEqual([result, network.errors], [1, []]);
});

for (const phases of phaseOrders) {
  for (const [stepMs, moves] of [
    [2 * bounds.maxMoveStepMs, true],
    [ttlMs / 11, true],
    [ttlMs / 4, false],
    [ttlMs / 3, false],
  ] as const) {
    const steps = `steps of ${Math.round(stepMs)} ms before ${phases[0]}`;
    test(`a process with ${steps} ${moves ? 'moves' : 'does not move'}, and keeps its lock`, async (context) => {
      const { client, network, run } = await startSlowProcess(context, 3);
      await using _ = client;
      await client.mirror('k');
      const lock = await client.lock('job', { ttlMs });
      const from = connectedMember(client);
      const suggestion = { type: 'moveSuggested', memberId: from === 1 ? 2 : 1 } as const;
      network.filters.replace = (sent) => {
        if (sent.type !== 'watchProgress' && sent.type !== 'pong') return sent;
        network.filters = {};
        return suggestion;
      };
      await run(stepMs, repeat(30, ['step', ...phases]));
      lock.assertHeld();
      assert.deepEqual([connectedMember(client), network.used.length], moves ? [suggestion.memberId, 2] : [from, 1]);
    });
  }
}

test('a pause brings a keepalive forward only if another such pause would delay it', async (context) => {
  const { client, network, run } = await startSlowProcess(context);
  await using _ = client;
  await client.lock('job', { ttlMs });
  const countKeepalives = async (): Promise<number> => {
    await client.get('k');
    return network.framesSent.flat().filter(({ type }) => type === 'keepalive').length;
  };
  // The second keepalive is due about 6 seconds after the first.
  await until(async () => (await countKeepalives()) === 1);
  await run(1_000, ['step', 'immediates']);
  assert.equal(await countKeepalives(), 1);
  await run(3_000, ['step', 'immediates']);
  assert.equal(await countKeepalives(), 2);
});
