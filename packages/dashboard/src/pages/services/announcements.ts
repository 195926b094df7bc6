import { type LeaseInfo, listLeaseKeys, listLeases } from '@conclave/client/admin';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { isCovered } from '../../namespaces/coverage.ts';
import { formatKey } from '../keys/key-name.ts';
import { decodeText } from '../keys/value.ts';

/** A key that a process keeps in place with `client.announce()`. */
export interface Announced {
  readonly key: string;
  /** The start of the value, or `null` if the user may not read it. */
  readonly preview: string | null;
  readonly session: LeaseInfo;
}

const maxParallelSessions = 100;
const previewLength = 200;

/** Finds announcements under any prefix. The SDK gives each one a session with the label `purpose: announce`. */
export async function* listAnnounced(): AsyncGenerator<Announced, void, void> {
  const batch: LeaseInfo[] = [];
  const flush = async (): Promise<Announced[]> =>
    (await Promise.all(batch.splice(0).map(describe))).filter((announced) => announced !== null);
  for await (const session of listLeases(client)) {
    if (session.metadata['purpose'] === 'announce' && session.keys > 0) batch.push(session);
    if (batch.length === maxParallelSessions) yield* await flush();
  }
  yield* await flush();
}

/** Returns `null` if the announcement has just ended, or the page does not cover it. */
async function describe(session: LeaseInfo): Promise<Announced | null> {
  const first = await listLeaseKeys(client, session.id).next();
  if (first.done === true) return null;
  const key = formatKey(first.value);
  if (!isCovered(key)) return null;
  if (!may.peek().readKey(key)) return { key, preview: null, session };
  const entry = await client.get(first.value);
  if (entry === null) return null;
  return { key, preview: decodeText(entry.value)?.slice(0, previewLength) ?? '(binary)', session };
}
