import { type ConclaveErrorCode, revokeLease } from '@conclave/client';
import type { Cell } from './cell.ts';
import { findSessions, type Stage } from './stage.ts';

/** One column of the table. It strikes once all calls have reached their moments. */
export interface Disturbance {
  readonly name: string;
  /** The errors that it may cause. */
  readonly codes: readonly ConclaveErrorCode[];
  readonly members?: number;
  readonly timeoutMs?: number;
  /** Whether the application repeats a failed call without any pause. */
  readonly repeatsAtOnce?: boolean;
  /** What it ends for good. */
  readonly ends?: 'signal' | 'sessions' | 'client';
  strikeCluster?(stage: Stage): unknown;
  /** Must resume the cell, now or in `heal`. */
  strike(cell: Cell): void;
  heal?(stage: Stage, cells: readonly Cell[]): void;
}

/** Long enough for every call to reach its moment. */
const timeoutMs = 1_000;

const abort: Disturbance = {
  name: 'an abort',
  codes: ['CANCELLED'],
  ends: 'signal',
  strike: (cell) => {
    cell.controller.abort(new Error('the request was closed'));
    cell.resume();
  },
};

async function endSessions(stage: Stage): Promise<void> {
  const sessions = await findSessions(stage);
  await Promise.all(sessions.map(({ id }) => revokeLease(stage.admin, id)));
}

const lostSession: Disturbance = {
  name: 'a lost session',
  // The locks of a revoked session stay busy for one TTL.
  codes: ['LOCK_BUSY', 'SESSION_EXPIRED', 'LOCK_LOST', 'OUTCOME_UNKNOWN'],
  ends: 'sessions',
  strikeCluster: endSessions,
  strike: (cell) => cell.resume(),
};

function cutConnection(cell: Cell): void {
  cell.network.current?.cut();
  cell.resume();
}

export const disturbances: readonly Disturbance[] = [
  abort,
  { ...abort, name: 'an abort and an immediate repeat', repeatsAtOnce: true },
  {
    name: 'a timeout',
    codes: ['DEADLINE_EXCEEDED'],
    timeoutMs,
    // One response is slow and the next one is missing. That exposes a call whose requests each get the whole limit.
    strike: (cell) => {
      cell.resume();
      cell.holdMessages();
    },
    heal: (_, cells) => {
      for (const cell of cells) cell.resume();
    },
  },
  {
    name: 'a closed client',
    codes: ['CLIENT_CLOSED', 'LOCK_LOST'],
    ends: 'client',
    strike: (cell) => {
      void cell.scene.client.close();
      cell.resume();
    },
  },
  { name: 'a lost response', codes: [], strike: cutConnection },
  lostSession,
  { ...lostSession, name: 'a lost session and response', strike: cutConnection },
  {
    name: 'no quorum',
    codes: ['DEADLINE_EXCEEDED'],
    members: 3,
    timeoutMs,
    strikeCluster: ({ cluster }) => {
      for (const id of cluster.ids) cluster.isolate(id);
    },
    strike: (cell) => cell.resume(),
    heal: ({ cluster }) => {
      for (const id of cluster.ids) cluster.rejoin(id);
    },
  },
];
