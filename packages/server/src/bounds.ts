import { defaultTuning, memberBounds } from '@conclave/member';

const maxClientConnections = 12_800;
const clientPingIntervalMs = 10_000;
/** The most plain text in one TLS record (RFC 8446 §5.1). */
const tlsRecordBytes = 16_384;

/** Limits and timeouts of the server package. */
export const bounds = {
  // Peer connections

  /** Sanity limit, far above the `peerFrameBytes` at which members start a new frame. */
  maxPeerFrameBytes: 67_108_864,
  /**
   * Unsent bytes per connection. Further frames are dropped, and Raft resends them. This is more than twice the
   * largest send window, so a member that respects that window never drops a forwarded write. It also caps the data in
   * flight that can extend the silence timeout of any connection.
   */
  maxPeerBufferedBytes: 4 * defaultTuning.sendWindowBytes.max,
  /** Bytes that a peer may send before its handshake is accepted. */
  maxPeerHelloBytes: 8_192,
  /** First delay of the backoff between attempts to connect. It grows up to `peerProbeMs`. */
  minReconnectMs: 50,
  /** A peer that cannot be reached is logged after `peerSilenceMs`, and again at this interval. */
  dialFailureReminderMs: 60_000,

  /** The answer to a request for a repair, which lists all members. */
  maxRepairAnswerBytes: 65_536,
  /** A server with an empty disk and a rejoin secret waits this long for a peer to recognize its address. */
  rejoinCheckMs: 5_000,
  /** A member that waits for a repair tries its unreadable file again at this interval. */
  rereadMs: 1_000,

  // Detecting dead connections (net/liveness.ts)

  /** Interval for probing a peer: with a ping if its connection is up, and with a new connection if it is down. */
  peerProbeMs: 1_000,
  /** A peer counts as down after this long without a response, whether to a connection, a hello or a ping. */
  peerSilenceMs: 5_000,
  clientPingIntervalMs,
  clientSilenceMs: 2 * clientPingIntervalMs,

  // WebSocket input

  /** Fragments per message. Each can pin 64 KiB in ws, however small it is. Browsers send fragments of that size. */
  maxMessageFragments: 256,
  /** Client input that ws parses at once. */
  inputPieceBytes: 4_096,
  /** A client connection that sends more pings and pongs than this is closed. */
  maxControlFramesPerSecond: 100,
  /**
   * Input that a connection may send before its welcome, after its goodbye, or as a message without reserving room.
   * Also the unsent output that it may keep after its goodbye.
   */
  maxUnreservedBytes: 65_536,
  /** Time for a large message to get room, and again to arrive completely. */
  messageTimeoutMs: memberBounds.maxClientStallMs / 2,

  // Connections and file descriptors

  /** Client TCP connections, both WebSocket and HTTP. The open file limit and the memory budget can lower this. */
  maxClientConnections,
  /** TCP connections from other members, which open one per channel. */
  maxPeerConnections: 256,
  /** Connections to the admin socket. They count toward `fileDescriptors`. */
  maxAdminConnections: 8,
  /** Startup fails if the open file limit allows fewer client connections than this. */
  minClientConnections: 16,
  /** Startup logs a warning below this. */
  fewClientConnections: 1_000,
  /** Descriptors reserved for the log, the state, snapshots and Node.js itself. An idle member uses 20. */
  fileDescriptors: 64,
  /** Additional descriptors reserved for the tables of a very large log or state. */
  maxTableDescriptors: 1_000,
  /**
   * The listen backlog, which Linux caps at `net.core.somaxconn`. All clients of a failed member reconnect at once, and
   * a dropped SYN is only retried after 1, 3 and 7 s.
   */
  listenBacklog: maxClientConnections,
  /** A busy member accepts one connection per interval, in bursts. A burst may exceed its limit by one turn. */
  acceptIntervalMs: 1,
  maxAcceptBurstMs: 50,
  /** A WebSocket connection counts as short if it is rejected or closed within this time. */
  shortConnectionMs: 1_000,
  /** A client may have one short connection per interval, after a burst. Beyond that, its new connections wait. */
  shortConnectionIntervalMs: 20,
  maxReconnectDelayMs: 500,

  // TLS

  handshakeTimeoutMs: memberBounds.helloTimeoutMs,
  /** Input buffered before a handshake starts. It fits the largest TLS record. */
  maxClientHelloBytes: tlsRecordBytes + 1_024,
  /** The rest of a handshake with a member's certificate. A member sends about 600 bytes. */
  maxPeerHandshakeBytes: 2_048,
  /** The rest of a handshake with a client's certificate. It fits an RSA-4096 certificate and one intermediate. */
  maxCertificateHandshakeBytes: 4_096,
  /** Output that is encrypted at once. One more byte makes Node.js keep a third record (`set_allocate_tls_hint`). */
  minOutputPieceBytes: 2 * tlsRecordBytes - 1,
  /** The same if the pool `tlsBuffers` has room. Its copies stay below the size at which malloc maps new pages. */
  maxOutputPieceBytes: 15 * tlsRecordBytes - 1,
  certificateReloadMs: 60_000,
  /** A certificate raises an alarm at most this long before it expires: 30 days. */
  certificateWarningMs: 2_592_000_000,
  /** Certificates in one file. Putting them in order checks up to one signature per pair. */
  maxChainCertificates: 16,

  // HTTP

  /** Time to send the headers of a request. For the first one, it starts with the connection. */
  headersTimeoutMs: memberBounds.helloTimeoutMs,
  /**
   * Time between requests. A proxy must close an idle connection first, or its next request can cross our close. nginx
   * keeps one for 60 s, Go for 90 s, and Google's load balancer for 600 s.
   */
  idleTimeoutMs: 620_000,
  /** Size of the headers of one request, in addition to the largest credentials. This is the default of Node.js. */
  maxHeaderBytes: 16_384,
  /** Headers of one request, as in Apache. Each takes up to 250 bytes of memory, however short it is. */
  maxHeaders: 100,
  /** Time to send the request body and read the whole response. */
  requestTimeoutMs: memberBounds.maxClientStallMs,
  /** Input passed to the HTTP parser at once, which limits how many pipelined requests it sees. */
  maxParsedBytes: 1_024,
  /** The part of a request body that may wait for the parser in HTTP/2, which is never paused. */
  maxRelayedBytes: 8_388_608,
  /** The longest wait for a lock or for a change of a key. */
  maxHttpWaitMs: 300_000,
  /** How long after its `waitMs` an HTTP request may still finish. The rest of a second is for late timers. */
  httpWaitGraceMs: 900,
  /** Interval of heartbeats on an idle event stream. Most proxies close a connection after 30 s or more of silence. */
  watchHeartbeatMs: 5_000,
  /** Events that wait to be written to one event stream. Further ones are read from history later. */
  watchCreditBytes: 262_144,

  // Telemetry

  /** Minimum interval between renderings of `/metrics`. */
  metricsIntervalMs: memberBounds.statsCacheMs,
  /** Log lines per window with the same message, with also the same cause or the same source, and with all three. */
  maxLogLines: 100,
  maxSimilarLogLines: 20,
  maxRepeatedLogLines: 3,
  logWindowMs: 10_000,
  /** Interval between measurements of the log and state sizes. */
  diskUsageIntervalMs: 10_000,
  /** Sampling interval for event loop lag. Each sample wakes an idle process. The alert and Grafana subtract it. */
  loopSampleMs: 50,

  // Stopping

  /** Time for a closing connection to read what was sent to it. */
  closeTimeoutMs: 1_000,
  /** Time for a stopping leader to transfer leadership. */
  transferTimeoutMs: 2_000,
  /** How long a stopping member waits for a peer to return, if stopping would cost the cluster its majority. */
  majorityWaitMs: 5_000,
  stopPollMs: 20,
} as const;
