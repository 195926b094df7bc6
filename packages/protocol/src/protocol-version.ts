// Versions of the client protocol. A test hashes the schemas, limits and error numbers, and compares the hash with the
// last line of the history below. Update that line while its version is unreleased. After a release, add a new version
// with its own golden files.
//
// History (version, schema hash, changes):
// 1 89cd41fdabd9bc68 Initial version.

export const protocolVersion = 1;

/** The oldest version that this release still supports. */
export const minProtocolVersion = 1;

/** The WebSocket subprotocol. It identifies only the framing, and `hello` negotiates the version. */
export const subprotocol = 'conclave.v1';

/** Returns the highest supported version in the given range, or `null` if there is none. */
export function commonVersion(minVersion: number, maxVersion: number): number | null {
  const highest = Math.min(maxVersion, protocolVersion);
  return highest < Math.max(minVersion, minProtocolVersion) ? null : highest;
}
