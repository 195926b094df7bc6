import { type LeaseInfo, listLeaseKeys, listLeases } from '@conclave/client/admin';
import { limits } from '@conclave/protocol';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { isCovered } from '../../namespaces/coverage.ts';
import { formatKey, parseKey } from '../keys/key-name.ts';
import { decodeText } from '../keys/value.ts';

/** A key that a process keeps in place with `client.announce()`. */
export interface Announced {
  readonly key: string;
  /** The start of the value, or `null` if the user may not read it. */
  readonly preview: string | null;
  readonly session: LeaseInfo;
}

const maxParallelSessions = 100;
const longText = /^(.{200}).+/s;

/** The key of each announcing session. It never changes, so it is asked for once. */
let knownKeys: ReadonlyMap<number, string | null> = new Map();

/** The SDK gives each announcement a session with the label `purpose: announce`. */
export async function* listAnnouncers(signal: AbortSignal): AsyncGenerator<LeaseInfo, void, void> {
  for await (const session of listLeases(client, { signal }))
    if (session.metadata['purpose'] === 'announce' && session.keys > 0) yield session;
}

/** Finds the covered announcements. A repeat takes one request per 1,000 sessions and one per 1,024 values. */
export async function listAnnounced(signal: AbortSignal): Promise<Announced[]> {
  const sessions = await Array.fromAsync(listAnnouncers(signal));
  const keys = new Map<number, string | null>();
  for (let from = 0; from < sessions.length; from += maxParallelSessions) {
    signal.throwIfAborted();
    const batch = sessions.slice(from, from + maxParallelSessions);
    await Promise.all(batch.map(async ({ id }) => keys.set(id, knownKeys.get(id) ?? (await findKey(id)))));
  }
  knownKeys = keys;
  const covered = [...keys.values()].filter((key) => key !== null).filter(isCovered);
  const previews = await readPreviews(covered, signal);
  return sessions.flatMap((session) => {
    const key = keys.get(session.id) ?? '';
    return previews.has(key) ? { key, preview: previews.get(key) ?? null, session } : [];
  });
}

/** Does not take the poll's signal, because a cost that arises once should not delay the next refresh. */
async function findKey(session: number): Promise<string | null> {
  const { value } = await listLeaseKeys(client, session).next();
  return value === undefined ? null : formatKey(value);
}

/** Omits the keys that have just been deleted. */
async function readPreviews(keys: readonly string[], signal: AbortSignal): Promise<Map<string, string | null>> {
  const previews = new Map<string, string | null>(keys.map((key) => [key, null]));
  const pending = keys.filter(may.peek().readKey);
  while (pending.length > 0) {
    const batch = pending.splice(0, limits.maxTxnOperations);
    // Unlike `get`, `list` does not fail if the response has no room for its value.
    const then = batch.map(parseKey).map((from) => ({ list: { from, to: Uint8Array.of(...from, 0) } }));
    const { results } = await client.txn({ then }, { signal });
    for (const [index, key] of batch.entries()) {
      const { entries: [entry] = [], more = false } = results[index] ?? {};
      if (entry !== undefined) previews.set(key, decodeText(entry.value)?.replace(longText, '$1…') ?? '(binary)');
      else if (more) pending.push(key);
      else previews.delete(key);
    }
  }
  return previews;
}
