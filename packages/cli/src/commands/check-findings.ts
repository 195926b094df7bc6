// Checks documents, elections and locks for `conclave check`. With `isWaiting`, each finding is only a note, because a
// problem in an application must not hold up the restart of a member.
import { groupFailures, listFailingElections } from '@conclave/admin-tasks';
import { inspectLock, whoami } from '@conclave/client/admin';
import { type Episode, listEpisodes, listNamespaces } from '@conclave/client/internal';
import { findRefusal, listRefused } from '@conclave/config/internal';
import { configKeys, formatElapsed, namespaceOfDocument } from '@conclave/formats';
import type { Connection } from '../client.ts';
import { quoteForShell } from '../output.ts';
import { formatCommand } from './config/document.ts';

/** One result of `conclave check`. */
export interface Finding {
  /** A `problem` makes the check fail. A `note` is informational. */
  readonly severity: 'problem' | 'note';
  readonly message: string;
  readonly remedy: string;
  /** File name in docs/operations/runbooks, without the extension. */
  readonly runbook?: string;
}

/** Finds the documents that applications refuse. */
export async function checkDocuments({ call, client }: Connection, isWaiting: boolean): Promise<Finding[]> {
  const { allows } = await whoami(client, call);
  const mayRead = (prefix: string): boolean => allows('keys read', { prefix: configKeys.instances + prefix });
  const prefixes = mayRead('')
    ? ['']
    : [configKeys.document, ...(await listNamespaces(client, call)).map(({ prefix }) => prefix)].filter(mayRead);
  if (prefixes.length === 0)
    return [
      { severity: 'note', message: 'The documents were not checked.', remedy: 'That needs the permission keys read.' },
    ];
  const keys = await Promise.all(prefixes.map(async (prefix) => Array.fromAsync(listRefused(client, prefix, call))));
  const check = async (key: string): Promise<Finding[]> => {
    const refusal = allows('keys read', key) ? await findRefusal(client, key, call) : null;
    if (refusal === null) return [];
    const namespace = namespaceOfDocument(key);
    const name = key.slice(namespace.length + configKeys.document.length);
    const history = formatCommand({ namespace: namespace || undefined }, 'history', name);
    return [
      {
        severity: isWaiting ? 'note' : 'problem',
        message: `An application refuses the document ${key} at revision ${refusal.revision}: ${refusal.reason}.`,
        remedy: `Running instances keep an older value, and new ones may not start. Correct the document or the application (see \`${history}\`).`,
      },
    ];
  };
  return (await Promise.all([...new Set(keys.flat())].map(check))).flat();
}

/** Finds the elections and shards whose leaders fail. */
export async function checkElections({ call, client }: Connection, isWaiting: boolean): Promise<Finding[]> {
  if ((await whoami(client, call)).ranges('keys read').length === 0)
    return [
      { severity: 'note', message: 'The elections were not checked.', remedy: 'That needs the permission keys read.' },
    ];
  return groupFailures(await listFailingElections(client, call)).map(({ elections: [first], subject }) => ({
    severity: isWaiting ? 'note' : 'problem',
    message: `Since ${first.since.toISOString()}, ${subject} failed in every term, last on ${first.by}: ${first.error}`,
    remedy: `The work resumes by itself once you have fixed the cause (see \`conclave locks inspect ${quoteForShell(first.name)}\`).`,
    runbook: 'locks',
  }));
}

/** A shorter hold is a note. A job counts as overdue after the same time. */
const stuckMs = 60_000;

/**
 * Finds the holds that keep other requests waiting. It starts from the episodes of contention, which also cover
 * requests that time out instead of staying in the queue, and leave out the standbys of elections and jobs.
 */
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
      message: `Requests wait for the ${kind} ${name}, which ${who} has held for at least ${formatElapsed(heldMs)}.`,
      remedy: `If that process hangs or has forgotten it, restart it, or run \`conclave locks revoke ${quoteForShell(name)}\`.`,
      runbook: 'locks',
    },
  ];
}
