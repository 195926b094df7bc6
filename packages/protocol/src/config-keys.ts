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
