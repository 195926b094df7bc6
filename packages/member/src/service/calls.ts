// The calls and replies of the request service. They are plain objects, and each transport encodes them itself.
import type { ClientMessage, MemberMessage, QueryRequest, Result, StatusMessage } from '@conclave/protocol';
import type { FirstByRevision } from '@conclave/state-machine';

/**
 * A request to the service. docs/internals/protocol.md describes each type. Its `id` is returned in the reply and shown
 * in the log. A call without an `id` controls a stream and has no reply.
 */
export type Call = Exclude<ClientMessage, { readonly type: 'hello' | 'traced' | 'query' }> | QueryCall;

export interface QueryCall extends QueryRequest {
  /** For a range without a `limit`. Only an adapter can set it. */
  readonly first?: FirstByRevision | undefined;
}

export type CallOf<Type extends Call['type']> = Extract<Call, { readonly type: Type }>;

/** The reply to `mutate`, `query` and `sessionOpen`. */
export interface ResultReply {
  readonly type: 'result';
  readonly id: number;
  /** For a local read, the time since the leader last confirmed this member's state. Otherwise `null`. */
  readonly stalenessMs: number | null;
  readonly result: Result;
}

interface StatusReply extends StatusMessage {
  /** The size of this member's state on disk, or `null` if it has not been measured yet. */
  readonly stateBytes: number | null;
}

/** The one reply to a call. Any call can get the reply `error`. */
export type Reply =
  | Exclude<Extract<MemberMessage, { readonly id: number }>, { readonly type: 'result' | 'status' }>
  | ResultReply
  | StatusReply;

/** A message that is not a reply, such as watch events or the grant of a lock. */
export type Notice = Exclude<MemberMessage, { readonly id: number } | { readonly type: 'welcome' | 'goodbye' }>;

/** The metadata and the reply callback that a transport submits with a call. */
export interface Envelope {
  /** The memory that the call takes, which is about its encoded size unless it has a list. */
  readonly bytes: number;
  /** Monotonic time from which the deadline counts, if the call had to wait in the transport. */
  readonly arrivedMs?: number | null;
  /** W3C trace context. */
  readonly traceparent?: string | null;
  /** Set this if the protocol's decoder has produced the call, which then needs no second check against the schema. */
  readonly isDecoded?: boolean;
  /** Set this if `respond` encodes the reply at once. Its values are then not copied out of the cache. */
  readonly borrowsReply?: boolean;
  /** Set this for the `sessionResume` that is part of a `hello`. It gets a shorter deadline. */
  readonly isHello?: boolean;
  /** Receives the reply, possibly before `submit` returns. If it throws, it next gets that error. */
  readonly respond: (reply: Reply) => void;
}
