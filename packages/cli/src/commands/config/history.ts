import type { KeyRevision } from '@conclave/client/history';
import { diffConfig, listConfigHistory } from '@conclave/config';
import { type Command, command } from '../../command-line/command.ts';
import { given, integer, withDefault } from '../../command-line/flag.ts';
import { exitCode } from '../../exit.ts';
import { type Cell, formatValue, jsonValue, printError, printJson, printLine, printTable } from '../../output.ts';
import { formatDifference, jsonDifference } from './differences.ts';
import { documentFlags, withDocument } from './document.ts';

const maxLimit = 1_000;
const defaultLimit = 20;
const maxValueWidth = 60;

export const history: Command = command({
  summary: 'List the revisions of the key config/NAME, newest first.',
  details: ['For the next page, pass next to --before.'],
  json: '{name,revisions:[{revision,type,value?,encoding?,version?,author,reason,time}],next,compacted}',
  arguments: ['NAME'],
  flags: {
    limit: withDefault(integer('N', 'maximum number of revisions', 1, maxLimit), defaultLimit),
    before: integer('N', 'list only revisions before N', 1),
    ...documentFlags,
  },
  async run(flags, name) {
    const { before, limit } = flags;
    const { compacted, next, revisions } = await withDocument(flags, name, async ({ call, client }) =>
      listConfigHistory(client, name, { ...call, ...given({ before, limit }) }),
    );
    if (flags.json) printJson({ name, revisions: revisions.map(jsonRevision), next, compacted });
    else {
      printTable([['REVISION', 'TIME', 'AUTHOR', 'REASON', 'VALUE'], ...revisions.map(formatRow)]);
      if (next !== null) printError(`for older revisions, use --before ${next}`);
      if (compacted !== null) printError(`history before revision ${compacted} has been compacted`);
    }
    return revisions.length === 0 ? exitCode.negative : exitCode.ok;
  },
});

export const diff: Command = command({
  summary: 'Compare two revisions, by default the latest two.',
  json: [
    '{name,from,to,differences:[{op,path,previous?,previousText?,value?,valueText?}]}',
    'The Text fields hold the stored JSON, with no rounding of numbers.',
  ].join('\n'),
  arguments: ['NAME'],
  flags: { from: integer('N', 'base revision', 1), to: integer('N', 'target revision', 1), ...documentFlags },
  async run(flags, name) {
    const result = await withDocument(flags, name, async ({ call, client }) =>
      diffConfig(client, name, { ...call, ...given({ from: flags.from, to: flags.to }) }),
    );
    if (flags.json) return printJson({ name, ...result, differences: result.differences.map(jsonDifference) });
    printError(`config ${name}: from ${result.from ?? '(none)'} to ${result.to ?? '(none)'}`);
    for (const line of result.differences.flatMap(formatDifference)) printLine(line);
  },
});

function jsonRevision({ author, entry, reason: why, revision, time }: KeyRevision): Readonly<Record<string, unknown>> {
  const change =
    entry === null ? { type: 'delete' } : { type: 'put', ...jsonValue(entry.value), version: entry.version };
  return { revision, ...change, author, reason: why, time: time?.toISOString() ?? null };
}

function formatRow({ author, entry, reason: why, revision, time }: KeyRevision): Cell[] {
  const value = entry === null ? '(deleted)' : truncate(formatValue(entry.value));
  return [revision, time?.toISOString() ?? null, author, why, value];
}

/** Truncates a value for a terminal. Piped output is left intact. */
function truncate(text: string): string {
  if (!process.stdout.isTTY) return text;
  const line = text.replaceAll(/\s+/g, ' ');
  return line.length <= maxValueWidth ? line : `${line.slice(0, maxValueWidth - 1)}…`;
}
