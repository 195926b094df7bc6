import type { MemberId, Message as RaftMessage } from '@conclave/core';
// Unlike the main entry point, this one loads neither Node.js modules nor the native addon.
import { Packr, RESET_BUFFER_MODE } from 'msgpackr/pack';
import { asError } from '../component.ts';
import { type PeerMessage, packedMessages } from './messages.ts';
import { union } from './shape.ts';
import { FrameReader, FrameWriter, PeerProtocolError } from './wire.ts';

/** Plain MessagePack maps. */
const packr = new Packr({ useRecords: false, structuredClone: false });
const peerMessage = union(packedMessages);
const writer = new FrameWriter();

/**
 * Packs messages into frames, each message after its length. A frame ends with the message that brings it to
 * `targetBytes` or more.
 */
export function encodePeerFrames(messages: readonly PeerMessage[], targetBytes: number): Uint8Array[] {
  const frames: Uint8Array[] = [];
  for (const message of messages) {
    // The writer copies the bytes, so msgpackr can reuse their space instead of allocating more.
    writer.bytes(packr.pack(message, RESET_BUFFER_MODE));
    if (writer.length >= targetBytes) frames.push(writer.take());
  }
  if (writer.length > 0) frames.push(writer.take());
  return frames;
}

/**
 * Decodes a frame from an authenticated member. Bulk data is a view of the frame, so the caller must not reuse its
 * buffer. Throws `PeerProtocolError` if any part of the frame is malformed.
 */
export function decodePeerFrame(bytes: Uint8Array, from: MemberId, to: MemberId): PeerMessage[] {
  const reader = new FrameReader(bytes);
  const messages: PeerMessage[] = [];
  try {
    while (!reader.isAtEnd) {
      const message = peerMessage(packr.unpack(reader.bytes()), 'message');
      if (message.type === 'raft') checkRaftMessage(message.message, from, to);
      messages.push(message);
    }
  } catch (error) {
    // msgpackr throws errors of many kinds, including a stack overflow for deeply nested input.
    throw new PeerProtocolError(`invalid peer message: ${asError(error).message}`, { cause: error });
  }
  return messages;
}

/** Raft relies on the sender's ID, and on entries that follow `prevIndex` without a gap. */
function checkRaftMessage(message: RaftMessage, from: MemberId, to: MemberId): void {
  if (message.from !== from || message.to !== to)
    throw new PeerProtocolError(`expected one from member ${from} to ${to}, got ${message.from} to ${message.to}`);
  if (message.type === 'append' && message.entries.some(({ index }, i) => index !== message.prevIndex + 1 + i))
    throw new PeerProtocolError(`the entries of an append must follow index ${message.prevIndex} without a gap`);
}
