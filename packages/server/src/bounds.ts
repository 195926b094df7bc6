/** Every bound of the shell around a member. */
export const bounds = {
  /** Frames between members, which close them at `peerFrameBytes`: a frame near this bound is none of theirs. */
  maxPeerFrameBytes: 67_108_864,
  /**
   * Sent to one peer and not taken by it: above it frames are dropped, and core starts over from what the peer has. More than twice
   * `forwardWindowBytes`: a member that looked first drops no forwards.
   */
  maxPeerBufferedBytes: 16_777_216,
  peerHelloTimeoutMs: 5_000,
  /**
   * Fragments of one WebSocket message. ws keeps 64 KiB of memory for each, however small it is. Browsers split large
   * messages into pieces of about that size.
   */
  maxMessageFragments: 256,
  /** Input of a client that ws parses at once. */
  inputPieceBytes: 4_096,
  /** Time for the input of all clients in one turn. After it, only small input is parsed on arrival. */
  inputSliceMs: 3,
  smallInputBytes: 512,
  /** Maximum bytes parsed while waiting for the client's close frame. */
  maxClosingBytes: 16_384,
  /** WebSocket pings and pongs of one client connection. It is closed above this. */
  maxControlFramesPerSecond: 100,
  /** A WebSocket connection is short if it is refused or closed within this time. */
  shortConnectionMs: 1_000,
  /** A client may have a burst of short connections, and then one per interval. Beyond that, new connections wait. */
  shortConnectionBurst: 50,
  shortConnectionIntervalMs: 20,
  maxReconnectDelayMs: 500,
  maxDelayedClients: 1_024,
  /** What a peer may send before it is admitted. */
  maxPeerHelloBytes: 8_192,
  /** Time for an earlier process of a member to answer a ping, when another process connects as the same member. */
  duplicatePingMs: 1_000,
  minReconnectMs: 50,
  maxReconnectMs: 1_000,
  /** A link between members on which nothing at all has come for this long is dead, and dialled again. */
  peerPingIntervalMs: 1_000,
  peerSilenceMs: 5_000,
  /** A connection may be this slow: until what was sent over it can have arrived, its silence means nothing. Of members and clients. */
  minSendBytesPerSecond: 131_072,
  /** No more than this is taken to be under way on one connection, whatever the other side says it has not got. */
  maxUnderWayBytes: 16_777_216,
  /** TCP connections of clients, WebSocket and HTTP. Fewer if the process may not open enough files. */
  maxClientConnections: 12_800,
  /** TCP connections from other members, which open one for each channel. */
  maxPeerConnections: 256,
  /** A member does not start with room for fewer clients, and warns below the second number. */
  minClientConnections: 16,
  fewClientConnections: 1_000,
  /** File descriptors for the log, the state, snapshots, and Node.js itself. A member at rest has 20. */
  fileDescriptors: 64,
  /** More file descriptors, for tables of a very large log or state. */
  maxTableDescriptors: 1_000,
  /**
   * Connections that wait to be accepted: all clients of a member that died come at once, and whom the system turns away tries again only after 1, 3
   * and 7 s. Linux allows no more than `net.core.somaxconn`.
   */
  maxWaitingConnections: 12_000,
  /** For a connection to finish the headers of its next request. Closes silent and idle connections, too. */
  headersTimeoutMs: 5_000,
  /** For a client to send the body of an HTTP request, and to take the whole response. */
  requestTimeoutMs: 60_000,
  /** Input of one connection that waits for the HTTP parser. */
  maxUnparsedBytes: 65_536,
  /** Input that the HTTP parser gets at once. It can contain this many bytes of pipelined requests. */
  maxParsedBytes: 1_024,
  /** Tasks of the HTTP ports run this long before the event loop does other work. */
  taskSliceMs: 1,
  /** Tasks may use this much time before their share of the event loop limits them. */
  taskBurstMs: 100,
  /** Share of the event loop for accepting connections: for parsing requests, and upgrading to WebSocket. */
  parserShare: 0.5,
  /** Share of the event loop for answering HTTP requests. */
  httpShare: 0.25,
  /** HTTP requests in progress, except health checks. The others wait. */
  maxHttpRequests: 32,
  /** `/metrics` is rendered at most this often, for all who wait for it. */
  metricsIntervalMs: 250,
  /** The same for clients. */
  clientPingIntervalMs: 10_000,
  clientSilenceMs: 20_000,
  /**
   * WebSocket messages of clients above this size, and how many of them may arrive at the same time. The others wait.
   */
  smallMessageBytes: 65_536,
  maxLargeMessages: 128,
  /** For a large message to arrive completely. */
  messageTimeoutMs: 30_000,
  /** Lines in the log in one second: with one message, and different messages. */
  maxLogLines: 10,
  maxLogMessages: 100,
  /** Between two looks at how much the log and the state take on the disk. */
  diskUsageIntervalMs: 10_000,
  /** Between two looks at how late the event loop is: each wakes a process that may have nothing else to do. */
  loopLookMs: 50,
  /** Given to connections to take what was sent to them, when the member stops. */
  closeTimeoutMs: 1_000,
  /** Time limit for the transfer of leadership when a leader is to stop. */
  handOverTimeoutMs: 2_000,
  /** How long a stopping member waits for another one, if the cluster would lose its majority. */
  majorityPatienceMs: 5_000,
  retirementPollMs: 20,
} as const;
