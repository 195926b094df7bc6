import { type KeyRevision, listKeyHistory } from '@conclave/client/admin';
import { unwrap } from '@conclave/client/internal';
import {
  abbreviateSecrets,
  type DocumentRevision,
  describeChanges,
  differences,
  type FailedRelease,
  keyOf,
  listDocumentHistory,
  type PolicyChange,
  readVersions,
  reveal,
  summarizeChanges,
} from '@conclave/config/internal';
import { parseJson } from '@conclave/formats';
import { type Command, command } from '../../command-line/command.ts';
import { given, integer, withDefault } from '../../command-line/flag.ts';
import { NegativeResult } from '../../exit.ts';
import { type Cell, formatValue, jsonValue, printError, printJson, printLine, printTable } from '../../output.ts';
import { formatChange, formatChanges, jsonDifference } from './differences.ts';
import { documentFlags, notFound, withDocument } from './document.ts';
import { formatReason } from './reversals.ts';

const maxLimit = 1_000;
const defaultLimit = 20;
const maxValueWidth = 60;

export const history: Command = command({
  summary: 'List the values, policy changes and failed releases of a document, newest first.',
  details: ['For the next page, pass next to --before.'],
  json: [
    '{name,revisions:[{revision,type,value?,encoding?,version?,author,reason,emergency,time,approver?,comment?,',
    'outcome?,policy?}],next,compacted}',
    'type is put, delete, policy or rolled-back. policy is null if it was removed. The value of a release that was',
    'rolled back never became the stable one.',
  ].join('\n'),
  arguments: ['NAME'],
  flags: {
    limit: withDefault(integer('N', 'maximum number of revisions', 1, maxLimit), defaultLimit),
    before: integer('N', 'list only revisions before N', 1),
    ...documentFlags,
  },
  async run(flags, name) {
    const { before, limit } = flags;
    const { compacted, next, older, revisions } = await withDocument(flags, name, async ({ call, client }) => {
      const [root, key] = [unwrap(client).root, keyOf(client, name)];
      const page = await listDocumentHistory(root, key, { ...call, ...given({ before, limit }) });
      // The last row of a page is compared with a value on a later page.
      const rest =
        page.next === null ? null : await listKeyHistory(root, key, { ...call, before: page.next, limit: 1 });
      return { ...page, older: rest?.revisions ?? [] };
    });
    if (flags.json) printJson({ name, revisions: revisions.map(jsonRevision), next, compacted });
    else {
      const written = [...revisions, ...older].filter((item) => 'entry' in item);
      const rows = revisions.map((item) =>
        formatRow(
          item,
          written.find(({ revision }) => revision < item.revision),
        ),
      );
      if (rows.length > 0) printTable([['REVISION', 'TIME', 'AUTHOR', 'REASON', 'CHANGE'], ...rows]);
      if (next !== null) printError(`for older revisions, use --before ${next}`);
      if (compacted !== null) printError(`history before revision ${compacted} has been compacted`);
    }
    if (revisions.length > 0) return;
    throw before === undefined ? notFound(flags, name) : new NegativeResult(`${name} has no revision before ${before}`);
  },
});

export const diff: Command = command({
  summary: 'Compare the values of two revisions, by default the latest two.',
  json: [
    '{name,from,to,differences:[{op,path,previous?,previousText?,value?,valueText?}]}',
    'The Text fields hold the stored JSON, with no rounding of numbers.',
  ].join('\n'),
  arguments: ['NAME'],
  flags: { from: integer('N', 'base revision', 1), to: integer('N', 'target revision', 1), ...documentFlags },
  async run(flags, name) {
    const { after, before, from, to } = await withDocument(flags, name, async ({ call, client }) =>
      readVersions(client, name, { ...call, ...given({ from: flags.from, to: flags.to }) }),
    );
    if (flags.json) return printJson({ name, from, to, differences: differences(before, after).map(jsonDifference) });
    printError(`config ${name}: from ${from ?? '(none)'} to ${to ?? '(none)'}`);
    for (const line of formatChanges(before, after)) printLine(line);
  },
});

function jsonRevision(item: KeyRevision | FailedRelease | PolicyChange): Readonly<Record<string, unknown>> {
  const { author, emergency, reason, revision, time } = item;
  return { revision, ...jsonChange(item), author, reason, emergency, time: time?.toISOString() ?? null };
}

function jsonChange(item: KeyRevision | FailedRelease | PolicyChange): object {
  if ('policy' in item) return { type: 'policy', policy: parseJson(item.policy.after ?? 'null') };
  if ('release' in item) {
    const { approver = null, comment, outcome, text } = item.release;
    return { type: 'rolled-back', value: text, approver, comment, outcome };
  }
  const { entry } = item;
  return entry === null ? { type: 'delete' } : { type: 'put', ...jsonValue(entry.value), version: entry.version };
}

function formatRow(item: DocumentRevision | FailedRelease | PolicyChange, previous: KeyRevision | undefined): Cell[] {
  const credits = 'release' in item ? item.release : 'entry' in item ? item.credits : undefined;
  const { author, reason } = credits ?? item;
  const { approver, comment } = credits ?? {};
  const approval = approver && `approved by ${approver}${comment === undefined ? '' : `: ${comment}`}`;
  const outcome = 'release' in item ? item.release.outcome : null;
  const story = [formatReason({ ...item, reason }), approval, outcome].filter(Boolean).join('; ');
  const origin = [item.revision, item.time, author, story || null];
  if ('policy' in item) {
    const { after, before } = item.policy;
    return [...origin, after === null ? '(policy removed)' : `(policy) ${summarize(before ?? '{}', after)}`];
  }
  const before = previous?.entry ? formatValue(previous.entry.value) : null;
  if ('release' in item) return [...origin, `(not released) ${summarize(before, item.release.text)}`];
  return [...origin, item.entry === null ? '(deleted)' : summarize(before, formatValue(item.entry.value))];
}

/** Returns the value itself if there is no earlier one, or if it was replaced as a whole. */
function summarize(before: string | null, text: string): string {
  const changes = describeChanges(before, text);
  const [only, second] = changes;
  if (only !== undefined && only.path !== '' && second === undefined) return truncate(formatChange(only).join(' '));
  return summarizeChanges(changes) ?? truncate(text.replace(/[^ \t\n]+/g, reveal));
}

/** Truncates a value for a terminal. Piped output is left intact. */
function truncate(text: string): string {
  if (!process.stdout.isTTY) return text;
  const line = abbreviateSecrets(text).replaceAll(/\s+/g, ' ');
  return line.length <= maxValueWidth ? line : `${line.slice(0, maxValueWidth - 1)}…`;
}
