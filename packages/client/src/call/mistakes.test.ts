// The mistakes of a first day. Each message must say what is wrong and what to do.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import type { ConclaveErrorCode } from '@conclave/formats';
import { Harness } from '../../testing/harness.ts';
import { TestNetwork } from '../../testing/network.ts';
import { connect, createClient } from '../connect.ts';
import { cron, runAsLeader } from '../jobs.ts';
import type { OpenSocket } from '../platform/environment.ts';

const anySchema = { '~standard': { version: 1, vendor: 'test', validate: (value: unknown) => ({ value }) } } as const;

async function assertFails(
  context: TestContext,
  call: Promise<unknown>,
  code: ConclaveErrorCode,
  message: RegExp,
): Promise<void> {
  await assert.rejects(call, { code, message });
  await call.catch((error: unknown) => context.diagnostic(`${code}: ${(error as Error).message}`));
}

async function sleep({ environment }: TestNetwork, virtualMs: number): Promise<void> {
  await new Promise<void>((resolve) => environment.timers.after(virtualMs, resolve));
}

test('wrong port or cluster down: connect names each address and what it found there', async (context) => {
  const server = createServer((_, response) => response.writeHead(404).end()).listen(0, '127.0.0.1');
  context.after(() => server.close());
  await once(server, 'listening');
  const webServer = `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await Promise.all([
    assertFails(context, connect({ endpoints: [webServer] }), 'UNAVAILABLE', /\d: HTTP 404 .*Check the endpoints/),
    assertFails(context, connect({ endpoints: ['ws://localhost:1'] }), 'UNAVAILABLE', /:1: connect E.*conclave dev/),
  ]);
});

test('connect defaults to $CONCLAVE_ENDPOINTS, then to the local cluster', async (context) => {
  const { cluster } = await Harness.start(context, 1);
  const { environment } = new TestNetwork(cluster);
  process.env['CONCLAVE_ENDPOINTS'] = `ws://nowhere:1, ${cluster.endpoints.join()}`;
  await (await createClient(environment, {})).close();
  process.env['CONCLAVE_ENDPOINTS'] = 'db:7401';
  await assertFails(context, connect(), 'INVALID_ARGUMENT', /\$CONCLAVE_ENDPOINTS must be .*, got "db:7401"/);
  delete process.env['CONCLAVE_ENDPOINTS'];
  await assert.rejects(createClient(environment, {}), { message: /(ws:\/\/127.0.0.1:740[123]: refused.*){3}/ });
});

test('a token without endpoints: connect dials nothing, because any local program could listen', async (context) => {
  const { cluster } = await Harness.start(context, 1);
  const openSocket = context.mock.fn<OpenSocket>(new TestNetwork(cluster).environment.openSocket);
  const environment = { ...new TestNetwork(cluster).environment, openSocket };
  const refusal = /default endpoints.*CONCLAVE_ENDPOINTS/;
  for (const options of [{ credentials: 'secret' }, { credentials: () => 'secret', waitForReady: false }])
    await assertFails(context, createClient(environment, options), 'INVALID_ARGUMENT', refusal);
  for (const name of ['CONCLAVE_TOKEN', 'CONCLAVE_TOKEN_FILE']) {
    process.env[name] = import.meta.filename;
    const connecting = createClient(environment, {});
    delete process.env[name];
    await assertFails(context, connecting, 'INVALID_ARGUMENT', refusal);
  }
  assert.equal(openSocket.mock.callCount(), 0);
});

test('an empty or missing token file: connect names the variable', async (context) => {
  // A path that leads to no file is not shown, because it may be the token.
  for (const [path, message] of [
    ['/dev/null', /^cannot read \$CONCLAVE_TOKEN_FILE: the contents of \/dev\/null must be a token/],
    ['conclave_secret', /^cannot read \$CONCLAVE_TOKEN_FILE: ENOENT$/],
  ] as const) {
    Object.assign(process.env, { CONCLAVE_ENDPOINTS: 'ws://127.0.0.1:7401', CONCLAVE_TOKEN_FILE: path });
    // Virtual time would run out while the real file is read. Without a token, the client dials nothing.
    const connecting = connect();
    for (const name of ['CONCLAVE_ENDPOINTS', 'CONCLAVE_TOKEN_FILE']) delete process.env[name];
    await assertFails(context, connecting, 'UNAUTHENTICATED', message);
  }
});

test('an argument of the wrong type: the error names every form that is accepted', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const wrong = 42 as never;
  for (const [call, forms] of [
    [async () => client.withLock(wrong, async () => {}), /a string, a Uint8Array or an array/],
    [async () => client.lockAll([wrong]), /a string, a Uint8Array or \{ name, mode \}/],
    [async () => client.config(wrong), /a string, or an object with several documents/],
    [async () => client.config(wrong, anySchema, {}), /a string, or an object with several documents/],
    [async () => client.watch(wrong), /a key, .* or an array of them/],
    [async () => client.mirror(wrong), /a key, .* or an array of them/],
    [async () => harness.client({ credentials: wrong }), /unless a function, must be a token/],
  ] as const)
    await assertFails(context, call(), 'INVALID_ARGUMENT', forms);
});

test('a TTL that is too short for the network: a job and a waiter say that they keep losing grants', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  network.roundTripMs = 500;
  const errors: unknown[] = [];
  const options = { ttlMs: 1_000, onError: (error: unknown) => void errors.push(error) };
  await using _job = cron(client, 'job', '*/5 * * * * *', () => assert.fail('it ran'), options);
  await assert.rejects(client.lock('a', { ttlMs: 1_000, timeoutMs: 30_000 }));
  assert.match(String(errors[0]), /lock jobs\/cron\/job: 4 requests in a row were lost .* longer TTL than 1000 ms/);
  assert.match(String(network.errors[0]), /lock a: 4 requests in a row were lost/);
});

test('cluster down: timeoutMs waits for it, and waitForReady: false starts from defaults', async (context) => {
  const harness = await Harness.start(context, 1);
  const { endpoints } = harness.cluster;
  await (await harness.client()).client.put('config/flags', '"stored"');
  const network = new TestNetwork(harness.cluster);
  network.cutOff();
  const patient = createClient(network.environment, { endpoints, timeoutMs: 60_000 });
  await using client = await createClient(network.environment, { endpoints, waitForReady: false });
  const flags = await client.config('flags', anySchema, { default: 'default' });
  assert.deepEqual([flags.value, flags.revision], ['default', 0]);
  assert.match(network.warnings.join(), /^config flags: using the default .*refused/);
  await assertFails(context, client.config('flags', anySchema, { timeoutMs: 1_500 }), 'DEADLINE_EXCEEDED', /refused/);
  await assertFails(context, client.put('k', '', { timeoutMs: 10 }), 'DEADLINE_EXCEEDED', /^put k: .*refused/);
  network.down.clear();
  assert.equal(await new Promise((resolve) => flags.on('change', ({ value }) => resolve(value))), 'stored');
  await (await patient).close();
});

test('cluster down after the start: config uses its default only with waitForReady: false', async (context) => {
  const harness = await Harness.start(context, 1);
  const loadOffline = async (waitForReady: boolean): Promise<unknown> => {
    const { client, network } = await harness.client({ waitForReady });
    await client.get('k');
    network.cutOff();
    return (await client.config('flags', anySchema, { default: 'default', timeoutMs: 2_000 })).value;
  };
  assert.equal(await loadOffline(false), 'default');
  await assert.rejects(loadOffline(true), { code: 'DEADLINE_EXCEEDED' });
});

test('rejected origin: the page learns the reason even if it does not wait for the connection', async (context) => {
  const { cluster } = await Harness.start(context, 1);
  const { environment, warnings } = new TestNetwork(cluster);
  const openSocket: OpenSocket = (_, events) => {
    environment.timers.soon(() => events.closed('Origin is not allowed', true));
    return { send: () => {}, close: () => {} };
  };
  await using client = await createClient({ ...environment, openSocket }, { waitForReady: false });
  await assert.rejects(client.get('k', { timeoutMs: 500 }), /Origin is not allowed/);
  assert.deepEqual(
    warnings.map((warning) => warning.includes('Origin is not allowed')),
    [true],
  );
});

test('wrong option name: connect does not fall back to the local cluster', async (context) => {
  const url = 'ws://db:7401';
  await assertFails(context, connect({ endpoint: url } as never), 'INVALID_ARGUMENT', /did you mean endpoints\?/);
  await assertFails(context, connect({ url } as never), 'INVALID_ARGUMENT', /option url: .*endpoints/);
  await assertFails(context, connect(url as never), 'INVALID_ARGUMENT', /such as \{ endpoints/);
});

test('wrong type, missing schema and forgotten await', async (context) => {
  const { client } = await (await Harness.start(context, 1)).client();
  const invalid = (call: Promise<unknown>, message: RegExp) => assertFails(context, call, 'INVALID_ARGUMENT', message);
  await invalid(client.get(42 as never), /^key must be .*got 42.*String\(\)/);
  await invalid(client.put('k', { on: true } as never), /^value must be .*JSON.stringify/);
  await invalid(client.config('flags' as never), /^schema must be .*Zod, got undefined/);
  const session = client.session();
  await invalid(client.lock('deploy', { session: session as never }), /^session must be .*await/);
  await (await session).close();
  const forgotten = assertFails(context, client.get('k'), 'CLIENT_CLOSED', /^get k: .*await/);
  await client.close();
  await forgotten;
});

test('expired lock: withLock rejects and names the lock, however the work ends', async (context) => {
  const { client, network } = await (await Harness.start(context, 1)).client();
  const failure = new Error('aborted');
  const afterPause = (finish: Parameters<typeof client.withLock>[1]): Promise<unknown> =>
    client.withLock('deploy', (lock) => {
      network.skippedMs += 15_000;
      return finish(lock);
    });
  await assertFails(
    context,
    afterPause(() => Promise.resolve()),
    'LOCK_LOST',
    /^lock deploy .*15000 ms.*use a longer TTL/,
  );
  await assert.rejects(
    afterPause(() => Promise.reject(failure)),
    { code: 'LOCK_LOST', cause: failure },
  );
  await assert.rejects(
    afterPause((lock) => lock.release()),
    { code: 'LOCK_LOST' },
  );
  await assert.rejects(
    client.withLock('deploy', () => Promise.reject(failure)),
    (error) => error === failure,
  );
  for (const options of [{}, { owner: {} }]) await client.withLock('deploy', (lock) => lock.release(), options);
});

test('double lock: the second call fails with DEADLOCK if it lists the first in heldLocks', async (context) => {
  const { client } = await (await Harness.start(context, 1)).client();
  const first = await client.lock('deploy');
  await assertFails(context, client.lock('deploy', { heldLocks: [first] }), 'DEADLOCK', /deploy/);
});

test('two slow requests of one client take turns without a warning', async (context) => {
  const { client, network } = await (await Harness.start(context, 1)).client();
  const pay = () => client.withLock('orders/1', () => sleep(network, 10_000));
  await Promise.all([pay(), pay()]);
  assert.deepEqual(network.warnings, []);
});

test('list takes a plain string as a prefix, like the CLI, and delete does not', async (context) => {
  const { client } = await (await Harness.start(context, 1)).client();
  await Promise.all(['services/a', 'services/b', 'settings'].map((key) => client.put(key, '')));
  assert.equal((await client.delete('services/')).deleted, 0);
  assert.equal((await client.list('services/')).count, 2);
  assert.equal((await client.txn({ then: [{ list: 'services/' }] })).results[0]?.count, 2);
  assert.equal((await client.mirror({ all: true })).list('services/').length, 2);
});

for (const kind of ['cron', 'runAsLeader'] as const) {
  test(`hot reload: a second ${kind}() gets one warning, unless the first has been told to stop`, async (context) => {
    const { client, network } = await (await Harness.start(context, 1)).client();
    const load = (target = client): AbortController => {
      const loaded = new AbortController();
      const { signal } = loaded;
      if (kind === 'cron') cron(target, 'a', '0 0 1 1 *', () => {}, { signal });
      else void runAsLeader(target, 'a', (term) => once(term.signal, 'abort'), { signal });
      return loaded;
    };
    const first = load();
    await sleep(network, 1_000);
    first.abort();
    const loads = [load(), load(client.namespace('other/'))];
    await sleep(network, 5_000);
    assert.equal(network.warnings.length, 0, network.warnings.join('\n'));
    loads.push(load());
    await sleep(network, 5_000);
    for (const loaded of loads) loaded.abort();
    assert.equal(network.warnings.length, 1, network.warnings.join('\n'));
    assert.match(network.warnings[0] ?? '', /^(cron|election) a: this client already runs it.*hot reload/);
  });
}

test('a namespace without its slash causes one warning, on both paths', async (context) => {
  const harness = await Harness.start(context, 1);
  const [connected, derived] = [await harness.client({ namespace: 'orders' }), await harness.client()];
  for (const prefix of ['shop/', 'orders', 'orders']) derived.client.namespace(prefix);
  for (const { network } of [connected, derived])
    assert.deepEqual(network.warnings, [
      'namespace orders has no separator, so the key a is ordersa. Did you mean orders/?',
    ]);
});

test('connect reads $CONCLAVE_NAMESPACE unless the option is set, and refuses an empty one', async (context) => {
  context.after(() => delete process.env['CONCLAVE_NAMESPACE']);
  const fullName = async (options = {}): Promise<string> => {
    await using client = await connect({ endpoints: ['ws://127.0.0.1:1'], waitForReady: false, ...options });
    return client.election('a').name;
  };
  process.env['CONCLAVE_NAMESPACE'] = 'shop/';
  assert.deepEqual([await fullName(), await fullName({ namespace: '' })], ['shop/a', 'a']);
  process.env['CONCLAVE_NAMESPACE'] = '';
  await assertFails(context, fullName(), 'INVALID_ARGUMENT', /CONCLAVE_NAMESPACE must not be empty/);
});
