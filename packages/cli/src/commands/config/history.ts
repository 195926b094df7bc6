import type { KeyRevision } from '@conclave/client/history';
import { unwrap } from '@conclave/client/internal';
import { diffConfig } from '@conclave/config';
import { abbreviateSecrets, type FailedRelease, keyOf, listDocumentHistory } from '@conclave/config/internal';
import { type Command, command } from '../../command-line/command.ts';
import { given, integer, withDefault } from '../../command-line/flag.ts';
import { NegativeResult } from '../../exit.ts';
import { type Cell, formatValue, jsonValue, printError, printJson, printLine, printTable } from '../../output.ts';
import { formatDifference, jsonDifference } from './differences.ts';
import { documentFlags, notFound, withDocument } from './document.ts';
import { formatReason } from './reversals.ts';

const maxLimit = 1_000;
const defaultLimit = 20;
const maxValueWidth = 60;

export const history: Command = command({
  summary: 'List the revisions and failed releases of a document, newest first.',
  details: ['For the next page, pass next to --before.'],
  json: [
    '{name,revisions:[{revision,type,value?,encoding?,version?,author,reason,emergency,time,approver?,outcome?}],',
    'next,compacted}',
    'type is put, delete or rolled-back. The value of a release that was rolled back never became the stable one.',
  ].join('\n'),
  arguments: ['NAME'],
  flags: {
    limit: withDefault(integer('N', 'maximum number of revisions', 1, maxLimit), defaultLimit),
    before: integer('N', 'list only revisions before N', 1),
    ...documentFlags,
  },
  async run(flags, name) {
    const { before, limit } = flags;
    const { compacted, next, revisions } = await withDocument(flags, name, async ({ call, client }) =>
      listDocumentHistory(unwrap(client).root, keyOf(client, name), { ...call, ...given({ before, limit }) }),
    );
    if (flags.json) printJson({ name, revisions: revisions.map(jsonRevision), next, compacted });
    else {
      if (revisions.length > 0)
        printTable([['REVISION', 'TIME', 'AUTHOR', 'REASON', 'VALUE'], ...revisions.map(formatRow)]);
      if (next !== null) printError(`for older revisions, use --before ${next}`);
      if (compacted !== null) printError(`history before revision ${compacted} has been compacted`);
    }
    if (revisions.length > 0) return;
    throw before === undefined ? notFound(flags, name) : new NegativeResult(`${name} has no revision before ${before}`);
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

function jsonRevision(item: KeyRevision | FailedRelease): Readonly<Record<string, unknown>> {
  const { author, emergency, reason, revision, time } = item;
  return { revision, ...jsonChange(item), author, reason, emergency, time: time?.toISOString() ?? null };
}

function jsonChange(item: KeyRevision | FailedRelease): object {
  if ('release' in item) {
    const { approver = null, outcome, text } = item.release;
    return { type: 'rolled-back', value: text, approver, outcome };
  }
  const { entry } = item;
  return entry === null ? { type: 'delete' } : { type: 'put', ...jsonValue(entry.value), version: entry.version };
}

function formatRow(item: KeyRevision | FailedRelease): Cell[] {
  const { author, revision, time } = item;
  const reason = formatReason(item);
  const origin = [revision, time?.toISOString() ?? null, author];
  if (!('release' in item))
    return [...origin, reason, item.entry === null ? '(deleted)' : truncate(formatValue(item.entry.value))];
  const { approver, outcome, text } = item.release;
  const story = [reason, approver && `approved by ${approver}`, outcome].filter(Boolean).join('; ');
  return [...origin, story, `(not released) ${truncate(text)}`];
}

/** Truncates a value for a terminal. Piped output is left intact. */
function truncate(text: string): string {
  if (!process.stdout.isTTY) return text;
  const line = abbreviateSecrets(text).replaceAll(/\s+/g, ' ');
  return line.length <= maxValueWidth ? line : `${line.slice(0, maxValueWidth - 1)}…`;
}
