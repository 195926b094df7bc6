// A frame is a sequence of messages, and each begins with a tag. Every write waits for an append and its acceptance,
// so those two have a fixed layout (docs/decisions/wire-encoding.md). The connection implies their sender and
// receiver.
//
//     packed           length | MessagePack
//     append           term | prevIndex | prevTerm | commit | count | entries, each: term | kind | length | data
//     appendAccepted   term | match

import { type Entry, EntryKind, type Index, type MemberId, type Message, type Term } from '@conclave/core';
import { type Field, uintBelow, variants } from '@conclave/formats/fields';
// Unlike the main entry point, this one loads neither Node.js modules nor the native addon.
import { Packr, RESET_BUFFER_MODE } from 'msgpackr/pack';
import { asError } from '../component.ts';
import { type PeerMessage, packedMessages } from './messages.ts';
import { FrameReader, FrameWriter, PeerProtocolError } from './wire.ts';

const tags = { packed: 0, append: 1, appendAccepted: 2 } as const;
/** The term, the kind and the length of the data. */
const entryHeaderBytes = 13;

/** Plain MessagePack maps. */
const packr = new Packr({ useRecords: false, structuredClone: false });
const packedMessage = variants(packedMessages);
const entryKind = uintBelow(Object.keys(EntryKind).length) as Field<EntryKind>;
const writer = new FrameWriter();

/** Packs messages into frames. A frame ends with the message that brings it to `targetBytes` or more. */
export function encodePeerFrames(messages: readonly PeerMessage[], targetBytes: number): Uint8Array[] {
  const frames: Uint8Array[] = [];
  for (const message of messages) {
    write(message);
    if (writer.length >= targetBytes) frames.push(writer.take());
  }
  if (writer.length > 0) frames.push(writer.take());
  return frames;
}

function write(message: PeerMessage): void {
  const raft = message.type === 'raft' ? message.message : null;
  if (raft?.type === 'append') {
    // The receiver numbers the entries itself, so it could not notice a gap.
    if (raft.entries.some(({ index }, i) => index !== raft.prevIndex + 1 + i))
      throw new RangeError(`the entries of an append must follow index ${raft.prevIndex} without a gap`);
    writer.byte(tags.append);
    for (const field of [raft.term, raft.prevIndex, raft.prevTerm, raft.commit]) writer.number(field);
    writer.count(raft.entries.length);
    for (const { data, kind, term } of raft.entries) {
      writer.number(term);
      writer.byte(kind);
      writer.bytes(data);
    }
  } else if (raft?.type === 'appendAccepted') {
    writer.byte(tags.appendAccepted);
    writer.number(raft.term);
    writer.number(raft.match);
  } else {
    // The writer copies the bytes, so msgpackr can reuse their space instead of allocating more.
    const packed = packr.pack(message, RESET_BUFFER_MODE);
    writer.byte(tags.packed);
    writer.bytes(packed);
  }
}

/**
 * Decodes a frame from an authenticated member. Bulk data is a view of the frame, so the caller must not reuse its
 * buffer. Throws `PeerProtocolError` if any part of the frame is malformed.
 */
export function decodePeerFrame(bytes: Uint8Array, from: MemberId, to: MemberId): PeerMessage[] {
  const reader = new FrameReader(bytes);
  const messages: PeerMessage[] = [];
  try {
    while (!reader.isAtEnd) messages.push(read(reader, from, to));
  } catch (error) {
    // msgpackr throws errors of many kinds, including a stack overflow for deeply nested input.
    throw new PeerProtocolError(`invalid peer message: ${asError(error).message}`, { cause: error });
  }
  return messages;
}

function read(reader: FrameReader, from: MemberId, to: MemberId): PeerMessage {
  const tag = reader.byte();
  if (tag === tags.append) return { type: 'raft', message: readAppend(reader, from, to) };
  if (tag === tags.appendAccepted) {
    const term = reader.number() as Term;
    return { type: 'raft', message: { type: 'appendAccepted', from, to, term, match: reader.number() as Index } };
  }
  if (tag !== tags.packed) throw new PeerProtocolError(`unknown tag ${tag}`);
  const message = packedMessage.read(packr.unpack(reader.bytes()), 'message');
  const raft = message.type === 'raft' ? message.message : { from, to };
  // Raft relies on the sender's ID.
  if (raft.from !== from || raft.to !== to)
    throw new PeerProtocolError(`expected one from member ${from} to ${to}, got ${raft.from} to ${raft.to}`);
  return message;
}

function readAppend(reader: FrameReader, from: MemberId, to: MemberId): Message {
  const term = reader.number() as Term;
  const prevIndex = reader.number() as Index;
  const prevTerm = reader.number() as Term;
  const commit = reader.number() as Index;
  const count = reader.count(entryHeaderBytes);
  const entries: Entry[] = [];
  for (let i = 1; i <= count; i++) {
    entries.push({
      index: (prevIndex + i) as Index,
      term: reader.number() as Term,
      kind: entryKind.read(reader.byte(), 'kind'),
      data: reader.bytes(),
    });
  }
  return { type: 'append', from, to, term, prevIndex, prevTerm, commit, entries };
}
