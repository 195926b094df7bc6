// Answers "what happened?" for the command line and the dashboard, from the records that the cluster already keeps.
import type { CallOptions, Client, KeyEntry } from '@conclave/client';
import { whoami } from '@conclave/client/admin';
import {
  listEach,
  listEpisodes,
  listIncidents,
  listLostLocks,
  listNamespaces,
  listNamespacesInUse,
  listRecentEpisodes,
  pickCallOptions,
  unwrap,
} from '@conclave/client/internal';
import { configKeys, jobFolders } from '@conclave/formats';
import { lockStatsLimits, type NamespaceContent } from '@conclave/protocol';
import { readLeaderProblems } from '../failed-elections.ts';
import { isPlausible, keepFairShares, type Timeline, type TimelineEntry } from './entry.ts';
import { describeEpisode } from './episodes.ts';
import { describeIncident } from './incidents.ts';
import { describeJobAction, readJobActions } from './job-actions.ts';
import { type JobFolder, readJobProblems } from './jobs.ts';
import { describeLosses } from './lost-locks.ts';
import { type ReleaseCache, readReleases } from './releases.ts';

interface TimelineOptions extends CallOptions {
  readonly since: Date;
  /** Leaves out other namespaces, but not the cluster's own entries. An empty string selects the root. */
  readonly namespace?: string | undefined;
  /** Default: 200. */
  readonly limit?: number;
}

/** Each page has 1,000 namespaces. */
const maxPages = 2;
const maxLosses = 600;
const maxReleaseRecords = 5_000;

/**
 * Returns the entries that the client may see, newest first. It reads the connected member's own state, so it works
 * during an outage. It asks only for what is permitted, because a refusal would appear in the audit log.
 */
export async function readTimeline(client: Client, options: TimelineOptions): Promise<Timeline> {
  return (await openTimeline(client, options))(pickCallOptions(options));
}

/**
 * Reads the past, and returns a function that completes the timeline with what can be ongoing. That takes few requests,
 * so a page can call it often. With the same `cache`, this reads only the releases that have changed.
 */
export async function openTimeline(
  client: Client,
  options: TimelineOptions,
  cache: ReleaseCache = new Map(),
): Promise<(call: CallOptions) => Promise<Timeline>> {
  const { limit = 200, namespace: chosen, since, ...call } = options;
  const { root } = unwrap(client);
  const read = { ...call, consistency: 'local' } as const;
  const listUsed = async (content: NamespaceContent) => listNamespacesInUse(root, content, { ...read, maxPages });
  const [{ allows }, created, withJobs, withDocuments] = await Promise.all([
    whoami(root, call),
    listNamespaces(root, read),
    listUsed('jobs'),
    listUsed('documents'),
  ]);
  const select = (some: readonly string[]): readonly string[] => (chosen === undefined ? some : [chosen]);
  const declared = ['', ...created.map(({ prefix }) => prefix)];
  const everyNamespace = [...new Set([...declared, ...withJobs.namespaces, ...withDocuments.namespaces])];
  const namespaces = new Set(select(everyNamespace));
  // A namespace that nobody created can lie within another.
  const known = chosen ? [chosen] : everyNamespace.toSorted((a, b) => b.length - a.length);
  const namespaceOf = (name: string): string => known.find((prefix) => name.startsWith(prefix)) ?? '';
  const mayRead = (prefix: string): boolean => allows('keys read', { prefix });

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
    const keysOnly = { ...read, keysOnly: true } as const;
    const all = mayRead(whole) ? await root.list({ prefix: whole }, { ...keysOnly, limit: maxReleaseRecords }) : null;
    // A list that is cut off would leave out the namespaces that sort last.
    const ranges = folders.filter(mayRead).map((prefix) => ({ select: { prefix }, limit: maxReleaseRecords }));
    const lists = all?.more === false ? [all] : await listEach(root, ranges, keysOnly);
    const records = lists.flatMap(({ entries }): readonly KeyEntry[] => entries);
    const found = await readReleases(root, records, { cache, namespaceOf, since }, read);
    return { ...found, more: [found, ...lists].some(({ more }) => more) };
  };
  const folders = select(withJobs.namespaces)
    .flatMap((namespace) => (['cron', 'once'] as const).map((kind) => ({ kind, namespace })))
    .filter(({ kind, namespace }) => mayRead(namespace + jobFolders[kind]))
    .filter(({ kind, namespace }) => kind === 'once' || mayRead(namespace + jobFolders.runs));
  const withLeaders = select(withJobs.namespaces).filter((namespace) => mayRead(namespace + jobFolders.terms));
  // The last job of a namespace may have been deleted.
  const withActions = [...namespaces].filter((namespace) => mayRead(namespace + jobFolders.runs));
  const actions = await readJobActions(root, withActions, read);
  const [jobs, leaders, ...others] = await Promise.all([
    readJobProblems(root, folders, { actions, since }, read),
    readLeaderProblems(root, withLeaders, since, read),
    losses(),
    releases(),
  ]);

  // Only a scheduled job can have an ongoing problem.
  const troubled = new Set(jobs.entries.flatMap(({ isOngoing, namespace }) => (isOngoing ? [namespace] : [])));
  const isLive = ({ kind, namespace }: JobFolder): boolean => kind === 'cron' && troubled.has(namespace);
  const isSettled = ({ target }: TimelineEntry): boolean => target?.type !== 'job' || !isLive(target);
  const failing = new Set(leaders.entries.flatMap(({ isOngoing, namespace }) => (isOngoing ? [namespace] : [])));
  const past = [
    ...others,
    {
      entries: actions
        .filter(({ at }) => at >= since)
        .map(describeJobAction)
        .filter(isPlausible),
      more: false,
    },
    { ...jobs, entries: jobs.entries.filter(isSettled) },
    { ...leaders, entries: leaders.entries.filter(({ namespace }) => !failing.has(namespace)) },
  ];

  const incidents = async (next: CallOptions): Promise<Timeline> => {
    const found = allows('cluster read') ? await listIncidents(root, { ...next, since }) : [];
    return { entries: found.map((incident) => describeIncident(incident, namespaceOf)), more: false };
  };
  const contention = async (next: CallOptions): Promise<Timeline> => {
    const found = await (chosen === undefined
      ? listRecentEpisodes(root, since, next)
      : listEpisodes(root, chosen, next));
    const entries = found
      .filter(({ isOngoing, until }) => isOngoing || until >= since)
      .map((episode) => describeEpisode(episode, chosen ?? namespaceOf(episode.name)));
    return { entries, more: found.length === lockStatsLimits.maxEpisodes };
  };
  return async (next) => {
    const local = { ...next, consistency: 'local' } as const;
    const liveJobs = readJobProblems(root, folders.filter(isLive), { actions, since }, local);
    const live = withLeaders.filter((namespace) => failing.has(namespace));
    const liveLeaders = readLeaderProblems(root, live, since, local);
    const parts = [...(await Promise.all([incidents(next), contention(next), liveJobs, liveLeaders])), ...past];
    const entries = parts
      .flatMap((part) => part.entries)
      .filter(({ namespace }) => namespace === null || namespaces.has(namespace))
      .toSorted((a, b) => b.at.getTime() - a.at.getTime());
    return {
      entries: keepFairShares(entries, limit, (entry) => entry),
      more: entries.length > limit || [...parts, withJobs, withDocuments].some(({ more }) => more),
    };
  };
}
