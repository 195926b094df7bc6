// The commands that read all documents of a namespace.
import { dirname, join } from 'node:path';
import type { Entry } from '@conclave/client';
import { type AccessInfo, whoami } from '@conclave/client/admin';
import { stringifyJson, unwrap } from '@conclave/client/internal';
import type { Release } from '@conclave/config';
import { configKeys, policyKey, releaseKey } from '@conclave/config/internal';
import { makeDirectory, openOutputFile } from '@conclave/trust/files';
import type { Connection } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import type { NamespaceFlags } from '../../namespace.ts';
import { formatCount, report, warnOnce } from '../../output.ts';
import { listScopes, type Scope, tabulate } from '../../scopes.ts';
import { checkNamespace } from '../../unknown-names.ts';
import { checkNames, type Folder, fileOf, namesIn } from './directory.ts';
import { documentFlags, withDocuments } from './document.ts';

export const list: Command = command({
  summary: 'List the documents with the settings of their policies and the states of their releases.',
  details: ['Without --namespace, it covers the root and every namespace that you may see.'],
  json: '{documents:[{namespace,name,revision,policy,release}]}, where policy has the names of the settings',
  flags: documentFlags,
  async run(flags) {
    const documents = await withDocuments(flags, async (connection) => {
      await checkNamespace(flags, connection);
      const access = await whoami(unwrap(connection.client).root, connection.call);
      const lists: Listed[][] = [];
      for (const scope of await listScopes(flags, connection, 'keys read', 'documents'))
        lists.push(await listDocuments(scope, access));
      return lists.flat();
    });
    const toRow = ({ name, policy, release, revision }: Listed) => [name, revision, policy.join() || null, release];
    report(flags, { documents }, tabulate(flags, documents, toRow, ['NAME', 'REVISION', 'POLICY', 'RELEASE']));
  },
});

interface Listed {
  readonly namespace: string;
  readonly name: string;
  readonly revision: number | null;
  readonly policy: readonly string[];
  readonly release: Release['state'] | null;
}

async function listDocuments(scope: Scope, { allows }: AccessInfo): Promise<Listed[]> {
  const prefix = documentsPrefix(scope);
  const records = [policyKey(prefix), releaseKey(prefix)];
  const isAllowed = records.every((record) => allows('keys read', { prefix: record }));
  if (!isAllowed) warnOnce(`policies and releases are left out, because you may not read ${records.join(' and ')}`);
  const { entries, revision } = await unwrap(scope.client).root.list(prefix, { ...scope.call, keysOnly: true });
  const stored = new Map(entries.map(({ key, modRevision }) => [key.slice(prefix.length), modRevision]));
  const [policies, releases] = isAllowed ? await readByName(scope, { revision }, ...records) : [];
  return [...new Set([...stored.keys(), ...(policies?.keys() ?? [])])].toSorted().map((name) => ({
    namespace: scope.namespace,
    name,
    revision: stored.get(name) ?? null,
    policy: Object.keys(policies?.get(name)?.json() ?? {}),
    release: (releases?.get(name)?.json() as Release | undefined)?.state ?? null,
  }));
}

export const exportDocuments: Command = command({
  summary: 'Write all documents and policies of the namespace to a directory.',
  details: [
    'Writes DIR/documents/NAME.json byte for byte and DIR/policies/NAME.json, all as of one revision. It deletes no',
    'files, but warns about those that the cluster lacks.',
  ],
  json: '{documents,policies,stale}, each a list of files',
  arguments: ['DIR'],
  flags: documentFlags,
  async run(flags, directory) {
    const prefix = documentsPrefix(flags);
    const [documents, policies] = await withDocuments(flags, async (connection) => {
      await checkNamespace(flags, connection);
      return readByName(connection, {}, prefix, policyKey(prefix));
    });
    checkNames(new Set([...documents.keys(), ...policies.keys()]));
    const values = await saveFolder(directory, 'documents', documents, ({ value }) => value);
    const records = await saveFolder(directory, 'policies', policies, indentJson);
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

/** Lists each prefix at the same revision, and returns its entries by the rest of their keys. */
async function readByName<Prefixes extends string[]>(
  { call, client }: Connection,
  start: { readonly revision?: number },
  ...prefixes: Prefixes
): Promise<{ [Index in keyof Prefixes]: Map<string, Entry> }> {
  const lists: Map<string, Entry>[] = [];
  let at = start;
  for (const prefix of prefixes) {
    const { entries, revision } = await unwrap(client).root.list(prefix, { ...call, ...at });
    at = { revision };
    lists.push(new Map(entries.map((entry) => [entry.key.slice(prefix.length), entry])));
  }
  return lists as never;
}

/** Returns the files that it wrote, and the others in the folder. */
async function saveFolder(
  directory: string,
  folder: Folder,
  entries: ReadonlyMap<string, Entry>,
  encode: (entry: Entry) => Uint8Array,
): Promise<Record<'saved' | 'stale', string[]>> {
  const pathOf = (name: string): string => fileOf(directory, folder, name);
  await makeDirectory(join(directory, folder));
  for (const [name, entry] of entries) {
    await makeDirectory(dirname(pathOf(name)));
    await using file = await openOutputFile(pathOf(name));
    await file.write(encode(entry));
    await file.commit();
  }
  const stale = (await namesIn(directory, folder)).filter((name) => !entries.has(name));
  return { saved: [...entries.keys()].map(pathOf), stale: stale.map(pathOf) };
}

function indentJson(entry: Entry): Uint8Array {
  return Buffer.from(`${stringifyJson(entry.json(), 2)}\n`);
}
