import { buffer } from 'node:stream/consumers';
import type { Client } from '@conclave/client';
import {
  type ConfigDiffOptions,
  configDiff,
  configHistory,
  type Difference,
  type KeyRevision,
  rollbackConfig,
} from '@conclave/client/history';
import { findRepeatedField } from '@conclave/client/internal';
import { clientOptions, parseReason, parseTimeout, reasonOption, withClient } from '../client.ts';
import { type Arguments, type Command, expectArgument, runSubcommand } from '../command.ts';
import { exitCode, UsageError } from '../exit.ts';
import { namespaceOption } from '../namespace.ts';
import {
  formatError,
  formatValue,
  jsonValue,
  printError,
  printJson,
  printLine,
  printTable,
  printValue,
} from '../output.ts';
import { checkStoredName } from '../stored-name.ts';
import { parsePutOptions, reportPut } from './keys.ts';

const maxRevision = Number.MAX_SAFE_INTEGER;
const maxLimit = 1_000;
const defaultLimit = 20;
const maxValueWidth = 60;

export const config: Command = {
  name: 'config',
  usage: 'get NAME | set NAME JSON | history NAME | diff NAME | rollback NAME --to N',
  summary: [
    'Read, write or roll back a configuration document.',
    '',
    '  get       Print the document',
    '  set       Replace the document and print the changes. Does not check your schema. Pass - to read stdin',
    '  history   List the revisions of the key config/NAME, newest first',
    '  diff      Compare two revisions, by default the latest two',
    '  rollback  Write an earlier value as a new revision',
    '',
    'Exits with 1 if the document is not found, or if set or rollback conflicts with another write.',
    '',
    'JSON:',
    '  get       {name,revision,version,value,encoding?}, where value is the stored text',
    '  set       {revision}',
    '  history   {name,revisions:[{revision,type,value?,encoding?,version?,author,reason,time}],next,compacted}',
    '  diff      {name,from,to,differences:[{op,path,previous?,previousText?,value?,valueText?}]}',
    '  rollback  {name,revision,restored,changed}',
    'Pass next to --before for the next page. The Text fields hold the stored JSON, with no rounding of numbers.',
  ].join('\n'),
  options: {
    'if-revision': {
      type: 'string',
      value: 'N',
      help: 'set: write only if the document is at revision N (0: only if absent)',
    },
    limit: { type: 'string', value: 'N', help: 'history: maximum number of revisions', default: `${defaultLimit}` },
    before: { type: 'string', value: 'N', help: 'history: list only revisions before N' },
    from: { type: 'string', value: 'N', help: 'diff: base revision' },
    to: { type: 'string', value: 'N', help: 'diff, rollback: target revision' },
    ...reasonOption,
    ...namespaceOption,
    ...clientOptions,
  },
  subcommandFlags: {
    get: [],
    set: ['if-revision', 'reason'],
    history: ['limit', 'before'],
    diff: ['from', 'to'],
    rollback: ['to', 'reason'],
  },
  run: async (parsed) => runSubcommand({ get, set, history, diff, rollback }, parsed),
};

function documentKey(name: string): string {
  return `config/${name}`;
}

/** Like `withClient`, but first warns if the name seems to include a namespace. */
async function withDocument<T>(parsed: Arguments, name: string, work: (client: Client) => Promise<T>): Promise<T> {
  return withClient(parsed, async (client) => {
    await checkStoredName(parsed, client, name, documentKey);
    return work(client);
  });
}

/** Formats a command for the user to run next, in the same namespace. */
function formatCommand(parsed: Arguments, words: string): string {
  return `conclave ${words}${parsed.has('namespace') ? ` --namespace ${parsed.text('namespace')}` : ''}`;
}

async function get(parsed: Arguments): Promise<number> {
  const name = expectArgument('config', 'NAME', parsed);
  const options = { timeoutMs: parseTimeout(parsed) };
  const entry = await withDocument(parsed, name, (client) => client.get(documentKey(name), options));
  if (entry === null) {
    printError(`conclave config: document ${name} not found (see \`${formatCommand(parsed, 'list config/')}\`)`);
    return exitCode.negative;
  }
  const { modRevision: revision, value, version } = entry;
  if (parsed.flag('json')) printJson({ name, revision, version, ...jsonValue(value) });
  else printValue(value);
  return exitCode.ok;
}

async function set(parsed: Arguments): Promise<number> {
  const [, name, json, ...extra] = parsed.positionals;
  if (name === undefined || json === undefined || extra.length > 0)
    throw new UsageError('usage: conclave config set NAME JSON, with JSON in single quotes');
  const bytes = json === '-' ? await buffer(process.stdin) : Buffer.from(json);
  let text: string;
  try {
    text = new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    JSON.parse(text);
  } catch (error) {
    const hint = json === '-' ? '' : `. In a shell, put it in single quotes: '{"enabled":true}'`;
    throw new UsageError(`the document is not valid JSON: ${(error as Error).message}${hint}`);
  }
  const repeated = findRepeatedField(text);
  if (repeated !== null) throw new UsageError(`the document has the field ${JSON.stringify(repeated)} twice`);
  const options = parsePutOptions(parsed);
  return withDocument(parsed, name, async (client) => {
    // Store the text as given, because JavaScript rounds long numbers.
    const result = await client.put(documentKey(name), text, options);
    if (result.ok && !parsed.flag('json')) await printChanges(parsed, client, name, result.revision);
    return reportPut(parsed, 'config', documentKey(name), result);
  });
}

async function printChanges(parsed: Arguments, client: Client, name: string, revision: number): Promise<void> {
  printLine(`wrote ${name} at revision ${revision}`);
  try {
    const { differences, from } = await configDiff(client, name, { to: revision, timeoutMs: parseTimeout(parsed) });
    for (const difference of differences) printLine(formatDifference(difference));
    if (differences.length === 0) printLine('no changes');
    else if (from !== null) printLine(`to undo: ${formatCommand(parsed, `config rollback ${name} --to ${from}`)}`);
  } catch (error) {
    // The write succeeded, even if this principal may not read the document.
    printError(`conclave config: cannot show the changes: ${formatError(error)}`);
  }
}

async function history(parsed: Arguments): Promise<number> {
  const name = expectArgument('config', 'NAME', parsed);
  const limit = parsed.number('limit', 1, maxLimit, defaultLimit);
  const before = parsed.number('before', 1, maxRevision, maxRevision);
  const options = { limit, before, timeoutMs: parseTimeout(parsed) };
  const { compacted, next, revisions } = await withDocument(parsed, name, (client) =>
    configHistory(client, name, options),
  );
  if (parsed.flag('json')) printJson({ name, revisions: revisions.map(jsonRevision), next, compacted });
  else {
    printTable([['REVISION', 'TIME', 'AUTHOR', 'REASON', 'VALUE'], ...revisions.map(formatRow)]);
    if (next !== null) console.error(`for older revisions, use --before ${next}`);
    if (compacted !== null) console.error(`history before revision ${compacted} has been compacted`);
  }
  return revisions.length === 0 ? exitCode.negative : exitCode.ok;
}

function jsonRevision({ author, entry, reason, revision, wallTimeMs }: KeyRevision): Readonly<Record<string, unknown>> {
  const change =
    entry === null ? { type: 'delete' } : { type: 'put', ...jsonValue(entry.value), version: entry.version };
  return { revision, ...change, author, reason, time: formatTime(wallTimeMs) };
}

function formatRow({ author, entry, reason, revision, wallTimeMs }: KeyRevision): string[] {
  const value = entry === null ? '(deleted)' : truncate(formatValue(entry.value));
  return [`${revision}`, formatTime(wallTimeMs) ?? '-', author ?? '-', reason ?? '-', value];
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

async function diff(parsed: Arguments): Promise<number> {
  const name = expectArgument('config', 'NAME', parsed);
  const [from, to] = [parsed.number('from', 1, maxRevision), parsed.number('to', 1, maxRevision)];
  const options: ConfigDiffOptions = {
    timeoutMs: parseTimeout(parsed),
    ...(from === undefined ? {} : { from }),
    ...(to === undefined ? {} : { to }),
  };
  const result = await withDocument(parsed, name, (client) => configDiff(client, name, options));
  if (parsed.flag('json')) {
    printJson({ name, ...result, differences: result.differences.map(jsonDifference) });
    return exitCode.ok;
  }
  console.error(`config ${name}: from ${result.from ?? '(none)'} to ${result.to ?? '(none)'}`);
  for (const difference of result.differences) printLine(formatDifference(difference));
  return exitCode.ok;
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

async function rollback(parsed: Arguments): Promise<number> {
  const name = expectArgument('config', 'NAME', parsed);
  const to = parsed.number('to', 1, maxRevision);
  if (to === undefined) throw new UsageError('rollback requires --to N');
  const options = { to, timeoutMs: parseTimeout(parsed), ...parseReason(parsed) };
  const result = await withDocument(parsed, name, (client) => rollbackConfig(client, name, options));
  if (!result.ok) {
    console.error(
      `conclave config: ${name} was not rolled back: it was ${result.current === null ? 'deleted' : `modified at revision ${result.current.modRevision}`} by another client`,
    );
    return exitCode.negative;
  }
  const { changed, restored, revision } = result;
  if (parsed.flag('json')) printJson({ name, revision, restored, changed });
  else if (changed) console.log(`${name} rolled back to revision ${restored} (new revision ${revision})`);
  else console.log(`${name} already matches revision ${restored}`);
  return exitCode.ok;
}
