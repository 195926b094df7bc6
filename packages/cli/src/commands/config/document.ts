// What all `config` commands share.
import { documentKey } from '@conclave/client/internal';
import { type ClientFlags, type Connection, clientFlags, withClient } from '../../client.ts';
import type { FlagTable } from '../../command-line/flag.ts';
import { type NamespaceFlags, namespace } from '../../namespace.ts';
import { checkStoredName } from '../../stored-name.ts';

export interface DocumentFlags extends ClientFlags {
  readonly namespace: string | undefined;
}

export const documentFlags: FlagTable<DocumentFlags> = { namespace, ...clientFlags };

/** Like `withClient`, but first warns if the name seems to include a namespace. */
export async function withDocument<T>(
  flags: DocumentFlags,
  name: string,
  work: (connection: Connection) => Promise<T>,
): Promise<T> {
  return withClient(flags, async (connection) => {
    await checkStoredName(flags, connection, name, documentKey);
    return work(connection);
  });
}

/** Formats a command for the user to run next, in the same namespace. */
export function formatCommand(flags: NamespaceFlags, words: string): string {
  return `conclave ${words}${flags.namespace === undefined ? '' : ` --namespace ${flags.namespace}`}`;
}
