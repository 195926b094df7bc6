// Takes all cells of a column through the same phases at the same time, and holds each to the contract.
import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { ConclaveError } from '@conclave/client';
import { getCore } from '@conclave/client/internal';
import { type Cell, type Ending, optionsOf } from './cell.ts';
import type { Disturbance } from './disturbances.ts';
import { findSessions, type Stage } from './stage.ts';

/** Enough for any undisturbed call or cleanup. */
const quietMs = 400;
const outageMs = 7_000;
const recoveryMs = 3_000;
const closeLimitMs = 2_000;
/** What a call for a lock may add to its timeout. With the slack, that makes a second. */
const lockGraceMs = 900;
const slackMs = 100;

/** Prepares the cells, runs `play`, looks for leftovers, and fails if any rule was broken. */
export async function runCells(stage: Stage, cells: readonly Cell[], play: () => Promise<unknown>): Promise<void> {
  try {
    await Promise.all(cells.map(prepare));
    assert.equal(stage.faults.length, 0, stage.faults.join('\n'));
    await stage.cluster.sleep(quietMs);
    await play();
    await checkLeftovers(stage, cells);
  } finally {
    await Promise.all(cells.map((cell) => dispose(cell, cell.scene?.client)));
    await stage.admin.close();
    await stage.cluster.stop();
  }
  assert.ok(
    stage.faults.length === 0,
    `the contract is broken:\n${stage.faults.toSorted((a, b) => a.localeCompare(b)).join('\n')}`,
  );
}

async function prepare(cell: Cell, index: number): Promise<void> {
  const { error } = await cell.measure('the preparation', () => cell.prepare(`cell-${index}`));
  cell.expect(error === undefined, 'cannot be prepared', error);
}

export async function disturb(stage: Stage, cells: readonly Cell[], disturbance: Disturbance): Promise<void> {
  stage.hadOutage = 'heal' in disturbance;
  const struck = stage.cluster.sleep(quietMs).then(async () => {
    await disturbance.strikeCluster?.(stage);
    for (const cell of cells) {
      cell.network.filters.toClient = () => true;
      disturbance.strike(cell);
    }
  });
  const recovered = struck.then(async () => {
    await stage.cluster.sleep(stage.hadOutage ? outageMs : quietMs);
    disturbance.heal?.(stage, cells);
    await Promise.all(cells.map(async ({ blocker }) => blocker?.[Symbol.asyncDispose]()));
    await stage.cluster.sleep(stage.hadOutage ? recoveryMs : quietMs);
  });
  const play = async (cell: Cell): Promise<void> => {
    if (cell.moment === 'before') await struck;
    const offered = Object.entries({ signal: cell.controller.signal, timeoutMs: disturbance.timeoutMs });
    const ending = await cell.call(Object.fromEntries(offered.filter(([name]) => optionsOf(cell.row).includes(name))));
    checkError(cell, disturbance, ending);
    checkDuration(cell, disturbance, ending);
    if (disturbance.repeatsAtOnce && ending.error) return repeat(cell, disturbance, ending.error);
    await struck;
    if (disturbance.codes.length === 0) await checkStarted(cell, ending);
    await dispose(cell, ending.result);
    await recovered;
    await checkEffect(cell, ending);
    if (ending.error && ending.error.code !== 'LOCK_BUSY' && disturbance.ends !== 'client')
      await repeat(cell, disturbance, ending.error);
  };
  await Promise.all([recovered, ...cells.map(play)]);
}

function checkError(cell: Cell, { codes }: Disturbance, { error }: Ending): void {
  if (error === undefined) return;
  const lost = cell.row.isNotRetried ? ['UNAVAILABLE', 'OUTCOME_UNKNOWN'] : [];
  const isExpected = ConclaveError.is(error) && [...codes, ...lost, cell.row.refusal].includes(error.code);
  cell.expect(isExpected, 'fails with the wrong error', error);
  cell.expect(error.outcome === 'unknown' || cell.runs.begun === 0, 'says not-applied after its function began', error);
  if (error.code === 'CANCELLED') cell.expect(error.cause === cell.controller.signal.reason, 'hides the abort reason');
}

function checkDuration(cell: Cell, { ends, timeoutMs }: Disturbance, ending: Ending): void {
  const { row, runs } = cell;
  if (/\.(?:close|dispose)$/.test(row.name)) return checkClosing(cell, ending);
  const options = optionsOf(row);
  if (ends === 'client' || (ends === 'signal' && options.includes('signal')))
    cell.expect(ending.tookMs <= 2 * quietMs, `outlasts its ${ends}: ${ending.tookMs} ms`);
  if (timeoutMs === undefined || !options.includes('timeoutMs') || row.outlastsTimeout || runs.begun > 0) return;
  const asksForLock = 'block' in row || /\.(?:try|downgrade)/.test(row.name);
  const limitMs = timeoutMs + (asksForLock ? lockGraceMs : 0) + slackMs;
  cell.expect(ending.tookMs <= limitMs, `outlasts its timeout: ${ending.tookMs} ms`);
}

function checkClosing(cell: Cell, { error, tookMs }: Ending): void {
  cell.expect(error === undefined, 'closing throws', error);
  cell.expect(tookMs <= closeLimitMs + slackMs, `closing takes ${tookMs} ms`);
}

export async function dispose(cell: Cell, handle: unknown): Promise<void> {
  const close = () => (handle as Partial<AsyncDisposable> | undefined)?.[Symbol.asyncDispose]?.();
  checkClosing(cell, await cell.measure('closing', close));
}

async function checkStarted(cell: Cell, { result }: Ending): Promise<void> {
  const { error } = await cell.measure('the wait for a later change', () => cell.row.follow?.(cell.scene, result));
  cell.expect(error === undefined, 'does not report a later change', error);
}

export async function checkEffect(cell: Cell, { error }: Ending): Promise<void> {
  const isApplied = await cell.isApplied();
  if (error === undefined) cell.expect(isApplied !== false, 'resolves without an effect');
  else if (error.outcome === 'not-applied') cell.expect(isApplied !== true, 'says not-applied, but was applied', error);
  if (await cell.row.isDone?.(cell.scene)) cell.expect(cell.runs.finished > 0, 'records interrupted work as done');
}

async function repeat(cell: Cell, { ends }: Disturbance, first: ConclaveError): Promise<void> {
  const { error, result } = await cell.call();
  const hasLostHandle = ends === 'sessions' && cell.kept.length > 0;
  const codes = [cell.row.refusal, first.outcome === 'unknown' && cell.row.ifRepeated, hasLostHandle && 'LOCK_LOST'];
  cell.expect(error === undefined || codes.includes(error.code), 'cannot be repeated', error);
  await dispose(cell, result);
}

/** A forgotten waiter shows up as a hold, because the locks ahead of it are released first. */
async function checkLeftovers(stage: Stage, cells: readonly Cell[]): Promise<void> {
  await Promise.all(cells.flatMap((cell) => [...cell.kept, cell.blocker].map((handle) => dispose(cell, handle))));
  await stage.cluster.sleep(quietMs);
  const sessions = await findSessions(stage);
  for (const cell of cells) {
    const { client, id } = cell.scene;
    const core = getCore(client);
    const own = sessions.filter((session) => {
      // In an outage, a session is left to its TTL if its client closes, or never learns its ID.
      const isAbandoned = stage.hadOutage && core.sessions.find(session.id) === null;
      return session.metadata['cell'] === id && !(isAbandoned && (core.isClosed || session.holds + session.keys === 0));
    });
    // An open client keeps one session for its writes.
    const implicit = own.length === 0 || core.isClosed ? null : core.sessions.getImplicit().id;
    cell.expect(
      own.every((session) => session.id === implicit),
      'leaves a session behind',
    );
    cell.expect(
      own.every(({ holds, keys }) => holds + keys === 0),
      'leaves a hold or a key behind',
    );
    cell.expect(core.watches.count === 0, 'leaves a watch behind');
    cell.expect(getEventListeners(cell.controller.signal, 'abort').length === 0, 'leaves a listener on its signal');
  }
}
