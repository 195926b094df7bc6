// Answers "what happened?" for the command line and the dashboard, from the records that the cluster already keeps.
import type { CallOptions, Client, KeyEntry } from '@conclave/client';
import { whoami } from '@conclave/client/admin';
import {
  jobFolders,
  listEpisodes,
  listIncidents,
  listLostLocks,
  listNamespaces,
  listNamespacesInUse,
  unwrap,
} from '@conclave/client/internal';
import { configKeys, type NamespaceContent } from '@conclave/protocol';
import { keepFairShares, type Timeline } from './entry.ts';
import { describeEpisode } from './episodes.ts';
import { describeIncident } from './incidents.ts';
import { readJobProblems } from './jobs.ts';
import { describeLosses } from './lost-locks.ts';
import { readReleases } from './releases.ts';

interface TimelineOptions extends CallOptions {
  readonly since: Date;
  /** Leaves out other namespaces, but not the cluster's own entries. An empty string selects the root. */
  readonly namespace?: string | undefined;
  /** Default: 200. */
  readonly limit?: number;
}

const maxLosses = 600;
const maxReleaseRecords = 5_000;

/**
 * Returns the entries that the client may see, newest first. It reads the connected member's own state, so it works
 * during an outage. It asks only for what is permitted, because a refusal would appear in the audit log.
 */
export async function readTimeline(client: Client, options: TimelineOptions): Promise<Timeline> {
  const { limit = 200, namespace: chosen, since, ...call } = options;
  const { root } = unwrap(client);
  const read = { ...call, consistency: 'local' } as const;
  const listUsed = async (content: NamespaceContent) => listNamespacesInUse(root, content, { ...read, maxPages: 1 });
  const [{ allows }, created, withJobs, withDocuments] = await Promise.all([
    whoami(root, call),
    listNamespaces(root, read),
    listUsed('jobs'),
    listUsed('documents'),
  ]);
  const select = (some: readonly string[]): readonly string[] => (chosen === undefined ? some : [chosen]);
  const declared = ['', ...created.map(({ prefix }) => prefix)];
  const everyNamespace = [...new Set([...declared, ...withJobs.namespaces, ...withDocuments.namespaces])];
  const namespaces = select(everyNamespace);
  // A namespace that nobody created can lie within another.
  const known = chosen ? [chosen] : everyNamespace.toSorted((a, b) => b.length - a.length);
  const namespaceOf = (name: string): string => known.find((prefix) => name.startsWith(prefix)) ?? '';
  const mayRead = (prefix: string): boolean => allows('keys read', { prefix });

  const incidents = async (): Promise<Timeline> => {
    const found = allows('cluster read') ? await listIncidents(root, { ...call, since }) : [];
    return { entries: found.map((incident) => describeIncident(incident, namespaceOf)), more: false };
  };
  const losses = async (): Promise<Timeline> => {
    const prefix = chosen ?? '';
    const recent = (await listLostLocks(root, { ...read, prefix, since, limit: maxLosses })).map((loss) => ({
      ...loss,
      locks: loss.locks.filter(({ name }) => name.startsWith(prefix)),
    }));
    return { entries: describeLosses(recent, namespaceOf), more: recent.length === maxLosses };
  };
  const releases = async (): Promise<Timeline> => {
    const whole = configKeys.release + (chosen ?? '');
    const folders = select(withDocuments.namespaces).map(
      (namespace) => configKeys.release + namespace + configKeys.document,
    );
    const list = async (prefix: string) => root.list({ prefix }, { ...read, keysOnly: true, limit: maxReleaseRecords });
    const all = mayRead(whole) ? await list(whole) : null;
    // A list that is cut off would leave out the namespaces that sort last.
    const lists = all?.more === false ? [all] : await Promise.all(folders.filter(mayRead).map(list));
    const records = lists.flatMap(({ entries }): readonly KeyEntry[] => entries);
    const found = await readReleases(root, records, namespaceOf, since, read);
    return { ...found, more: [found, ...lists].some(({ more }) => more) };
  };
  const contention = select(declared).map(async (namespace): Promise<Timeline> => {
    const recent = (await listEpisodes(root, namespace, call)).filter((each) => each.isOngoing || each.until >= since);
    return { entries: recent.map((episode) => describeEpisode(episode, namespace)), more: false };
  });
  const jobs = select(withJobs.namespaces)
    .flatMap((namespace) => (['cron', 'once'] as const).map((kind) => ({ kind, namespace })))
    .filter(({ kind, namespace }) => mayRead(namespace + jobFolders[kind]))
    .filter(({ kind, namespace }) => kind === 'once' || mayRead(namespace + jobFolders.runs))
    .map(async (place) => readJobProblems(root, place, since, read));

  const parts = await Promise.all([incidents(), losses(), releases(), ...contention, ...jobs]);
  const entries = parts
    .flatMap((part) => part.entries)
    .filter(({ namespace }) => namespace === null || namespaces.includes(namespace))
    .toSorted((a, b) => b.at.getTime() - a.at.getTime());
  return {
    entries: keepFairShares(entries, limit, (entry) => entry),
    more: entries.length > limit || [...parts, withJobs, withDocuments].some(({ more }) => more),
  };
}
