// The SDK gets all time, randomness and I/O from here, so that the simulator can run it deterministically.

import type { ConclaveError } from '@conclave/formats';
import type { decompress, isWorthCompressing, packOperation, SessionMetadata } from '@conclave/protocol';

export interface Clock {
  /** Monotonic milliseconds since an arbitrary origin. All deadlines use this clock. */
  nowMs(): number;
  /** Milliseconds since the Unix epoch. */
  wallMs(): number;
}

export type Cancel = () => void;

export interface Timers {
  /** Starts a timer that keeps the process alive until it fires or is canceled. */
  after(delayMs: number, run: () => void): Cancel;
  /** Runs the callback at the end of this event loop turn, after pending I/O. */
  soon(run: () => void): void;
  /** Runs the callback at the end of every turn, without keeping the event loop awake. Only Node.js can do that. */
  readonly everyTurn?: ((run: () => void) => Cancel) | undefined;
}

/** The runtime's functions from which the real clock and timers are built. */
export interface HostTimers {
  readonly performance: { now(): number };
  setTimeout(this: void, run: () => void, delayMs?: number): unknown;
  clearTimeout(this: void, timer: unknown): void;
  readonly setImmediate?: (run: () => void) => unknown;
}

/** Compresses and unpacks large values. Only Node.js has it, and other runtimes use whole values. */
export interface Compression {
  readonly decompress: typeof decompress;
  readonly isWorthCompressing: typeof isWorthCompressing;
  readonly packOperation: typeof packOperation;
}

export interface Random {
  /** Returns a number in [0, 1), for jitter. */
  fraction(): number;
  /** Returns cryptographically secure bytes, for secrets and idempotency keys. */
  bytes(length: number): Uint8Array;
}

export interface SocketEvents {
  opened(): void;
  received(frame: Uint8Array): void;
  /** The last event. `isPermanent` means that further attempts at this URL will fail the same way. */
  closed(reason: string, isPermanent?: boolean): void;
}

export interface Socket {
  /** Whether an opening socket is past the point where a new one could be faster, because its peer has answered. */
  readonly isProgressing?: boolean;
  send(frame: Uint8Array): void;
  /** Closes the socket. No events follow. */
  close(): void;
}

/** The certificate authorities that one client trusts, as PEM text. Its TLS sessions are cached under this object. */
export interface Trust {
  readonly ca?: string | undefined;
}

/** Opens a WebSocket. Never throws: an invalid URL is reported through `closed`. */
export type OpenSocket = (url: string, events: SocketEvents, trust?: Trust, metadata?: SessionMetadata) => Socket;

/**
 * Runs as the process exits, so nothing asynchronous follows. It can return a function that tells the cluster, which is
 * called after all listeners, unless work outlives the process.
 */
export type ExitListener = (code: number) => (() => void) | null;

export interface Environment {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly openSocket: OpenSocket;
  /** Adds the labels that describe this process to the metadata of a new session. */
  readonly labelSession?: ((metadata: SessionMetadata) => SessionMetadata) | undefined;
  /** Adds a listener. Only the main thread of Node.js has this. */
  readonly onExit?: ((listener: ExitListener) => Cancel) | undefined;
  /** Reports an error that has no caller, such as an exception from a listener. */
  readonly report: (error: unknown, where: string) => void;
  /** Reports a probable mistake in the application. Without it, the client does not look for any. */
  readonly warn?: ((message: string) => void) | undefined;
  readonly tracer?: Tracer | undefined;
  /** Returns why no member can serve the client, if that is known. The client sets it, to explain its timeouts. */
  readonly linkError?: () => ConclaveError | null;
}

/** The subset of OpenTelemetry's `Span` that the client uses. */
export interface Span {
  /** Returns the IDs that members attach their own spans to. */
  spanContext(): { readonly traceId: string; readonly spanId: string; readonly traceFlags: number };
  /** Receives the session and sequence number of a write, and the code and outcome of a failure. */
  setAttributes(attributes: Record<string, string | number | boolean>): unknown;
  /** Receives `sent` for each attempt and `refused` for each transient error. */
  addEvent(name: string, attributes?: Record<string, string | number | boolean>): unknown;
  /** Called if the request fails. */
  setStatus(status: { code: number; message?: string }): unknown;
  /** Called once, when the request settles. */
  end(): void;
}

/** The subset of OpenTelemetry's `Tracer` that the client uses. */
export interface Tracer {
  /** Called at the start of each request. */
  startSpan(name: string, options?: { kind?: number; attributes?: Record<string, string | number | boolean> }): Span;
}
