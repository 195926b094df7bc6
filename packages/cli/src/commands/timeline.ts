import { readTimeline, type TimelineEntry } from '@conclave/admin-tasks';
import { type AccessInfo, whoami } from '@conclave/client/admin';
import { formatElapsed, hourMs } from '@conclave/formats';
import { clientFlags, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { duration, withDefault } from '../command-line/flag.ts';
import { AccessDenied } from '../exit.ts';
import { namespace } from '../namespace.ts';
import { type Cell, report, warnOnce } from '../output.ts';

const maxEntries = 1_000;

export const timeline: Command = command({
  summary: 'List outages, elections, alarms, admin actions, contention, lost locks, job problems and releases.',
  details: [
    'Shows what you may see, newest first. The entries about the cluster itself need the permission cluster read.',
  ],
  isJsonExperimental: true,
  json: '{entries:[{kind,tone,at,until,isOngoing,namespace,title,detail,target}],more}',
  flags: {
    sinceMs: withDefault(duration('how far to look back', 1_000, 365 * 24 * hourMs), 24 * hourMs),
    namespace,
    ...clientFlags,
  },
  async run(flags) {
    const since = new Date(Date.now() - flags.sinceMs);
    const { entries, more } = await withClient(flags, async ({ call, client }) => {
      const found = await readTimeline(client, { since, namespace: flags.namespace, limit: maxEntries, ...call });
      if (found.entries.length === 0) checkAccess(await whoami(client, call));
      return found;
    });
    const table = [['TIME', 'LASTED', 'NAMESPACE', 'EVENT'], ...entries.map(toRow)];
    report(flags, { entries, more }, entries.length > 0 ? table : `No entries since ${since.toISOString()}.`);
    if (more) warnOnce('some entries are left out: narrow the timeline with --since or --namespace');
  },
});

/** An empty timeline must not pass for a quiet night. */
function checkAccess(access: AccessInfo): void {
  const areas = ['keys', 'locks', 'semaphores', 'elections'] as const;
  if (access.allows('cluster read') || areas.some((area) => access.ranges(`${area} read`).length > 0)) return;
  throw new AccessDenied('you may see no entries: you need cluster read, or permission to read keys or locks');
}

function toRow(entry: TimelineEntry): Cell[] {
  const { at, detail, isOngoing, title, until } = entry;
  const lasted = until && formatElapsed(until.getTime() - at.getTime());
  return [at, isOngoing ? 'ongoing' : lasted, entry.namespace || null, `${title}. ${detail}`];
}
