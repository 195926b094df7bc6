import type { Acknowledged, MemberId } from '@conclave/core';
import type { Endorsement, LevelRange } from '@conclave/protocol';
import type { MemberContext } from '../component.ts';
import type { PeerConnection } from '../environment.ts';
import type { Directory } from './directory.ts';
import { readEndorsements, writeEndorsements } from './endorsements.ts';
import type { Enrollment } from './enrollment.ts';
import { PeerRefusedError } from './refusal.ts';
import { FrameReader, FrameWriter } from './wire.ts';

/**
 * The first frame of each connection between members, in both directions.
 *
 * Its layout is frozen, because it is read before a level is agreed on. A later release can only append fields, which
 * older ones ignore.
 */
export interface PeerHello extends LevelRange {
  readonly clusterId: string;
  readonly memberId: MemberId;
  /** The intended receiver. It reveals a connection that reached the wrong member. */
  readonly to: MemberId;
  readonly storeUuid: string;
  /** Random ID of the sender's process. */
  readonly bootId: number;
  /** The highest log position that the sender has acknowledged, according to its disk. */
  readonly acknowledged: Acknowledged;
  /** The sender's own address. */
  readonly peerUrl: string;
  /** The proof of a join secret or founding secret, for a receiver that does not know the sender's key. */
  readonly proof: Uint8Array | null;
  /** The chain in the sender's member record, for a receiver that missed its enrollment. */
  readonly endorsements: readonly Endorsement[];
}

export function encodeHello(hello: PeerHello): Uint8Array {
  const writer = new FrameWriter();
  writer.number(hello.minLevel);
  writer.number(hello.maxLevel);
  writer.string(hello.clusterId);
  writer.number(hello.memberId);
  writer.number(hello.to);
  writer.string(hello.storeUuid);
  writer.number(hello.bootId);
  writer.number(hello.acknowledged.term);
  writer.number(hello.acknowledged.index);
  writer.string(hello.peerUrl);
  writer.boolean(hello.proof !== null);
  if (hello.proof !== null) writer.bytes(hello.proof);
  writeEndorsements(writer, hello.endorsements);
  return writer.take();
}

export function decodeHello(bytes: Uint8Array): PeerHello {
  const reader = new FrameReader(bytes);
  return {
    minLevel: reader.number(),
    maxLevel: reader.number(),
    clusterId: reader.string(),
    memberId: reader.number() as MemberId,
    to: reader.number() as MemberId,
    storeUuid: reader.string(),
    bootId: reader.number(),
    acknowledged: { term: reader.number() as never, index: reader.number() as never },
    peerUrl: reader.string(),
    proof: reader.boolean() ? reader.bytes().slice() : null,
    endorsements: readEndorsements(reader),
  };
}

/**
 * Boot IDs remembered per peer. One is not enough: a dead process's hello can arrive after its successor's, and the
 * successor must not then look like a new process.
 */
const maxBootIds = 16;

/** Decides whether a peer may connect. It remembers what each peer acknowledged, to detect disks that lose writes. */
export class PeerHandshake {
  readonly #context: MemberContext;
  readonly #directory: Directory;
  readonly #enrollment: Enrollment;
  readonly #highestAcknowledged = new Map<MemberId, Acknowledged>();
  /** The boot IDs that were admitted for each peer, newest last. */
  readonly #bootIds = new Map<MemberId, readonly number[]>();

  constructor(context: MemberContext, directory: Directory, enrollment: Enrollment) {
    this.#context = context;
    this.#directory = directory;
    this.#enrollment = enrollment;
  }

  /** Records an acknowledgement from `peer`. */
  witness(peer: MemberId, acknowledged: Acknowledged): void {
    const recorded = this.#highestAcknowledged.get(peer);
    if (recorded === undefined || isLess(recorded, acknowledged)) this.#highestAcknowledged.set(peer, acknowledged);
  }

  /** Resolves when the peer is verified and its store ID is durable. Rejects with `PeerRefusedError`. */
  async admit(hello: PeerHello, connection: PeerConnection): Promise<void> {
    const { acknowledged, bootId, clusterId, memberId, storeUuid, to } = hello;
    const { settings, store } = this.#context;
    if (clusterId !== settings.clusterId) {
      const advice = 'compare --cluster, --member and --founding-secret';
      throw new PeerRefusedError(`member ${memberId} belongs to another cluster: ${advice}`);
    }
    if (to !== settings.id) {
      throw new PeerRefusedError(`member ${memberId} dialed member ${to}, but reached member ${settings.id}`);
    }
    this.#checkMembership(memberId);
    // This precedes the enrollment, so that a release that is too old does not use up its join token.
    this.#checkLevels(hello);
    this.#enrollment.authenticate(hello, connection);
    const recorded = store.log.peerStores.get(memberId);
    if (recorded !== undefined && recorded !== storeUuid) {
      const problem = 'has a different store ID than before: was its disk wiped?';
      throw new PeerRefusedError(`member ${memberId} ${problem} See \`conclave member replace\``);
    }
    const highest = this.#highestAcknowledged.get(memberId);
    // Only the first hello of a process shows what its disk recovered. A later hello can be overtaken by newer
    // acknowledgements on another channel.
    const isNewProcess = this.#bootIds.get(memberId)?.includes(bootId) !== true;
    if (isNewProcess && highest !== undefined && isLess(acknowledged, highest)) {
      const problem = `its disk has ${formatPosition(acknowledged)}, expected ${formatPosition(highest)}`;
      throw new PeerRefusedError(`member ${memberId} has lost acknowledged entries: ${problem}`, 'lost');
    }
    if (recorded === undefined) {
      await this.#recordStore(memberId, storeUuid);
      // The member table may have changed during the write.
      this.#checkMembership(memberId);
      this.#enrollment.authenticate(hello, connection);
    }
    this.#enrollment.admitted(memberId, connection);
    const others = (this.#bootIds.get(memberId) ?? []).filter((boot) => boot !== bootId);
    this.#bootIds.set(memberId, [...others, bootId].slice(-maxBootIds));
  }

  /** Persists the peer's store ID, and drops the records of removed members, which are rejected by member ID. */
  async #recordStore(memberId: MemberId, storeUuid: string): Promise<void> {
    const { log } = this.#context.store;
    const removed = [...log.peerStores.keys()].filter((id) => this.#directory.statusOf(id) === 'removed');
    for (const id of removed) {
      this.#highestAcknowledged.delete(id);
      this.#bootIds.delete(id);
    }
    try {
      await log.notePeerStore(memberId, storeUuid, removed);
    } catch (error) {
      const { code, message } = error as { readonly code?: unknown; readonly message?: unknown };
      // Storage reports these two before it writes anything, so they are not disk failures.
      const isRejection = code === 'wrong-peer-store' || code === 'too-many-peers';
      throw isRejection ? new PeerRefusedError(`member ${memberId}: ${String(message)}`) : error;
    }
  }

  #checkLevels({ maxLevel, memberId, minLevel }: PeerHello): void {
    const { levels, machine, settings } = this.#context;
    if (maxLevel < machine.level) {
      const problem = `supports up to level ${maxLevel}, but the cluster is at level ${machine.level}`;
      throw new PeerRefusedError(`member ${memberId} ${problem}: run a newer release`);
    }
    if (maxLevel >= levels.minLevel && minLevel <= levels.maxLevel) return;
    const theirs = `member ${memberId} speaks levels ${minLevel} to ${maxLevel}`;
    const ours = `member ${settings.id} speaks ${levels.minLevel} to ${levels.maxLevel}`;
    throw new PeerRefusedError(`${theirs}, and ${ours}: upgrade one release at a time`);
  }

  #checkMembership(memberId: MemberId): void {
    const status = this.#directory.statusOf(memberId);
    if (status === 'removed') throw new PeerRefusedError(`member ${memberId} was removed from this cluster`, 'removed');
    if (memberId === this.#context.settings.id)
      throw new PeerRefusedError(`the peer uses this member's own ID ${memberId}`);
  }
}

function formatPosition({ index, term }: Acknowledged): string {
  return `${index} in term ${term}`;
}

function isLess(a: Acknowledged, b: Acknowledged): boolean {
  return a.term < b.term || (a.term === b.term && a.index < b.index);
}
