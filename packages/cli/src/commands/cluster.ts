import type { Retention } from '@conclave/client/admin';
import { perform } from '@conclave/client/admin';
import {
  base64Option,
  clientOptions,
  parseKey,
  parseReason,
  parseTarget,
  parseTimeout,
  reasonOption,
  withClient,
} from '../client.ts';
import { surveyCluster } from '../cluster-survey.ts';
import { type Arguments, type Command, type Option, parseSize } from '../command.ts';
import { exitCode, UsageError } from '../exit.ts';
import { checkFullPrefix } from '../namespace.ts';
import { formatKey, jsonBytes, printJson, printTable } from '../output.ts';

const historyOptions: Readonly<Record<string, Option>> = {
  'history-ms': {
    type: 'string',
    value: 'MS',
    help: 'set: maximum age of history, 0 for no limit',
  },
  'history-revisions': {
    type: 'string',
    value: 'N',
    help: 'set: maximum number of revisions in history, 0 for no limit',
  },
  'history-bytes': {
    type: 'string',
    value: 'N',
    help: 'set: maximum size of history, such as 256MiB, 0 for no limit',
  },
  'extended-prefix': {
    type: 'string',
    multiple: true,
    value: 'PREFIX',
    help: 'set: prefix with extended retention, replacing the current list',
    conflicts: ['no-extended-prefix'],
  },
  'no-extended-prefix': { type: 'boolean', help: 'set: clear the prefixes with extended retention' },
  'extended-ms': { type: 'string', value: 'MS', help: 'set: maximum age of extended history' },
  'extended-changes': { type: 'string', value: 'N', help: 'set: maximum number of changes in extended history' },
};

const settings = ['lease-reads', ...Object.keys(historyOptions)];

export const cluster: Command = {
  name: 'cluster',
  usage: '[show] | set FLAGS',
  summary: [
    'Show or change cluster-wide settings.',
    '',
    '  show  Print the cluster ID, incarnation, level, lease reads and history retention',
    '  set   Change lease reads or history retention',
    '',
    'The incarnation increases with each restore. The level is the newest command version all members support.',
    'Lease reads save a round trip but assume bounded clock drift. See docs/internals/consensus.md.',
  ].join('\n'),
  options: {
    'lease-reads': {
      type: 'string',
      value: 'on|off',
      help: 'set: serve linearizable reads from a leader lease',
    },
    ...historyOptions,
    ...reasonOption,
    ...base64Option,
    ...clientOptions,
  },
  subcommandFlags: { show: [], set: [...settings, 'reason', 'base64'] },
  subcommandOf: ({ positionals: [subcommand = 'show'] }) => subcommand,
  run: async (parsed) => {
    const [subcommand = 'show', ...extra] = parsed.positionals;
    if (extra.length > 0 || (subcommand !== 'show' && subcommand !== 'set'))
      throw new UsageError('expected a subcommand: show, set');
    return subcommand === 'set' ? set(parsed) : show(parsed);
  },
};

async function show(parsed: Arguments): Promise<number> {
  const timeoutMs = parseTimeout(parsed);
  await using survey = await surveyCluster(await parseTarget(parsed), timeoutMs);
  const { client, status } = survey;
  const history = { type: 'history', key: null, before: null, limit: 0 } as const;
  const { oldest, retention } = await perform(client, history, { timeoutMs, consistency: 'local' });
  const { clusterId, incarnation, leaseReads, level } = status;
  if (parsed.flag('json')) {
    const retained = { oldest, ...jsonRetention(retention) };
    printJson({ clusterId, incarnation, level, leaseReads, history: retained });
  } else {
    printTable([
      ['cluster', clusterId],
      ['incarnation', `${incarnation}`],
      ['level', `${level}`],
      ['lease reads', onOrOff(leaseReads)],
      [
        'history',
        `starts at revision ${oldest}, ${formatRetention(retention.ageMs, retention.revisions, 'revisions', retention.bytes)}`,
      ],
      ...retention.extendedPrefixes.map((prefix) => [
        `  ${formatKey(prefix)}`,
        formatRetention(retention.extendedAgeMs, retention.extendedChanges, 'changes', retention.bytes),
      ]),
    ]);
  }
  return exitCode.ok;
}

function jsonRetention({
  ageMs,
  bytes,
  extendedAgeMs,
  extendedChanges,
  extendedPrefixes,
  revisions,
}: Retention): object {
  const prefixes = extendedPrefixes.map((prefix) => jsonBytes('prefix', prefix));
  return { ms: ageMs, revisions, bytes, extended: { prefixes, ms: extendedAgeMs, changes: extendedChanges } };
}

function formatRetention(ms: number, count: number, unit: string, bytes: number): string {
  const limits = [...(ms > 0 ? [`${ms} ms`] : []), ...(count > 0 ? [`${count} ${unit}`] : [])];
  if (bytes > 0) limits.push(`${bytes} bytes`);
  return limits.length === 0 ? 'kept until compacted manually' : `kept for ${limits.join(', at most ')}`;
}

async function set(parsed: Arguments): Promise<number> {
  const settingFlags = settings.filter((name) => parsed.has(name));
  if (settingFlags.length === 0) throw new UsageError('set requires at least one setting, such as --lease-reads on');
  const leaseReads = parsed.has('lease-reads') ? parsed.choice('lease-reads', ['on', 'off']) === 'on' : null;
  const count = (name: string): number | null => parsed.number(name, 0, Number.MAX_SAFE_INTEGER) ?? null;
  if (!parsed.flag('base64'))
    for (const prefix of parsed.texts('extended-prefix')) checkFullPrefix('--extended-prefix', prefix);
  const prefixes = parsed.texts('extended-prefix').map((prefix) => toBytes(parseKey(parsed, prefix)));
  const clearPrefixes = parsed.flag('no-extended-prefix');
  const size = parsed.text('history-bytes');
  const retentionSet = {
    type: 'retentionSet',
    ageMs: count('history-ms'),
    revisions: count('history-revisions'),
    bytes: size === undefined ? null : parseSize('--history-bytes', size),
    extendedPrefixes: clearPrefixes || prefixes.length > 0 ? prefixes : null,
    extendedAgeMs: count('extended-ms'),
    extendedChanges: count('extended-changes'),
  } as const;
  const options = { timeoutMs: parseTimeout(parsed), ...parseReason(parsed) };
  return withClient(parsed, async (client) => {
    let changed = false;
    if (leaseReads !== null) ({ changed } = await perform(client, { type: 'clusterSet', leaseReads }, options));
    if (settingFlags.some((name) => name !== 'lease-reads'))
      changed = (await perform(client, retentionSet, options)).changed || changed;
    if (parsed.flag('json')) printJson({ ...(leaseReads === null ? {} : { leaseReads }), changed });
    else if (leaseReads !== null && settingFlags.length === 1)
      console.log(`lease reads ${changed ? 'set to' : 'already'} ${onOrOff(leaseReads)}`);
    else console.log(changed ? 'settings updated' : 'settings unchanged');
    return exitCode.ok;
  });
}

function toBytes(key: string | Uint8Array): Uint8Array {
  return typeof key === 'string' ? new TextEncoder().encode(key) : key;
}

function onOrOff(value: boolean): string {
  return value ? 'on' : 'off';
}
