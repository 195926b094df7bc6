// The interface between the transports (gRPC and JSON) and the handlers in `calls/`, which know neither of them.
import type { CallContext } from './call-context.ts';

/** One etcd call of an authenticated client. A handler need not catch errors: the transport applies `toStatus`. */
export type Call = Omit<CallContext, 'close' | 'end' | 'isPending' | 'release' | 'sweep' | 'unlessEnded'>;

/** A message that is already encoded. Protobuf messages can be concatenated, so a large one stays in pieces. */
export type Encoded = readonly Uint8Array[];

export const sizeOfEncoded = (pieces: Encoded): number => pieces.reduce((sum, { length }) => sum + length, 0);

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
