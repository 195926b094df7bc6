import { ConclaveError } from '@conclave/formats';
import {
  decodeMemberFrame,
  encodeClientMessage,
  fromErrorBody,
  type Hello,
  joinFrames,
  type MemberMessage,
  maxFrameHeaderBytes,
  ProtocolError,
  type Welcome,
  wireLimits,
} from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import { startTimeout } from '../call/call.ts';
import type { Cancel, Environment, Socket, Timers } from '../platform/environment.ts';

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
  /** How long to wait before the address is tried again. */
  readonly retryAfterMs: number;
}

/** Describes a connection that the client gives up on. */
export function endByClient(reason: string, retryAfterMs = 0): ConnectionEnd {
  return { kind: 'left', reason, error: null, retryAfterMs };
}

export function endError(url: string, { error, reason }: ConnectionEnd): ConclaveError {
  return new ConclaveError(error?.code ?? 'UNAVAILABLE', `${url}: ${reason}`, { details: error?.details ?? {} });
}

export function endByError(error: ProtocolError, retryAfterMs: number): ConnectionEnd {
  const isForEveryHello = error.code === 'INVALID_ARGUMENT' || error.code === 'UNSUPPORTED_VERSION';
  return { kind: isForEveryHello ? 'rejected' : 'left', reason: error.message, error, retryAfterMs };
}

export interface ConnectionListener {
  hello(): Hello;
  /** Returns whether a session or hold has passed its deadline, but has not been ended yet. */
  isOverdue(): boolean;
  beforeFrame(): void;
  /** The member has answered the hello, or `ping`. */
  answered(welcome: Welcome): void;
  message(message: MemberMessage): void;
  /** The last event of the connection. */
  ended(end: ConnectionEnd): void;
}

/** Request ID of `ping`. The exchange never uses it. */
const pingId = 0xffff_fffe;

/** One connection to one member, from its hello to its end. */
export class Connection {
  readonly url: string;
  /** The credentials in its hello. */
  readonly token: string | null;
  /** `null` during the handshake. Later changes to the members are applied to it. */
  welcome: Welcome | null = null;
  /** When the handshake or `ping` began that the member has yet to answer, or `null`. */
  askedMs: number | null;
  answeredMs = 0;
  /** What the member said in that answer, and how long it took. A handshake counts from its hello. */
  answer: { readonly hasQuorum: boolean; readonly tookMs: number } = { hasQuorum: false, tookMs: 0 };
  state: 'opening' | 'greeting' | 'open' | 'ended' = 'opening';
  readonly #environment: Environment;
  readonly #listener: ConnectionListener;
  readonly #writer: FrameWriter;
  readonly #socket: Socket;
  readonly #startedMs: number;
  #helloSentMs = 0;
  #cancelTimeout: Cancel | null = null;
  /** Messages that wait for the end of this turn, or `null` if messages are handled as they arrive. */
  #postponed: MemberMessage[] | null = null;
  /** The shortest round trip so far. A busy member, a slow lookup or a blocked event loop only lengthen some. */
  roundTripMs = 0;

  constructor(environment: Environment, url: string, token: string | null, listener: ConnectionListener) {
    this.url = url;
    this.token = token;
    this.#environment = environment;
    this.#listener = listener;
    this.askedMs = this.#startedMs = environment.clock.nowMs();
    this.#writer = new FrameWriter(environment.timers, (frame) => {
      if (this.state !== 'ended') this.#socket.send(frame);
    });
    this.#socket = environment.openSocket(url, {
      opened: () => this.#opened(),
      received: (frame) => this.#received(frame),
      closed: (reason, isPermanent = false) => {
        this.#handlePostponed();
        this.end({ kind: isPermanent ? 'rejected' : 'broken', reason, error: null, retryAfterMs: 0 });
      },
    });
    this.#expectAnswer(bounds.silentHandshakeMs);
  }

  /** Asks whether the member answers and has a quorum, unless that question is still open. */
  ping(): void {
    if (this.askedMs !== null) return;
    this.askedMs = this.#environment.clock.nowMs();
    this.send(encodeClientMessage({ type: 'ping', id: pingId }));
    this.flush();
    this.#expectAnswer(bounds.answerTimeoutMs);
  }

  /** A handshake that makes progress gets more time, because it may be waiting in a busy member's queue. */
  #expectAnswer(delayMs: number): void {
    this.#cancelTimeout?.();
    this.#cancelTimeout = startTimeout(this.#environment, delayMs, (firedMs) => {
      const silentMs = firedMs - (this.askedMs ?? 0);
      const isWaiting = this.state === 'opening' && this.#socket.isProgressing === true;
      if (isWaiting && silentMs < bounds.maxHandshakeMs) this.#expectAnswer(delayMs);
      else this.end(endByClient(`no response within ${Math.round(silentMs)} ms`));
    });
  }

  #answered(hasQuorum: boolean): void {
    this.#cancelTimeout?.();
    this.answeredMs = this.#environment.clock.nowMs();
    this.answer = { hasQuorum, tookMs: this.answeredMs - Math.max(this.askedMs ?? 0, this.#helloSentMs) };
    this.askedMs = null;
    this.#listener.answered(this.welcome as Welcome);
  }

  send(message: Uint8Array): void {
    if (this.state === 'open') this.#writer.add(message);
  }

  /** Sends at once what would wait for the end of this turn, which the application can delay for seconds. */
  flush(): void {
    this.#writer.flush();
  }

  /** Flushes pending messages and closes the socket without notifying the listener. */
  close(shouldFlush = true): void {
    if (this.state === 'ended') return;
    if (shouldFlush) this.#writer.flush();
    this.state = 'ended';
    this.#cancelTimeout?.();
    this.#socket.close();
  }

  end(end: ConnectionEnd): void {
    if (this.state === 'ended') return;
    this.close(false);
    this.#listener.ended(end);
  }

  #opened(): void {
    if (this.state !== 'opening') return;
    this.state = 'greeting';
    this.#expectAnswer(bounds.answerTimeoutMs);
    this.#helloSentMs = this.#environment.clock.nowMs();
    this.#writer.add(encodeClientMessage(this.#listener.hello()));
    this.#writer.flush();
  }

  #received(frame: Uint8Array): void {
    if (this.state === 'ended') return;
    // The renewal may be among the frames that piled up while the event loop was blocked. Other messages can run the
    // application's code, so they wait until the deadlines have been checked (P3).
    if (this.#postponed === null && this.state === 'open' && this.#listener.isOverdue()) {
      this.#postponed = [];
      this.#environment.timers.soon(() => this.#handlePostponed());
    }
    this.#handleAll(() => decodeMemberFrame(frame));
  }

  #handlePostponed(): void {
    const messages = this.#postponed;
    this.#postponed = null;
    if (messages !== null && this.state !== 'ended') this.#handleAll(() => messages);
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
      this.end(endByError(error, error.code === 'UNAVAILABLE' ? bounds.backoffCapMs : 0));
    }
  }

  #handle(message: MemberMessage): void {
    // A listener may have closed the client while it handled an earlier message of this frame.
    if (this.state === 'ended') return;
    if (message.type === 'goodbye') {
      return this.end(endByError(fromErrorBody(message.error), message.retryAfterMs ?? 0));
    }
    if (message.type !== 'welcome') {
      if (this.welcome === null) throw new ProtocolError('PROTOCOL', `${message.type} before the welcome`);
      if (message.type === 'pong' && message.id === pingId) return this.#answered(message.hasQuorum);
      if (message.type === 'membersChanged') {
        const foundedAtMs = this.welcome.foundedAtMs ?? message.foundedAtMs;
        this.welcome = { ...this.welcome, members: message.members, foundedAtMs };
      }
      return this.#listener.message(message);
    }
    if (this.state !== 'greeting') throw new ProtocolError('PROTOCOL', 'received a second welcome');
    this.state = 'open';
    const greetedMs = this.#environment.clock.nowMs() - this.#helloSentMs;
    this.roundTripMs = Math.min(this.#helloSentMs - this.#startedMs, greetedMs);
    this.#writer.maxFrameBytes = message.maxFrameBytes;
    this.welcome = message;
    this.#answered(message.leaderId !== null);
  }
}

/** Batches the messages of one event loop turn into frames. Sending 16 messages in one frame is five times cheaper. */
class FrameWriter {
  readonly #send: (frame: Uint8Array) => void;
  readonly #timers: Timers;
  #messages: Uint8Array[] = [];
  #bytes = maxFrameHeaderBytes;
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
    if (this.#messages.length === 1) this.#timers.soon(() => this.flush());
  }

  flush(): void {
    const messages = this.#messages;
    if (messages.length === 0) return;
    this.#messages = [];
    this.#bytes = maxFrameHeaderBytes;
    this.#send(joinFrames(messages));
  }
}
