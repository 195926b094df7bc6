// The commands that read all documents of a namespace.
import { dirname, join } from 'node:path';
import type { Entry } from '@conclave/client';
import { unwrap } from '@conclave/client/internal';
import type { Policy, Release } from '@conclave/config';
import { configKeys, policyKey, releaseKey } from '@conclave/config/internal';
import { makeDirectory, openOutputFile } from '@conclave/trust/files';
import { type Connection, withClient } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import type { NamespaceFlags } from '../../namespace.ts';
import { formatCount, report, warnOnce } from '../../output.ts';
import { checkNames, type Folder, fileOf, namesIn } from './directory.ts';
import { documentFlags, mayRead } from './document.ts';

export const list: Command = command({
  summary: 'List the documents with the settings of their policies and the states of their releases.',
  json: '{documents:[{name,revision,policy,release}]}',
  flags: documentFlags,
  async run(flags) {
    const prefix = documentsPrefix(flags);
    const records = [policyKey(prefix), releaseKey(prefix)];
    const [stored, policies, releases] = await withClient(flags, async (connection) => {
      const isAllowed = await mayRead(
        connection,
        records.map((record) => ({ prefix: record })),
      );
      if (!isAllowed) warnOnce(`policies and releases are left out, because you may not read ${records.join(' and ')}`);
      return readByName(connection, prefix, ...(isAllowed ? records : []));
    });
    const documents = [...new Set([...stored.keys(), ...(policies?.keys() ?? [])])].toSorted().map((name) => {
      const policy = policies?.get(name)?.json() as Policy | undefined;
      const release = releases?.get(name)?.json() as Release | undefined;
      const revision = stored.get(name)?.modRevision ?? null;
      return {
        name,
        revision,
        policy: policy === undefined ? null : Object.keys(policy),
        release: release?.state ?? null,
      };
    });
    const rows = documents.map(({ name, policy, release, revision }) => [
      name,
      revision,
      policy?.join() ?? null,
      release,
    ]);
    report(flags, { documents }, [['NAME', 'REVISION', 'POLICY', 'RELEASE'], ...rows]);
  },
});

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
    const [documents, policies] = await withClient(flags, async (connection) =>
      readByName(connection, prefix, policyKey(prefix)),
    );
    checkNames(new Set([...documents.keys(), ...policies.keys()]));
    const files: Record<Folder | 'stale', string[]> = { documents: [], policies: [], stale: [] };
    for (const [folder, entries] of [
      ['documents', documents],
      ['policies', policies],
    ] as const) {
      await makeDirectory(join(directory, folder));
      for (const [name, entry] of entries) {
        const path = fileOf(directory, folder, name);
        await save(
          path,
          folder === 'documents' ? entry.value : Buffer.from(`${JSON.stringify(entry.json(), null, 2)}\n`),
        );
        files[folder].push(path);
      }
      for (const name of (await namesIn(directory, folder)) ?? [])
        if (!entries.has(name)) files.stale.push(fileOf(directory, folder, name));
    }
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
  ...prefixes: Prefixes
): Promise<{ [Index in keyof Prefixes]: Map<string, Entry> }> {
  const lists: Map<string, Entry>[] = [];
  let at = {};
  for (const prefix of prefixes) {
    const { entries, revision } = await unwrap(client).root.list(prefix, { ...call, ...at });
    at = { revision };
    lists.push(new Map(entries.map((entry) => [entry.key.slice(prefix.length), entry])));
  }
  return lists as never;
}

async function save(path: string, bytes: Uint8Array): Promise<void> {
  await makeDirectory(dirname(path));
  await using file = await openOutputFile(path);
  await file.write(bytes);
  await file.commit();
}
