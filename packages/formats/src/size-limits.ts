/** The limits that arguments and records are checked against. The protocol's `limits` include and explain them. */
export const sizeLimits = {
  maxKeyBytes: 4_096,
  maxValueBytes: 1_572_864,
  maxOperationBytes: 2_031_616,
  maxLockNameBytes: 1_024,
  maxReasonBytes: 512,
  maxSessionMetadataBytes: 1_024,
  maxCredentialsBytes: 32_768,
  /** Nesting of a document, a policy or the result of a job. */
  maxJsonDepth: 100,
} as const;
