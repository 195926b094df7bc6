import { sizeLimits } from '@conclave/formats';

/**
 * Limits on operations and on the replicated state. Members with different limits would diverge, so changing one
 * requires a new version.
 */
export const limits = {
  maxKeyBytes: sizeLimits.maxKeyBytes,
  /** A value that a client of this protocol writes. */
  maxValueBytes: sizeLimits.maxValueBytes,
  /** Size of one encoded operation, including a whole transaction. It must fit into a client frame. */
  maxOperationBytes: sizeLimits.maxOperationBytes,
  /** Any value. The etcd API can write one of this size if an admin has raised the quota `requestBytes`. */
  maxRaisedValueBytes: 10_485_760,
  maxRaisedOperationBytes: 10_944_512,
  /** Operations in `then` and `else` together, unless an admin has raised the quota `txnOps`. */
  maxTxnOperations: 1_024,
  maxTxnCompares: 1_024,
  /** Replaces the last two if `txnOps` is at its maximum. */
  maxRaisedTxnItems: 20_000,
  /** Keys and locks of one lease. One log entry ends all of them. */
  maxLeaseChanges: 10_000,
  /** Entries that a mutation may return. Every member reads them while applying, which blocks the log. */
  maxReadsPerEntry: 1_000,
  /** Events of one command, without their previous entries. */
  maxEventBytesPerEntry: 33_554_432,
  /** Events in one `RevisionEvents`. A revision with more is sent in parts. */
  maxEventsPerPart: 10_000,
  /** Entries in one page of a range. */
  maxRangeEntries: 10_000,
  /** Keys and values in one page of a range. The first entry is always included. */
  maxRangeBytes: 1_048_576,
  /** Size of one encoded result. A mutation with a larger result fails with `TOO_LARGE`. */
  maxResponseBytes: 12_582_912,
  /** Entries in one page of any other list. */
  maxListEntries: 1_000,
  minTtlMs: 1_000,
  /** TTL of a session that asks for none. A large fleet gets a longer one. */
  defaultTtlMs: 15_000,
  /** TTL of a session. */
  maxTtlMs: 300_000,
  /** TTL of a plain lease: 285 years, as in etcd. It is too long for `setTimeout`. */
  maxLeaseTtlMs: 9_000_000_000_000,
  maxLockNameBytes: sizeLimits.maxLockNameBytes,
  maxLockDelayMs: 60_000,
  /** Lock waiters in the whole cluster. One log entry may grant all of them. */
  maxWaitingRequests: 50_000,
  maxLockPriority: 255,
  /** Locks in one acquire. The time that one log entry can take to grant waiters grows with it. */
  maxLockClaims: 512,
  /** Length of `heldLocks`. */
  maxHeldLocks: 64,
  /** Length of a holder's `waitsFor`. */
  maxAwaitedLocks: 8,
  maxPermits: 1_000_000,
  /** A client's explanation of a lost hold. */
  maxExplanationBytes: 192,
  /** Incidents that are retained of each kind. */
  maxIncidentsPerKind: 64,
  /** Holders and waiters of one lock. */
  maxLockQueue: 10_000,
  /** Unacknowledged mutations per session. */
  maxSessionWindow: 1_024,
  maxSessions: 200_000,
  /** Plain leases. They have a table of their own, so that they cannot keep a session from opening. */
  maxLeases: 200_000,
  maxLeasesPerCheckpoint: 4_096,
  sessionSecretHashBytes: 32,
  maxSessionMetadataBytes: sizeLimits.maxSessionMetadataBytes,
  /** Enough to resume all sessions of a connection in one log entry. */
  maxSessionsPerAttach: 256,
  maxIdempotencyKeyBytes: 128,
  maxIdempotencyKeys: 100_000,
  idempotencyTtlMs: 600_000,
  maxVoters: 9,
  maxLearners: 32,
  /** Removed members whose names and addresses are retained. */
  maxRemovedMembers: 64,
  maxMemberId: 0xffff_ffff,
  maxLevelNumber: 0xffff,
  maxMemberNameBytes: 128,
  maxMemberUrlBytes: 512,
  joinSecretHashBytes: 32,
  maxRepairProblemBytes: 200,
  maxMemberKeyBytes: 44,
  maxSignatureBytes: 64,
  /** Length of the chain that proves a member's key. A longer chain loses its oldest endorsements. */
  maxEndorsements: 32,
  /** Time for a new member to make first contact. After that, its join token or founding secret is useless. */
  enrollmentMs: 86_400_000,
  maxRetentionPrefixes: 16,
  maxRetentionPrefixBytes: 256,
  /** Ten years. */
  maxRetentionMs: 315_360_000_000,
  /** A name in the access rules, or the author that a client without credentials gives. */
  maxAuthorBytes: 128,
  /** `ISSUER/SUBJECT`. OpenID Connect allows subjects of 255 ASCII characters. */
  maxPrincipalBytes: 384,
  maxClientNameBytes: 385,
  maxReasonBytes: sizeLimits.maxReasonBytes,
  /** Changes in one `rulesSet`. */
  maxRuleChanges: 1_024,
  /** Roles that admins define. The built-in roles and those of namespaces do not count. */
  maxRoles: 1_024,
  maxGrantsPerRole: 256,
  maxPrincipals: 4_096,
  /** The blocks and 1 MiB of other access rules together must fit in `maxResponseBytes`. */
  maxBlockedPrincipals: 2_048,
  /** Enough for one role in every namespace. It also applies to each rule of an issuer. */
  maxRolesPerPrincipal: 1_024,
  maxTokens: 4_096,
  /** Additional principals, tokens and principal quotas for host administrators, so that recovery always finds room. */
  reservedRules: 64,
  tokenHashBytes: 32,
  /** The last millisecond that a JavaScript `Date` can hold. */
  maxWallTimeMs: 8_640_000_000_000_000,
  maxIssuers: 32,
  /** Rules of one issuer. */
  maxClaimRules: 256,
  /** A note, URL or path in the access rules, or the claims of one rule. */
  maxRuleTextBytes: 1_024,
  /** The key set or the CA bundle of an issuer. */
  maxIssuerDocumentBytes: 32_768,
  maxNamespaces: 1_000,
  maxNamespaceBytes: 128,
  maxRolePrefixBytes: 96,
  /** Prefixes with quotas, apart from namespaces. */
  maxPrefixQuotas: 64,
  maxQuotaPrefixBytes: 256,
  /** Principals with limits of their own. */
  maxPrincipalQuotas: 1_024,
  /** Changes in each list of one `quotaSet`. */
  maxQuotaChanges: 128,

  /** Managed configuration documents that one command can affect. */
  maxManagedDocuments: 32,
} as const;

/** Limits on one client connection. They are part of the protocol version too. */
export const wireLimits = {
  maxClientFrameBytes: 2_097_152,
  maxMemberFrameBytes: 13_631_488,
  maxFrameMessages: 1_024,
  /** Size of a `mutate` or `query` without its operation. */
  maxRequestOverheadBytes: 1_024,
  sessionSecretBytes: 16,
  /** Enough for a JWT that lists 500 groups by UUID. */
  maxCredentialsBytes: sizeLimits.maxCredentialsBytes,
  maxSessionsPerConnection: 256,
  maxLeasesPerKeepalive: 1_024,
  maxHoldsPerKeepalive: 1_024,
  maxWatchesPerConnection: 4_096,
  maxSelectorsPerWatch: 64,
  minProgressMs: 100,
  maxProgressMs: 600_000,
  maxEventFragmentBytes: 1_048_576,
  /** Values from which one `watchPacked` is a difference. */
  maxPackedBases: 32,
  /** The events of one revision for one watch. Only previous entries can exceed this, which ends the watch. */
  maxRevisionBytes: 37_748_736,
  maxBackupChunkBytes: 262_144,
  /** Flow-control credit of one watch. */
  maxCreditBytes: 67_108_864,
  maxDeadlineMs: 3_600_000,
  maxNameBytes: 128,
  maxUrlBytes: 512,
  maxProofBytes: 16_384,
  maxMembers: 64,
  maxStatsQueryBytes: 2_048,
  maxStatsBytes: 1_048_576,
  maxErrorMessageBytes: 2_048,
  maxErrorDetailsBytes: 1_024,
} as const;
