// Holds every public call of the SDK to docs/reference/contract.md. It is in this package because the calls of
// @conclave/config need members that enforce policies. The rows and disturbances are in the folder `contract`.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { inspect } from 'node:util';
import { ConclaveError, type ConfigChange, grantLease } from '@conclave/client';
import * as admin from '@conclave/client/admin';
import { unwrap } from '@conclave/client/internal';
import { instance } from '@conclave/config';
import { encodeClientMessage } from '@conclave/protocol';
import { createTestCluster } from '@conclave/testing';
import { z } from 'zod';
import { adminRows } from './contract/admin-rows.ts';
import { Cell, type Moment, optionsOf } from './contract/cell.ts';
import { clientRows } from './contract/client-rows.ts';
import { configRows } from './contract/config-rows.ts';
import { disturbances } from './contract/disturbances.ts';
import { checkEffect, dispose, disturb, runCells } from './contract/driver.ts';
import { type Invocation, invocations, NAME, outsideInvocations, type Prepared } from './contract/invocations.ts';
import { everyCall, publicCalls } from './contract/public-api.ts';
import { row as createRow, type Row, read } from './contract/row.ts';
import { startStage } from './contract/stage.ts';
import { vary } from './contract/variations.ts';

const rows = [...clientRows, ...adminRows, ...configRows];
const waitingRows = rows.filter((row) => 'block' in row);

const withoutRow = {
  synchronous: ['Client.semaphore', 'MirrorView.list', 'ConclaveError.constructor', 'fileCache', 'instance'],
  implementedByTheApplication: ['ConfigCache.load', 'ConfigCache.save', 'Tracer.startSpan'],
  implementedByPg: ['PostgresConnection.query', 'PostgresPool.connect', 'PostgresPool.query'],
  talkOnlyToPostgres: ['createFences', 'withFence', 'fenceTransaction', 'SqlRunners.inside', 'SqlRunners.outside'],
  forwardedToLeadership: ['LeaderContext.proof', 'LeaderContext.proclaim'],
};

/** Options that some calls take. The others could pass them on to an inner call by mistake. */
const commonOptions = { reason: 'why', force: false, consistency: 'local', revision: 1, limit: 1, keysOnly: true };

/** Plays each row once, in a healthy cluster. */
async function playEach(
  context: TestContext,
  chosen: readonly Row[],
  moment: Moment,
  play: (cell: Cell) => Promise<void>,
): Promise<void> {
  const stage = await startStage(context);
  const cells = chosen.map((row) => new Cell(stage, row, moment));
  await runCells(stage, cells, () => Promise.all(cells.map(play)));
}

async function expectSuccess(cell: Cell, options: object): Promise<void> {
  const ending = await cell.call(options);
  cell.expect(ending.error?.code === cell.row.refusal, 'has the wrong result', ending.error);
  await dispose(cell, ending.result);
  await checkEffect(cell, ending);
}

test('every public call has a row', () => {
  const covered = new Set([...rows.map(({ name }) => name.replace(/,.*/, '')), ...Object.values(withoutRow).flat()]);
  assert.deepEqual([...covered].toSorted(), [...publicCalls.keys()].toSorted());
});

/** Makes each call without a disturbance, to find the moments at which it can be disturbed. */
async function findMoments(context: TestContext): Promise<(readonly [Row, Moment])[]> {
  const moments = new Map<Row, Moment[]>();
  await playEach(context, rows, 'after', async (cell) => {
    const { result } = await cell.call();
    const during: Moment[] = Array.from({ length: cell.messages }, (_, i) => i + 1);
    if ('block' in cell.row) during.push('in the queue');
    if (cell.runs.begun > 0) during.push('in its function');
    moments.set(cell.row, ['before', ...during, 'after']);
    await dispose(cell, result);
  });
  return rows.flatMap((row) => moments.get(row)?.map((moment) => [row, moment] as const) ?? []);
}

let column: ReturnType<typeof findMoments> | undefined;

for (const disturbance of disturbances) {
  test(`every call keeps the contract despite ${disturbance.name}`, async (context) => {
    column ??= findMoments(context);
    const places = await column;
    context.diagnostic(`${rows.length} rows, ${places.length} cells`);
    const alone = places.filter(([row]) => row.needsOwnCluster);
    for (const group of [places.filter((place) => !alone.includes(place)), ...alone.map((place) => [place])]) {
      const stage = await startStage(context, disturbance.members);
      const cells = group.map(([row, moment]) => new Cell(stage, row, moment));
      await runCells(stage, cells, () => disturb(stage, cells, disturbance));
    }
  });
}

test('a wait that ends behind another holder fails with LOCK_BUSY', (context) =>
  playEach(context, waitingRows, 'in the queue', async (cell) => {
    for (const timeoutMs of [0, 200, 0]) {
      const { error } = await cell.call({ timeoutMs });
      cell.expect(
        error?.code === 'LOCK_BUSY' && error.outcome === 'not-applied',
        `is not busy after ${timeoutMs} ms`,
        error,
      );
    }
  }));

test('a wait of zero gets a free lock', (context) =>
  playEach(context, [...waitingRows, ...rows.filter(({ name }) => name.includes('.try'))], 'after', (cell) =>
    expectSuccess(cell, { timeoutMs: 0 }),
  ));

test('every call rejects an unknown option before it sends anything', (context) =>
  playEach(
    context,
    rows.filter((row) => optionsOf(row).length > 0),
    'after',
    async (cell) => {
      for (const [name, value] of Object.entries({ ...commonOptions, if: [] })) {
        if (optionsOf(cell.row).includes(name)) continue;
        const sent = cell.network.framesSent.length;
        const { error, result } = await cell.call({ [name]: value });
        const isRejected = error?.code === 'INVALID_ARGUMENT' && error.message.includes(name);
        cell.expect(isRejected, `accepts ${name}`);
        if (isRejected) cell.expect(cell.network.framesSent.length === sent, `rejects ${name} too late`);
        await dispose(cell, result);
      }
    },
  ));

test('every call accepts its documented options', (context) =>
  playEach(context, rows, 'after', async (cell) => {
    const values: Record<string, unknown> = { reason: 'why', force: false, limit: 1, timeoutMs: 5_000 };
    const names = optionsOf(cell.row);
    await expectSuccess(cell, Object.fromEntries(Object.entries(values).filter(([name]) => names.includes(name))));
    // A strict inner call rejects a name even without a value. A job whose firing has run would wait for a year.
    for (const name of cell.row.name === 'cron' ? [] : names) {
      const { error, result } = await cell.call({ [name]: undefined });
      cell.expect(!error?.message.includes('unknown option'), `rejects ${name}`, error);
      await dispose(cell, result);
    }
  }));

test('the calls without a row reject an unknown option too', async () => {
  const unknown = { surprise: true } as object;
  const rejected = { code: 'INVALID_ARGUMENT', message: /surprise/ };
  await using cluster = await createTestCluster({ members: 1 });
  const client = await cluster.connect();
  const mirror = await client.mirror('k');
  assert.throws(() => mirror.list('k', unknown), rejected);
  assert.throws(() => client.semaphore('s', { permits: 1, ...unknown }), rejected);
  assert.throws(() => instance({ id: 'a', ...unknown }), rejected);
  await assert.rejects(createTestCluster(unknown), rejected);
});

const withoutInvocation = {
  implementedByTheApplication: /^(?:ConfigCache|Tracer|Span)\./,
  calledByOpenFeature: /^(?:ConclaveProvider\.resolve|BaseProvider\.(?:initialize|onClose|resolve))/,
  testedWithPostgres: /^(?:Postgres\w+\.|SqlRunners\.|createFences|withFence|fenceTransaction)/,
  testedInTheReactPackage: /^(?:use[A-Z]|ConclaveProvider$)/,
  // A filter passes an index to `is`, and `JSON.stringify` passes a key to `toJSON`.
  errors: /^\w+Error\./,
  neverFails: /\.close$/,
};

test('every public call of every package has an invocation', () => {
  const covered = new Set([...invocations, ...outsideInvocations].map(({ name }) => name.replace(/,.*/, '')));
  const exempt = Object.values(withoutInvocation);
  const expected = [...everyCall].filter((name) => !exempt.some((pattern) => pattern.test(name)));
  assert.deepEqual([...covered].toSorted(), expected.toSorted());
});

/** Plays the invocations one after the other, each with a client and a namespace of its own. */
async function invokeEach(
  context: TestContext,
  chosen: readonly Invocation[],
  play: (cell: Cell, prepared: Prepared) => Promise<void>,
): Promise<void> {
  const stage = await startStage(context);
  for (const [index, { name, prepare }] of chosen.entries()) {
    const cell = new Cell(stage, createRow(name, prepare), 'before');
    await cell.prepare(`cell-${index}`);
    await play(cell, await prepare(cell.scene));
    for (const handle of [...cell.kept, cell.scene.client]) await handle[Symbol.asyncDispose]();
  }
  assert.ok(stage.faults.length === 0, `the contract is broken:\n${stage.faults.join('\n')}`);
}

/** Returns the error of a call, or `undefined` if it succeeds or keeps waiting. */
async function attempt(cell: Cell, { call }: Prepared, values: readonly unknown[]): Promise<ConclaveError | undefined> {
  const run = async (): Promise<undefined> => {
    const result = Object(await call(...values));
    if (String(result) === '[object AsyncGenerator]' && !cell.row.name.endsWith('.changes')) await read(result);
    // A namespace would close the whole client.
    if (cell.row.name !== 'Client.namespace') await result[Symbol.asyncDispose]?.();
  };
  return Promise.race([run().catch((error) => error), cell.scene.sleep(200)]);
}

/** Returns the arguments for a call that a client with a namespace may not make. */
function inRoot(cell: Cell, values: readonly unknown[]): readonly unknown[] {
  if (!['compact', 'setCluster', 'setRole'].includes(cell.row.name)) return values;
  return [unwrap(cell.scene.client).root, ...values.slice(1)];
}

test('every call refuses an extra argument before it sends anything', (context) =>
  invokeEach(context, [...invocations, ...outsideInvocations], async (cell, prepared) => {
    await cell.scene.sleep(200);
    const sent = cell.network.framesSent.length;
    const error = await attempt(cell, prepared, [...prepared.values, () => {}]);
    const isRefused = error?.code === 'INVALID_ARGUMENT' && /\(\) takes |must be omitted/.test(error.message);
    cell.expect(isRefused, 'accepts an extra argument', error);
    cell.expect(cell.network.framesSent.length === sent, 'refuses it too late');
  }));

test('every call accepts all its arguments, and an extra one that is undefined', (context) =>
  invokeEach(context, invocations, async (cell, prepared) => {
    const error = await attempt(cell, prepared, [...inRoot(cell, prepared.values), undefined]);
    cell.expect(!/\(\) takes | must /.test(error?.message ?? ''), 'refuses its arguments', error);
  }));

/** The methods that have no invocation. Every handle is the result of some call, which finds them. */
const protocolMethods = [Symbol.iterator, Symbol.asyncIterator, 'close', Symbol.asyncDispose];

test('every method works detached from its object', (context) =>
  invokeEach(context, [...invocations, ...outsideInvocations], async (cell, { call, values }) => {
    const callAndClose = async (): Promise<void> => {
      const result = Object(await call(...inRoot(cell, values)));
      // These are the language's own objects. And a namespace would close the whole client.
      const isBuiltIn = Symbol.toStringTag in result || Array.isArray(result) || typeof result.valueOf() === 'string';
      if (isBuiltIn || cell.row.name === 'Client.namespace') return;
      for (const method of protocolMethods.map((name) => result[name])) await method?.();
    };
    // `connect` would look for a real cluster, and is no method.
    if (cell.row.name === 'connect') return;
    const error = await Promise.race([callAndClose().catch((thrown) => thrown), cell.scene.sleep(2_000)]);
    cell.expect(error === undefined || (ConclaveError.is(error) && error.code !== 'INTERNAL'), 'needs `this`', error);
  }));

test('close() accepts the arguments of an event listener', (context) =>
  playEach(
    context,
    rows.filter(({ name }) => name.endsWith('.close')),
    'after',
    async (cell) => {
      const { error } = await cell.call({ type: 'abort' });
      cell.expect(error === undefined, 'fails', error);
    },
  ));

test('every call sends keys and names only with the namespace', (context) =>
  invokeEach(context, invocations, async (cell, prepared) => {
    await attempt(cell, prepared, prepared.values);
    const sent = Buffer.concat(
      cell.network.framesSent.flat().map((message) => encodeClientMessage(message).slice()),
    ).toString('latin1');
    cell.expect(!new RegExp(`(?<!${cell.scene.id}/[a-z/]*)${NAME}`).test(sent), 'sends a name without the namespace');
  }));

/** The options and properties whose absence makes a call do more. */
const condition =
  /\.(?:if\w*|revision|from|to|before|after|prefix|fence|holder|lease|session|principal|subject)$|\.if\.\d+(?:\.\w+)?$|\.claims/;

test('every call refuses a condition that is undefined', (context) =>
  invokeEach(context, invocations, async (cell, prepared) => {
    for (const { path, replacement, values } of vary(inRoot(cell, prepared.values), optionsOf(cell.row))) {
      const isCondition = condition.test(path) || (cell.row.name.includes('.proof') && path === '1.name');
      if (replacement !== undefined || !isCondition) continue;
      const error = await attempt(cell, prepared, values);
      cell.expect(error?.code === 'INVALID_ARGUMENT', `accepts undefined at ${path}`, error);
    }
  }));

/** The codec starts its messages with one of these words. */
const wireField = /\b(?:operation|message):|is malformed/;
const txnPart = /\b(?:if|then|else)[[:]/;

test('the error for a wrong argument speaks of that argument', (context) =>
  invokeEach(context, invocations, async (cell, prepared) => {
    const innerPart = cell.row.name === 'Client.txn' ? wireField : new RegExp(`${wireField.source}|${txnPart.source}`);
    for (const { path, replacement, values } of vary(inRoot(cell, prepared.values), optionsOf(cell.row))) {
      const error = await attempt(cell, prepared, values);
      if (error === undefined) continue;
      const isOurs = ConclaveError.is(error) && error.code !== 'INTERNAL';
      const shown = inspect(replacement, { maxArrayLength: 0, maxStringLength: 1 });
      cell.expect(isOurs && !innerPart.test(error.message), `fails badly with ${shown} at ${path}`, error);
    }
  }));

test('the error for a transaction that breaks a rule as a whole speaks of the request', async () => {
  await using cluster = await createTestCluster({ members: 1 });
  const client = await cluster.connect();
  const value = 'x'.repeat(1_500_000);
  const writes = (...keys: string[]) => client.txn({ then: keys.map((put) => ({ put, value })) });
  const twice = client.txn({ then: ['a', 'a'].map((put) => ({ put, value: '' })) });
  await assert.rejects(twice, { message: 'then: a key may be written only once per branch' });
  await assert.rejects(writes('a', 'b'), { code: 'TOO_LARGE', message: /^the request must have at most \d+ bytes/ });
});

test('administrative calls see only their namespace, and return names without it', async () => {
  await using cluster = await createTestCluster({ members: 1 });
  const root = await cluster.connect();
  const lease = await grantLease(root, { ttlMs: 60_000 });
  const [shop, bank] = [root.namespace('shop/'), root.namespace('bank/')];
  for (const client of [shop, bank]) {
    await client.lock('l');
    await client.put('k', 'v', { lease });
    await admin.setQuota(client, { prefix: 'q', keys: 1 });
  }
  const seen: string[] = [(await admin.inspectLock(shop, 'l')).name];
  for await (const { name } of admin.listLocks(shop)) seen.push(name);
  for await (const key of admin.listLeaseKeys(shop, lease)) seen.push(Buffer.from(key).toString());
  for (const { limit, prefix } of (await admin.listQuotas(shop)).prefixes)
    if (limit !== null) seen.push(Buffer.from(prefix).toString());
  assert.deepEqual(seen, ['l', 'l', 'k', 'q']);
  await assert.rejects(admin.compact(shop, 1), /needs a client without a namespace, got one in "shop\/"/);
});

test('a reader cannot change a configuration value, wherever it came from', async () => {
  await using cluster = await createTestCluster({ members: 1 });
  const client = await cluster.connect();
  const schema = z.object({ hosts: z.array(z.string()) }).transform(({ hosts }) => ({
    hosts,
    set: new Set(hosts),
    map: new Map([['hosts', [...hosts]]]),
    date: new Date(0),
    url: new URL('https://example.com'),
  }));
  const checkFrozen = (value: z.output<typeof schema>): void => {
    assert.throws(() => value.hosts.pop(), TypeError);
    assert.throws(() => Object.assign(value, { hosts: [] }), TypeError);
    assert.throws(() => value.set.clear(), TypeError);
    assert.throws(() => value.map.get('hosts')?.pop(), TypeError);
    assert.throws(() => value.date.setTime(1), TypeError);
    assert.equal(Object.isFrozen(value.url), false);
  };
  let saved: string | null = null;
  const cache = { load: async () => saved, save: async (text: string) => void (saved = text) };
  const one = await client.config('d', schema, { default: schema.parse({ hosts: ['a'] }), cache });
  checkFrozen(one.value);
  const changed = new Promise<ConfigChange<typeof one.value>>((resolve) => one.on('change', resolve));
  await client.put('config/d', '{"hosts":["b"]}');
  checkFrozen((await changed).value);
  assert.equal(Object.isFrozen(await changed), true);

  const several = await client.config({ d: { name: 'd', schema } });
  checkFrozen(several.value.d);
  assert.equal(Object.isFrozen(several.value), true);

  await Promise.all([one.close(), several.close()]);
  await client.delete('config/d');
  const cached = await client.config('d', schema, { cache });
  cached.on('invalid', () => {});
  assert.equal(cached.fromCache, true);
  checkFrozen(cached.value);
});
