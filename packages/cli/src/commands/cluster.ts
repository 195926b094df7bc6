import { inspectCluster, setCluster } from '@conclave/client/admin';
import { formatDuration } from '@conclave/formats';
import { base64, clientFlags, defaultTimeoutMs, parseKey, parseTarget, reason, withClient } from '../client.ts';
import { surveyCluster } from '../cluster-survey.ts';
import { type Command, command } from '../command-line/command.ts';
import { choice, duration, given, integer, parsed, parseSize, repeatable, text, toggle } from '../command-line/flag.ts';
import { UsageError } from '../exit.ts';
import { checkFullPrefix } from '../namespace.ts';
import { formatKey, jsonBytes, report, reportRemoved } from '../output.ts';
import { checkPrefix } from '../unknown-names.ts';

const inspect = command({
  summary: 'Show the cluster ID, incarnation, level, lease reads and history retention.',
  details: ['The incarnation increases with each restore. The level rises with `conclave upgrade finalize`.'],
  flags: clientFlags,
  async run(flags) {
    const { timeoutMs = defaultTimeoutMs } = flags;
    await using survey = await surveyCluster(await parseTarget(flags), timeoutMs);
    const info = await inspectCluster(survey.client, { timeoutMs });
    const { extendedChanges, extendedMs, extendedPrefixes, oldestRevision: oldest } = info;
    const { historyBytes: bytes, historyMs: ageMs, historyRevisions: revisions } = info;
    const prefixes = extendedPrefixes.map((prefix) => jsonBytes('prefix', prefix));
    const extended = { prefixes, ms: extendedMs, changes: extendedChanges };
    const { clusterId, incarnation, leaseReads, level } = survey.status;
    const retained = { oldest, ms: ageMs, revisions, bytes, extended };
    report(flags, { clusterId, incarnation, level, leaseReads, history: retained }, [
      ['cluster', clusterId],
      ['incarnation', incarnation],
      ['level', level],
      ['lease reads', leaseReads ? 'on' : 'off'],
      ['history', `starts at revision ${oldest}, ${formatRetention(ageMs, revisions, 'revisions', bytes)}`],
      ...['documents', 'audit trail', ...extendedPrefixes.map((prefix) => formatKey(prefix))].map((name) => [
        `  ${name}`,
        formatRetention(extendedMs, extendedChanges, 'changes', bytes),
      ]),
    ]);
  },
});

function formatRetention(ms: number, count: number, unit: string, bytes: number): string {
  const limits = [...(ms > 0 ? [formatDuration(ms)] : []), ...(count > 0 ? [`${count} ${unit}`] : [])];
  if (bytes > 0) limits.push(`${bytes} bytes`);
  return limits.length === 0 ? 'kept until compacted manually' : `kept for ${limits.join(', at most ')}`;
}

const maxAgeMs = 36_500 * 86_400_000;

const set = command({
  summary: 'Change lease reads or history retention.',
  details: ['Lease reads save a round trip but assume bounded clock drift. See docs/internals/consensus.md.'],
  flags: {
    leaseReads: choice('on|off', 'serve linearizable reads from a leader lease', ['on', 'off']),
    historyAgeMs: duration('maximum age of history, 0 for no limit', 0, maxAgeMs),
    historyRevisions: integer('N', 'maximum number of revisions in history, 0 for no limit', 0),
    historyBytes: parsed('SIZE', 'maximum size of history, such as 256MiB, 0 for no limit', parseSize),
    extendedPrefix: {
      ...repeatable(text('P', 'prefix that keeps its history like documents, replacing the current list')),
      conflicts: ['noExtendedPrefix'],
    },
    noExtendedPrefix: toggle('clear that list'),
    extendedAgeMs: duration('maximum age of extended history, 0 for no limit', 0, maxAgeMs),
    extendedChanges: integer('N', 'maximum number of changes for each namespace, 0 for no limit', 0),
    reason,
    base64,
    ...clientFlags,
  },
  async run(flags) {
    if (!flags.base64) for (const prefix of flags.extendedPrefix) checkFullPrefix('--extended-prefix', prefix);
    const prefixes = flags.extendedPrefix.map((prefix) => Buffer.from(parseKey(flags, prefix)));
    const retention = given({
      historyMs: flags.historyAgeMs,
      historyRevisions: flags.historyRevisions,
      historyBytes: flags.historyBytes,
      extendedPrefixes: flags.noExtendedPrefix || prefixes.length > 0 ? prefixes : undefined,
      extendedMs: flags.extendedAgeMs,
      extendedChanges: flags.extendedChanges,
    });
    const setsRetention = Object.keys(retention).length > 0;
    const leaseReads = flags.leaseReads === undefined ? undefined : flags.leaseReads === 'on';
    if (!setsRetention && leaseReads === undefined)
      throw new UsageError('set requires at least one setting, such as --lease-reads on');
    await withClient(flags, async (connection) => {
      const { call, client, write } = connection;
      if (!flags.base64) for (const prefix of flags.extendedPrefix) await checkPrefix(connection, prefix);
      const before = retention.extendedPrefixes ? (await inspectCluster(client, call)).extendedPrefixes : [];
      const changed = await setCluster(client, { ...retention, ...given({ leaseReads }) }, write);
      const format = (list: readonly Uint8Array[]): string[] => list.map((prefix) => formatKey(prefix));
      reportRemoved('extended prefix', format(before), format(prefixes));
      const line = setsRetention
        ? `settings ${changed ? 'updated' : 'unchanged'}`
        : `lease reads ${changed ? 'set to' : 'already'} ${flags.leaseReads}`;
      report(flags, { leaseReads, changed }, line);
    });
  },
});

export const cluster: Command = {
  summary: 'Show or change cluster-wide settings.',
  subcommands: { inspect, set },
};
