// Some names may rightly match nothing yet, such as a new role or the prefix of an application that has not started.
// A typo looks the same, so a command carries on, and warns.
import { ConclaveError } from '@conclave/client';
import { listAuditEntries, listLeases, whoami } from '@conclave/client/admin';
import { getAccessRules, inspectMember, unwrap } from '@conclave/client/internal';
import { suggestName } from '@conclave/formats';
import { foldSubject } from '@conclave/protocol';
import type { Connection, KeyFlags } from './client.ts';
import type { NamespaceFlags } from './namespace.ts';
import { pointToKey } from './other-namespaces.ts';
import { formatKey, type OutputFlags, warnOnce } from './output.ts';

/** Suggestions come from this many keys on each side of a name. */
const maxNeighbors = 500;

/** For a name that should exist. */
function warnIfUnknown(kind: string, name: string, known: readonly string[]): void {
  if (!known.includes(name)) warnOnce(`there is no ${kind} ${name}${suggestName(name, known)}`);
}

/** For a name that the command creates if it does not exist. */
export function warnIfResembling(kind: string, name: string, existing: readonly { readonly name: string }[]): void {
  const known = existing.map((item) => item.name);
  const suggestion = known.includes(name) ? '' : suggestName(name, known);
  if (suggestion !== '') warnOnce(`the ${kind} ${name} is new${suggestion}`);
}

/** Returns the keys around `key` in `folder`, without that. Returns none if the principal may not read the folder. */
export async function listNeighbors(connection: Connection, folder: string, key: string): Promise<string[]> {
  const { call, client } = connection;
  if (!(await mayList(connection, folder))) return [];
  const options = { ...call, keysOnly: true, limit: maxNeighbors };
  const pages = await Promise.all([
    client.list({ from: key, to: `${folder}\u{10ffff}` }, options),
    key === folder ? null : client.list({ from: folder, to: key }, { ...options, reverse: true }),
  ]);
  return pages.flatMap((page) => page?.entries.map((entry) => entry.key.slice(folder.length)) ?? []);
}

/** Trying it out would put a refusal into the audit log. */
async function mayList({ call, client }: Connection, prefix: string): Promise<boolean> {
  return (await whoami(client, call)).allows('keys read', prefix === '' ? { all: true } : { prefix });
}

/** Warns if no key starts with the prefix. With `mayBeNew`, it does so only if keys start with a similar one. */
export async function checkPrefix(connection: Connection, prefix: string, mayBeNew = false): Promise<void> {
  const { call, client } = connection;
  if (!(await mayList(connection, prefix))) return;
  if ((await client.list({ prefix }, { ...call, keysOnly: true, limit: 1 })).entries.length > 0) return;
  const depth = prefix.split(/(?<=\/)/).length;
  const folders = (await listKeysNear(connection, prefix)).map((key) => key.split(/(?<=\/)/, depth).join(''));
  const suggestion = suggestName(
    prefix,
    prefix.endsWith('/') ? folders : folders.map((name) => name.replace(/\/$/, '')),
  );
  if (!mayBeNew || suggestion !== '') warnOnce(`no key starts with ${prefix}${inNamespace(connection)}${suggestion}`);
}

/** Like `checkPrefix`, for one key. */
async function checkKey(flags: NamespaceFlags, connection: Connection, key: string, mayBeNew: boolean): Promise<void> {
  const { call, client } = connection;
  if (!(await whoami(client, call)).allows('keys read', key)) return;
  if ((await client.list({ key }, { ...call, keysOnly: true })).entries.length > 0) return;
  const keys = await listKeysNear(connection, key);
  const isFolder = keys.some((other) => other.startsWith(key.replace(/\/?$/, '/')));
  const advice = isFolder
    ? '. For the keys that start with it, pass --prefix'
    : (await pointToKey(flags, connection, key)) || suggestName(key, keys);
  if (!mayBeNew || advice !== '') warnOnce(`there is no key ${key}${inNamespace(connection)}${advice}`);
}

async function listKeysNear(connection: Connection, name: string): Promise<string[]> {
  const folder = (await mayList(connection, '')) ? '' : name.replace(/[^/]*\/?$/, '');
  return (await listNeighbors(connection, folder, name)).map((key) => folder + key);
}

/** The namespace may come from a forgotten variable, so a warning names it. */
function inNamespace({ client }: Connection): string {
  const namespace = unwrap(client).storedKey('/').subarray(0, -1);
  return namespace.length === 0 ? '' : ` in the namespace ${formatKey(namespace)}`;
}

/** Warns if the namespace has no keys, like `checkPrefix`. Needs no quorum if it has some. */
export async function checkNamespace(
  { namespace }: NamespaceFlags,
  { call, client }: Connection,
  mayBeNew = true,
): Promise<void> {
  if (namespace === undefined) return;
  const root = { call, client: unwrap(client).root };
  if (!(await mayList(root, namespace))) return;
  const options = { ...call, keysOnly: true, limit: 1, consistency: 'local' } as const;
  if ((await client.list({ all: true }, options)).entries.length === 0) await checkPrefix(root, namespace, mayBeNew);
}

/**
 * Warns if a list or watch selects no key. Without a key or prefix, it selects the whole namespace. Scripts poll
 * prefixes that are often empty, so with `--json` only a similar name is worth a warning.
 */
export async function checkSelection(
  flags: KeyFlags & OutputFlags,
  connection: Connection,
  { key, prefix }: { readonly key?: string | undefined; readonly prefix: string | undefined },
): Promise<void> {
  await checkNamespace(flags, connection, flags.json || (key ?? prefix) !== undefined);
  if (flags.base64) return;
  if (key !== undefined) await checkKey(flags, connection, key, flags.json);
  if (prefix !== undefined) await checkPrefix(connection, prefix, flags.json);
}

/**
 * Warns if an admin names a principal that does not exist, or an `ISSUER/SUBJECT` of which there is no trace. It can
 * follow a change that has succeeded, so a failed request is only a warning too.
 */
export async function checkPrincipal(connection: Connection, name: string): Promise<void> {
  const { call, client } = connection;
  try {
    if (name === '*' || !(await whoami(client, call)).allows('admin')) return;
    if (name.includes('/')) return warnIfUnseen(name, await listSubjects(connection));
    const known = (await getAccessRules(client, call)).principals.map((principal) => principal.name);
    warnIfUnknown('principal', name, known);
  } catch (error) {
    if (!ConclaveError.is(error)) throw error;
    warnOnce(`cannot check the spelling of ${name}: ${error.message}`);
  }
}

function warnIfUnseen(name: string, seen: readonly string[]): void {
  if (!seen.some((subject) => foldSubject(subject) === foldSubject(name)))
    warnOnce(`found no session or connection of ${name}, so check its spelling${suggestName(name, seen)}`);
}

/** The cluster keeps no list of the subjects of an issuer, so this looks for their traces. */
async function listSubjects({ call, client }: Connection): Promise<string[]> {
  const seen = new Set<string | null>();
  for await (const { owner } of listLeases(client, call)) seen.add(owner);
  for (const { principal } of await listAuditEntries(client, call)) seen.add(principal);
  for (const { id, role } of (await client.status(call)).members) {
    if (role === 'unreachable') continue;
    for (const { author } of (await inspectMember(client, { ...call, member: id })).clients) seen.add(author);
  }
  return [...seen].filter((subject) => subject !== null);
}
