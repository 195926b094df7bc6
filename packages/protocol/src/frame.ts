// A frame is one binary WebSocket message: a MessagePack array of protocol messages.
//
// Encoders throw INVALID_ARGUMENT or TOO_LARGE. Decoders throw PROTOCOL, and the caller must close the connection. A
// member treats an unknown message type as such an error, and a client skips the message.

import { checkSize, encode } from './codec.ts';
import { ProtocolError } from './error.ts';
import { wireLimits } from './limits.ts';
import { ClientMessage, MemberMessage } from './messages/message.ts';
import { list } from './schema/composites.ts';
import { Reader } from './schema/reader.ts';
import { decodeExact, type Schema } from './schema/schema.ts';
import { messageSlabs } from './schema/slab.ts';
import { prependPath, SchemaViolation, tooLarge } from './schema/violation.ts';

const clientFrame = list(ClientMessage, wireLimits.maxFrameMessages);
const memberFrame = list(MemberMessage, wireLimits.maxFrameMessages);

/** Size of the longest array header that `joinFrame` writes. */
const maxFrameHeaderBytes = 3;
/** Memory of a decoded field or list element, with its share of the object that holds it. */
const elementBytes = 64;

/** Encodes one message for `joinFrame`. Encoding separately keeps an invalid message from failing its whole batch. */
export function encodeClientMessage(message: ClientMessage): Uint8Array {
  return encodeMessage(ClientMessage, message, wireLimits.maxClientFrameBytes);
}

/** Throws unless `encodeClientMessage` would accept the message. */
export function checkClientMessage(message: ClientMessage): void {
  encode(ClientMessage, message, 'INVALID_ARGUMENT', 'request');
}

/** Encodes one message for `joinFrame`. */
export function encodeMemberMessage(message: MemberMessage): Uint8Array {
  return encodeMessage(MemberMessage, message, wireLimits.maxMemberFrameBytes);
}

function encodeMessage<T>(schema: Schema<T>, message: T, maxFrameBytes: number): Uint8Array {
  const view = encode(schema, message, 'INVALID_ARGUMENT', 'message');
  checkSize(view, maxFrameBytes - maxFrameHeaderBytes, 'message');
  return messageSlabs.copy(view);
}

/** Builds a frame from encoded messages. The messages plus a 3-byte header must fit within the frame limit. */
export function joinFrame(messages: readonly Uint8Array[]): Uint8Array {
  const count = messages.length;
  if (count > wireLimits.maxFrameMessages) {
    throw new ProtocolError('PROTOCOL', `frame: ${count} messages, the limit is ${wireLimits.maxFrameMessages}`);
  }
  const frame = messageSlabs.allocate(frameLength(messages));
  let offset = 0;
  if (count < 16) frame[offset++] = 0x90 | count;
  else {
    frame[offset++] = 0xdc;
    frame[offset++] = count >> 8;
    frame[offset++] = count & 0xff;
  }
  for (const message of messages) {
    frame.set(message, offset);
    offset += message.length;
  }
  return frame;
}

function frameLength(messages: readonly Uint8Array[]): number {
  let length = messages.length < 16 ? 1 : maxFrameHeaderBytes;
  for (const message of messages) length += message.length;
  return length;
}

export function encodeClientFrame(messages: readonly ClientMessage[]): Uint8Array {
  return encodeFrame(clientFrame, messages, wireLimits.maxClientFrameBytes);
}

export function encodeMemberFrame(messages: readonly MemberMessage[]): Uint8Array {
  return encodeFrame(memberFrame, messages, wireLimits.maxMemberFrameBytes);
}

function encodeFrame<T>(schema: Schema<T>, messages: T, maxFrameBytes: number): Uint8Array {
  const view = encode(schema, messages, 'INVALID_ARGUMENT', 'frame');
  checkSize(view, maxFrameBytes, 'frame');
  return new Uint8Array(view);
}

/**
 * Decodes a client's frame one message at a time, because a whole frame can block the event loop for tens of
 * milliseconds. Both the constructor and `next` can throw. Binary fields are views of the frame.
 */
export class ClientFrameReader {
  /** Number of messages in the frame. */
  readonly length: number;
  readonly #reader = new Reader();
  #index = 0;
  #lastOffset = 0;

  constructor(bytes: Uint8Array) {
    checkSize(bytes, wireLimits.maxClientFrameBytes, 'frame', 'PROTOCOL');
    this.length = readMessageCount(this.#reader.begin(bytes));
  }

  get isAtEnd(): boolean {
    return this.#index === this.length;
  }

  /** Returns the next message, or null after the last one. */
  next(): ClientMessage | null {
    if (this.isAtEnd) return null;
    const index = this.#index++;
    this.#lastOffset = this.#reader.offset;
    this.#reader.elements = 0;
    try {
      const message = ClientMessage.read(this.#reader);
      if (this.#index === this.length) this.#reader.finish();
      return message;
    } catch (error) {
      throw toFrameError(prependPath(error, `[${index}]`));
    }
  }

  /** About how much memory the last message takes. A list of small elements takes far more than its encoding. */
  get lastMessageBytes(): number {
    return Math.max(this.#reader.offset - this.#lastOffset, this.#reader.elements * elementBytes);
  }

  /** Makes `next` decode its last message again. */
  unread(): void {
    this.#index--;
    this.#reader.rewind(this.#lastOffset);
  }
}

function readMessageCount(reader: Reader): number {
  const max = wireLimits.maxFrameMessages;
  try {
    const count = reader.array();
    if (count > max) throw tooLarge(count, 'elements', max);
    if (count === 0) reader.finish();
    return count;
  } catch (error) {
    throw toFrameError(error);
  }
}

/** Decodes a member's frame. Binary fields are views of the frame. */
export function decodeMemberFrame(frame: Uint8Array): readonly MemberMessage[] {
  checkSize(frame, wireLimits.maxMemberFrameBytes, 'frame', 'PROTOCOL');
  try {
    return decodeExact(memberFrame, frame, true);
  } catch (error) {
    throw toFrameError(error);
  }
}

function toFrameError(error: unknown): unknown {
  return error instanceof SchemaViolation ? new ProtocolError('PROTOCOL', `frame: ${error.message}`) : error;
}
