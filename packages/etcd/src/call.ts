// The interface between the transports (gRPC and JSON) and the handlers in `calls/`, which know neither of them.
import type { CallOf, Notice, Reply, RequestService } from '@conclave/member';
import type { ClientOperation, Consistency, Result, Revision } from '@conclave/protocol';
import type { ResponseHeader } from './schema/messages.ts';

export type ResultOf<Operation extends ClientOperation> = Extract<Result, { readonly type: Operation['type'] }>;

/** The other requests that handlers send to the member, each with the type of its reply. */
interface ReplyTypes {
  readonly keepalive: 'keepaliveResponse';
  readonly leaseTimes: 'leaseTimesResponse';
  readonly statusRequest: 'status';
}

export type ControlType = keyof ReplyTypes;
export type ControlReply<Type extends ControlType> = Extract<Reply, { readonly type: ReplyTypes[Type] }>;

/** The member's state that responses report. Reading it costs almost nothing. */
export type ClusterView = Omit<RequestService['cluster'], 'leadership'>;

export type WatchNotice = Extract<Notice, { readonly type: `watch${string}` }>;

/** One watch of the member. It ends with its call at the latest. */
export interface MemberWatch {
  /** Allows the member to send this many more bytes of events. */
  grant(bytes: number): void;
  /** No notice follows. */
  cancel(): void;
}

/**
 * One etcd call of an authenticated client.
 *
 * Its methods reject with `ProtocolError` if the member refuses, and as soon as the call has ended. A handler need not
 * catch that: the transport translates it with `toStatus`.
 */
export interface Call {
  readonly cluster: ClusterView;
  /** Whether it has sent a write that was not refused. */
  readonly mayHaveWritten: boolean;

  /** Returns a response header. `revision` defaults to the member's current one. */
  header(revision?: Revision): ResponseHeader;

  query<Query extends ClientOperation>(
    query: Query,
    consistency: Consistency,
    first?: CallOf<'query'>['first'],
  ): Promise<ResultOf<Query>>;

  /** Sends a write once. etcd does not deduplicate writes either. */
  mutate<Mutation extends ClientOperation>(mutation: Mutation): Promise<ResultOf<Mutation>>;

  control<Type extends ControlType>(type: Type, fields: Omit<CallOf<Type>, 'id' | 'type'>): Promise<ControlReply<Type>>;

  /**
   * Creates a watch. `onNotice` receives only the notices that concern it, possibly within this call.
   *
   * @throws ProtocolError if the login has too many watches.
   */
  watch(options: Omit<CallOf<'watchCreate'>, 'type' | 'watch'>, onNotice: (notice: WatchNotice) => void): MemberWatch;

  /** Asks for a `watchProgress` for each watch of this call. */
  requestProgress(): void;

  /**
   * Takes memory for data that the handler collects. It is released when the response has been sent.
   *
   * @throws StatusError if there is no room. A unary handler that has not written then runs again once there is.
   */
  reserve(bytes: number): void;

  /** Runs `work` again whenever `reserve` finds no room, unless it has written. It waits without what it reserved. */
  collect<T>(work: () => Promise<T>): Promise<T>;

  /** Runs work that may take milliseconds in the client's turn, and charges the client for it. */
  inTurn<T>(bytes: number, work: () => T): Promise<T>;

  /**
   * Calls `listener` if the call ends before its handler has responded: the client canceled it, its deadline passed or
   * its login closed. Within the listener, `mutate` still reaches the member while the login is open.
   */
  onAbort(listener: () => void): void;
}

/** A message that is already encoded. Protobuf messages can be concatenated, so a large one stays in pieces. */
export type Encoded = readonly Uint8Array[];

/** Serves a call with one request and one response. It may reject with `StatusError` or `ProtocolError`. */
export type UnaryHandler<Request, Response> = (call: Call, request: Request) => Promise<Response | Encoded>;

/** The responses of a stream. After the stream has ended, all methods do nothing. */
export interface Responses<Response> {
  /** Calls `onWritten` once the transport no longer holds the message. */
  send(response: Response | Encoded, onWritten?: () => void): void;
  /** Ends the stream after the responses sent so far, with the status of `error` if there is one. */
  end(error?: unknown): void;
}

/** The requests of a stream. An exception in either method ends the stream with its status. */
export interface Requests<Request> {
  /** If this returns a promise, neither method is called until it resolves. The promise never rejects. */
  receive(request: Request): Promise<void> | void;
  /** The client sends no more requests, but still reads responses. */
  end(): void;
}

/** Serves a stream, until it calls `responses.end` or the call is aborted. */
export type StreamHandler<Request, Response> = (call: Call, responses: Responses<Response>) => Requests<Request>;
