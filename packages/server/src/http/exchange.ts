/**
 * One parsed request, and the means to stream its response. The API knows nothing else about its transport, so it also
 * runs in the simulator.
 */
export interface HttpExchange {
  readonly method: string;
  /** The path and the query. */
  readonly url: string;
  /** All values of each header, by its name in lower case. */
  readonly headersDistinct: Readonly<Partial<Record<string, readonly string[]>>>;
  /** Remote IP address. Without it the client counts as local. */
  readonly address: string | undefined;
  /** Aborts when the response has been sent or the client has left. */
  readonly signal: AbortSignal;
  readBody(): AsyncIterable<Buffer> | Iterable<Buffer>;
  /** Must be called before a request waits or streams. Throws `ProtocolError` if there is no room for it. */
  keepOpen(): void;
  /** Sends server-sent events. The first call responds with status 200. */
  sendEvents(events: Buffer, onWritten: () => void): void;
  /** Closes the connection, and drops all that is unsent. */
  destroy(): void;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  /** Encoded JSON. */
  readonly body: Buffer;
}

/** The last events of a response that `sendEvents` has begun. */
export interface StreamEnd {
  readonly events: string;
}
