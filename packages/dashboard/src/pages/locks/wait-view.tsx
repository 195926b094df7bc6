import { inspectLock } from '@conclave/client/admin';
import type { JSX } from 'preact';
import { NoneFound } from '../../auth/no-permission.tsx';
import { client } from '../../cluster/connection.ts';
import { useQuery } from '../../cluster/polling.ts';
import { loadSession, sessionText } from '../../cluster/sessions.tsx';
import { Callout, Empty, Failure } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';
import { hrefTo } from '../../router.ts';
import { listsAllLocks, useLocksWhere } from './queries.ts';
import { buildWaitGraph, type WaitGraph, type WaitNode } from './wait-graph.ts';

/** Only the most contended locks are drawn, to keep the graph readable. */
const maxLocks = 60;
const box = { width: 250, height: 62, across: 430, gap: 16, edge: 8 } as const;
/** Vertical space between a box's outgoing arrows, enough for their labels. */
const portGap = 18;
const maxPorts = 6;

/** Draws the wait-for graph, with an arrow from each waiting session to the sessions that block it. */
export function WaitView(): JSX.Element {
  const { error: scanError, found, isDone } = useLocksWhere('awaited', ({ waiting }) => waiting > 0);
  const awaited = found.toSorted((a, b) => b.waiting - a.waiting);
  const shown = awaited.slice(0, maxLocks);
  const queryKey = `waits ${shown.map(({ kind, name }) => `${kind} ${name}`).join('\n')}`;
  const { error, value: graph } = useQuery(queryKey, async (signal) => {
    const locks = shown.map(async ({ kind, name, nameBytes }) => {
      return { ...(await inspectLock(client, nameBytes, { kind, signal })), name };
    });
    return buildWaitGraph(await Promise.all(locks));
  });
  return (
    <section class="panel" aria-label="Wait graph">
      <Failure error={scanError ?? error} />
      {!isDone || graph === undefined ? (
        <Empty title="Loading…" />
      ) : graph.nodes.length === 0 ? (
        <NoneFound title="No sessions are waiting" seesAll={listsAllLocks()} />
      ) : (
        <Graph graph={graph} />
      )}
      {awaited.length > maxLocks ? (
        <footer class="list-footer muted">
          Showing the {maxLocks} most contended of {formatCount(awaited.length)} locks.
        </footer>
      ) : null}
    </section>
  );
}

function Graph({ graph }: { readonly graph: WaitGraph }): JSX.Element {
  const { edges, nodes } = graph;
  const edgesByWaiter = Map.groupBy(edges, (edge) => edge.from);
  const ports = Math.min(maxPorts, Math.max(...[...edgesByWaiter.values()].map(({ length }) => length)));
  const boxHeight = Math.max(box.height, (ports + 1) * portGap);
  const positions = new Map(nodes.map((node) => [node.session, positionNode(node, boxHeight)]));
  const width = Math.max(...[...positions.values()].map(({ x }) => x)) + box.width + box.edge;
  const height = Math.max(...[...positions.values()].map(({ y }) => y)) + boxHeight + box.edge;
  const arrows = [...edgesByWaiter].flatMap(([session, outgoing]) => {
    const { x, y } = positions.get(session) as Point;
    const step = boxHeight / (Math.min(outgoing.length, maxPorts) + 1);
    return outgoing.map(({ locks, to }, index) => {
      const end = positions.get(to) as Point;
      return {
        name: `${session} ${to}`,
        locks,
        from: [x, y + step * (Math.min(index, maxPorts - 1) + 1)] as const,
        to: [end.x + box.width + 3, end.y + boxHeight / 2] as const,
      };
    });
  });
  return (
    <>
      {nodes.some(({ isInCycle }) => isInCycle) ? (
        <Callout tone="bad">
          <strong>Possible deadlock.</strong> The sessions marked in red are waiting for each other.
        </Callout>
      ) : null}
      <div class="body scroll-x">
        <svg class="waits" width={width} height={height} role="img" aria-label={describeGraph(graph)}>
          <defs>
            <marker id="arrow" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="7" markerHeight="7" orient="auto">
              <path d="M1 1 7 4 1 7" />
            </marker>
          </defs>
          {arrows.map(({ from: [x1, y1], name, to: [x2, y2] }) => {
            const bend = Math.max(40, Math.abs(x1 - x2) / 2);
            const curve = `M${x1} ${y1}C${x1 - bend} ${y1} ${x2 + bend} ${y2} ${x2} ${y2}`;
            return <path key={name} class="wait" d={curve} marker-end="url(#arrow)" />;
          })}
          {arrows.map(({ from: [x, y], locks, name }) => (
            <text key={name} class="wait-name" x={x - 8} y={y - 4} text-anchor="end">
              {truncate(locks.join(', '), 22)}
            </text>
          ))}
          {nodes.map(({ blocks, isInCycle, session }) => {
            const { x, y } = positions.get(session) as Point;
            const middle = y + boxHeight / 2;
            return (
              <a key={session} href={hrefTo('locks', { show: 'sessions', session: `${session}` })}>
                <rect
                  class={isInCycle ? 'circular' : blocks > 0 ? 'blocking' : ''}
                  x={x}
                  y={y}
                  width={box.width}
                  height={boxHeight}
                  rx={6}
                />
                <text x={x + 12} y={middle - 12}>
                  {truncate(`${session} ${loadSession(session)?.owner ?? ''}`, 30)}
                </text>
                <text class="small" x={x + 12} y={middle + 4}>
                  {truncate(sessionText(session), 34)}
                </text>
                <text class="small" x={x + 12} y={middle + 20}>
                  {blocks === 0 ? 'waiting' : `blocking ${formatCount(blocks)}`}
                </text>
              </a>
            );
          })}
        </svg>
      </div>
    </>
  );
}

interface Point {
  readonly x: number;
  readonly y: number;
}

function positionNode({ column, row }: WaitNode, boxHeight: number): Point {
  return { x: box.edge + column * box.across, y: box.edge + row * (boxHeight + box.gap) };
}

function truncate(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, length - 1)}…`;
}

/** Describes the graph for screen readers. */
function describeGraph({ edges }: WaitGraph): string {
  return edges.map(({ from, locks, to }) => `session ${from} waits for session ${to}: ${locks.join(', ')}`).join('; ');
}
