/** The parts of the keys that belong to a configuration document. */
export const configKeys = {
  /** Follows the namespace in the key of every document. */
  document: 'config/',
  /** Each of these prefixes is followed by the document's whole key. */
  policy: 'conclave/policy/',
  release: 'conclave/release/',
  instances: 'conclave/instances/',
} as const;
