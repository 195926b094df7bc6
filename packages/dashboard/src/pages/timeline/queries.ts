import { describeIncident, openTimeline, type Timeline } from '@conclave/admin-tasks';
import { listIncidents } from '@conclave/client/internal';
import { useRef } from 'preact/hooks';
import { client } from '../../cluster/connection.ts';
import { type QueryResult, useQuery } from '../../cluster/polling.ts';
import { chosenNamespace } from '../../router.ts';

const spansMs = { hour: 3_600_000, day: 86_400_000, week: 604_800_000 } as const;
export type Span = keyof typeof spansMs;
export type LiveTimeline = QueryResult<Timeline>;

/** The past takes about eight requests to read, and what can be ongoing takes two. */
const rarely = { idleMs: 10_000, isDirect: true };
const often = { idleMs: 2_000, isDirect: true };

/** Keeps the timeline of the cluster and the covered namespaces up to date. */
export function useTimeline(span: Span): LiveTimeline {
  // Each source has its own bound. A common one would let routine entries push out incidents.
  const options = { limit: Infinity, namespace: chosenNamespace.value || undefined };
  const cache = useRef(new Map()).current;
  const open = (signal: AbortSignal) => openTimeline(client, { ...options, since: startOf(span), signal }, cache);
  const past = useQuery(span, open, rarely);
  const complete = useRef(past.value);
  complete.current = past.value ?? complete.current;
  const { error, readMs, value } = useQuery(past.value ? span : null, (signal) => complete.current!({ signal }), often);
  return { value, error: past.error ?? error, readMs: readMs && past.readMs };
}

/** Keeps the cluster's own entries of the last week up to date, which takes one request. Needs `cluster read`. */
export function useClusterTimeline(): LiveTimeline {
  const read = async (signal: AbortSignal): Promise<Timeline> => {
    const incidents = await listIncidents(client, { since: startOf('week'), signal });
    const entries = incidents.map((incident) => describeIncident(incident, () => ''));
    return { entries: entries.filter(({ kind, namespace }) => kind !== 'setup' && namespace === null), more: false };
  };
  return useQuery('cluster', read, often);
}

function startOf(span: Span): Date {
  return new Date(Date.now() - spansMs[span]);
}
