// Limits on what comes before a login. The member limits everything behind it. See docs/internals/overload.md.
import { memberBounds } from '@conclave/member';

export const etcdLimits = {
  /** A client queues further calls silently. A canceled call counts until the member has responded to it. */
  maxCallsPerConnection: 5_120,
  /** Calls that can last indefinitely. Further ones fail, so that the client's queue always moves. */
  maxLastingCalls: 4_096,
  /** Tokens in use on one connection. A proxy sends the calls of all its clients over a few connections. */
  maxLoginsPerConnection: 1_024,
  /** Memory of a login, with what the pools guarantee it. A connection's first login is part of the connection. */
  loginBytes: 32_768,
  /** Tokens that are being verified for one connection. Also its calls without a login, until its first welcome. */
  maxUnauthenticated: 16,
  maxMetadataBytes: 32_768,
  /** A request may exceed the quota `requestBytes` by this much, as in etcd. */
  requestSlackBytes: 524_288,
  /** Size of a request in JSON, as a multiple of its binary size. */
  jsonExpansion: 1.5,
  /** Fields that a request may have for each operation that the quota `txnOps` allows, if that gives it more. */
  fieldsPerOperation: 24,
  maxAuthenticateBytes: 65_536,
  /** Requests of one stream that wait for their turn. A single request may exceed it. */
  maxBacklogBytes: 4_194_304,
  /** Memory of a call and its HTTP/2 stream, apart from its metadata and large messages. */
  callOverheadBytes: 6_144,
  /** Memory of each message, list and byte string in a decoded request, and of what it is translated to. */
  objectBytes: 256,
  /** Memory of an unsent response, apart from its bytes. */
  responseOverheadBytes: 256,
  /** A larger response is passed to the transport in parts. */
  maxWriteBytes: 1_048_576,
  /** Size of one write to an HTTP/2 stream. */
  maxPieceBytes: 65_536,
  /** The copies of such a write on its way to the socket. They count as output too. */
  copiesOfPiece: 2,

  /** etcd's own timeout for a request. Clients then retry a read at another member. */
  requestTimeoutMs: 7_000,
  /** Time for a request to arrive completely and get its turn. */
  messageTimeoutMs: memberBounds.maxClientStallMs / 2,
  /** Time for a list to wait for memory, and for each of its later pages. A failure would waste the earlier ones. */
  listTimeoutMs: memberBounds.maxClientStallMs / 2,
  /** Time for a client to read one write. */
  writeTimeoutMs: memberBounds.maxClientStallMs,
  /** Replaces `writeTimeoutMs` once the login is closed, because no pool counts the unsent bytes any more. */
  closeTimeoutMs: 1_000,
  /** Calls with the metadata `hasleader` fail after this long without a leader. */
  leaderlessMs: 3_000,
  /** Interval for checking all timeouts. They count sweeps, so that a pause of this process does not trigger them. */
  sweepMs: memberBounds.sweepMs,
} as const;
