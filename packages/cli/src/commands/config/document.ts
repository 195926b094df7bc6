// The flags and helpers that all `config` commands share.

import { ConclaveError, type Selector } from '@conclave/client';
import { whoami } from '@conclave/client/admin';
import { unwrap } from '@conclave/client/internal';
import { configKeys, documentKey, suggestName } from '@conclave/formats';
import { type ClientFlags, type Connection, clientFlags, type WriteConnection, withClient } from '../../client.ts';
import type { FlagTable } from '../../command-line/flag.ts';
import { NegativeResult } from '../../exit.ts';
import { type NamespaceFlags, namespace } from '../../namespace.ts';
import { pointToKey } from '../../other-namespaces.ts';
import { quoteForShell, warnOnce } from '../../output.ts';
import { checkStoredName } from '../../stored-name.ts';
import { checkNamespace, listNeighbors } from '../../unknown-names.ts';

export interface DocumentFlags extends ClientFlags {
  readonly namespace: string | undefined;
}

export const documentFlags: FlagTable<DocumentFlags> = { namespace, ...clientFlags };

/** Like `withClient`, but adds a hint to a refusal that a forgotten namespace would explain. */
export async function withDocuments<T>(
  flags: DocumentFlags,
  work: (connection: WriteConnection) => Promise<T>,
): Promise<T> {
  return withClient(flags, async (connection) =>
    work(connection).catch(async (error: unknown) => {
      if (flags.namespace || !ConclaveError.is(error, 'PERMISSION_DENIED')) throw error;
      if (!(await mayRead(connection, [{ prefix: configKeys.document }]).catch(() => true)))
        warnOnce('no namespace is set. If your role is for one, pass --namespace or set $CONCLAVE_NAMESPACE');
      throw error;
    }),
  );
}

/** Like `withDocuments`, but first warns if the name seems to include a namespace or a typo. */
export async function withDocument<T>(
  flags: DocumentFlags,
  name: string,
  work: (connection: WriteConnection) => Promise<T>,
): Promise<T> {
  return withDocuments(flags, async (connection) => {
    await checkStoredName(flags, connection, name, (rest) => configKeys.document + rest);
    const names = await listNeighbors(connection, configKeys.document, documentKey(name));
    if (names.length === 0) await checkNamespace(flags, connection);
    if (names.includes(name)) return work(connection);
    const warn = (advice: string): void => {
      if (advice !== '') warnOnce(`there is no document ${name}${advice}`);
    };
    const point = async (): Promise<void> => warn(await pointToKey(flags, connection, documentKey(name)));
    warn(suggestName(name, names));
    if (flags.namespace === undefined) await point();
    return work(connection).catch(async (error: unknown) => {
      // Environments have the same documents, so one that is new in a chosen namespace is no mistake by itself.
      if (flags.namespace !== undefined && error instanceof NegativeResult) await point();
      throw error;
    });
  });
}

/** Formats a `config` command for the user to run next, in the same namespace. */
export function formatCommand(flags: NamespaceFlags, ...words: readonly (string | number)[]): string {
  const scope = flags.namespace === undefined ? [] : ['--namespace', flags.namespace];
  return ['conclave', 'config', ...words, ...scope].map((word) => quoteForShell(`${word}`)).join(' ');
}

export function notFound(flags: NamespaceFlags, name: string): NegativeResult {
  return new NegativeResult(`document ${name} not found (see \`${formatCommand(flags, 'list')}\`)`);
}

/** Returns whether the principal may read these records. Trying it out would put a refusal into the audit log. */
export async function mayRead({ call, client }: Connection, records: readonly Selector[]): Promise<boolean> {
  const { allows } = await whoami(unwrap(client).root, call);
  return records.every((selector) => allows('keys read', selector));
}

/** Returns whether the principal may write the key. A command that has nothing to write must not hide a refusal. */
export async function mayWrite({ call, client }: Connection, key: string): Promise<boolean> {
  return (await whoami(unwrap(client).root, call)).allows('keys write', key);
}
