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
export function isNamespace(prefix: string): boolean {
  const records = 'conclave/';
  return !prefix.includes(configKeys.document) && !prefix.startsWith(records) && !records.startsWith(prefix);
}
