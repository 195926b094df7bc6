// A frame is one binary WebSocket message: a MessagePack array of protocol messages.
//
// Encoders throw INVALID_ARGUMENT or TOO_LARGE. Decoders throw PROTOCOL, and the caller must close the connection. A
// member treats an unknown message type as such an error, and a client skips the message.

import { checkSize, encode } from './codec.ts';
import { ProtocolError } from './error.ts';
import { limits, wireLimits } from './limits.ts';
import { ClientMessage, MemberMessage } from './messages/message.ts';
import { ResultMessage } from './messages/requests.ts';
import { Result } from './operations/operation.ts';
import { list } from './schema/composites.ts';
import { Reader } from './schema/reader.ts';
import { decodeExact, type Schema } from './schema/schema.ts';
import { messageSlabs } from './schema/slab.ts';
import { prependPath, SchemaViolation, tooLarge } from './schema/violation.ts';

const clientFrame = list(ClientMessage, wireLimits.maxFrameMessages);
const memberFrame = list(MemberMessage, wireLimits.maxFrameMessages);

/** Size of the longest array header that `joinFrames` writes. */
export const maxFrameHeaderBytes = 3;
/** The header of a frame with one message. */
const singleHeader = 0x91;
/** Memory of a decoded field or list element, with its share of the object that holds it. */
const elementBytes = 64;

/** Encodes a frame with one message. Encoding separately keeps an invalid message from failing its whole batch. */
export function encodeClientMessage(message: ClientMessage): Uint8Array {
  return encodeMessage(ClientMessage, message, wireLimits.maxClientFrameBytes);
}

/** Throws unless `encodeClientMessage` would accept the message. */
export function checkClientMessage(message: ClientMessage): void {
  encode(ClientMessage, message, 'INVALID_ARGUMENT', 'request');
}

/** Encodes a frame with one message. */
export function encodeMemberMessage(message: MemberMessage): Uint8Array {
  return encodeMessage(MemberMessage, message, wireLimits.maxMemberFrameBytes);
}

/** A `ResultMessage` whose result is not encoded yet. */
type ResultReply = Omit<ResultMessage, 'result'> & { readonly result: Result };

const resultReply: Pick<Schema<ResultReply>, 'write'> = {
  write({ id, result, stalenessMs }, writer) {
    const { fields, tag } = ResultMessage.shape;
    writer.array(4);
    writer.integer(tag!.number);
    fields['id']!.write(id, writer);
    fields['stalenessMs']!.write(stalenessMs, writer);
    checkSize({ length: writer.embedded(Result, result) }, limits.maxResponseBytes, 'result');
  },
};

/** Like `encodeMemberMessage` after `encodeResult`, but copies the result once instead of three times. */
export function encodeResultMessage(reply: ResultReply): Uint8Array {
  return toFrame(encode(resultReply, reply, 'INTERNAL', 'result'));
}

function encodeMessage<T>(schema: Schema<T>, message: T, maxFrameBytes: number): Uint8Array {
  const view = encode(schema, message, 'INVALID_ARGUMENT', 'message');
  checkSize(view, maxFrameBytes - maxFrameHeaderBytes, 'message');
  return toFrame(view);
}

function toFrame(view: Uint8Array): Uint8Array {
  const frame = messageSlabs.allocate(1 + view.length);
  frame[0] = singleHeader;
  frame.set(view, 1);
  return frame;
}

/** Joins frames of one message each. They must fit within the frame limit, together with a 3-byte header. */
export function joinFrames(messages: readonly Uint8Array[]): Uint8Array {
  const count = messages.length;
  if (count === 1) return messages[0]!;
  if (count > wireLimits.maxFrameMessages) {
    throw new ProtocolError('PROTOCOL', `frame: ${count} messages, the limit is ${wireLimits.maxFrameMessages}`);
  }
  const frame = messageSlabs.allocate(frameLength(messages));
  // Going backward, each message overwrites the header of the next one, which saves creating a view without it.
  for (let [i, end] = [count - 1, frame.length]; i >= 0; i--) {
    const message = messages[i]!;
    frame.set(message, end - message.length);
    end -= message.length - 1;
  }
  if (count < 16) frame[0] = 0x90 | count;
  else frame.set([0xdc, count >> 8, count & 0xff]);
  return frame;
}

function frameLength(messages: readonly Uint8Array[]): number {
  let length = messages.length < 16 ? 1 : maxFrameHeaderBytes;
  for (const message of messages) length += message.length - 1;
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
