import {
  decodeMemberFrame,
  encodeClientMessage,
  fromErrorBody,
  type Hello,
  joinFrames,
  type MemberMessage,
  ProtocolError,
  type Welcome,
  wireLimits,
} from '@conclave/protocol';
import type { Environment, Socket, Timers } from '../platform/environment.ts';

/** Why a connection ended, or never opened. */
export interface ConnectionEnd {
  /**
   * - `broken`: the network or the member's process failed. Reconnecting to the same address may work at once.
   * - `left`: the client gave up on the member, or the member sent a goodbye. Other members are tried first.
   * - `rejected`: this address will reject every further attempt too.
   */
  readonly kind: 'broken' | 'left' | 'rejected';
  readonly reason: string;
  /** The error that the member sent, or its violation of the protocol. `null` if there is none. */
  readonly error: ProtocolError | null;
  /** The retry delay that the member requested. */
  readonly retryAfterMs: number;
}

/** Describes a connection that the client gives up on. */
export function endByClient(reason: string, retryAfterMs = 0): ConnectionEnd {
  return { kind: 'left', reason, error: null, retryAfterMs };
}

/** Errors that a member would return for every hello from this client. */
const permanentErrors: ReadonlySet<string> = new Set(['INVALID_ARGUMENT', 'UNSUPPORTED_VERSION']);

function endByError(error: ProtocolError, retryAfterMs: number): ConnectionEnd {
  return { kind: permanentErrors.has(error.code) ? 'rejected' : 'left', reason: error.message, error, retryAfterMs };
}

export interface ConnectionListener {
  /** The connection is open. The hello follows unless the listener closes the connection. */
  opened(): void;
  /** Builds the hello just before it is sent, so that its session epochs are current. */
  hello(): Hello;
  /** Returns whether a session or hold has passed its deadline, but has not been ended yet. */
  isOverdue(): boolean;
  beforeFrame(): void;
  welcomed(welcome: Welcome, helloSentMs: number): void;
  message(message: MemberMessage): void;
  /** The last event of the connection. */
  ended(end: ConnectionEnd): void;
}

/** One connection to one member, from its hello to its end. */
export class Connection {
  readonly url: string;
  readonly #environment: Environment;
  readonly #listener: ConnectionListener;
  readonly #writer: FrameWriter;
  readonly #socket: Socket;
  #state: 'opening' | 'greeting' | 'open' | 'ended' = 'opening';
  readonly #startedMs: number;
  #helloSentMs = 0;
  /** Messages that wait for the end of this turn, or `null` if messages are handled as they arrive. */
  #postponed: MemberMessage[] | null = null;
  /** The shortest round trip so far. A busy member, a slow lookup or a blocked event loop only lengthen some. */
  roundTripMs = 0;

  constructor(environment: Environment, url: string, listener: ConnectionListener) {
    this.url = url;
    this.#environment = environment;
    this.#listener = listener;
    this.#startedMs = environment.clock.nowMs();
    this.#writer = new FrameWriter(environment.timers, (frame) => {
      if (this.#state !== 'ended') this.#socket.send(frame);
    });
    this.#socket = environment.openSocket(url, {
      opened: () => this.#opened(),
      received: (frame) => this.#received(frame),
      closed: (reason, isPermanent = false) => {
        this.#handlePostponed();
        this.end({ kind: isPermanent ? 'rejected' : 'broken', reason, error: null, retryAfterMs: 0 });
      },
    });
  }

  send(message: Uint8Array): void {
    if (this.#state === 'open') this.#writer.add(message);
  }

  /** Sends at once what would wait for the end of this turn, which the application can delay for seconds. */
  flush(): void {
    this.#writer.flush();
  }

  /** Flushes pending messages and closes the socket without notifying the listener. */
  close(): void {
    if (this.#state === 'ended') return;
    this.#writer.flush();
    this.#state = 'ended';
    this.#socket.close();
  }

  end(end: ConnectionEnd): void {
    if (this.#state === 'ended') return;
    this.#state = 'ended';
    this.#socket.close();
    this.#listener.ended(end);
  }

  #opened(): void {
    if (this.#state !== 'opening') return;
    this.#state = 'greeting';
    this.#listener.opened();
    if (this.#state !== 'greeting') return;
    this.#helloSentMs = this.#environment.clock.nowMs();
    this.#writer.add(encodeClientMessage(this.#listener.hello()));
    this.#writer.flush();
  }

  #received(frame: Uint8Array): void {
    if (this.#state === 'ended') return;
    // The renewal may be among the frames that piled up while the event loop was blocked. Other messages can run the
    // application's code, so they wait until the deadlines have been checked (P3).
    if (this.#postponed === null && this.#state === 'open' && this.#listener.isOverdue()) {
      this.#postponed = [];
      this.#environment.timers.soon(() => this.#handlePostponed());
    }
    this.#handleAll(() => decodeMemberFrame(frame));
  }

  #handlePostponed(): void {
    const messages = this.#postponed;
    this.#postponed = null;
    if (messages !== null && this.#state !== 'ended') this.#handleAll(() => messages);
  }

  #handleAll(read: () => readonly MemberMessage[]): void {
    if (this.#postponed === null) this.#listener.beforeFrame();
    try {
      for (const message of read()) {
        if (this.#postponed === null || message.type === 'keepaliveResponse') this.#handle(message);
        else this.#postponed.push(message);
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.end(endByError(error, 0));
    }
  }

  #handle(message: MemberMessage): void {
    // A listener may have closed the client while it handled an earlier message of this frame.
    if (this.#state === 'ended') return;
    if (message.type === 'goodbye') {
      return this.end(endByError(fromErrorBody(message.error), message.retryAfterMs ?? 0));
    }
    if (message.type !== 'welcome') {
      if (this.#state !== 'open') throw new ProtocolError('PROTOCOL', `${message.type} before the welcome`);
      return this.#listener.message(message);
    }
    if (this.#state !== 'greeting') throw new ProtocolError('PROTOCOL', 'received a second welcome');
    this.#state = 'open';
    const helloSentMs = this.#helloSentMs;
    this.roundTripMs = Math.min(helloSentMs - this.#startedMs, this.#environment.clock.nowMs() - helloSentMs);
    this.#writer.maxFrameBytes = message.maxFrameBytes;
    this.#listener.welcomed(message, helloSentMs);
  }
}

/** Size of the array header that starts a frame. */
const frameHeaderBytes = 3;

/** Batches the messages of one event loop turn into frames. Sending 16 messages in one frame is five times cheaper. */
class FrameWriter {
  readonly #send: (frame: Uint8Array) => void;
  readonly #timers: Timers;
  #messages: Uint8Array[] = [];
  #bytes = frameHeaderBytes;
  #scheduled = false;
  maxFrameBytes: number = wireLimits.maxClientFrameBytes;

  constructor(timers: Timers, send: (frame: Uint8Array) => void) {
    this.#timers = timers;
    this.#send = send;
  }

  add(message: Uint8Array): void {
    const full = this.#messages.length >= wireLimits.maxFrameMessages;
    if (full || this.#bytes + message.length > this.maxFrameBytes) this.flush();
    this.#messages.push(message);
    this.#bytes += message.length;
    if (this.#scheduled) return;
    this.#scheduled = true;
    this.#timers.soon(() => {
      this.#scheduled = false;
      this.flush();
    });
  }

  flush(): void {
    const messages = this.#messages;
    if (messages.length === 0) return;
    this.#messages = [];
    this.#bytes = frameHeaderBytes;
    this.#send(joinFrames(messages));
  }
}
