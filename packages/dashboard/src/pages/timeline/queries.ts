import { listIncidents } from '@conclave/client/internal';
import { describeIncident, readTimeline } from '@conclave/operator';
import { client } from '../../cluster/connection.ts';
import { type QueryResult, useQuery } from '../../cluster/polling.ts';
import { chosenNamespace } from '../../router.ts';

const spansMs = { hour: 3_600_000, day: 86_400_000, week: 604_800_000 } as const;
export type Span = keyof typeof spansMs;
export type LiveTimeline = QueryResult<Awaited<ReturnType<typeof readTimeline>>>;

/** One read takes several requests for each namespace. */
const idleMs = 30_000;

/** Keeps the timeline of the cluster and the covered namespaces up to date. */
export function useTimeline(span: Span): LiveTimeline {
  // Each source has its own bound. A common one would let routine entries push out incidents.
  const options = { limit: Infinity, namespace: chosenNamespace.value || undefined };
  return useQuery(
    span,
    async (signal) => readTimeline(client, { ...options, since: new Date(Date.now() - spansMs[span]), signal }),
    { idleMs, isDirect: true },
  );
}

const clusterIdleMs = 2_000;

/** Keeps the cluster's own entries of the last week up to date, which takes one request. Needs `cluster read`. */
export function useClusterTimeline(): LiveTimeline {
  const read = async (signal: AbortSignal): ReturnType<typeof readTimeline> => {
    const incidents = await listIncidents(client, { since: new Date(Date.now() - spansMs.week), signal });
    const entries = incidents.map((incident) => describeIncident(incident, () => ''));
    return { entries: entries.filter(({ kind, namespace }) => kind !== 'setup' && namespace === null), more: false };
  };
  return useQuery('cluster', read, { idleMs: clusterIdleMs });
}
