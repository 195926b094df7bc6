// A frame is one WebSocket message: a MessagePack array of messages. A peer that sends something else has broken the protocol: the
// connection is closed, because nothing behind the fault can be trusted to mean what it says. That includes message types that a newer
// minor version might have: what both sides know was settled by the version and the features of the handshake, so an unknown type is
// no novelty but a fault.
import { ProtocolError } from '../error.ts';
import { readClientFrame } from '../frequent/frames.ts';
import { Reader } from '../reader.ts';
import { decodedWhole } from '../schema/decode.ts';
import { encodedView } from '../schema/encode.ts';
import { list } from '../schema/structure.ts';
import { SchemaViolation, type Type, within } from '../schema/type.ts';
import { sliceOfSlab } from '../slab.ts';
import { type ClientMessage, clientMessage, type MemberMessage, memberMessage } from './message.ts';
import { wireLimits } from './wire-limits.ts';

interface Side<T> {
  readonly message: Type<T>;
  readonly frame: Type<readonly T[]>;
  readonly maxBytes: number;
}

const client: Side<ClientMessage> = {
  message: clientMessage,
  frame: list(clientMessage, wireLimits.maxFrameMessages),
  maxBytes: wireLimits.maxClientFrameBytes,
};

const member: Side<MemberMessage> = {
  message: memberMessage,
  frame: list(memberMessage, wireLimits.maxFrameMessages),
  maxBytes: wireLimits.maxMemberFrameBytes,
};

/** The array header that `joinFrame` writes in front of the messages. */
const maxFrameHeaderBytes = 3;

const smallFrameBytes = 1_024;

/**
 * One message, for `joinFrame`. Encoded where it arises, so that its fault is told to the one who made it, and not to all whose messages
 * happen to share the frame. Throws INVALID_ARGUMENT or TOO_LARGE, naming field and limit.
 */
export function encodeClientMessage(message: ClientMessage): Uint8Array {
  return encodeOne(client, message);
}

/** As `encodeClientMessage`. */
export function encodeMemberMessage(message: MemberMessage): Uint8Array {
  return encodeOne(member, message);
}

/** The frame of encoded messages. The caller keeps to the limits of its side: `maxFrameMessages`, and the bytes of all plus 3. */
export function joinFrame(messages: readonly Uint8Array[]): Uint8Array {
  const count = messages.length;
  if (count > wireLimits.maxFrameMessages) {
    throw new ProtocolError('PROTOCOL', `frame: ${count} messages, the limit is ${wireLimits.maxFrameMessages}`);
  }
  const frame = new Uint8Array(frameLength(messages));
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

/** All at once; the same bytes as `joinFrame` gives. Throws INVALID_ARGUMENT or TOO_LARGE, naming message, field and limit. */
export function encodeClientFrame(messages: readonly ClientMessage[]): Uint8Array {
  return encode(client, messages);
}

/** As `encodeClientFrame`. */
export function encodeMemberFrame(messages: readonly MemberMessage[]): Uint8Array {
  return encode(member, messages);
}

/**
 * Decodes a frame of a client one message at a time, because a whole frame can take tens of milliseconds. The
 * constructor and `next` throw PROTOCOL, naming message, field and limit. Binary fields are views of the frame.
 */
export class ClientFrameReader {
  /** Number of messages in the frame. */
  readonly length: number;
  /** Small frames and frames of plain requests are cheap, so they are decoded at once. */
  readonly #source: readonly ClientMessage[] | Reader;
  #index = 0;

  constructor(bytes: Uint8Array) {
    checkLength(bytes, client);
    const messages = readClientFrame(bytes) ?? (bytes.length <= smallFrameBytes ? decode(client, bytes) : null);
    this.#source = messages ?? new Reader().begin(bytes);
    this.length = this.#source instanceof Reader ? readMessageCount(this.#source) : this.#source.length;
  }

  get isAtEnd(): boolean {
    return this.#index === this.length;
  }

  /** Returns the next message, or null after the last one. */
  next(): ClientMessage | null {
    if (this.isAtEnd) return null;
    const index = this.#index++;
    if (!(this.#source instanceof Reader)) return this.#source[index] ?? null;
    try {
      const message = clientMessage.read(this.#source);
      if (this.#index === this.length) this.#source.finish();
      return message;
    } catch (error) {
      throw malformed(within(error, `[${index}]`));
    }
  }
}

function readMessageCount(reader: Reader): number {
  const max = wireLimits.maxFrameMessages;
  try {
    const count = reader.array('where a list belongs');
    if (count > max) throw new SchemaViolation(`${count} elements, the limit is ${max}`);
    if (count === 0) reader.finish();
    return count;
  } catch (error) {
    throw malformed(error);
  }
}

/** Decodes all messages of a client's frame. Throws like `ClientFrameReader`. */
export function decodeClientFrame(bytes: Uint8Array): readonly ClientMessage[] {
  const reader = new ClientFrameReader(bytes);
  return Array.from({ length: reader.length }, () => reader.next() as ClientMessage);
}

/** What a member sent. Throws like `decodeClientFrame`. */
export function decodeMemberFrame(bytes: Uint8Array): readonly MemberMessage[] {
  checkLength(bytes, member);
  return decode(member, bytes);
}

function encodeOne<T>(side: Side<T>, message: T): Uint8Array {
  const view = written(side.message, message, 'message');
  if (view.length > side.maxBytes - maxFrameHeaderBytes) throw tooLong('message', view.length, side);
  const bytes = sliceOfSlab(view.length);
  bytes.set(view);
  return bytes;
}

function encode<T>(side: Side<T>, messages: readonly T[]): Uint8Array {
  const view = written(side.frame, messages, 'frame');
  if (view.length > side.maxBytes) throw tooLong('frame', view.length, side);
  return new Uint8Array(view);
}

function written<T>(type: Type<T>, value: T, what: string): Uint8Array {
  try {
    return encodedView(type, value);
  } catch (error) {
    if (!(error instanceof SchemaViolation)) throw error;
    const { limit } = error;
    const [code, details] = limit === null ? (['INVALID_ARGUMENT', {}] as const) : (['TOO_LARGE', { limit }] as const);
    throw new ProtocolError(code, `${what}: ${error.message}`, 'not-applied', details);
  }
}

function tooLong(what: string, length: number, side: Pick<Side<never>, 'maxBytes'>): ProtocolError {
  const limit = side.maxBytes;
  return new ProtocolError('TOO_LARGE', `${what}: ${length} bytes, the limit is ${limit}`, 'not-applied', { limit });
}

function decode<T>(side: Side<T>, bytes: Uint8Array): readonly T[] {
  try {
    return decodedWhole(side.frame, bytes);
  } catch (error) {
    throw malformed(error);
  }
}

function malformed(error: unknown): unknown {
  return error instanceof SchemaViolation ? new ProtocolError('PROTOCOL', `frame: ${error.message}`) : error;
}

function checkLength(bytes: Uint8Array, { maxBytes }: Pick<Side<never>, 'maxBytes'>): void {
  if (bytes.length <= maxBytes) return;
  throw new ProtocolError('PROTOCOL', `frame: ${bytes.length} bytes, the limit is ${maxBytes}`);
}
