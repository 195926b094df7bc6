import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { type Client, ConclaveError, connect, type Lock } from '@conclave/client';
import { perform } from '@conclave/client/internal';
import { assertHistory } from '@conclave/harness/history/checkers';
import { HistoryRecorder } from '@conclave/harness/history/recorder';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { Proxy } from '@conclave/harness/processes/proxy';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { FencedResource } from '@conclave/harness/workers/lock-contender';

const timeout = 60_000;
const ttlMs = 30_000;

let cluster: ProcessCluster;
before(async () => {
  cluster = await ProcessCluster.start();
});
after(async () => cluster[Symbol.asyncDispose]());

/** Connects through a private proxy. On failover, the client uses the members' advertised, direct addresses. */
async function connectThroughProxy(): Promise<{ readonly client: Client; readonly proxy: Proxy } & AsyncDisposable> {
  const proxy = await Proxy.start({ targetPort: Number(new URL(cluster.endpoint(1)).port) });
  const client = await connect({ endpoints: [`ws://127.0.0.1:${proxy.port}`] });
  const end = async (): Promise<void> => {
    proxy.heal();
    await client.close();
    await proxy[Symbol.asyncDispose]();
  };
  return { client, proxy, [Symbol.asyncDispose]: end };
}

async function readLockState(
  client: Client,
  name: string,
): Promise<{ readonly fence: number | null; readonly waiting: number }> {
  const { lock } = await perform(client, {
    type: 'lock',
    name: { kind: 'lock', name: new TextEncoder().encode(name) },
  });
  return { fence: lock.holders[0]?.fence ?? null, waiting: lock.queue.length };
}

async function waitForLockState(
  client: Client,
  name: string,
  predicate: (state: Awaited<ReturnType<typeof readLockState>>) => boolean,
): Promise<void> {
  let state = await readLockState(client, name);
  await waitFor(
    async () => predicate((state = await readLockState(client, name))),
    waitTimeoutMs,
    () => `${JSON.stringify(state)}\n${cluster.output()}`,
  );
}

/** A lock contender whose operations are recorded in the history. */
class Contender {
  readonly #recorder: HistoryRecorder;
  readonly #resource: FencedResource;
  readonly #client: Client;
  readonly #name: string;
  readonly #owner: string;

  constructor(recorder: HistoryRecorder, resource: FencedResource, client: Client, name: string, owner: string) {
    this.#recorder = recorder;
    this.#resource = resource;
    this.#client = client;
    this.#name = name;
    this.#owner = owner;
  }

  async lock(signal?: AbortSignal): Promise<Lock> {
    const acquire = this.#recorder.begin(this.#owner, 'acquire', this.#name, {
      owner: this.#owner,
      ttl_ns: ttlMs * 1e6,
    });
    try {
      const lock = await this.#client.lock(this.#name, { ttlMs, ...(signal !== undefined && { signal }) });
      acquire.ok({ token: lock.fence });
      return lock;
    } catch (error) {
      if (ConclaveError.is(error) && error.outcome === 'not-applied') acquire.fail(String(error));
      else acquire.unknown(String(error));
      throw error;
    }
  }

  /** Uses the external resource with the fence, and writes a key with the guard. */
  async use(lock: Lock): Promise<void> {
    const hold = { owner: this.#owner, token: lock.fence };
    this.#recorder.begin(this.#owner, 'use', `${this.#name}'s resource`, hold).ok(this.#resource.use(lock.fence));
    const { ok } = await this.#client.txn({
      if: [lock.guard()],
      then: [{ put: `of/${this.#name}`, value: this.#owner }],
    });
    assert.equal(ok, true, `${this.#owner} holds the lock, but its guard failed`);
  }

  async release(lock: Lock): Promise<void> {
    const release = this.#recorder.begin(this.#owner, 'release', this.#name, { owner: this.#owner, token: lock.fence });
    await lock.release();
    release.ok({ released: true });
  }
}

test("a release that is retried after a lost response does not release the next holder's lock", {
  timeout,
}, async () => {
  const name = 'released twice';
  const [recorder, resource] = [new HistoryRecorder(), new FencedResource()];
  await using a = await connectThroughProxy();
  await using b = await connect({ endpoints: cluster.endpoints });
  await using c = await connect({ endpoints: cluster.endpoints });
  const first = new Contender(recorder, resource, a.client, name, 'a');
  const second = new Contender(recorder, resource, b, name, 'b');
  const third = new Contender(recorder, resource, c, name, 'c');
  const old = await first.lock();
  await first.use(old);
  const waiting = second.lock();
  await waitForLockState(b, name, (state) => state.waiting === 1);
  const thirdWaiting = third.lock();
  await waitForLockState(b, name, (state) => state.waiting === 2);

  a.proxy.cut('backward');
  const released = first.release(old);
  const newer = await waiting;
  await second.use(newer);
  // Force the client to reconnect and retry the release.
  a.proxy.drop({ refuse: true });
  await released;
  assert.deepEqual(await readLockState(b, name), { fence: newer.fence, waiting: 1 });
  await second.use(newer);
  await second.release(newer);
  const last = await thirdWaiting;
  await third.use(last);
  await third.release(last);
  assert.ok(old.fence < newer.fence && newer.fence < last.fence);
  assert.deepEqual(await readLockState(b, name), { fence: null, waiting: 0 });
  recorder.close();
  assertHistory(recorder.records);
});

test('canceling a wait whose grant is still in flight passes the lock to the next waiter', {
  timeout,
}, async () => {
  const name = 'cancelled';
  const [recorder, resource] = [new HistoryRecorder(), new FencedResource()];
  await using a = await connect({ endpoints: cluster.endpoints });
  await using b = await connectThroughProxy();
  await using c = await connect({ endpoints: cluster.endpoints });
  const first = new Contender(recorder, resource, a, name, 'a');
  const second = new Contender(recorder, resource, b.client, name, 'b');
  const third = new Contender(recorder, resource, c, name, 'c');
  const held = await first.lock();
  await first.use(held);
  const cancel = new AbortController();
  const waiting = second.lock(cancel.signal);
  await waitForLockState(a, name, (state) => state.waiting === 1);
  const thirdWaiting = third.lock();
  await waitForLockState(a, name, (state) => state.waiting === 2);

  b.proxy.cut('backward');
  await first.release(held);
  await waitForLockState(a, name, (state) => state.fence !== null && state.waiting === 1);
  cancel.abort();
  await assert.rejects(waiting, { code: 'CANCELLED', outcome: 'not-applied' });
  const next = await thirdWaiting;
  await third.use(next);
  await third.release(next);
  assert.deepEqual(await readLockState(a, name), { fence: null, waiting: 0 });
  recorder.close();
  assertHistory(recorder.records);
});

test('a cancellation that races with the grant leaves no holder or waiter behind', {
  timeout,
}, async () => {
  const name = 'raced';
  const rounds = 60;
  await using a = await connect({ endpoints: cluster.endpoints });
  await using b = await connect({ endpoints: cluster.endpoints });
  let [granted, largest] = [0, 0];
  for (let round = 0; round < rounds; round++) {
    const held = await a.lock(name, { ttlMs });
    assert.ok(held.fence > largest);
    const cancel = new AbortController();
    const waiting = b.lock(name, { ttlMs, signal: cancel.signal }).catch((error: unknown) => {
      if (!ConclaveError.is(error, 'CANCELLED')) throw error;
      return null;
    });
    await waitForLockState(a, name, (state) => state.waiting === 1);
    const released = held.release();
    // Each round cancels a little later.
    for (let turn = 0; turn < round; turn++) await new Promise((resolve) => setImmediate(resolve));
    cancel.abort();
    await released;
    const lock = await waiting;
    largest = lock?.fence ?? held.fence;
    if (lock !== null) granted++;
    await lock?.release();
    await waitForLockState(a, name, (state) => state.fence === null && state.waiting === 0);
  }
  assert.ok(granted < rounds, 'no cancellation won the race');
});
