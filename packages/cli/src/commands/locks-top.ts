import { type LockFigures, lockStatsLimits, topLocks } from '@conclave/client/internal';
import { clientFlags, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { choice, integer, withDefault } from '../command-line/flag.ts';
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
    'Names such as orders/42 also add up under their prefix. You see only what you may read.',
    'Each member keeps these figures in its memory, so they begin anew when it restarts.',
  ],
  isJsonExperimental: true,
  json: [
    '{since,locks:[{name,nameEncoding?,…}],prefixes:[{prefix,prefixEncoding?,…}]}',
    '  …:       kind,grants,waits,timeouts,losses,waitMs,maxWaitMs,holds,holdMs,maxHoldMs,holders',
    '  holders: [{owner,process,holds,holdMs,maxHoldMs}]',
  ].join('\n'),
  flags: {
    span: withDefault(choice('SPAN', 'how far to look back: 5m, 1h or 1d', ['5m', '1h', '1d']), '1h'),
    limit: withDefault(integer('N', 'maximum number of locks, and of prefixes', 1, lockStatsLimits.maxRanked), 10),
    namespace,
    ...clientFlags,
  },
  async run(flags) {
    const { limit, namespace: prefix = '', span } = flags;
    const { locks, prefixes, since } = await withClient(flags, async ({ call, client }) => {
      const ranking = await topLocks(client, { span, prefix, limit, ...call });
      if (ranking.locks.length === 0) await checkNamespace(flags, { call, client });
      return ranking;
    });
    const relative = (name: Uint8Array): Uint8Array => name.subarray(Buffer.byteLength(prefix));
    if (flags.json) {
      return printJson({
        since,
        locks: locks.map(({ nameBytes, ...lock }) => ({ ...lock, ...jsonBytes('name', relative(nameBytes)) })),
        prefixes: prefixes.map(({ prefixBytes, ...sum }) => ({
          ...sum,
          ...jsonBytes('prefix', relative(prefixBytes)),
        })),
      });
    }
    if (locks.length + prefixes.length === 0) return printLine(`no waits since ${since.toISOString()}`);
    printLine(`since ${since.toISOString()}`);
    printTable([
      ['NAME', ...header],
      ...locks.map((lock) => [formatKey(relative(lock.nameBytes)), lock.kind, ...formatFigures(lock)]),
      ...(prefixes.length === 0 ? [] : [[], ['PREFIX', ...header]]),
      ...prefixes.map((sum) => [`${formatKey(relative(sum.prefixBytes))}*`, sum.kind, ...formatFigures(sum)]),
    ]);
  },
});

function formatFigures(figures: LockFigures): Cell[] {
  const { grants, holdMs, holders, holds, losses, maxHoldMs, maxWaitMs, timeouts, waitMs, waits } = figures;
  const { owner = null, process = null } = holders[0] ?? {};
  const times = [formatTimes(waitMs, waits, maxWaitMs), formatTimes(holdMs, holds, maxHoldMs)];
  return [formatMs(waitMs), grants, waits, timeouts, losses, ...times, owner, process];
}

function formatTimes(totalMs: number, count: number, maxMs: number): Cell {
  return count === 0 ? null : `${formatMs(totalMs / count)}/${formatMs(maxMs)}`;
}

export function formatMs(ms: number): string {
  if (ms < 1_000) return `${Math.round(ms)}ms`;
  if (ms < 60_000) return `${(ms / 1_000).toFixed(1)}s`;
  return ms < 3_600_000 ? `${(ms / 60_000).toFixed(1)}m` : `${(ms / 3_600_000).toFixed(1)}h`;
}
