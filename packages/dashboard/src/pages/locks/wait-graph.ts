import type { LockInfo } from '@conclave/client/admin';

type HeldLock = Pick<LockInfo, 'kind' | 'name' | 'holders' | 'queue'>;

/** A session that is waiting or is blocking another session. */
export interface WaitNode {
  readonly session: number;
  /** 0 if the session is not waiting, otherwise one more than the highest column among its blockers. */
  readonly column: number;
  readonly row: number;
  /** Number of sessions that wait for this one, directly or transitively. */
  readonly blocks: number;
  readonly isInCycle: boolean;
}

export interface WaitEdge {
  readonly from: number;
  readonly to: number;
  /** Names of the locks that `from` waits for and `to` holds. */
  readonly locks: readonly string[];
}

export interface WaitGraph {
  readonly nodes: readonly WaitNode[];
  readonly edges: readonly WaitEdge[];
}

/** Builds and lays out the wait-for graph. Ignores delayed releases, which end on their own. */
export function buildWaitGraph(locks: readonly HeldLock[]): WaitGraph {
  const edges = new Map<string, { from: number; to: number; locks: string[] }>();
  for (const { holders, name, queue } of locks) {
    for (const { session: from } of queue) {
      for (const { delayMs, session: to } of holders) {
        if (from === to || delayMs !== null) continue;
        const edge = edges.get(`${from} ${to}`) ?? { from, to, locks: [] };
        if (!edge.locks.includes(name)) edge.locks.push(name);
        edges.set(`${from} ${to}`, edge);
      }
    }
  }
  const edgeList = [...edges.values()];
  const sessions = [...new Set(edgeList.flatMap(({ from, to }) => [to, from]))];
  const waitersByHolder = new Map<number, number[]>();
  for (const { from, to } of edgeList) waitersByHolder.set(to, [...(waitersByHolder.get(to) ?? []), from]);
  const reached = sessions.map((session) => ({ session, reach: findBlocked(session, waitersByHolder) }));
  const inCycle = new Set(reached.filter(({ reach, session }) => reach.has(session)).map(({ session }) => session));
  const columns = assignColumns(sessions, edgeList, inCycle);
  const rows = new Map<number, number>();
  const nodes = reached
    .toSorted((a, b) => b.reach.size - a.reach.size || a.session - b.session)
    .map(({ reach, session }) => {
      const column = columns.get(session) ?? 0;
      const row = rows.get(column) ?? 0;
      rows.set(column, row + 1);
      const isInCycle = inCycle.has(session);
      return { session, column, row, blocks: reach.size - (isInCycle ? 1 : 0), isInCycle };
    });
  return { nodes, edges: edgeList };
}

/** Assigns columns by longest path. Ignores edges between sessions in cycles, so that the loop terminates. */
function assignColumns(
  sessions: readonly number[],
  edges: readonly WaitEdge[],
  inCycle: ReadonlySet<number>,
): ReadonlyMap<number, number> {
  const columns = new Map(sessions.map((session) => [session, 0]));
  const acyclicEdges = edges.filter(({ from, to }) => !(inCycle.has(from) && inCycle.has(to)));
  let hasChanged = true;
  while (hasChanged) {
    hasChanged = false;
    for (const { from, to } of acyclicEdges) {
      const column = (columns.get(to) ?? 0) + 1;
      if (column <= (columns.get(from) ?? 0)) continue;
      columns.set(from, column);
      hasChanged = true;
    }
  }
  return columns;
}

/** Returns the sessions that transitively wait for `session`. Includes `session` itself if it is in a cycle. */
function findBlocked(session: number, waitersByHolder: ReadonlyMap<number, readonly number[]>): Set<number> {
  const reach = new Set(waitersByHolder.get(session));
  // A loop over a set also visits the elements that it adds.
  for (const blocked of reach) for (const waiter of waitersByHolder.get(blocked) ?? []) reach.add(waiter);
  return reach;
}
