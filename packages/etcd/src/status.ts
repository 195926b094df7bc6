// etcd's errors. Clients recognize them by their text, so it must be exact. Only limits add to it.
import { type ErrorCode, ProtocolError } from '@conclave/protocol';

/** The gRPC status codes in use. */
export const codes = {
  canceled: 1,
  unknown: 2,
  invalidArgument: 3,
  deadlineExceeded: 4,
  notFound: 5,
  permissionDenied: 7,
  resourceExhausted: 8,
  failedPrecondition: 9,
  outOfRange: 11,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
  unauthenticated: 16,
} as const;

export type Code = (typeof codes)[keyof typeof codes];

/** The reason why a call failed, as its client sees it. */
export class StatusError extends Error {
  override readonly name = 'StatusError';
  readonly code: Code;

  constructor(code: Code, message: string) {
    super(message);
    this.code = code;
  }
}

const etcdError = (code: Code, text: string): StatusError => new StatusError(code, `etcdserver: ${text}`);

/** The errors that etcd defines. Each is created once, so that a flood of refusals captures no stack traces. */
export const errors = {
  compacted: etcdError(codes.outOfRange, 'mvcc: required revision has been compacted'),
  futureRevision: etcdError(codes.outOfRange, 'mvcc: required revision is a future revision'),
  leaseTtlTooLarge: etcdError(codes.outOfRange, 'too large lease TTL'),
  leaseNotFound: etcdError(codes.notFound, 'requested lease not found'),
  requestTooLarge: etcdError(codes.invalidArgument, 'request is too large'),
  emptyKey: etcdError(codes.invalidArgument, 'key is not provided'),
  keyNotFound: etcdError(codes.invalidArgument, 'key not found'),
  valueProvided: etcdError(codes.invalidArgument, 'value is provided'),
  leaseProvided: etcdError(codes.invalidArgument, 'lease is provided'),
  invalidSortOption: etcdError(codes.invalidArgument, 'invalid sort option'),
  duplicateKey: etcdError(codes.invalidArgument, 'duplicate key given in txn request'),
  tooManyOperations: etcdError(codes.invalidArgument, 'too many operations in txn request'),
  noSpace: etcdError(codes.resourceExhausted, 'mvcc: database space exceeded'),
  tooManyRequests: etcdError(codes.resourceExhausted, 'too many requests'),
  permissionDenied: etcdError(codes.permissionDenied, 'permission denied'),
  invalidToken: etcdError(codes.unauthenticated, 'invalid auth token'),
  userEmpty: etcdError(codes.invalidArgument, 'user name is empty'),
  authenticationFailed: etcdError(codes.invalidArgument, 'authentication failed, invalid user ID or password'),
  authenticationNotEnabled: etcdError(codes.failedPrecondition, 'authentication is not enabled'),
  noLeader: etcdError(codes.unavailable, 'no leader'),
  stopped: etcdError(codes.unavailable, 'server stopped'),
  timedOut: etcdError(codes.unavailable, 'request timed out'),
} as const;

const translations: Readonly<Partial<Record<ErrorCode, StatusError>>> = {
  COMPACTED: errors.compacted,
  FUTURE_REVISION: errors.futureRevision,
  NOT_FOUND: errors.leaseNotFound,
  NO_SPACE: errors.noSpace,
  OVERLOADED: errors.tooManyRequests,
  PERMISSION_DENIED: errors.permissionDenied,
  UNAUTHENTICATED: errors.invalidToken,
  UNAVAILABLE: errors.noLeader,
  NOT_LEADER: errors.noLeader,
  DEADLINE_EXCEEDED: errors.timedOut,
};

/** Returns one of etcd's errors with an explanation after its text. */
export function explained({ code, message }: StatusError, explanation: string): StatusError {
  return new StatusError(code, `${message}: ${explanation}`);
}

export function tooManyFields(limit: number): StatusError {
  const remedy = 'It grows with `conclave quota set --txn-ops N`';
  return explained(errors.tooManyOperations, `the request has too many fields; the limit is ${limit}. ${remedy}`);
}

/** Returns the status for an error of a handler or of the member, or `null` for any other error, which is a bug. */
export function toStatus(error: unknown): StatusError | null {
  if (error instanceof StatusError) return error;
  if (!(error instanceof ProtocolError)) return null;
  // This status is safe for a write that may have taken effect, because clientv3 retries only reads after it.
  if (error.outcome === 'unknown') return errors.timedOut;
  const { resource } = error.details;
  // Kubernetes compares the whole text of this error, so it cannot name the quota.
  if (resource === 'requestBytes') return errors.requestTooLarge;
  if (resource === 'txnOps') return explained(errors.tooManyOperations, error.message);
  if (error.code === 'TOO_LARGE') return explained(errors.requestTooLarge, error.message);
  if (error.code === 'LIMIT_EXCEEDED') return explained(errors.tooManyRequests, error.message);
  const isInvalid = error.code === 'INVALID_ARGUMENT' || error.code === 'POLICY_VIOLATION';
  return translations[error.code] ?? new StatusError(isInvalid ? codes.invalidArgument : codes.unknown, error.message);
}
