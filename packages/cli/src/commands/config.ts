import { buffer } from 'node:stream/consumers';
import { configDiff, configHistory, type Difference, type KeyRevision, rollbackConfig } from '@conclave/client/history';
import { findRepeatedField } from '@conclave/client/internal';
import { type Connection, clientFlags, reason, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { given, integer, required, type ValuesOf, withDefault } from '../command-line/flag.ts';
import { exitCode, NegativeResult, UsageError } from '../exit.ts';
import { type NamespaceFlags, namespace } from '../namespace.ts';
import {
  type Cell,
  formatError,
  formatValue,
  jsonValue,
  printError,
  printJson,
  printLine,
  printTable,
  printValue,
  report,
} from '../output.ts';
import { checkStoredName } from '../stored-name.ts';
import { notWritten } from './keys.ts';

const maxLimit = 1_000;
const defaultLimit = 20;
const maxValueWidth = 60;

const documentFlags = { namespace, ...clientFlags };

const get = command({
  summary: 'Print the document.',
  json: '{name,revision,version,value,encoding?}, where value is the stored text',
  arguments: ['NAME'],
  flags: documentFlags,
  async run(flags, name) {
    const entry = await withDocument(flags, name, async ({ call, client }) => client.get(documentKey(name), call));
    if (entry === null)
      throw new NegativeResult(`document ${name} not found (see \`${formatCommand(flags, 'list config/')}\`)`);
    const { modRevision: revision, value, version } = entry;
    if (flags.json) printJson({ name, revision, version, ...jsonValue(value) });
    else printValue(value);
  },
});

const set = command({
  summary: 'Replace the document and print the changes.',
  details: ['Put JSON in single quotes, or pass - to read stdin. This command does not check your schema.'],
  json: '{revision}',
  arguments: ['NAME', 'JSON'],
  flags: {
    ifRevision: integer('N', 'write only if the document is at revision N (0: only if absent)', 0),
    reason,
    ...documentFlags,
  },
  async run(flags, name, source) {
    // Store the text as given, because JavaScript rounds long numbers.
    const document = await readDocument(source);
    await withDocument(flags, name, async ({ call, client }) => {
      const result = await client.put(documentKey(name), document, {
        ...call,
        ...given({ ifRevision: flags.ifRevision }),
      });
      if (!result.ok) throw notWritten(documentKey(name), result);
      const { revision } = result;
      report(flags, { revision }, `wrote ${name} at revision ${revision}`);
      if (!flags.json) await printChanges(flags, { call, client }, name, revision);
    });
  },
});

const history = command({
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
      configHistory(client, name, { ...call, ...given({ before, limit }) }),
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

const diff = command({
  summary: 'Compare two revisions, by default the latest two.',
  json: [
    '{name,from,to,differences:[{op,path,previous?,previousText?,value?,valueText?}]}',
    'The Text fields hold the stored JSON, with no rounding of numbers.',
  ].join('\n'),
  arguments: ['NAME'],
  flags: { from: integer('N', 'base revision', 1), to: integer('N', 'target revision', 1), ...documentFlags },
  async run(flags, name) {
    const result = await withDocument(flags, name, async ({ call, client }) =>
      configDiff(client, name, { ...call, ...given({ from: flags.from, to: flags.to }) }),
    );
    if (flags.json) return printJson({ name, ...result, differences: result.differences.map(jsonDifference) });
    printError(`config ${name}: from ${result.from ?? '(none)'} to ${result.to ?? '(none)'}`);
    for (const difference of result.differences) printLine(formatDifference(difference));
  },
});

const rollback = command({
  summary: 'Write an earlier value as a new revision.',
  json: '{name,revision,restored,changed}',
  arguments: ['NAME'],
  flags: { to: required(integer('N', 'target revision', 1)), reason, ...documentFlags },
  async run(flags, name) {
    const result = await withDocument(flags, name, async ({ call, client }) =>
      rollbackConfig(client, name, { ...call, to: flags.to }),
    );
    if (!result.ok) {
      const change = result.current === null ? 'deleted' : `modified at revision ${result.current.modRevision}`;
      throw new NegativeResult(`${name} was not rolled back: it was ${change} by another client`);
    }
    const { changed, restored, revision } = result;
    const line = changed
      ? `${name} rolled back to revision ${restored} (new revision ${revision})`
      : `${name} already matches revision ${restored}`;
    report(flags, { name, revision, restored, changed }, line);
  },
});

export const config: Command = {
  summary: 'Read, write or roll back a configuration document.',
  details: ['Exits with 1 if the document is not found, or if set or rollback conflicts with another write.'],
  subcommands: { get, set, history, diff, rollback },
};

function documentKey(name: string): string {
  return `config/${name}`;
}

/** Like `withClient`, but first warns if the name seems to include a namespace. */
async function withDocument<T>(
  flags: ValuesOf<typeof documentFlags>,
  name: string,
  work: (connection: Connection) => Promise<T>,
): Promise<T> {
  return withClient(flags, async (connection) => {
    await checkStoredName(flags, connection, name, documentKey);
    return work(connection);
  });
}

/** Formats a command for the user to run next, in the same namespace. */
function formatCommand(flags: NamespaceFlags, words: string): string {
  return `conclave ${words}${flags.namespace === undefined ? '' : ` --namespace ${flags.namespace}`}`;
}

async function readDocument(source: string): Promise<string> {
  const bytes = source === '-' ? await buffer(process.stdin) : Buffer.from(source);
  let document: string;
  try {
    document = new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    JSON.parse(document);
  } catch (error) {
    const hint = source === '-' ? '' : `. In a shell, put it in single quotes: '{"enabled":true}'`;
    throw new UsageError(`the document is not valid JSON: ${formatError(error)}${hint}`);
  }
  const repeated = findRepeatedField(document);
  if (repeated !== null) throw new UsageError(`the document has the field ${JSON.stringify(repeated)} twice`);
  return document;
}

async function printChanges(
  flags: NamespaceFlags,
  { call, client }: Connection,
  name: string,
  to: number,
): Promise<void> {
  try {
    const { differences, from } = await configDiff(client, name, { ...call, to });
    for (const difference of differences) printLine(formatDifference(difference));
    if (differences.length === 0) printLine('no changes');
    else if (from !== null) printLine(`to undo: ${formatCommand(flags, `config rollback ${name} --to ${from}`)}`);
  } catch (error) {
    // The write succeeded, even if this principal may not read the document.
    printError(`conclave config: cannot show the changes: ${formatError(error)}`);
  }
}

function jsonRevision({
  author,
  entry,
  reason: why,
  revision,
  wallTimeMs,
}: KeyRevision): Readonly<Record<string, unknown>> {
  const change =
    entry === null ? { type: 'delete' } : { type: 'put', ...jsonValue(entry.value), version: entry.version };
  return { revision, ...change, author, reason: why, time: formatTime(wallTimeMs) };
}

function formatRow({ author, entry, reason: why, revision, wallTimeMs }: KeyRevision): Cell[] {
  const value = entry === null ? '(deleted)' : truncate(formatValue(entry.value));
  return [revision, formatTime(wallTimeMs), author, why, value];
}

function formatTime(wallTimeMs: number | null): string | null {
  return wallTimeMs === null ? null : new Date(wallTimeMs).toISOString();
}

/** Truncates a value for a terminal. Piped output is left intact. */
function truncate(text: string): string {
  if (!process.stdout.isTTY) return text;
  const line = text.replaceAll(/\s+/g, ' ');
  return line.length <= maxValueWidth ? line : `${line.slice(0, maxValueWidth - 1)}…`;
}

/** Leaves out the parsed values if they are nested too deeply for `JSON.stringify`. The Text fields remain. */
function jsonDifference(difference: Difference): object {
  try {
    JSON.stringify({ differences: [difference] });
    return difference;
  } catch {
    return { ...difference, previous: undefined, value: undefined };
  }
}

function formatDifference(difference: Difference): string {
  const path = difference.path === '' ? '(all)' : difference.path;
  // Print the stored text, because JavaScript rounds long numbers.
  if (difference.op === 'add') return `+ ${path}  ${difference.valueText}`;
  if (difference.op === 'remove') return `- ${path}  ${difference.previousText}`;
  return `~ ${path}  ${difference.previousText} → ${difference.valueText}`;
}
