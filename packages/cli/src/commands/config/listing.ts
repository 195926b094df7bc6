// The commands that read all documents of a namespace.
import { dirname, join } from 'node:path';
import type { Entry } from '@conclave/client';
import { whoami } from '@conclave/client/admin';
import { listGroups, unwrap } from '@conclave/client/internal';
import type { Release } from '@conclave/config';
import { policyKey, releaseKey } from '@conclave/config/internal';
import { makeDirectory, openOutputFile } from '@conclave/files/output';
import { configKeys, stringifyJson } from '@conclave/formats';
import type { Connection } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import type { NamespaceFlags } from '../../namespace.ts';
import { formatCount, report, warnOnce } from '../../output.ts';
import { listScopes, tabulate } from '../../scopes.ts';
import { checkNamespace } from '../../unknown-names.ts';
import { checkNames, type Folder, fileOf, findFile, namesIn } from './directory.ts';
import { documentFlags, withDocuments } from './document.ts';
import { isYamlFile, readDocumentFile, updatedYaml, withPolicyDefaults } from './document-files.ts';
import { isSame } from './reversals.ts';

/** Files that are written together share the wait for the disk. */
const maxOpenFiles = 32;

export const list: Command = command({
  summary: 'List the documents with the settings of their policies and the states of their releases.',
  details: ['Without --namespace, it covers the root and every namespace that you may see.'],
  json: '{documents:[{namespace,name,revision,policy,release}]}, where policy has the names of the settings',
  flags: documentFlags,
  async run(flags) {
    const documents = await withDocuments(flags, async (connection) => {
      await checkNamespace(flags, connection);
      const scopes = await listScopes(flags, connection, 'keys read', 'documents');
      return listDocuments(connection, scopes);
    });
    const toRow = ({ name, policy, release, revision }: Listed) => [name, revision, policy.join() || null, release];
    report(flags, { documents }, tabulate(flags, documents, toRow, ['NAME', 'REVISION', 'POLICY', 'RELEASE']));
  },
});

type ByName = ReadonlyMap<string, Entry>;

const noEntries: ByName = new Map();

interface Listed {
  readonly namespace: string;
  readonly name: string;
  readonly revision: number | null;
  readonly policy: readonly string[];
  readonly release: Release['state'] | null;
}

async function listDocuments(connection: Connection, scopes: readonly Pick<Listed, 'namespace'>[]): Promise<Listed[]> {
  const { allows } = await whoami(unwrap(connection.client).root, connection.call);
  const groups = scopes.map(documentsPrefix).map((prefix) => {
    const records = [policyKey(prefix), releaseKey(prefix)];
    const isAllowed = records.every((record) => allows('keys read', { prefix: record }));
    if (!isAllowed) warnOnce(`policies and releases are left out, because you may not read ${records.join(' and ')}`);
    return [{ select: { prefix }, keysOnly: true }, ...(isAllowed ? records.map(below) : [])];
  });
  const found = await readByName(connection, groups);
  return scopes.flatMap(({ namespace }, index) => {
    const [stored = noEntries, policies = noEntries, releases = noEntries] = found[index]!;
    return [...new Set([...stored.keys(), ...policies.keys()])].toSorted().map((name) => ({
      namespace,
      name,
      revision: stored.get(name)?.modRevision ?? null,
      policy: Object.keys(policies.get(name)?.json() ?? {}),
      release: (releases.get(name)?.json() as Release | undefined)?.state ?? null,
    }));
  });
}

export const exportDocuments: Command = command({
  summary: 'Write all documents and policies of the namespace to a directory.',
  details: [
    'Writes DIR/documents/NAME.json byte for byte and DIR/policies/NAME.json, all as of one revision. It deletes no',
    'files, but warns about those that the cluster lacks. A YAML file stays YAML, and changes only where it differs.',
  ],
  json: '{documents,policies,stale}, each a list of files',
  arguments: ['DIR'],
  flags: documentFlags,
  async run(flags, directory) {
    const prefix = documentsPrefix(flags);
    const [documents = noEntries, policies = noEntries] = await withDocuments(flags, async (connection) => {
      await checkNamespace(flags, connection);
      return (await readByName(connection, [[below(prefix), below(policyKey(prefix))]])).flat();
    });
    checkNames(new Set([...documents.keys(), ...policies.keys()]));
    // A file that cannot be updated must not leave the directory half written.
    const documentFiles = await prepareFolder(directory, 'documents', documents, ({ value }) => value);
    const policyFiles = await prepareFolder(directory, 'policies', policies, indentJson);
    const values = await saveFolder(directory, 'documents', documents, documentFiles);
    const records = await saveFolder(directory, 'policies', policies, policyFiles);
    const files = { documents: values.saved, policies: records.saved, stale: [...values.stale, ...records.stale] };
    for (const path of files.stale)
      warnOnce(`${path} is not in the cluster: delete it, or \`config apply\` creates it`);
    report(flags, files, `exported ${formatCount(documents.size + policies.size, 'file')} to ${directory}`);
  },
});

/** Returns the common prefix of the whole keys of all documents in the namespace. */
export function documentsPrefix({ namespace = '' }: NamespaceFlags): string {
  return namespace + configKeys.document;
}

interface PrefixRange {
  readonly select: { readonly prefix: string };
}

function below(prefix: string): PrefixRange {
  return { select: { prefix } };
}

/** Lists each group of prefixes at one revision, and returns the entries by the rest of their keys. */
async function readByName({ call, client }: Connection, groups: readonly PrefixRange[][]): Promise<ByName[][]> {
  return (await listGroups(unwrap(client).root, groups, call)).map(({ lists }, group) =>
    lists.map((entries, index) => {
      const { length } = groups[group]![index]!.select.prefix;
      return new Map(entries.map((entry) => [entry.key.slice(length), entry]));
    }),
  );
}

/** The content of each file by its path, or `null` if it stays as it is. */
type Contents = ReadonlyMap<string, Uint8Array | null>;

function pathOf(directory: string, folder: Folder, name: string): string {
  return findFile(directory, folder, name) ?? fileOf(directory, folder, name);
}

async function prepareFolder(
  directory: string,
  folder: Folder,
  entries: ByName,
  encode: (entry: Entry) => Uint8Array,
): Promise<Contents> {
  const contents = new Map<string, Uint8Array | null>();
  for (const [name, entry] of entries) {
    const path = pathOf(directory, folder, name);
    if (!isYamlFile(path)) contents.set(path, encode(entry));
    else if (await isCurrent(path, folder, entry.text())) contents.set(path, null);
    else contents.set(path, Buffer.from(await updatedYaml(path, entry.text())));
  }
  return contents;
}

/** Returns the files of the entries, and the others in the folder. */
async function saveFolder(
  directory: string,
  folder: Folder,
  entries: ByName,
  contents: Contents,
): Promise<Record<'saved' | 'stale', string[]>> {
  const all = [...contents];
  for (const path of new Set([join(directory, folder), ...contents.keys().map(dirname)])) await makeDirectory(path);
  const save = async ([path, content]: (typeof all)[number]): Promise<void> => {
    if (content === null) return;
    await using file = await openOutputFile(path);
    await file.write(content);
    await file.commit();
  };
  for (let start = 0; start < all.length; start += maxOpenFiles) {
    // An exit in the middle of the other writes could leave their temporary files behind.
    const results = await Promise.allSettled(all.slice(start, start + maxOpenFiles).map(save));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }
  const stale = (await namesIn(directory, folder)).filter((name) => !entries.has(name));
  return { saved: [...contents.keys()], stale: stale.map((name) => pathOf(directory, folder, name)) };
}

async function isCurrent(path: string, folder: Folder, stored: string): Promise<boolean> {
  const { text, value } = await readDocumentFile(path);
  return isSame(folder === 'policies' ? stringifyJson(withPolicyDefaults(value)) : text, stored);
}

function indentJson(entry: Entry): Uint8Array {
  return Buffer.from(`${stringifyJson(entry.json(), 2)}\n`);
}
