// Finds the documents that applications refuse.
import { whoami } from '@conclave/client/admin';
import { listNamespaces } from '@conclave/client/internal';
import { configKeys, findRefusal, listRefused, namespaceOfDocument } from '@conclave/config/internal';
import type { Connection } from '../client.ts';
import type { Finding } from './check-finding.ts';
import { formatCommand } from './config/document.ts';

/** @param isWaiting Reports only notes, because a refused document is no reason to hold up the restart of a member. */
export async function checkDocuments({ call, client }: Connection, isWaiting: boolean): Promise<Finding[]> {
  const { allows } = await whoami(client, call);
  const mayRead = (prefix: string): boolean => allows('keys read', { prefix: configKeys.instances + prefix });
  const prefixes = mayRead('')
    ? ['']
    : [configKeys.document, ...(await listNamespaces(client, call)).map(({ prefix }) => prefix)].filter(mayRead);
  if (prefixes.length === 0)
    return [
      { severity: 'note', message: 'The documents were not checked.', remedy: 'That needs the permission keys read.' },
    ];
  const keys = await Promise.all(prefixes.map(async (prefix) => Array.fromAsync(listRefused(client, prefix, call))));
  const check = async (key: string): Promise<Finding[]> => {
    const refusal = allows('keys read', key) ? await findRefusal(client, key, call) : null;
    if (refusal === null) return [];
    const namespace = namespaceOfDocument(key);
    const name = key.slice(namespace.length + configKeys.document.length);
    const history = formatCommand({ namespace: namespace || undefined }, 'history', name);
    return [
      {
        severity: isWaiting ? 'note' : 'problem',
        message: `An application refuses the document ${key} at revision ${refusal.revision}: ${refusal.reason}.`,
        remedy: `Running instances keep an older value, and new ones may not start. Correct the document or the application (see \`${history}\`).`,
      },
    ];
  };
  return (await Promise.all([...new Set(keys.flat())].map(check))).flat();
}
