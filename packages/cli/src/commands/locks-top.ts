import { whoami } from '@conclave/client/admin';
import { type TopLocks, topLocks } from '@conclave/client/internal';
import { formatElapsed } from '@conclave/formats';
import { type LockFigures, lockStatsLimits } from '@conclave/protocol';
import { clientFlags, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { choice, integer, withDefault } from '../command-line/flag.ts';
import { AccessDenied } from '../exit.ts';
import { namespace } from '../namespace.ts';
import { type Cell, formatKey, jsonBytes, printJson, printLine, printTable } from '../output.ts';
import { checkNamespace } from '../unknown-names.ts';

const header = [
  'KIND',
  'WAITED',
  'GRANTS',
  'WAITS',
  'TIMEOUTS',
  'LOST',
  'WAIT AVG/MAX',
  'HOLD AVG/MAX',
  'PRINCIPAL',
  'HELD LONGEST',
];

export const top: Command = command({
  summary: 'Rank locks and semaphores by the time spent waiting for them.',
  details: [
    'Names that differ only in an ID also add up under a pattern, such as tenant:*:import. You see only what you may read.',
    'The figures come from the memory of the member that has run longest. conclave timeline says when requests suffered.',
  ],
  isJsonExperimental: true,
  json: [
    '{since,locks:[{name,nameEncoding?,…}],patterns:[{name,nameEncoding?,…}]}',
    '  …:       kind,grants,waits,timeouts,losses,waitMs,maxWaitMs,holds,holdMs,maxHoldMs,holders',
    '  holders: [{owner,process,holds,holdMs,maxHoldMs}]',
  ].join('\n'),
  flags: {
    span: withDefault(choice('SPAN', 'how far to look back: 5m, 1h or 1d', ['5m', '1h', '1d']), '1h'),
    limit: withDefault(integer('N', 'maximum number of locks, and of patterns', 1, lockStatsLimits.maxRanked), 10),
    namespace,
    ...clientFlags,
  },
  async run(flags) {
    const { limit, namespace: prefix = '', span } = flags;
    const { locks, patterns, since } = await withClient(flags, async ({ call, client }) => {
      // The cluster leaves out what the caller may not read, which would look like a quiet hour.
      const access = await whoami(client, call);
      if (access.ranges('locks read').length + access.ranges('semaphores read').length === 0)
        throw new AccessDenied(`you lack the permission locks read${prefix === '' ? '' : ` in ${prefix}`}`);
      const ranking = await topLocks(client, { span, prefix, limit, ...call });
      if (ranking.locks.length === 0) await checkNamespace(flags, { call, client });
      return ranking;
    });
    const relative = (name: Uint8Array): Uint8Array => name.subarray(Buffer.byteLength(prefix));
    const toJson = (rows: TopLocks['locks']): object[] =>
      rows.map(({ nameBytes, ...row }) => ({ ...row, ...jsonBytes('name', relative(nameBytes)) }));
    const toCells = (rows: TopLocks['locks']): Cell[][] =>
      rows.map((row) => [formatKey(relative(row.nameBytes)), row.kind, ...formatFigures(row)]);
    if (flags.json) return printJson({ since, locks: toJson(locks), patterns: toJson(patterns) });
    if (locks.length + patterns.length === 0) return printLine(`no waits since ${since.toISOString()}`);
    printLine(`since ${since.toISOString()}`);
    printTable([
      ['NAME', ...header],
      ...toCells(locks),
      ...(patterns.length === 0 ? [] : [[], ['PATTERN', ...header]]),
      ...toCells(patterns),
    ]);
  },
});

function formatFigures(figures: LockFigures): Cell[] {
  const { grants, holdMs, holders, holds, losses, maxHoldMs, maxWaitMs, timeouts, waitMs, waits } = figures;
  const { owner = null, process = null } = holders[0] ?? {};
  const times = [formatTimes(waitMs, waits, maxWaitMs), formatTimes(holdMs, holds, maxHoldMs)];
  return [formatElapsed(waitMs), grants, waits, timeouts, losses, ...times, owner, process];
}

function formatTimes(totalMs: number, count: number, maxMs: number): Cell {
  return count === 0 ? null : `${formatElapsed(totalMs / count)}/${formatElapsed(maxMs)}`;
}
