import {
  decodeMemberFrame,
  encodeClientMessage,
  fromErrorBody,
  type Hello,
  type MemberMessage,
  ProtocolError,
  type Welcome,
} from '@conclave/protocol';
import type { Environment, Socket } from '../environment.ts';
import { FrameWriter } from './frame-writer.ts';

/** Why a connection ended, or never opened. */
export interface ConnectionEnd {
  /**
   * - `broken`: the network or the member's process. A new connection to the same address may work at once.
   * - `left`: by the client or by the member's goodbye. Other members are the better choice.
   * - `refused`: every further attempt at this address will be refused as well.
   */
  readonly kind: 'broken' | 'left' | 'refused';
  readonly reason: string;
  /** The error that the member sent, or its violation of the protocol. `null` if there is none. */
  readonly error: ProtocolError | null;
  /** How long the member asked not to be tried again. */
  readonly retryAfterMs: number;
}

/** Returns the end of a connection that the client gives up. */
export function leftBecause(reason: string, retryAfterMs = 0): ConnectionEnd {
  return { kind: 'left', reason, error: null, retryAfterMs };
}

/** Errors that a member would answer to every hello of this client. */
const lastingErrors: ReadonlySet<string> = new Set(['INVALID_ARGUMENT', 'UNSUPPORTED_VERSION']);

function endedBy(error: ProtocolError, retryAfterMs: number): ConnectionEnd {
  return { kind: lastingErrors.has(error.code) ? 'refused' : 'left', reason: error.message, error, retryAfterMs };
}

export interface ConnectionListener {
  /** The connection is open. The hello follows unless the listener closes the connection. */
  opened(): void;
  /** Made when it leaves, so that epochs and times are those of this moment. */
  hello(): Hello;
  /** Before each frame is looked at. */
  arriving(): void;
  welcomed(welcome: Welcome, helloSentMs: number): void;
  message(message: MemberMessage): void;
  /** Once; nothing comes after it. */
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
  #helloSentMs = 0;

  constructor(environment: Environment, url: string, listener: ConnectionListener) {
    this.url = url;
    this.#environment = environment;
    this.#listener = listener;
    this.#writer = new FrameWriter(environment.timers, (frame) => {
      if (this.#state !== 'ended') this.#socket.send(frame);
    });
    this.#socket = environment.openSocket(url, {
      opened: () => this.#opened(),
      received: (frame) => this.#received(frame),
      closed: (reason, isRefused = false) => {
        this.end({ kind: isRefused ? 'refused' : 'broken', reason, error: null, retryAfterMs: 0 });
      },
    });
  }

  get isOpen(): boolean {
    return this.#state === 'open';
  }

  send(message: Uint8Array): void {
    if (this.#state === 'open') this.#writer.add(message);
  }

  /** What was sent leaves before it closes. */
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
    this.#listener.arriving();
    try {
      for (const message of decodeMemberFrame(frame)) this.#handle(message);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.end(endedBy(error, 0));
    }
  }

  #handle(message: MemberMessage): void {
    // The application may have closed the client while it was told the one before.
    if (this.#state === 'ended') return;
    if (message.type === 'goodbye') {
      return this.end(endedBy(fromErrorBody(message.error), message.retryAfterMs ?? 0));
    }
    if (message.type !== 'welcome') {
      if (this.#state !== 'open') throw new ProtocolError('PROTOCOL', `${message.type} before the welcome`);
      return this.#listener.message(message);
    }
    if (this.#state !== 'greeting') throw new ProtocolError('PROTOCOL', 'welcome: it was said before');
    this.#state = 'open';
    this.#writer.maxFrameBytes = message.maxFrameBytes;
    this.#listener.welcomed(message, this.#helloSentMs);
  }
}
