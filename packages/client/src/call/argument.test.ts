import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { checkOptions, integer, needsValue, toBytes } from '@conclave/formats';
import { limitsSchema as anySchema } from '../../testing/documents.ts';
import { Harness } from '../../testing/harness.ts';
import {
  addMember,
  listKeyHistory,
  listLeases,
  listLocks,
  revokeLock,
  saveSnapshot,
  transferLeadership,
} from '../admin.ts';
import type { Client } from '../client.ts';
import { fileCache } from '../file-cache.ts';
import { perform } from '../internal.ts';
import { cron, deleteOnce, once } from '../jobs.ts';
import { grantLease, revokeLease } from '../leases.ts';

/** The client without type checks, as plain JavaScript sees it. */
type Untyped = { readonly [Method in Exclude<keyof Client, 'state' | symbol>]: (...args: unknown[]) => UntypedResult };

interface UntypedResult {
  campaign(...args: unknown[]): unknown;
  next(): unknown;
}

const rules = {
  ttlMs: integer(1, 5),
  endpoints: integer(1),
  countOnly: integer(1),
  ifRevision: needsValue(integer(0)),
};

test('an undefined option is ignored, unless it restricts the call', () => {
  checkOptions({ ttlMs: undefined }, rules);
  assert.throws(() => checkOptions({ ifRevision: undefined }, rules), {
    message: 'ifRevision must be an integer of at least 0, got undefined',
  });
});

test('a misspelled option is rejected with the right name, and an unrelated one with all names', () => {
  for (const [name, meant] of [
    ['ttl', 'ttlMs'],
    ['ttlSeconds', 'ttlMs'],
    ['ttl_ms', 'ttlMs'],
    ['ttlMS', 'ttlMs'],
    ['endpoint', 'endpoints'],
    ['endpionts', 'endpoints'],
    ['countonly', 'countOnly'],
    ['ifRevison', 'ifRevision'],
  ] as const) {
    assert.throws(() => checkOptions({ [name]: 1 }, rules), {
      message: `unknown option ${name}: did you mean ${meant}?`,
    });
  }
  assert.throws(() => checkOptions({ ifMatch: 1 }, rules), {
    message: /^unknown option ifMatch: the options are ttlMs, /,
  });
  assert.throws(() => checkOptions({ toString: 1 }, rules), { message: /^unknown option toString/ });
});

test('a Uint8Array from another realm is accepted, as under Jest', () => {
  const foreign: Uint8Array = runInNewContext('Uint8Array.of(1, 2)');
  assert.equal(foreign instanceof Uint8Array, false);
  assert.deepEqual(toBytes(foreign, 'key'), Uint8Array.of(1, 2));
  for (const wrong of [Uint16Array.of(1), new ArrayBuffer(1), new DataView(new ArrayBuffer(1)), [1], {}, 5, null]) {
    assert.throws(() => toBytes(wrong as never, 'key'), { message: /^key must be a string or a Uint8Array, got / });
  }
});

const schema = { '~standard': { version: 1, vendor: 'test', validate: (value: unknown) => ({ value }) } };

const wrongCalls: readonly (readonly [(client: Untyped, typed: Client) => unknown, string])[] = [
  [(client) => client.put('n', 5), 'value must be a string or a Uint8Array, got 5. Convert it with String()'],
  [
    (client) => client.put('n', { a: 1 }),
    'value must be a string or a Uint8Array, got an object. Convert it with JSON.stringify()',
  ],
  [(client) => client.put('n'), 'value must be a string or a Uint8Array, got undefined'],
  [(client) => client.put(undefined, ''), 'key must be a string or a Uint8Array, got undefined'],
  [(client) => client.put('n', '', null), 'options must be an object, got null'],
  [(client) => client.put('n', '', { ifRevision: '5' }), 'ifRevision must be an integer of at least 0, got "5"'],
  [
    (client) => client.put('n', '', { ifRevision: undefined }),
    'ifRevision must be an integer of at least 0, got undefined',
  ],
  [(client) => client.put('n', '', { session: 5 }), 'session must be a session of this client, got 5'],
  [(client) => client.put('n', '', { reason: 5 }), 'reason must be a well-formed string of at most 512 bytes, got 5'],
  [(client) => client.get('n', { timeoutMs: '5000' }), 'timeoutMs must be a number of at least 0, got "5000"'],
  [(client) => client.get('n', { timeout: 5_000 }), 'unknown option timeout: did you mean timeoutMs?'],
  [(client) => client.get('n', { signal: new AbortController() }), 'signal must be an AbortSignal, got an object'],
  [(client) => client.get('n', { revision: -1 }), 'revision must be an integer of at least 0, got -1'],
  [
    (client) => client.list('n', { consistency: 'weak' }),
    'consistency must be one of "linearizable", "local", got "weak"',
  ],
  [(client) => client.list({ prefix: 'n' }, { limit: '9' }), 'limit must be an integer of at least 1, got "9"'],
  [(client) => client.delete('n', { previous: 1 }), 'previous must be a boolean, got 1'],
  [
    (client) => client.delete({ prefix: 'n' }, { ifRevision: 0 }),
    'ifRevision must be used with a single key, got a range',
  ],
  [(client) => client.txn(), 'request must be an object, got undefined'],
  [(client) => client.txn({ if: undefined, then: [] }), 'request.if must be an array, got undefined'],
  [
    (client) => client.txn({ compare: [], then: [] }),
    'request must have only the properties if, then, else, got compare',
  ],
  [(client) => client.txn({ then: [{ put: 'n' }] }), 'then[0].value must be a string or a Uint8Array, got undefined'],
  [
    (client) => client.txn({ then: [{ put: 'n', value: '', delete: 'm' }] }),
    'then[0] must have only the properties put, value, session, lease, previous, got delete',
  ],
  [(client) => client.txn({ then: [], else: [{}] }), 'else[0] must be a get, a list, a put or a delete'],
  [
    (client) => client.txn({ if: [{ key: 'n', target: 'mod', op: '=' }], then: [] }),
    'if[0].value must be an integer of at least 0, got undefined',
  ],
  [
    (client) => client.txn({ if: [{ key: 'n', target: 'mod', value: 5 }], then: [] }),
    'if[0].op must be one of "=", "!=", "<", ">", got undefined',
  ],
  [(client) => client.watch('n', { from: undefined }), 'from must be an integer of at least 0, got undefined'],
  [
    (client) => client.watch('n', { progressMs: 5 }),
    'progressMs must be an integer from 100 to 600000, or null, got 5',
  ],
  [(client) => client.watch('n', () => {}), 'options must be an object, got a function'],
  [(client) => client.mirror('n', { maxBytes: '1 MB' }), 'maxBytes must be an integer of at least 1, got "1 MB"'],
  [(client) => client.session({ ttlMs: '5000' }), 'ttlMs must be an integer from 1000 to 300000, got "5000"'],
  [(client) => client.lock('n', { ttlMs: 5 }), 'ttlMs must be an integer from 1000 to 300000, got 5'],
  [(client) => client.lock('n', { ttl: 5_000 }), 'unknown option ttl: did you mean ttlMs?'],
  [(client) => client.lock(undefined), 'name must be a string or a Uint8Array, got undefined'],
  [(client) => client.tryLock('n', { mode: 'read' }), 'mode must be one of "exclusive", "shared", got "read"'],
  [(client) => client.tryLock('n', { owner: 'me' }), 'owner must be an object, got "me"'],
  [(client) => client.lock('n', { heldLocks: ['m'] }), 'heldLocks must be an array of at most 64 locks, got an array'],
  [(client) => client.withLock('n'), 'work must be a function, got undefined'],
  [(client) => client.lockAll('n'), 'names must be an array, got "n"'],
  [
    (client) => client.lockAll(['n', undefined]),
    'names[1] must be a string, a Uint8Array or { name, mode }, got undefined',
  ],
  [(client) => client.lockAll([{ name: undefined }]), 'names[0].name must be a string or a Uint8Array, got undefined'],
  [(client) => client.semaphore('n'), 'options must be an object, got undefined'],
  [(client) => client.semaphore('n', { permits: '3' }), 'permits must be an integer from 1 to 1000000, got "3"'],
  [(client) => client.election(undefined), 'name must be a string or a Uint8Array, got undefined'],
  [(client) => client.election('n').campaign(undefined), 'value must be a string or a Uint8Array, got undefined'],
  [(client) => client.election('n').campaign('', { ttlMs: 1 }), 'ttlMs must be an integer from 1000 to 300000, got 1'],
  [(client) => client.namespace(undefined), 'prefix must be a string or a Uint8Array, got undefined'],
  [
    (client) => client.config(undefined, schema),
    'name must be a string, or an object with several documents, got undefined',
  ],
  [(client) => client.config('', schema), 'name must be a string that is not empty, got ""'],
  [(client) => client.config('n'), 'schema must be a Standard Schema such as z.object() from Zod, got undefined'],
  [
    (client) => client.config({ a: { name: undefined, schema } }),
    'name must be a string that is not empty, got undefined',
  ],
  [
    (client) => client.config('n', schema, { cache: 'file' }),
    'cache must be an object with load() and save(), got "file"',
  ],
  [
    (_, client) => listKeyHistory(client, 'n', { limit: '5' as never }),
    'limit must be an integer from 1 to 1000, got "5"',
  ],
  [(client) => client.on('stat', () => {}), 'event must be one of "state", "unauthenticated", got "stat"'],
  [(client) => client.on('state'), 'listener must be a function, got undefined'],
  [
    (_, client) => transferLeadership(client, '2' as never),
    'to must be an integer from 1 to 4294967295, or null, got "2"',
  ],
  [(_, client) => perform(client, undefined as never), 'operation must be an object, got undefined'],
  [(client) => client.status({ timeoutMs: -1 }), 'timeoutMs must be a number of at least 0, got -1'],
  [
    (_, client) => saveSnapshot(client, { timeoutMs: Number.NaN }).next(),
    'timeoutMs must be a number of at least 0, got NaN',
  ],
  [(_, client) => grantLease(client, { ttl: 5_000 } as never), 'unknown option ttl: did you mean ttlMs?'],
  [(_, client) => revokeLease(client, '5' as never), 'lease must be an integer of at least 1, got "5"'],
  [
    (_, client) => listLeases(client, { after: '5' as never }).next(),
    'after must be an integer of at least 0, got "5"',
  ],
  [
    (_, client) => listLocks(client, { kind: 'mutex' as never }).next(),
    'kind must be one of "lock", "election", "semaphore", got "mutex"',
  ],
  [(_, client) => revokeLock(client, 'n', {} as never), 'fence must be an integer of at least 1, got undefined'],
  [
    (_, client) => addMember(client, {} as never),
    'clientUrl must be a URL with a valid host and a port, like ws://127.0.0.1:7401, got undefined',
  ],
  [
    (_, client) => once(client, undefined as never, () => {}),
    'name must be a well-formed string of 1 to 4096 bytes, got undefined',
  ],
  [(_, client) => once(client, 'n', undefined as never), 'run must be a function, got undefined'],
  [(_, client) => deleteOnce(client, ''), 'name must be a well-formed string of 1 to 4096 bytes, got ""'],
  [
    (_, client) => cron(client, 'n', undefined as never, () => {}),
    'schedule must be a well-formed string of 1 to 1024 bytes, got undefined',
  ],
  [() => once({} as never, 'n', () => {}), 'client must be a client created by connect(), got an object'],
  [
    (client) => client.config(undefined, anySchema),
    'name must be a string, or an object with several documents, got undefined',
  ],
  [(client) => client.config('', anySchema), 'name must be a string that is not empty, got ""'],
  [(client) => client.config('n', {}), 'schema must be a Standard Schema such as z.object() from Zod, got an object'],
  [
    (client) => client.config('n', anySchema, { cache: {} }),
    'cache must be an object with load() and save(), got an object',
  ],
  [(client) => client.config({ a: { schema: anySchema } }), 'name must be a string that is not empty, got undefined'],
  [
    (client) => client.config({ a: { name: 'a' } }),
    'documents.a.schema must be a Standard Schema such as z.object() from Zod, got undefined',
  ],
  [
    (_, client) => listKeyHistory(client, 'n', { limit: '5' as never }),
    'limit must be an integer from 1 to 1000, got "5"',
  ],
  [() => fileCache(undefined as never), 'path must be the path of a file, got undefined'],
];

test('every public function rejects an invalid argument before it sends or changes anything', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  const before = network.framesSent.length;
  for (const [call, message] of wrongCalls) {
    const wrong = { code: 'INVALID_ARGUMENT', outcome: 'not-applied', message };
    await assert.rejects(async () => call(client as unknown as Untyped, client), wrong, call.toString());
  }
  assert.equal(network.framesSent.length, before);
  assert.equal((await client.status()).members.length, 1);
});

test('Config rejects invalid arguments, and an undefined default means no default', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  await assert.rejects(client.config('n', anySchema, { default: undefined } as never), { code: 'NOT_FOUND' });
  await using limits = await client.config('n', anySchema, { default: { perSecond: 1 } });
  const message = 'signal must be an AbortSignal, got 5';
  assert.throws(() => limits.changes({ signal: 5 } as never), { code: 'INVALID_ARGUMENT', message });
});

test('connect rejects invalid options', async (context) => {
  const harness = await Harness.start(context, 1);
  for (const [options, message] of [
    [{ endpoints: 'ws://a:1' }, 'endpoints must be an array, got "ws://a:1"'],
    [{ endpoints: [] }, 'endpoints must have at least one URL, got none'],
    [{ endpoints: ['ws://a:1', 'http://b:1'] }, 'endpoints[1] must be a ws:// or wss:// URL, got "http://b:1"'],
    [{ endpoint: 'ws://a:1' }, 'unknown option endpoint: did you mean endpoints?'],
    [{ namespace: undefined }, 'namespace must be a string or a Uint8Array, got undefined'],
    [{ timeoutMs: '5000' }, 'timeoutMs must be a number of at least 0, got "5000"'],
    [{ identity: 'none' }, 'identity must be one of "session", "idempotency-key", got "none"'],
    [{ waitForReady: 'false' }, 'waitForReady must be a boolean, got "false"'],
    [{ onError: 5 }, 'onError must be a function, got 5'],
    [{ tracer: {} }, 'tracer must be an object with startSpan(), got an object'],
  ] as const) {
    await assert.rejects(harness.client(options as never), { code: 'INVALID_ARGUMENT', message });
  }
});

test('violations of protocol limits are reported as ConclaveError', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const long = 'x'.repeat(5_000);
  const tooLarge = { name: 'ConclaveError', code: 'TOO_LARGE', details: { limit: 4_096 } };
  await assert.rejects(client.watch(long), tooLarge);
  await assert.rejects(client.mirror(long), tooLarge);
  await assert.rejects(client.get(long), {
    ...tooLarge,
    message: 'key must have 1 to 4096 bytes, got 5000 characters',
  });
  await assert.rejects(client.put('k', new Uint8Array(1_572_865)), { ...tooLarge, details: { limit: 1_572_864 } });
  await assert.rejects(perform(client, { type: 'txn', compares: 5 } as never), { code: 'INVALID_ARGUMENT' });
  // None of these errors dropped the connection.
  assert.equal(client.state, 'ready');
});
