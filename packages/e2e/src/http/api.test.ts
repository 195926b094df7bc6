import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { promisify } from 'node:util';
import { compact, inspectLock, revokeLock } from '@conclave/client/admin';
import { Child } from '@conclave/harness/processes/child';
import { startNginx } from '@conclave/harness/processes/nginx-server';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { root } from '@conclave/tooling/workspace';
import { validate } from '@hyperjump/json-schema/openapi-3-1';
import { CheckedApi, type ServerEvent } from './checked-api.ts';

const cluster = await ProcessCluster.start();
const client = await cluster.connect();
after(async () => {
  await client.close().catch(() => {});
  await cluster[Symbol.asyncDispose]();
});
const origin = (id: number): string => cluster.endpoint(id).replace('ws:', 'http:');
const api = await CheckedApi.load(origin(1));
const examples = join(root, 'docs/examples');
const pythonEnvironment = { PYTHONPATH: examples, PYTHONDONTWRITEBYTECODE: '1', PYTHONUNBUFFERED: '1' };
let requests = 0;

/** Successive requests go to different members. */
function url(path: string): string {
  return `${origin(1 + (requests++ % 3))}/v1/${path}`;
}

async function openSession(ttlMs = 120_000) {
  const { id, secret } = (await api.request('POST', url('session'), { body: { ttlMs } })).body;
  const headers = { 'conclave-session': secret as string };
  return {
    id: id as number,
    headers,
    acquire: async (name: string, sequence: number, more = {}) =>
      api.request('PUT', url(`locks/${name}`), { headers, body: { sequence, ...more } }),
    release: async (name: string, sequence: number) =>
      (await api.request('DELETE', url(`locks/${name}?sequence=${sequence}`), { headers })).body.was as string,
    keepalive: async (...holds: number[]) =>
      api.request('POST', url('session/keepalive'), { headers, body: { holds } }),
    close: async () => api.request('DELETE', url('session'), { headers }),
  };
}

async function queued(name: string, count: number): Promise<void> {
  const isQueued = async (): Promise<boolean> => (await inspectLock(client, name)).waiting === count;
  await waitFor(isQueued, waitTimeoutMs, () => `${name} does not have ${count} waiters`);
}

async function next(stream: AsyncGenerator<ServerEvent, void>, event: string): Promise<ServerEvent> {
  for (;;) {
    const { value } = await stream.next();
    assert.ok(value, `the stream ended before ${event}`);
    if (value.event === event) return value;
    assert.equal(value.event, 'progress');
  }
}

async function run(program: string, ...args: string[]): Promise<string> {
  const options = { env: { ...process.env, ...pythonEnvironment }, timeout: waitTimeoutMs };
  return (await promisify(execFile)(program, args, options)).stdout;
}

const waitMs = waitTimeoutMs;

test('the document is valid OpenAPI 3.1', async () => {
  const { valid } = await validate('https://spec.openapis.org/oas/3.1/schema-base', api.document);
  assert.equal(valid, true);
});

test("an HTTP lock and the SDK's exclude each other, and keepalives do not disturb a waiter", async () => {
  const session = await openSession();
  const lock = await client.lock('both');
  assert.equal((await session.acquire('both', 1)).body.error, 'LOCKED');
  const waiting = session.acquire('both', 2, { waitMs });
  await queued('both', 1);
  for (const _ of cluster.ids) assert.equal((await session.keepalive()).status, 200);
  const { holders, queue } = (await api.request('GET', url('locks/both'))).body;
  assert.deepEqual([holders[0].fence, queue[0].session], [lock.fence, session.id]);
  await lock.release();
  assert.ok((await waiting).body.fence > lock.fence, 'the fence has not grown');
  assert.equal(await client.tryLock('both'), null);
  await session.close();
  assert.notEqual(await client.tryLock('both'), null);
  assert.equal((await session.keepalive()).status, 410);
});

test('shared holders exclude only an exclusive one', async () => {
  const session = await openSession();
  for (const sequence of [1, 2]) assert.equal((await session.acquire('rw', sequence, { mode: 'shared' })).status, 200);
  assert.equal((await session.acquire('rw', 3)).status, 423);
});

test('repeated, delayed and misnumbered requests neither take nor release a lock', async () => {
  const session = await openSession();
  const first = await session.acquire('late', 1);
  assert.deepEqual(await session.acquire('late', 1), first);
  assert.equal((await session.acquire('another', 1)).status, 400);
  assert.equal((await session.acquire('late', 1, { mode: 'shared' })).status, 400);
  assert.equal(await session.release('late', 1), 'held');
  assert.equal((await session.acquire('late', 1)).body.error, 'ENDED');
  assert.equal(await session.release('late', 2), 'ended');
  assert.equal((await session.acquire('late', 2)).body.error, 'ENDED');
  const held = await session.acquire('late', 3);
  assert.equal(await session.release('late', 1), 'ended');
  // This moves the window of cached responses far past the hold.
  assert.equal((await session.acquire('another', 5_000)).status, 200);
  assert.deepEqual(await session.acquire('late', 3), held);
  assert.equal((await session.acquire('third', 4)).body.error, 'ENDED');
  assert.equal(await session.release('late', 3), 'held');
});

test('a waiter keeps its place after a timeout or a disconnect, until it is released or expires', async () => {
  const [lock, session] = [await client.lock('queue'), await openSession()];
  assert.equal((await session.acquire('queue', 1, { waitMs: 1 })).body.error, 'QUEUED');
  const leaving = new AbortController();
  const options = { headers: session.headers, body: { sequence: 2, waitMs }, signal: leaving.signal };
  const left = api.request('PUT', url('locks/queue'), options);
  await queued('queue', 2);
  leaving.abort();
  await assert.rejects(left);
  const released = session.acquire('queue', 3, { waitMs });
  await queued('queue', 3);
  assert.equal(await session.release('queue', 3), 'queued');
  assert.equal((await released).body.error, 'ENDED');
  assert.equal((await (await openSession(1_000)).acquire('queue', 1, { waitMs })).status, 410);
  await lock.release();
  assert.equal(await session.release('queue', 1), 'held');
  assert.equal((await session.acquire('queue', 2)).status, 200);
});

test('a revoked lock fails its keepalive and its guarded writes', async () => {
  const session = await openSession();
  const { fence } = (await session.acquire('guard', 1)).body;
  const put = async (more = {}) =>
    api.request('PUT', url('keys/guarded'), { body: { value: 'a', lock: 'guard', fence, ...more } });
  const remove = async () => api.request('DELETE', url(`keys/guarded?lock=guard&fence=${fence}`));
  assert.equal((await put()).status, 200);
  assert.equal((await put({ ifRevision: 0 })).body.error, 'CHANGED');
  assert.equal((await remove()).body.deleted, 1);
  assert.equal((await session.keepalive(1)).status, 200);
  await revokeLock(client, 'guard', { fence });
  assert.deepEqual((await session.keepalive(1)).body.lost, [1]);
  for (const { body } of [await put(), await put({ ifRevision: 0 }), await remove()]) {
    assert.equal(body.error, 'LOCK_LOST');
  }
});

test('a key ends with its TTL or session, and a long poll sees that even after compaction', async () => {
  const write = { body: { value: 'a', ttlMs: 1_000 }, headers: { 'idempotency-key': 'ttl' } };
  const { revision } = (await api.request('PUT', url('keys/ttl'), write)).body;
  assert.deepEqual((await api.request('PUT', url('keys/ttl'), write)).body, { revision });
  const poll = async () => api.request('GET', url(`keys/ttl?seenRevision=${revision}&waitMs=${waitMs}`));
  assert.equal((await poll()).status, 404);
  const session = await openSession();
  const { body } = await api.request('PUT', url('keys/mine'), { body: { value: 'a', lease: session.id } });
  await compact(client, body.revision);
  assert.equal((await poll()).status, 404);
  const unchanged = await api.request('GET', url(`keys/mine?seenRevision=${body.revision}&waitMs=1`));
  assert.equal(unchanged.body.lease, session.id);
  await session.close();
  assert.deepEqual((await api.request('GET', url('keys?prefix=mine'))).body.entries, []);
});

test('a refused write with a TTL leaves no lease behind', async () => {
  const { id } = await openSession();
  const write = { body: { value: 'a', ttlMs: 600_000, ifRevision: 1 }, headers: { 'idempotency-key': 'refused' } };
  for (const _ of [1, 2]) assert.equal((await api.request('PUT', url('keys/refused'), write)).status, 412);
  assert.equal((await api.request('PUT', url('keys/refused'), { body: { value: 'a', lease: id + 1 } })).status, 404);
});

test('the pages of a list show one revision, whatever the bytes and lengths of its keys', async () => {
  const suffixes = [[], [0], [0, 0], Array<number>(4_094).fill(1), [0xff], [0xff, 0xff]];
  const keys = suffixes.map((suffix) => Buffer.from([...Buffer.from('p/'), ...suffix]));
  await client.txn({ then: [...keys, 'p0'].map((put) => ({ put, value: 'old' })) });
  const page = async (more = '') => api.request('GET', url(`keys?prefix=p/&limit=1${more}`));
  const pages = [(await page()).body];
  await client.txn({ then: [...keys, 'p/new'].map((put) => ({ put, value: 'new' })) });
  while (pages.at(-1).next !== null) pages.push((await page(`&cursor=${pages.at(-1).next}`)).body);
  assert.deepEqual(
    pages.map(({ entries: [entry], revision }) => [Buffer.from(entry.key, entry.keyEncoding), entry.value, revision]),
    keys.map((key) => [key, 'old', pages[0].revision]),
  );
  assert.match((await page('&cursor=p/a')).body.message, /^cursor must be the "next" of an earlier response/);
  await compact(client, (await page()).body.revision);
  assert.equal((await page(`&cursor=${pages[0].next}`)).status, 410);
});

test('a long poll returns the next leader of an election', async () => {
  assert.equal((await api.request('GET', url('elections/e'))).status, 404);
  const polled = api.request('GET', url(`elections/e?seenRevision=0&waitMs=${waitMs}`));
  const { fence } = await client.election('e').campaign('host-a');
  const { body } = await polled;
  assert.deepEqual([body.value, body.fence], ['host-a', fence]);
});

test('a watch resumes on another member, with each revision in one event however large', async () => {
  const first = await api.watch(url('watch?prefix=w/'));
  const { id } = await next(first, 'progress');
  await first.return();
  const value = 'x\n'.repeat(300_000);
  await client.txn({ then: ['w/a', 'w/b'].map((put) => ({ put, value })) });
  const resumed = await api.watch(url('watch?prefix=w/'), id);
  // These exceed the watch's credit while nothing is read.
  for (let i = 0; i < 8; i++) await client.put('w/c', `${i}${value}`);
  await api.request('DELETE', url('keys/w/a?reason=obsolete'));
  const { data } = await next(resumed, 'change');
  assert.deepEqual([data.changes.length, data.changes[1].value === value], [2, true]);
  for (let i = 0; i < 8; i++) assert.equal((await next(resumed, 'change')).data.changes[0].value[0], `${i}`);
  const deleted = await next(resumed, 'change');
  assert.deepEqual([deleted.id, deleted.data.reason], [`${deleted.data.revision}`, 'obsolete']);
  await resumed.return();
});

test('a watch that cannot resume is refused, unless it accepts a snapshot', async () => {
  await client.put('s/a', '1');
  const { revision } = (await api.request('PUT', url('keys/s/b'), { body: { value: '2' } })).body;
  await compact(client, revision);
  for (const [id, status] of [
    ['1', 410],
    ['999999', 409],
  ] as const) {
    const headers = { 'last-event-id': id };
    assert.equal((await api.request('GET', url('watch?prefix=s/'), { headers })).status, status);
    const stream = await api.watch(url('watch?prefix=s/&snapshot=true'), id);
    assert.equal((await next(stream, 'reset')).id, '');
    assert.equal((await next(stream, 'snapshot')).data.entries.length, 2);
    assert.equal((await next(stream, 'synced')).id, `${revision}`);
    await stream.return();
  }
});

test('a keepalive without holds fails for a revoked lock, until the client has released that', async () => {
  const session = await openSession();
  const keepalive = async (body: object) => {
    const {
      status,
      body: { lost },
    } = await api.request('POST', url('session/keepalive'), { headers: session.headers, body });
    return [status, lost];
  };
  const { fence } = (await session.acquire('plain', 1)).body;
  // These push the first request out of the window of cached responses.
  for (let sequence = 2; sequence < 20; sequence++) await session.acquire(`plain-${sequence}`, sequence);
  await session.release('plain-2', 2);
  assert.deepEqual(await keepalive({}), [200, undefined]);
  await revokeLock(client, 'plain', { fence, now: true });
  for (const body of [{}, { holds: [] }]) assert.deepEqual(await keepalive(body), [412, [1]]);
  assert.deepEqual(await keepalive({ holds: [3] }), [200, undefined]);
  await session.release('plain', 1);
  assert.deepEqual(await keepalive({}), [200, undefined]);
  await session.close();
});

test("the guide's code runs behind its nginx configuration", {
  skip: requires('curl', 'nginx', 'python'),
}, async () => {
  const guide = readFileSync(join(root, 'docs/guides/http.md'), 'utf8');
  const code = (language: string, address: string): string =>
    [...guide.matchAll(new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\`$`, 'gms'))]
      .map(([, block]) => block)
      .join('')
      .replaceAll(/http:\/\/127\.0\.0\.1:740\d/g, address);
  using directory = temporaryDirectory();
  const [port] = await stablePorts(1);
  const proxy = `http://127.0.0.1:${port}`;
  await using _nginx = await startNginx(
    directory.path,
    `server { listen 127.0.0.1:${port}; ${code('nginx', origin(1))} }`,
  );
  assert.match(await run('sh', '-ec', code('sh', proxy)), /"was":"held".*"key":"invoices\/last".*event: synced\n$/s);
  await run('python3', '-c', code('python', proxy));
  assert.equal((await api.request('GET', url('keys/reports/state'))).body.value, 'done');
  assert.match(await run('python3', join(examples, 'conclave_lock.py'), proxy), /sent invoice 3 with fence \d+/);
});

test("Python takes the lock that the SDK takes in the environment's namespace", {
  skip: requires('python'),
}, async () => {
  await using _held = await client.namespace('billing/').lock('tenant/acme');
  const program = `
import os, sys
from conclave_lock import Conclave
for namespace in "billing/", "shop/", "":
    os.environ["CONCLAVE_NAMESPACE"] = namespace
    try:
        conclave = Conclave(sys.argv[1:])
        with conclave.lock("tenant/acme", wait_s=0) as lock:
            conclave.call("PUT", conclave.key_path("k"), {"value": "v", "lock": lock.name, "fence": lock.fence})
            print("held", lock.name)
    except (TimeoutError, ValueError) as error:
        print(error)`;
  assert.match(
    await run('python3', '-c', program, origin(1)),
    /^lock billing\/tenant\/acme was not granted.*\nheld shop\/tenant\/acme\n\$CONCLAVE_NAMESPACE must not be empty/,
  );
  assert.equal((await client.get('shop/k'))?.text(), 'v');
  assert.equal((await api.request('GET', url('locks/billing/tenant/acme'))).body.holding, 1);
});

test('Python tries a lock once, and applies a write once if its response is lost', {
  skip: requires('python'),
}, async () => {
  const program = `
import sys, urllib.request
from conclave_lock import Conclave
conclave = Conclave(sys.argv[1:])
with conclave.lock("once", wait_s=0):
    for wait_s in 0, 0.05:
        try:
            with conclave.lock("once", wait_s=wait_s):
                print("held twice")
        except TimeoutError as error:
            print(error)
urlopen = urllib.request.urlopen
def lose_response(*args, **options):
    urllib.request.urlopen = urlopen
    urlopen(*args, **options)
    raise OSError("lost")
urllib.request.urlopen = lose_response
conclave.call("PUT", "/v1/keys/once", {"value": "a"})
print("version", conclave.call("GET", "/v1/keys/once")[0]["version"])`;
  const output = await run('python3', '-c', program, origin(1));
  assert.equal(output, `${'lock once was not granted in time\n'.repeat(2)}version 1\n`);
});

test('Python keeps its lock through a failover, and gives it up without a quorum', {
  skip: requires('python'),
}, async () => {
  const program = `
import sys, time
from conclave_lock import Conclave
with Conclave(sys.argv[1:]).lock("failover", ttl_s=8) as lock:
    print("held")
    since = time.monotonic()
    while lock.is_held:
        print("still held after", int(time.monotonic() - since))
        time.sleep(0.2)
    print("lost")`;
  const leader = await cluster.leader();
  const [second = 0, third = 0] = cluster.ids.filter((id) => id !== leader);
  const args = ['-c', program, ...[leader, second, third].map(origin)];
  await using python = new Child(args, { program: 'python3', env: pythonEnvironment });
  await python.line(/^held/, waitTimeoutMs);
  await cluster.kill(leader);
  await python.line(/^still held after (?:9|\d\d)/, waitTimeoutMs);
  assert.equal(await client.tryLock('failover'), null);
  await client.close();
  const stream = await api.watch(`${origin(third)}/v1/watch?key=quiet`);
  await cluster.kill(second);
  assert.equal((await next(stream, 'failure')).data.error, 'UNAVAILABLE');
  await python.line(/^lost/, waitTimeoutMs);
});

test('the tests have seen every documented response and event', { skip: requires('python') }, () => {
  assert.deepEqual([...api.unseen], []);
});
