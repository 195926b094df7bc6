// Holds every public call of the SDK to docs/reference/contract.md. It is in this package because the calls of
// @conclave/config need members that enforce policies. The rows and disturbances are in testing/contract.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { instance } from '@conclave/config';
import { createTestCluster } from '@conclave/testing';
import { adminRows } from '../testing/contract/admin-rows.ts';
import { Cell, type Moment, optionsOf } from '../testing/contract/cell.ts';
import { clientRows } from '../testing/contract/client-rows.ts';
import { configRows } from '../testing/contract/config-rows.ts';
import { disturbances } from '../testing/contract/disturbances.ts';
import { checkEffect, dispose, disturb, runCells } from '../testing/contract/driver.ts';
import { publicCalls } from '../testing/contract/public-api.ts';
import type { Row } from '../testing/contract/row.ts';
import { startStage } from '../testing/contract/stage.ts';

const rows = [...clientRows, ...adminRows, ...configRows];
const waitingRows = rows.filter((row) => 'block' in row);

const withoutRow = {
  synchronous: ['Client.semaphore', 'MirrorView.list', 'ConclaveError.constructor', 'fileCache', 'instance'],
  implementedByTheApplication: ['ConfigCache.load', 'ConfigCache.save', 'Tracer.startSpan'],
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
