// One sample of every frame that members exchange, for `npm run freeze`. The types require a sample of each message.
import { EntryKind, type Index, type MemberId, type Message as RaftMessage, type Term } from '@conclave/core';
import { decodePeerFrame, encodePeerFrames } from '../src/peers/codec.ts';
import { decodeHello, encodeHello, type PeerHello } from '../src/peers/handshake.ts';
import type { Packed, PeerMessage } from '../src/peers/messages.ts';
import {
  decodeRepairAnswer,
  decodeRepairRequest,
  encodeRepairAnswer,
  encodeRepairRequest,
  type RepairAnswer,
  type RepairRequest,
} from '../src/repair/messages.ts';

const [from, to] = [1, 2] as [MemberId, MemberId];
const term = 3 as Term;
const index = 70_000 as Index;
const request = 2 ** 52;
const bytes = Uint8Array.of(0, 1, 255);
const hash = new Uint8Array(32).fill(7);
const key = `${'A'.repeat(43)}=`;
const endorsements = [{ member: 4, key, signature: new Uint8Array(64).fill(9) }];
const [clientUrl, peerUrl] = ['wss://a:7400', 'wss://a:7500'];

const raft: { [M in RaftMessage as M['type']]: Omit<M, 'type' | 'from' | 'to' | 'term'> } = {
  preVote: { campaignTerm: term, lastIndex: index, lastTerm: term, transfer: false },
  preVoteResponse: { campaignTerm: term, granted: true },
  vote: { lastIndex: index, lastTerm: term, transfer: true },
  voteResponse: { granted: false },
  append: {
    prevIndex: index,
    prevTerm: term,
    commit: index,
    entries: Object.values(EntryKind).map((kind, i) => ({ index: (index + 1 + i) as Index, term, kind, data: bytes })),
  },
  appendAccepted: { match: index },
  appendRejected: { rejected: index, hintIndex: index, hintTerm: term },
  heartbeat: { commit: index, readSequence: 5 },
  heartbeatResponse: { readSequence: 5, canLead: true, hasWaiters: false },
  commitNotice: { commit: index },
  readIndexRequest: { request },
  readIndexResponse: { request, index },
  timeoutNow: { lastIndex: index },
};

const others: { [Type in Exclude<PeerMessage['type'], 'raft'>]: Omit<Packed<Type>, 'type'> } = {
  forward: { request, command: bytes },
  proposed: { request, index, term, position: 1 },
  declined: { request, code: 'NOT_LEADER', message: 'not the leader' },
  renew: { request, isReadOnly: false, leases: [8, 9], holds: [{ session: 7, sequence: 1, fence: 9 }] },
  renewed: { request, ttlsMs: [15_000, null], lost: [0], isReprieve: false },
  report: {
    applied: 10,
    commit: 11,
    durable: 12,
    pid: 13,
    release: '1.0.0',
    maxLevel: 1,
    diskLow: false,
    diskRoomBytes: 1_000_000,
    capacityBytes: 15,
    loweredCapacityBytes: 5,
    connections: 14,
    lockStatsSinceMs: 16,
    isStopping: true,
    digests: [{ index, term, digest: 'ab'.repeat(12) }],
  },
  reportRequest: {},
  enroll: { member: to, key, endorsements },
  memberKeys: { changedAt: index, keys: [[from, key]] },
  transferRequest: { request, to },
  transferResponse: { request, failure: 'target-behind' },
  transferCause: { cause: 'shutdown' },
  stats: { update: bytes, servedAtMs: 1_000, missed: [] },
  inspect: { request },
  inspectSnapshots: { request },
  inspectLocks: {
    request,
    query: bytes,
    principal: 'ana',
    grants: [{ permission: 'locks read', range: { key: bytes, end: null } }],
  },
  inspected: { request, result: bytes },
  snapshotOffer: {
    term,
    level: 1,
    oldest: { index, term },
    meta: {
      id: 'snapshot',
      position: { index, term },
      configuration: { voters: [from], votersOutgoing: [], learners: [to], learnersNext: [], leaseReads: false },
    },
  },
  snapshotChunk: { id: 'snapshot', number: 17, bytes },
  snapshotEnd: { id: 'snapshot', chunks: 18 },
  snapshotProgress: { id: 'snapshot', next: 18, done: true, failure: null },
};

const hello: PeerHello = {
  minLevel: 1,
  maxLevel: 2,
  clusterId: 'orders',
  memberId: from,
  to,
  storeUuid: 'store',
  bootId: request,
  acknowledged: { term, index },
  peerUrl,
  proof: hash,
  endorsements,
};

const repairRequest: RepairRequest = {
  problem: 'bad checksum',
  isDiverged: false,
  release: '1.0.0',
  peerUrl,
  obstacle: null,
  joinSecretHash: hash,
  proof: null,
};

const repairAnswer: RepairAnswer = {
  outcome: 'granted',
  obstacle: null,
  clusterId: 'orders',
  member: to,
  members: [{ id: from, clientUrl, peerUrl, key }],
  proof: hash,
  from,
  endorsements,
  level: 2,
};

interface Samples {
  readonly encode: (value: never) => Uint8Array;
  readonly decode: (bytes: Uint8Array) => unknown;
  readonly samples: Readonly<Record<string, unknown>>;
}

export const peerSamples: Readonly<Record<string, Samples>> = {
  'peer-frames': {
    encode: (messages: PeerMessage[]) => encodePeerFrames(messages, Number.POSITIVE_INFINITY)[0]!,
    decode: (frame) => decodePeerFrame(frame, from, to),
    samples: Object.fromEntries([
      ...Object.entries(raft).map(([type, fields]) => [
        type,
        [{ type: 'raft', message: { type, from, to, term, ...fields } }],
      ]),
      ...Object.entries(others).map(([type, fields]) => [type, [{ type, ...fields }]]),
    ]),
  },
  'peer-hellos': { encode: encodeHello, decode: decodeHello, samples: { hello } },
  'repair-requests': { encode: encodeRepairRequest, decode: decodeRepairRequest, samples: { repairRequest } },
  'repair-answers': { encode: encodeRepairAnswer, decode: decodeRepairAnswer, samples: { repairAnswer } },
};
