/** The limits and intervals of the SDK. Wire limits are in the protocol package. */
export const bounds = {
  /** Limits on requests waiting for a connection or for room in the member's window. Further calls get OVERLOADED. */
  maxQueuedRequests: 16_384,
  maxQueuedBytes: 67_108_864,
  /** Default `timeoutMs` of a call. */
  requestTimeoutMs: 30_000,
  /** Time reserved before a deadline for the member's own timeout error to arrive. */
  responseMarginMs: 500,
  /** How long a session waits for its next mutation before it acknowledges large results with a write of its own. */
  acknowledgeAfterMs: 250,
  /** Default `timeoutMs` of `connect`. */
  connectTimeoutMs: 10_000,
  /** How long `connect` without a `timeoutMs` keeps trying while every address refuses the connection. */
  refusedGraceMs: 250,
  /** Exponential backoff with full jitter: retry n waits a random time up to min(base * 2^n, cap). */
  backoffBaseMs: 25,
  backoffCapMs: 2_000,
  /** Time without a connection or a quorum until `onError` is told. Failed reconnects are reported repeatedly. */
  outageReportMs: 15_000,
  /** A client also reports after this many rejected watches in a row. One watch gets there in about 15 seconds. */
  reportedWatchRejections: 20,
  /** After this many lost requests for a lock, a wait reports that and a single attempt fails. An outage costs one. */
  maxSilentLockRequestLosses: 4,
  /** Average pause before a configuration asks again for a watch that a member has refused. */
  refusedWatchRetryMs: 4_000,
  /** A connection that lasts this long resets the reconnect backoff. */
  stableConnectionMs: 1_000,
  /** How long a member may be silent while a request is pending. Shorter if a session has a short TTL. */
  responseSilenceMs: 2_000,
  /** How long a member may be silent while the client only waits for events. For a grant, a short TTL shortens it. */
  eventSilenceMs: 5_000,
  /** Replaces that in a large fleet. Half of it exceeds `mirrorProgressMs`, so a mirror needs no probes there. */
  largeFleetSilenceMs: 10_000,
  minSilenceMs: 250,
  /** The shortest TTL within which a member notices that it has lost its quorum, and tells its client. */
  quorumNoticeMs: 5_000,
  /** Bounds the backoff for slow transfers: a probe gets at most 32 times its usual time. */
  maxProbeDoublings: 5,
  /** A probe is followed by a pause this many times as long, or probes would keep a busy member from catching up. */
  busyProbeFactor: 8,
  /** A client leaves a silent member for one that answers this many times as fast, or `responseSilenceMs` sooner. */
  fasterMemberFactor: 3,
  /** Allowance for timers, which may fire a fraction of a millisecond early. */
  timerToleranceMs: 2,
  /** Delay before the next address is tried in parallel (the Connection Attempt Delay of RFC 8305). */
  attemptDelayMs: 250,
  /** Delay before a second, parallel attempt at a load balancer. It doubles for each further one. */
  silentAttemptMs: 1_000,
  /** Time limit for a socket to open, unless it is making progress. A new one finds a healed network sooner. */
  silentHandshakeMs: 5_000,
  /** The limit if it is, because a lookup, a proxy or a busy member can be that slow. */
  maxHandshakeMs: 60_000,
  /** Time limit for the welcome, and for a pong on an idle connection. It is twice the member's limit for a hello. */
  answerTimeoutMs: 10_000,
  /** How long the first connection waits for the other endpoints to say which cluster they belong to. */
  endpointCheckMs: 1_000,
  /** The shortest wait for a new standby connection after a failure, and the interval of its checks. */
  standbyRetryMs: 5_000,
  standbyCheckMs: 60_000,
  /**
   * After a member has failed, a holder puts off probes and handshakes while its locks have more than a reserve left.
   * That is at least `failoverReserveMs`, and grows to the whole TTL within `maxFailoverMs`.
   */
  failoverReserveMs: 3_000,
  maxFailoverMs: 45_000,
  /** A prompt renewal ends that, but not this early. */
  minFailoverMs: 10_000,
  /** The longest that it puts them off at a time. */
  maxSpareMs: 5_000,
  /** After this many handshakes in a row with its own member, a holder rests before each further one. */
  maxDiscardedStandbys: 3,
  standbyRestMs: 3_600_000,
  /** A renewal that waits for longer, besides its batch, shows that the cluster has no time for handshakes. */
  promptRenewalMs: 250,
  /** The timeout of a move to another member for watches to catch up, and then for pending responses. */
  maxMoveStepMs: 250,
  movePollMs: 1,
  /** How long the old connection stays open after a move, for notifications that are still on their way. */
  moveLingerMs: 1_000,
  /** After losing a connection, the client does not move back to that address for this long. */
  moveBackAfterMs: 10_000,
  /** Time that a slow member gets to accept credentials that another member has refused. */
  credentialsGraceMs: 2_000,
  /** Time for one call of the `credentials` function, unless `connect` has a longer `timeoutMs`. */
  credentialsTimeoutMs: 10_000,
  /** The delay between calls of that function grows in these steps, up to the maximum. */
  credentialsRetryMs: 500,
  maxCredentialsRetryMs: 5_000,
  /** Renewal interval for credentials that have already expired by this machine's clock. */
  blindRenewalMs: 30_000,
  /** The client closes a session that it opened for a lock's `ttlMs` once no lock has used it for this long. */
  unusedSessionMs: 30_000,
  /** Time that a call for a lock gives the cluster if its `timeoutMs` is 0. It outlasts an ordinary election. */
  singleAttemptMs: 5_000,
  /** How long after its `timeoutMs` a call may still finish an attempt. The rest of a second is for late timers. */
  timeoutGraceMs: 900,
  /** How long every `close()` and disposal waits for the cluster. */
  closeTimeoutMs: 2_000,
  /** Fixed part of a session's safety margin. Covers clock rounding and one event loop turn. */
  driftConstantMs: 20,
  /** How often the clocks are compared to detect that the machine was suspended. */
  sleepCheckMs: 100,
  /** Blocks of the event loop that a process remembers, to explain an expiry. */
  maxRememberedBlocks: 64,
  /** Default `maxBufferedBytes` of a watch. */
  watchBufferBytes: 1_048_576,
  /** Large values that all watches of a client keep, so that the next ones can arrive as differences. */
  maxWatchBaseBytes: 16_777_216,
  /** Default `progressMs` of a watch. */
  watchProgressMs: 5_000,
  /** Default `maxBytes` of a mirror. */
  mirrorBytes: 67_108_864,
  /** Heap overhead per mirrored entry. Measured at 520 to 540 bytes for values of up to 1,000 bytes. */
  mirrorEntryBytes: 530,
  /** Progress interval of a mirror's watch, and most of an idle fleet's traffic. React calls five seconds stale. */
  mirrorProgressMs: 4_000,
  /** How long `config` waits for the cluster before it falls back to its cache or default. */
  cacheAfterMs: 1_000,
  /** Maximum number of handles per owner of a reentrant lock. */
  maxReentries: 65_536,
  /** A signed fence is reused for this long. It is short, because a proof stops working if its signer is removed. */
  proofReuseMs: 60_000,
  /** Cached signed fences per hold. */
  maxCachedProofs: 64,
} as const;

// The browser bundle does not use the following object, so bundlers can omit it.

export const statsBounds = {
  /** Unread updates that `watchStats` buffers. One arrives every second. */
  maxStatsUpdates: 120,
  /** After this long without an update, `watchStats` checks its permission and subscribes again. */
  statsSilenceMs: 3_000,
} as const;
