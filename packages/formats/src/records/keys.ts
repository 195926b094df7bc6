/** The parts of the keys that belong to a configuration document. */
export const configKeys = {
  /** Follows the namespace in the key of every document. */
  document: 'config/',
  /** Each of these prefixes is followed by the document's whole key. */
  policy: 'conclave/policy/',
  release: 'conclave/release/',
  instances: 'conclave/instances/',
} as const;

/** Returns whether a prefix can be a namespace. Its keys then include whole sets of documents, but no records. */
export function canBeNamespace(prefix: string): boolean {
  const records = 'conclave/';
  return !prefix.includes(configKeys.document) && !prefix.startsWith(records) && !records.startsWith(prefix);
}

/** Returns the rule that keeps an admin from creating this namespace, or `null`. */
export function findNamespaceProblem(prefix: string): string | null {
  // Otherwise its roles would cover longer names.
  if (!prefix.endsWith('/')) return 'a namespace must end with /';
  if (!/^[\w./:-]+$/.test(prefix)) return 'a namespace must consist of ASCII letters, digits and . _ - : /';
  return canBeNamespace(prefix) ? null : `a namespace must be outside conclave/ and not contain ${configKeys.document}`;
}

/** Returns whether a key is reserved or one of the cluster's records. */
export function isInternalKey(key: string): boolean {
  return key.startsWith('conclave/') || key.startsWith('\0');
}

/** Returns the namespace in which a key is a document, or `null` if there is none. */
export function documentPrefixOf(key: string): string | null {
  const length = key.indexOf(configKeys.document);
  return length === -1 || isInternalKey(key) ? null : key.slice(0, length);
}

/** Returns the part of a document's whole key before `config/`. It is empty for a document of the root. */
export function namespaceOfDocument(key: string): string {
  return key.slice(0, Math.max(0, key.indexOf(configKeys.document)));
}

export const jobFolders = {
  once: 'jobs/once/',
  cron: 'jobs/cron/',
  runs: 'jobs/runs/',
  terms: 'jobs/terms/',
  shards: 'jobs/shards/',
} as const;

/** Returns the namespace in which a key or lock name belongs to a job or a leader, or `null` if there is none. */
export function jobPrefixOf(name: string): string | null {
  const start = name.search(/jobs\/(?:cron|once|terms|shards)\/[^/]+$/);
  return start === -1 || isInternalKey(name) ? null : name.slice(0, start);
}

/** Returns whether `cron`, `once` or `runShards` uses this name for itself. `myjobs/once/a` does not count. */
export function isJobLock(name: string): boolean {
  const namespace = jobPrefixOf(name);
  return namespace !== null && !/[A-Za-z\d]$/.test(namespace);
}

export const reservedByte = 0x00;
export const electionByte = 0x65; // "e"

export function isReservedKey(key: Uint8Array): boolean {
  return key[0] === reservedByte;
}

/** Returns the reserved key under which the leader of an election publishes its value. */
export function electionKey(name: Uint8Array): Uint8Array {
  const key = new Uint8Array(2 + name.length);
  key[0] = reservedByte;
  key[1] = electionByte;
  key.set(name, 2);
  return key;
}

/** Returns the exclusive end of a prefix range, or an empty key if the range has no upper bound. */
export function endOfPrefix(prefix: Uint8Array): Uint8Array {
  let length = prefix.length;
  while (length > 0 && prefix[length - 1] === 0xff) length--;
  // The `slice` of a Buffer would not be a copy.
  const end = new Uint8Array(prefix.subarray(0, length));
  if (length > 0) end[length - 1] = (end[length - 1] as number) + 1;
  return end;
}
