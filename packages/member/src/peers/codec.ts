import type { MemberId } from '@conclave/core';
import {
  decodeReview,
  encodeReview,
  type Flow,
  type Identity,
  maxEntryCommands,
  type Review,
} from '@conclave/protocol';
// Unlike the main entry point, this one loads neither Node.js modules nor the native addon.
import { Packr } from 'msgpackr/pack';
import { asError } from '../component.ts';
import { type Packed, type PeerMessage, packedMessages } from './messages.ts';
import { readRaft, writeRaft } from './raft-codec.ts';
import { type Fields, keyOf, object } from './shape.ts';
import { FrameReader, FrameWriter, PeerProtocolError } from './wire.ts';

/** Sent in the hello. Both ends of a connection must have the same version. */
export const peerProtocolVersion = 1;

/** Part of the wire format: never renumber. */
const tags = { raft: 1, forward: 2, proposed: 3, snapshotChunk: 4, packed: 5 } as const;

const identityTags = { none: 0, session: 1, key: 2 } as const satisfies Record<Identity['by'], number>;

/** Plain MessagePack maps. Decoded bytes are copies, so a handler can keep them without retaining the frame. */
const packr = new Packr({ useRecords: false, structuredClone: false, copyBuffers: true });
const packedHeader = object({ type: keyOf(packedMessages) });
const writer = new FrameWriter();

/** Packs messages into frames. A frame ends with the message that brings it to `targetBytes` or more. */
export function encodePeerFrames(messages: readonly PeerMessage[], targetBytes: number): Uint8Array[] {
  const frames: Uint8Array[] = [];
  for (const message of messages) {
    writeMessage(message);
    if (writer.length >= targetBytes) frames.push(writer.take());
  }
  if (writer.length > 0) frames.push(writer.take());
  return frames;
}

function writeMessage(message: PeerMessage): void {
  if (isPacked(message)) {
    writer.byte(tags.packed);
    return writer.bytes(packr.pack(message));
  }
  writer.byte(tags[message.type]);
  switch (message.type) {
    case 'raft':
      return writeRaft(writer, message.message);
    case 'forward':
      writer.number(message.request);
      writeIdentity(message.identity);
      writeOptionalString(message.author);
      writeOptionalString(message.reason);
      writeFlow(message.flow);
      writer.boolean(message.rulesIndex !== null);
      if (message.rulesIndex !== null) writer.number(message.rulesIndex);
      writer.boolean(message.review !== null);
      if (message.review !== null) writer.bytes(encodeReview(message.review));
      return writer.bytes(message.operation);
    case 'proposed':
      writer.number(message.request);
      writer.number(message.index);
      writer.number(message.term);
      return writer.number(message.position);
    case 'snapshotChunk':
      writer.string(message.id);
      writer.number(message.number);
      return writer.bytes(message.bytes);
  }
}

function isPacked(message: PeerMessage): message is Packed {
  return message.type in packedMessages;
}

function writeIdentity(identity: Identity): void {
  writer.byte(identityTags[identity.by]);
  if (identity.by === 'session') {
    writer.number(identity.session);
    writer.number(identity.sequence);
    writer.number(identity.acknowledgedBelow);
    writer.number(identity.epoch);
  } else if (identity.by === 'key') {
    writer.bytes(identity.key);
  }
}

function writeFlow(flow: Flow | null): void {
  writeOptionalString(flow?.client ?? null);
  if (flow !== null) writer.number(flow.connection);
}

function writeOptionalString(text: string | null): void {
  writer.boolean(text !== null);
  if (text !== null) writer.string(text);
}

/** Throws `PeerProtocolError` if any part of the frame is malformed. */
export function decodePeerFrame(bytes: Uint8Array, from: MemberId, to: MemberId): PeerMessage[] {
  const reader = new FrameReader(bytes);
  const messages: PeerMessage[] = [];
  while (!reader.isAtEnd) messages.push(readMessage(reader, from, to));
  return messages;
}

function readMessage(reader: FrameReader, from: MemberId, to: MemberId): PeerMessage {
  const tag = reader.byte();
  switch (tag) {
    case tags.raft:
      return { type: 'raft', message: readRaft(reader, from, to) };
    case tags.forward:
      return {
        type: 'forward',
        request: reader.number(),
        identity: readIdentity(reader),
        author: readOptionalString(reader),
        reason: readOptionalString(reader),
        flow: readFlow(reader),
        rulesIndex: reader.boolean() ? reader.number() : null,
        review: reader.boolean() ? readReview(reader) : null,
        operation: reader.bytes(),
      };
    case tags.proposed:
      return {
        type: 'proposed',
        request: reader.number(),
        index: reader.number(),
        term: reader.number(),
        position: readPosition(reader),
      };
    case tags.snapshotChunk:
      return { type: 'snapshotChunk', id: reader.string(), number: reader.number(), bytes: reader.bytes() };
    case tags.packed:
      return readPacked(reader);
    default:
      throw new PeerProtocolError(`unknown peer message tag ${tag}`);
  }
}

function readPacked(reader: FrameReader): Packed {
  try {
    const decoded: unknown = packr.unpack(reader.bytes());
    const { type } = packedHeader(decoded, 'message');
    return { type, ...object<Fields>(packedMessages[type])(decoded, type) } as Packed;
  } catch (error) {
    // msgpackr throws errors of many kinds, including a stack overflow for deeply nested input.
    throw new PeerProtocolError(`invalid peer message: ${asError(error).message}`, { cause: error });
  }
}

function readIdentity(reader: FrameReader): Identity {
  const tag = reader.byte();
  switch (tag) {
    case identityTags.none:
      return { by: 'none' };
    case identityTags.session:
      return {
        by: 'session',
        session: reader.number(),
        sequence: reader.number(),
        acknowledgedBelow: reader.number(),
        epoch: reader.number(),
      };
    case identityTags.key:
      return { by: 'key', key: reader.bytes() };
    default:
      throw new PeerProtocolError(`unknown identity tag ${tag}`);
  }
}

function readFlow(reader: FrameReader): Flow | null {
  const client = readOptionalString(reader);
  return client === null ? null : { client, connection: reader.number() };
}

function readReview(reader: FrameReader): Review {
  try {
    return decodeReview(reader.bytes());
  } catch (error) {
    throw new PeerProtocolError(`invalid review: ${asError(error).message}`, { cause: error });
  }
}

function readOptionalString(reader: FrameReader): string | null {
  return reader.boolean() ? reader.string() : null;
}

function readPosition(reader: FrameReader): number {
  const position = reader.number();
  if (position < maxEntryCommands) return position;
  throw new PeerProtocolError(`command position must be less than ${maxEntryCommands}, got ${position}`);
}
