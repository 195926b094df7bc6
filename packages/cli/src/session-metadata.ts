import { basename } from 'node:path';
import { type LeaseInfo, type LockRequestInfo, whoami } from '@conclave/client/admin';
import { describeLease } from '@conclave/client/internal';
import type { Connection } from './client.ts';
import { quoteForShell } from './output.ts';

type Metadata = LeaseInfo['metadata'];
type Request = Pick<LockRequestInfo, 'session'> & Partial<Pick<LockRequestInfo, 'owner'>>;
/** Sessions by ID. `null` if one has ended. */
export type Sessions = ReadonlyMap<number, LeaseInfo | null>;

/** Bounds the session lookups of one command. */
const maxLookups = 1_000;

/** Returns the labels for a session that runs COMMAND. They name only its file, because arguments may be secrets. */
export function commandMetadata(command: string, [file = '']: readonly string[]): Metadata {
  // A first word such as `PASSWORD=x` or a whole quoted command line is a mistake, but must not leak either.
  return { program: `conclave ${command}${/^[\w./+-]{1,255}$/.test(file) ? ` -- ${basename(file)}` : ''}` };
}

/** Looks up the sessions of lock requests. Leaves out those that the user may not read. */
export async function fetchSessions({ call, client }: Connection, requests: readonly Request[]): Promise<Sessions> {
  // Asking first keeps refusals out of the audit log.
  const { allows, principal } = await whoami(client, call);
  const readable = requests.filter(({ owner }) => owner === principal || allows('sessions read'));
  const ids = [...new Set(readable.map(({ session }) => session))].slice(0, maxLookups);
  return new Map(await Promise.all(ids.map(async (id) => [id, await describeLease(client, id, call)] as const)));
}

/** A client chooses its labels. Print them last in a row, so that they cannot pass for another column. */
export function formatMetadata(metadata: Metadata = {}): string {
  return Object.entries(metadata)
    .map((label) => label.map(quoteForShell).join('='))
    .join(' ');
}
