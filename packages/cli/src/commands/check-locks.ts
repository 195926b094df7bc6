// Finds the holds that keep other requests waiting. It starts from the episodes of contention, which also cover
// requests that time out instead of staying in the queue, and leave out the standbys of elections and jobs.
import { inspectLock, whoami } from '@conclave/client/admin';
import { type Episode, listEpisodes, listNamespaces } from '@conclave/client/internal';
import { formatDuration } from '@conclave/operator';
import type { Connection } from '../client.ts';
import { quoteForShell } from '../output.ts';
import type { Finding } from './check-finding.ts';

/** A shorter hold is a note. A job counts as overdue after the same time. */
const stuckMs = 60_000;

/** @param isWaiting Reports only notes, because a stuck lock is no reason to hold up the restart of a member. */
export async function checkLocks(connection: Connection, isWaiting: boolean): Promise<Finding[]> {
  const { call, client } = connection;
  const access = await whoami(client, call);
  if (access.ranges('locks read').length + access.ranges('semaphores read').length === 0)
    return [
      { severity: 'note', message: 'The locks were not checked.', remedy: 'That needs the permission locks read.' },
    ];
  const namespaces = ['', ...(await listNamespaces(client, call)).map(({ prefix }) => prefix)];
  const episodes = await Promise.all(namespaces.map(async (namespace) => listEpisodes(client, namespace, call)));
  const ongoing = episodes.flat().filter(({ isOngoing }) => isOngoing);
  return (await Promise.all(ongoing.map(async (episode) => checkHold(connection, episode, isWaiting)))).flat();
}

async function checkHold({ call, client }: Connection, episode: Episode, isWaiting: boolean): Promise<Finding[]> {
  const { kind, name, until } = episode;
  const holders = (await inspectLock(client, name, { ...call, kind })).holders.filter(
    ({ delayMs }) => delayMs === null,
  );
  // One old reader blocks every writer, but a semaphore makes progress as long as any permit changes hands.
  const holder = holders.at(kind === 'semaphore' ? -1 : 0);
  if (holder === undefined || holder.since >= until) return [];
  const heldMs = until.getTime() - holder.since.getTime();
  const who = holder.process ?? holder.owner ?? `session ${holder.session}`;
  return [
    {
      severity: heldMs >= stuckMs && !isWaiting ? 'problem' : 'note',
      message: `Requests wait for the ${kind} ${name}, which ${who} has held for at least ${formatDuration(heldMs)}.`,
      remedy: `If that process hangs or has forgotten it, restart it, or run \`conclave locks revoke ${quoteForShell(name)}\`.`,
      runbook: 'locks',
    },
  ];
}
