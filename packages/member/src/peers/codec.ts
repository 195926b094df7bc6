import {
  type Configuration,
  decodeConfiguration,
  encodeConfiguration,
  type Index,
  type MemberId,
  type Term,
} from '@conclave/core';
import { type ErrorCode, errorCodes, type Flow, type Identity, maxEntryCommands } from '@conclave/protocol';
import { asError } from '../component.ts';
import { readEndorsements, writeEndorsements } from './endorsements.ts';
import { type PeerMessage, type TransferFailure, transferFailures } from './messages.ts';
import { readRaft, writeRaft } from './raft-codec.ts';
import { decodeUtf8, encodeUtf8, FrameReader, FrameWriter, PeerProtocolError } from './wire.ts';

/** Sent in the hello. Both ends of a link must have the same version. */
export const peerProtocolVersion = 1;

/** Part of the wire format: never renumber. */
const tags = {
  raft: 1,
  forward: 2,
  proposed: 3,
  declined: 4,
  renew: 5,
  renewed: 6,
  report: 7,
  snapshotOffer: 8,
  snapshotChunk: 9,
  snapshotEnd: 10,
  snapshotProgress: 11,
  transferRequest: 12,
  transferResponse: 13,
  usage: 14,
  stats: 20,
  inspect: 21,
  inspected: 22,
  inspectSnapshots: 23,
  enroll: 30,
  memberKeys: 31,
} as const satisfies Record<PeerMessage['type'], number>;

const identityTags = { none: 0, session: 1, key: 2 } as const satisfies Record<Identity['by'], number>;

const numberBytes = 8;
const noContext = new Uint8Array(0);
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
      writer.byte(message.rulesIndex === null ? 0 : 1);
      if (message.rulesIndex !== null) writer.number(message.rulesIndex);
      return writer.bytes(message.operation);
    case 'proposed':
      writer.number(message.request);
      writer.number(message.index);
      writer.number(message.term);
      return writer.number(message.position);
    case 'declined':
      writer.number(message.request);
      return writer.count(errorCodes[message.code].number);
    case 'renew':
      writer.number(message.request);
      writer.byte(message.isReadOnly ? 1 : 0);
      writer.count(message.leases.length);
      for (const lease of message.leases) writer.number(lease);
      return;
    case 'renewed':
      writer.number(message.request);
      writer.byte(message.ttlsMs === null ? 0 : 1);
      writer.count(message.ttlsMs?.length ?? 0);
      // 0 stands for null. A live lease always has a positive TTL.
      for (const ttlMs of message.ttlsMs ?? []) writer.number(ttlMs ?? 0);
      return;
    case 'report':
      writer.number(message.applied);
      writer.number(message.commit);
      writer.number(message.durable);
      writer.number(message.pid);
      writer.number(message.maxLevel);
      return writer.byte(message.diskLow ? 1 : 0);
    case 'enroll':
      writeMemberKey([message.member, message.key]);
      return writeEndorsements(writer, message.endorsements);
    case 'memberKeys':
      writer.number(message.changedAt);
      writer.count(message.keys.length);
      return message.keys.forEach(writeMemberKey);
    case 'usage':
      writeOptionalString(message.top);
      writer.number(message.topUs);
      writer.number(message.totalUs);
      writer.count(message.requesters.length);
      return message.requesters.forEach(writeOptionalString);
    case 'transferRequest':
      writer.number(message.request);
      return writer.number(message.to ?? 0);
    case 'transferResponse':
      writer.number(message.request);
      return writer.byte(message.failure === null ? 0 : transferFailures[message.failure].number);
    case 'stats':
      return writer.bytes(message.update);
    case 'inspect':
    case 'inspectSnapshots':
      return writer.number(message.request);
    case 'inspected':
      writer.number(message.request);
      return writer.bytes(message.result);
    case 'snapshotOffer': {
      const { configuration, id, position } = message.meta;
      writer.number(message.term);
      writer.bytes(encodeUtf8(id));
      writer.number(position.index);
      writer.number(position.term);
      return writer.bytes(encodeConfiguration({ configuration, context: noContext }));
    }
    case 'snapshotChunk':
      writer.bytes(encodeUtf8(message.id));
      writer.number(message.number);
      return writer.bytes(message.bytes);
    case 'snapshotEnd':
      writer.bytes(encodeUtf8(message.id));
      return writer.number(message.chunks);
    case 'snapshotProgress':
      writer.bytes(encodeUtf8(message.id));
      writer.number(message.next);
      writer.byte(message.done ? 1 : 0);
      writeOptionalString(message.failure);
  }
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

function writeMemberKey([member, key]: readonly [MemberId, string]): void {
  writer.number(member);
  writer.bytes(encodeUtf8(key));
}

function writeFlow(flow: Flow | null): void {
  writeOptionalString(flow?.client ?? null);
  if (flow !== null) writer.number(flow.connection);
}

function writeOptionalString(text: string | null): void {
  writer.byte(text === null ? 0 : 1);
  if (text !== null) writer.bytes(encodeUtf8(text));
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
        rulesIndex: reader.byte() === 0 ? null : reader.number(),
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
    case tags.declined:
      return { type: 'declined', request: reader.number(), code: errorCodeOf(reader.count(0)) };
    case tags.renew: {
      const request = reader.number();
      const isReadOnly = reader.byte() === 1;
      return { type: 'renew', request, isReadOnly, leases: readNumbers(reader) };
    }
    case tags.renewed: {
      const request = reader.number();
      const confirmed = reader.byte() === 1;
      const ttlsMs = readNumbers(reader).map((ttlMs) => (ttlMs === 0 ? null : ttlMs));
      return { type: 'renewed', request, ttlsMs: confirmed ? ttlsMs : null };
    }
    case tags.report: {
      const [applied, commit, durable] = [reader.number(), reader.number(), reader.number()];
      const [pid, maxLevel] = [reader.number(), reader.number()];
      return { type: 'report', applied, commit, durable, pid, maxLevel, diskLow: reader.byte() === 1 };
    }
    case tags.enroll: {
      const [member, key] = readMemberKey(reader);
      return { type: 'enroll', member, key, endorsements: readEndorsements(reader) };
    }
    case tags.memberKeys: {
      const changedAt = reader.number();
      const keys = Array.from({ length: reader.count(numberBytes) }, () => readMemberKey(reader));
      return { type: 'memberKeys', changedAt, keys };
    }
    case tags.usage: {
      const [top, topUs, totalUs] = [readOptionalString(reader) ?? '', reader.number(), reader.number()];
      const requesters = Array.from({ length: reader.count(1) }, () => readOptionalString(reader) ?? '');
      return { type: 'usage', top, topUs, totalUs, requesters };
    }
    case tags.transferRequest: {
      const [request, target] = [reader.number(), reader.number()];
      return { type: 'transferRequest', request, to: target === 0 ? null : (target as MemberId) };
    }
    case tags.transferResponse:
      return { type: 'transferResponse', request: reader.number(), failure: decodeTransferFailure(reader.byte()) };
    case tags.stats:
      return { type: 'stats', update: reader.bytes() };
    case tags.inspect:
      return { type: 'inspect', request: reader.number() };
    case tags.inspectSnapshots:
      return { type: 'inspectSnapshots', request: reader.number() };
    case tags.inspected:
      return { type: 'inspected', request: reader.number(), result: reader.bytes() };
    case tags.snapshotOffer: {
      const term = reader.number() as Term;
      const id = decodeUtf8(reader.bytes());
      const position = { index: reader.number() as Index, term: reader.number() as Term };
      return { type: 'snapshotOffer', term, meta: { id, position, configuration: readConfiguration(reader) } };
    }
    case tags.snapshotChunk:
      return {
        type: 'snapshotChunk',
        id: decodeUtf8(reader.bytes()),
        number: reader.number(),
        bytes: reader.bytes(),
      };
    case tags.snapshotEnd:
      return { type: 'snapshotEnd', id: decodeUtf8(reader.bytes()), chunks: reader.number() };
    case tags.snapshotProgress: {
      const id = decodeUtf8(reader.bytes());
      const next = reader.number();
      const done = reader.byte() === 1;
      return { type: 'snapshotProgress', id, next, done, failure: readOptionalString(reader) };
    }
    default:
      throw new PeerProtocolError(`unknown peer message tag ${tag}`);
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

function readMemberKey(reader: FrameReader): [MemberId, string] {
  return [reader.number() as MemberId, decodeUtf8(reader.bytes())];
}

function readFlow(reader: FrameReader): Flow | null {
  const client = readOptionalString(reader);
  return client === null ? null : { client, connection: reader.number() };
}

function readOptionalString(reader: FrameReader): string | null {
  if (reader.byte() === 0) return null;
  return decodeUtf8(reader.bytes());
}

function readNumbers(reader: FrameReader): number[] {
  const count = reader.count(numberBytes);
  return Array.from({ length: count }, () => reader.number());
}

function decodeTransferFailure(number: number): TransferFailure | null {
  if (number === 0) return null;
  for (const [reason, { number: candidate }] of Object.entries(transferFailures))
    if (candidate === number) return reason as TransferFailure;
  throw new PeerProtocolError(`unknown transfer failure code ${number}`);
}

function readConfiguration(reader: FrameReader): Configuration {
  try {
    return decodeConfiguration(reader.bytes()).configuration;
  } catch (error) {
    throw new PeerProtocolError(`invalid configuration: ${asError(error).message}`);
  }
}

function readPosition(reader: FrameReader): number {
  const position = reader.number();
  if (position < maxEntryCommands) return position;
  throw new PeerProtocolError(`command position must be less than ${maxEntryCommands}, got ${position}`);
}

function errorCodeOf(number: number): ErrorCode {
  for (const [code, { number: candidate }] of Object.entries(errorCodes))
    if (candidate === number) return code as ErrorCode;
  throw new PeerProtocolError(`unknown error code ${number}`);
}
