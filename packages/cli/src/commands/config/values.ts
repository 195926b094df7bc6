import { unwrap } from '@conclave/client/internal';
import { type DocumentChange, deleteConfig, inspectRelease, setConfigs } from '@conclave/config';
import { differences, isOpen, keyOf, policyKey, readVersions, releaseKey, toRelease } from '@conclave/config/internal';
import { documentKey, messageOf, toExactText, withoutByteOrderMark } from '@conclave/formats';
import { type Connection, reason, type WriteConnection } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { type Flag, given, integer, toggle } from '../../command-line/flag.ts';
import { NegativeResult } from '../../exit.ts';
import { parseJson } from '../../input.ts';
import { jsonValue, printError, printJson, printLine, printValue, report } from '../../output.ts';
import { printChanges } from './differences.ts';
import {
  type DocumentFlags,
  documentFlags,
  formatCommand,
  mayRead,
  mayWrite,
  notFound,
  withDocument,
} from './document.ts';
import { readDocumentFromStdin } from './document-files.ts';
import { printNextSteps, warnIfUnattended } from './release-status.ts';
import { hasValue } from './reversals.ts';

export const force: Flag<boolean> = toggle('skip approval and rollout, and roll back any open release');
export const reapply: Flag<boolean> = toggle('apply values even if that undoes a rollback or a forced change');

export const get: Command = command({
  summary: 'Print the document.',
  json: '{name,revision,version,value,encoding?}, where value is the stored text',
  arguments: ['NAME'],
  flags: documentFlags,
  async run(flags, name) {
    const entry = await withDocument(flags, name, async ({ call, client }) => {
      const found = await client.get(documentKey(name), call);
      if (found === null) throw notFound(flags, name);
      return found;
    });
    const { modRevision: revision, version } = entry;
    const text = toExactText(entry.value);
    const value = text === null ? entry.value : Buffer.from(withoutByteOrderMark(text));
    if (flags.json) printJson({ name, revision, version, ...jsonValue(value) });
    else printValue(value);
  },
});

export const set: Command = command({
  summary: 'Replace the document, or propose a release if its policy requires one.',
  details: [
    'Put JSON in single quotes, or pass - to read JSON or YAML from stdin. --force is for emergencies. It needs the',
    'permission to write the policy, and the schema still applies.',
  ],
  json: '{revision,proposed}, where revision is null if nothing changed',
  arguments: ['NAME', 'JSON'],
  flags: {
    ifRevision: integer('N', 'write only if the document is at revision N (0: only if absent)', 0),
    force,
    reason,
    ...documentFlags,
  },
  async run(flags, name, source) {
    const hint = `. In a shell, put it in single quotes: '{"enabled":true}'. To read a file, use - < FILE`;
    const { isYaml, text } =
      source === '-'
        ? await readDocumentFromStdin('the document')
        : { ...parseJson('the document', withoutByteOrderMark(source), hint), isYaml: false };
    await withDocument(flags, name, async (connection) => {
      const change = { name, text, ...given({ ifRevision: flags.ifRevision }) };
      const written = await writeDocument({ force: flags.force, ignoresFormat: isYaml }, connection, change);
      await reportWrite(flags, connection, name, written);
    });
  },
});

export const remove: Command = command({
  summary: 'Delete the document and its release, but not its policy.',
  details: [
    'The policy applies to the next document with this name. If it requires releases, only an owner can create that,',
    'with `config rollback` or `config set --force`. `config policy --clear` and `config schema --clear` remove it.',
  ],
  json: '{name,revision}',
  arguments: ['NAME'],
  flags: { reason, ...documentFlags },
  async run(flags, name) {
    await withDocument(flags, name, async (connection) => {
      const { call, client, write } = connection;
      const record = policyKey(keyOf(client, name));
      const isManaged = (await mayRead(connection, [record])) && (await unwrap(client).root.get(record, call)) !== null;
      const { deleted, revision } = await deleteConfig(client, name, write);
      if (!deleted) throw notFound(flags, name);
      const rest = isManaged ? `. Its policy stays (see \`${formatCommand(flags, 'policy', name)}\`)` : '';
      report(flags, { name, revision }, `deleted ${name} at revision ${revision}${rest}`);
    });
  },
});

interface Written {
  /** `null` if the document already had the value, or its open release did. */
  readonly revision: number | null;
  /** Whether the value waits in a release. */
  readonly proposed: boolean;
}

/** Writes or proposes a value. */
export async function writeDocument(
  flags: { readonly force: boolean; readonly ignoresFormat?: boolean },
  connection: WriteConnection,
  change: DocumentChange,
): Promise<Written> {
  const { client, write } = connection;
  const place = await findValue(connection, change, flags.ignoresFormat === true);
  if (place === 'document' || (place === 'release' && !flags.force))
    return { revision: null, proposed: place === 'release' };
  const result = await setConfigs(client, [change], { ...write, force: flags.force });
  if (result.ok) return { revision: result.revision, proposed: result.proposed.length > 0 };
  const cause = change.ifRevision === 0 ? 'it exists already' : `it is not at revision ${change.ifRevision}`;
  throw new NegativeResult(`${change.name} was not written: ${cause}`);
}

/** Returns where an earlier run has left the same text, or `null` if the change still has to be sent. */
async function findValue(
  connection: Connection,
  { ifRevision, name, text }: DocumentChange,
  ignoresFormat: boolean,
): Promise<'document' | 'release' | null> {
  const matches = (other: string | null = null): boolean => other === text || (ignoresFormat && hasValue(other, text));
  const { call, client } = connection;
  const [{ root }, key] = [unwrap(client), keyOf(client, name)];
  if (!(await mayRead(connection, [key])) || !(await mayWrite(connection, key))) return null;
  const { entries, revision } = await root.list({ key }, call);
  const [stored] = entries;
  if (ifRevision !== undefined && ifRevision !== (stored?.modRevision ?? 0)) return null;
  const seesRelease = await mayRead(connection, [releaseKey(key)]);
  const release = seesRelease ? toRelease(await root.get(releaseKey(key), { ...call, revision })) : null;
  if (isOpen(release)) return matches(release?.text) ? 'release' : null;
  return stored?.lease === null && matches(toExactText(stored.value)) ? 'document' : null;
}

/** Prints what a write has changed, and what to do next. */
export async function reportWrite(
  flags: DocumentFlags,
  connection: Connection,
  name: string,
  written: Written,
): Promise<void> {
  const { call, client } = connection;
  const { proposed, revision } = written;
  if (proposed) await warnIfUnattended(connection, name);
  if (revision === null)
    return report(flags, written, proposed ? 'no changes: the value is already proposed' : 'no changes');
  report(flags, written, `${proposed ? 'proposed' : 'wrote'} ${name} at revision ${revision}`);
  if (flags.json) return;
  try {
    const status = proposed ? await inspectRelease(client, name, { ...call, revision }) : null;
    if (status !== null) {
      for (const { base, candidate } of status.documents) printChanges(base, candidate);
      return printNextSteps(flags, name, status);
    }
    const { after, before, from } = await readVersions(client, name, { ...call, to: revision });
    printChanges(before, after);
    if (from !== null && differences(before, after).length > 0)
      printLine(`to undo: ${formatCommand(flags, 'rollback', name, '--to', from)}`);
  } catch (error) {
    // The write succeeded, even if this principal may not read the document.
    printError(`conclave config: cannot show the changes: ${messageOf(error)}`);
  }
}
