import { buffer } from 'node:stream/consumers';
import { configDiff } from '@conclave/client/history';
import { documentKey, findRepeatedField } from '@conclave/client/internal';
import { type Connection, reason } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { given, integer } from '../../command-line/flag.ts';
import { NegativeResult, UsageError } from '../../exit.ts';
import type { NamespaceFlags } from '../../namespace.ts';
import { formatError, jsonValue, printError, printJson, printLine, printValue, report } from '../../output.ts';
import { notWritten } from '../keys.ts';
import { formatDifference } from './differences.ts';
import { documentFlags, formatCommand, withDocument } from './document.ts';

export const get: Command = command({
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

export const set: Command = command({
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
