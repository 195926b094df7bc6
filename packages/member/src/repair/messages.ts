// A damaged member dials nobody. Its peers keep dialing its address, and each connection carries one request from the
// damaged member and one answer. The request may come from a stranger, so this format does not use msgpackr.
// Like the hello, both frames are read before a level is agreed: a later release may only append fields.

import type { MemberId } from '@conclave/core';
import { compareBytes } from '@conclave/formats';
import { type Endorsement, limits } from '@conclave/protocol';
import type { RosterEntry } from '@conclave/storage';
import type { Environment, PeerConnection } from '../environment.ts';
import { readEndorsements, writeEndorsements } from '../peers/endorsements.ts';
import { FrameReader, FrameWriter, PeerProtocolError } from '../peers/wire.ts';

export interface RepairRequest {
  /** The damage, for the operator. */
  readonly problem: string;
  readonly isDiverged: boolean;
  readonly release: string;
  /** The address in the sender's options. */
  readonly peerUrl: string;
  /** The reason why the sender cannot repair itself now, or `null`. */
  readonly obstacle: string | null;
  /** `null` until the leader has offered a repair. */
  readonly joinSecretHash: Uint8Array | null;
  /** Proves the rejoin secret. `null` if the sender still has its key. */
  readonly proof: Uint8Array | null;
}

/**
 * - `waiting`: the repair cannot start now
 * - `offered`: the leader would grant it. The damaged member must first give up its ID, and store a join secret
 * - `granted`: the repair is committed
 */
const outcomes = ['waiting', 'offered', 'granted'] as const;

export interface RepairAnswer {
  readonly outcome: (typeof outcomes)[number];
  /** The reason to wait. `null` from a follower, which leaves that to the leader. */
  readonly obstacle: string | null;
  readonly clusterId: string;
  /** The ID for the damaged member's address. In a grant, that is the new one. */
  readonly member: MemberId;
  readonly members: readonly RosterEntry[];
  /** Proves the rejoin secret, if the request did. */
  readonly proof: Uint8Array | null;
  /** The sender's ID and the chain in its member record, for a damaged member that missed its enrollment. */
  readonly from: MemberId;
  readonly endorsements: readonly Endorsement[];
  /** The cluster level, which selects the kind of join secret. rc.4 omits it. */
  readonly level: number;
}

export function encodeRepairRequest(request: RepairRequest): Uint8Array {
  const writer = new FrameWriter();
  writer.string(toShortText(request.problem));
  writer.boolean(request.isDiverged);
  writer.string(request.release);
  writer.string(request.peerUrl);
  writer.string(request.obstacle ?? '');
  writer.bytes(request.joinSecretHash ?? new Uint8Array());
  writer.bytes(request.proof ?? new Uint8Array());
  return writer.take();
}

/** Throws `PeerProtocolError`. */
export function decodeRepairRequest(frame: Uint8Array): RepairRequest {
  const reader = new FrameReader(frame);
  return {
    problem: toShortText(reader.string()),
    isDiverged: reader.boolean(),
    release: reader.string(),
    peerUrl: reader.string(),
    obstacle: toShortText(reader.string()) || null,
    joinSecretHash: readHash(reader),
    proof: readHash(reader),
  };
}

export function encodeRepairAnswer(answer: RepairAnswer): Uint8Array {
  const writer = new FrameWriter();
  writer.string(answer.outcome);
  writer.string(answer.obstacle ?? '');
  writer.string(answer.clusterId);
  writer.number(answer.member);
  writer.count(answer.members.length);
  for (const { clientUrl, id, key, peerUrl } of answer.members) {
    writer.number(id);
    for (const text of [clientUrl, peerUrl, key ?? '']) writer.string(text);
  }
  writer.bytes(answer.proof ?? new Uint8Array());
  writer.number(answer.from);
  writeEndorsements(writer, answer.endorsements);
  writer.number(answer.level);
  return writer.take();
}

/** Throws `PeerProtocolError`. */
export function decodeRepairAnswer(frame: Uint8Array): RepairAnswer {
  const reader = new FrameReader(frame);
  const name = reader.string();
  const outcome = outcomes.find((known) => known === name);
  if (outcome === undefined) throw new PeerProtocolError(`the outcome must be one of ${outcomes.join(', ')}`);
  return {
    outcome,
    obstacle: reader.string() || null,
    clusterId: reader.string(),
    member: reader.number() as MemberId,
    members: Array.from({ length: reader.count(1) }, () => ({
      id: reader.number() as MemberId,
      clientUrl: reader.string(),
      peerUrl: reader.string(),
      key: reader.string() || null,
    })),
    proof: readHash(reader),
    from: reader.number() as MemberId,
    endorsements: readEndorsements(reader),
    level: reader.isAtEnd ? 1 : reader.number(),
  };
}

/** Returns the proof of the rejoin secret. It is valid only on this connection, and only in one direction. */
export function rejoinProof(
  hmac: Environment['hmac'],
  secret: Uint8Array,
  direction: 'request' | 'answer',
  { binding }: PeerConnection,
): Uint8Array {
  const message = new FrameWriter();
  message.string(`conclave rejoin ${direction}`);
  message.bytes(binding);
  return hmac(secret, message.take());
}

/** The timing reveals nothing useful: every connection expects another proof, and a hash is no secret. */
export function isSameHash(a: Uint8Array | null, b: Uint8Array | null): boolean {
  return a !== null && b !== null && compareBytes(a, b) === 0;
}

function readHash(reader: FrameReader): Uint8Array | null {
  const hash = reader.bytes();
  if (hash.length === 0) return null;
  if (hash.length === limits.joinSecretHashBytes) return hash.slice();
  throw new PeerProtocolError(`a hash must have ${limits.joinSecretHashBytes} bytes, got ${hash.length}`);
}

/** The text ends up in the log and on terminals. Replacing all but ASCII makes each character one byte. */
function toShortText(text: string): string {
  return text.slice(0, limits.maxRepairProblemBytes).replaceAll(/[^\x20-\x7e]/g, '?');
}
