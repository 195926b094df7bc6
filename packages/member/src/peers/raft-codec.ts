import type { Entry, EntryKind, Index, MemberId, Message, Term } from '@conclave/core';
import { type FrameReader, type FrameWriter, PeerProtocolError } from './wire.ts';

/** Part of the wire format: never renumber. */
const tags = {
  preVote: 1,
  preVoteResponse: 2,
  vote: 3,
  voteResponse: 4,
  append: 5,
  appendAccepted: 6,
  appendRejected: 7,
  heartbeat: 8,
  heartbeatResponse: 9,
  commitNotice: 10,
  readIndexRequest: 11,
  readIndexResponse: 12,
  timeoutNow: 13,
} as const satisfies Record<Message['type'], number>;

/** An entry's kind, term and data length. */
const minEntryBytes = 13;
const maxEntryKind = 2;

/** Omits `from` and `to`, which the connection implies. */
export function writeRaft(writer: FrameWriter, message: Message): void {
  writer.byte(tags[message.type]);
  writer.number(message.term);
  switch (message.type) {
    case 'preVote':
      writer.number(message.campaignTerm);
      writer.number(message.lastIndex);
      writer.number(message.lastTerm);
      return writer.boolean(message.transfer);
    case 'preVoteResponse':
      writer.number(message.campaignTerm);
      return writer.boolean(message.granted);
    case 'vote':
      writer.number(message.lastIndex);
      writer.number(message.lastTerm);
      return writer.boolean(message.transfer);
    case 'voteResponse':
      return writer.boolean(message.granted);
    case 'append':
      writer.number(message.prevIndex);
      writer.number(message.prevTerm);
      writer.number(message.commit);
      return writeEntries(writer, message.entries);
    case 'appendAccepted':
      return writer.number(message.match);
    case 'appendRejected':
      writer.number(message.rejected);
      writer.number(message.hintIndex);
      return writer.number(message.hintTerm);
    case 'heartbeat':
      writer.number(message.commit);
      return writer.number(message.readSequence);
    case 'heartbeatResponse':
      writer.number(message.readSequence);
      writer.boolean(message.canLead);
      return writer.boolean(message.hasWaiters);
    case 'commitNotice':
      return writer.number(message.commit);
    case 'readIndexRequest':
      return writer.number(message.request);
    case 'readIndexResponse':
      writer.number(message.request);
      return writer.number(message.index);
    case 'timeoutNow':
      return writer.number(message.lastIndex);
  }
}

/** Omits the indexes, which follow from `prevIndex`. */
function writeEntries(writer: FrameWriter, entries: readonly Entry[]): void {
  writer.count(entries.length);
  for (const { kind, term, data } of entries) {
    writer.byte(kind);
    writer.number(term);
    writer.bytes(data);
  }
}

export function readRaft(reader: FrameReader, from: MemberId, to: MemberId): Message {
  const tag = reader.byte();
  const term = reader.number() as Term;
  const readIndex = (): Index => reader.number() as Index;
  const readTerm = (): Term => reader.number() as Term;
  switch (tag) {
    case tags.preVote: {
      const campaignTerm = readTerm();
      const end = { lastIndex: readIndex(), lastTerm: readTerm() };
      return { type: 'preVote', from, to, term, campaignTerm, ...end, transfer: reader.boolean() };
    }
    case tags.preVoteResponse:
      return { type: 'preVoteResponse', from, to, term, campaignTerm: readTerm(), granted: reader.boolean() };
    case tags.vote:
      return {
        type: 'vote',
        from,
        to,
        term,
        lastIndex: readIndex(),
        lastTerm: readTerm(),
        transfer: reader.boolean(),
      };
    case tags.voteResponse:
      return { type: 'voteResponse', from, to, term, granted: reader.boolean() };
    case tags.append: {
      const prevIndex = readIndex();
      const prevTerm = readTerm();
      const commit = readIndex();
      return { type: 'append', from, to, term, prevIndex, prevTerm, commit, entries: readEntries(reader, prevIndex) };
    }
    case tags.appendAccepted:
      return { type: 'appendAccepted', from, to, term, match: readIndex() };
    case tags.appendRejected:
      return {
        type: 'appendRejected',
        from,
        to,
        term,
        rejected: readIndex(),
        hintIndex: readIndex(),
        hintTerm: readTerm(),
      };
    case tags.heartbeat:
      return { type: 'heartbeat', from, to, term, commit: readIndex(), readSequence: reader.number() };
    case tags.heartbeatResponse:
      return {
        type: 'heartbeatResponse',
        from,
        to,
        term,
        readSequence: reader.number(),
        canLead: reader.boolean(),
        hasWaiters: reader.boolean(),
      };
    case tags.commitNotice:
      return { type: 'commitNotice', from, to, term, commit: readIndex() };
    case tags.readIndexRequest:
      return { type: 'readIndexRequest', from, to, term, request: reader.number() };
    case tags.readIndexResponse:
      return { type: 'readIndexResponse', from, to, term, request: reader.number(), index: readIndex() };
    case tags.timeoutNow:
      return { type: 'timeoutNow', from, to, term, lastIndex: readIndex() };
    default:
      throw new PeerProtocolError(`unknown Raft message tag ${tag}`);
  }
}

/** The entries' data are views of the frame, so the caller must not reuse its buffer. */
function readEntries(reader: FrameReader, prevIndex: Index): Entry[] {
  const count = reader.count(minEntryBytes);
  const entries: Entry[] = [];
  for (let i = 1; i <= count; i++) {
    const kind = reader.byte();
    if (kind > maxEntryKind) throw new PeerProtocolError(`unknown entry kind ${kind}`);
    const term = reader.number() as Term;
    entries.push({ index: (prevIndex + i) as Index, term, kind: kind as EntryKind, data: reader.bytes() });
  }
  return entries;
}
