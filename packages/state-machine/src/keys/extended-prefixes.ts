// The key prefixes that have extended retention, and the owner whose budget pays for each. See
// docs/decisions/config-history.md.

import { configKeys, documentPrefixOf, insertSorted, partitionPoint, toLatin1 } from '@conclave/formats';
import { auditKey, auditSubjects, type Revision } from '@conclave/protocol';
import { prefixEnd, type Span } from '../encoding/key-bytes.ts';

export interface ExtendedPrefix {
  /** The prefix as a Latin-1 string. */
  readonly text: string;
  /** A namespace, the empty string for the root, a subject of the audit trail, `sharedOwner` or `otherDocuments`. */
  readonly owner: string;
  /** The compacted revision of its keys, unless that of all keys is lower. */
  readonly from: Revision;
}

/** Sorted by text. A key belongs to the longest prefix that it starts with. */
export type ExtendedPrefixes = readonly ExtendedPrefix[];

/** Owns the prefixes that an operator has configured, and the records of documents outside any namespace. */
const sharedOwner = 'shared';

const recordPrefixes = [configKeys.policy, configKeys.release];

/**
 * From level 2 on, this entry stands for all documents that no other entry covers. It is its own owner, and no key
 * starts with it.
 */
export const otherDocuments = '\0documents';

export function findExtendedPrefix(prefixes: ExtendedPrefixes, key: string): ExtendedPrefix | null {
  return findListed(prefixes, key) ?? (documentPrefixOf(key) === null ? null : findListed(prefixes, otherDocuments));
}

function findListed(prefixes: ExtendedPrefixes, key: string): ExtendedPrefix | null {
  for (let start = key; start !== '';) {
    const position = partitionPoint(0, prefixes.length, (index) => prefixes[index]!.text <= start);
    if (position === 0) return null;
    const before = prefixes[position - 1]!;
    if (start.startsWith(before.text)) return before;
    // A matching prefix must sort before this entry, so the entry starts with it too. Search their common start.
    start = commonStart(start, before.text);
  }
  return null;
}

function commonStart(a: string, b: string): string {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return a.slice(0, length);
}

/** Returns the oldest revision at which all keys in the span can be read. */
export function floorOfSpan(prefixes: ExtendedPrefixes, { high, low }: Span, compacted: Revision): Revision {
  const overlapping = prefixes.filter(({ text }) => text < high && (text >= low || low.startsWith(text)));
  const enclosing = overlapping.findLastIndex(({ text }) => low.startsWith(text) && high <= prefixEnd(text));
  const covering = overlapping.slice(Math.max(0, enclosing));
  if (enclosing === -1) {
    const namespace = documentPrefixOf(low);
    const others = findListed(prefixes, otherDocuments);
    if (others === null || namespace === null || high > prefixEnd(namespace + configKeys.document)) return compacted;
    covering.push(others);
  }
  return Math.min(compacted, Math.max(...covering.map(({ from }) => from)));
}

/** Returns the revision before which each owner has no history left. */
export function floorsOfOwners(prefixes: ExtendedPrefixes): ReadonlyMap<string, Revision> {
  const floors = new Map<string, Revision>();
  for (const { from, owner } of prefixes) floors.set(owner, Math.min(from, floors.get(owner) ?? from));
  return floors;
}

/** Compacts each owner's history up to `floorOf(owner)`. Returns the same list if that changes nothing. */
export function raiseFloors(prefixes: ExtendedPrefixes, floorOf: (owner: string) => Revision): ExtendedPrefixes {
  if (prefixes.every(({ from, owner }) => from >= floorOf(owner))) return prefixes;
  return prefixes.map((prefix) => ({ ...prefix, from: Math.max(prefix.from, floorOf(prefix.owner)) }));
}

export function isNamespaceOwner(owner: string): boolean {
  return owner.endsWith('/');
}

interface Reassignment {
  /** Selects the entries of the namespaces that have not changed. */
  readonly stays: (prefix: ExtendedPrefix) => boolean;
  /** The namespaces that need entries besides those. */
  readonly added: readonly string[];
  readonly configured: readonly string[];
  readonly compacted: Revision;
  readonly coversAllDocuments: boolean;
}

/**
 * Returns the list for new namespaces or configured prefixes, and the owners of the entries that it has replaced or
 * added. No key's floor falls, because some members may already have swept the versions below it.
 */
export function reassignPrefixes(
  before: ExtendedPrefixes,
  { added, compacted, configured, coversAllDocuments, stays }: Reassignment,
): { readonly after: ExtendedPrefixes; readonly owners: ReadonlySet<string> } {
  const [after, replaced]: [ExtendedPrefix[], ExtendedPrefix[]] = [[], []];
  for (const prefix of before) (stays(prefix) ? after : replaced).push(prefix);
  const owners = assignOwners(
    added,
    configured.filter((text) => findListed(after, text) === null),
  );
  if (coversAllDocuments) owners.set(otherDocuments, otherDocuments);
  const assigned = [...owners].map(([text, owner]) => {
    return { text, owner, from: findExtendedPrefix(before, text)?.from ?? compacted };
  });
  insertSorted(after, assigned, ({ text }) => text);
  for (const { from, text } of replaced) {
    // A configured prefix can contain documents.
    const heir = findListed(after, text) ?? findListed(after, otherDocuments);
    const floor = Math.min(from, compacted);
    if (heir !== null && heir.from < floor) after[after.indexOf(heir)] = { ...heir, from: floor };
  }
  return { after, owners: new Set(owners.values()) };
}

/** Returns the owners that gain or lose keys between two lists. */
export function findChangedOwners(a: ExtendedPrefixes, b: ExtendedPrefixes): Set<string> {
  const owners = new Set<string>();
  for (let i = 0, j = 0; i < a.length || j < b.length;) {
    const text = j === b.length || (i < a.length && a[i]!.text <= b[j]!.text) ? a[i]!.text : b[j]!.text;
    const old = a[i]?.text === text ? a[i++] : undefined;
    const next = b[j]?.text === text ? b[j++] : undefined;
    if (old?.owner === next?.owner) continue;
    // A prefix can contain documents that no other entry covers.
    owners.add(otherDocuments);
    for (const list of [a, b]) owners.add(findListed(list, text)?.owner ?? otherDocuments);
  }
  return owners;
}

function assignOwners(namespaces: readonly string[], configured: readonly string[]): Map<string, string> {
  const owners = new Map<string, string>(auditSubjects.map((subject) => [toLatin1(auditKey(subject)), subject]));
  for (const namespace of ['', ...namespaces])
    for (const record of ['', ...recordPrefixes]) owners.set(record + namespace + configKeys.document, namespace);
  const owned = [...owners.keys()];
  for (const text of [...recordPrefixes, ...configured])
    if (!owned.some((prefix) => text.startsWith(prefix))) owners.set(text, sharedOwner);
  return owners;
}
