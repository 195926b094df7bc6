// Versions of the client protocol. A test hashes the schemas, limits and error numbers, and compares the hash with the
// last line of the history below. A released line never changes: add a version, by the rules of
// docs/internals/protocol.md#versions.
//
// History (version, schema hash, changes):
// 1 f1b941b0f1a1c2f2 Initial version.
// 2 ef214beeb2e493f2 Adds the queries namespacesInUse and recentEpisodes.
// 3 30e5e3a78ea05667 Adds leaseEnd to the event delete, the message exiting, and the cause exited.
// 4 ed1148e36de89db0 Adds packed operations, level to welcome, isPacked to watchCreate, and the message watchPacked.
import { ProtocolError } from './error.ts';

export const protocolVersion = 4;

/** The oldest version that this release still supports. */
export const minProtocolVersion = 1;

/** The WebSocket subprotocol. It identifies only the framing, and `hello` negotiates the version. */
export const subprotocol = 'conclave.v1';

/** Returns the highest supported version in the client's range. Throws UNSUPPORTED_VERSION if there is none. */
export function negotiateVersion(minVersion: number, maxVersion: number): number {
  const highest = Math.min(maxVersion, protocolVersion);
  if (highest >= Math.max(minVersion, minProtocolVersion)) return highest;
  const supported = `${minProtocolVersion} to ${protocolVersion}`;
  const message = `the client speaks versions ${minVersion} to ${maxVersion}, this member ${supported}`;
  const range = { minVersion: minProtocolVersion, maxVersion: protocolVersion };
  throw new ProtocolError('UNSUPPORTED_VERSION', message, 'not-applied', range);
}
