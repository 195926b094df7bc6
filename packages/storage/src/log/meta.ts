// The log's meta record. It is rewritten in every batch, so it always matches the entries. With msgpackr, that
// would cost a batch 12 to 19% more CPU time (docs/decisions/wire-encoding.md).
//
//     format u8 | cluster id length u8, cluster id | member u32 | store uuid 16 B
//     term u64 | vote u32, 0: none | commit u64 | acknowledged term u64 | acknowledged index u64
//     base index u64 | base term u64 | chain at base u32 | tail u64 | chain at tail u32
//     state generation u32 | first configuration | peers: count u16, each { member u32 | store uuid 16 B }
//     crc u32: CRC-32 of the preceding bytes
import { crc32 } from 'node:zlib';
import type { Configuration, Index, LogPosition, MemberId, Term } from '@conclave/core';
import { maxMembers } from '../bounds.ts';
import { crcBytes, type FieldReader, FieldWriter, unseal, uuidBytes, uuidLength } from '../encoding.ts';
import type { StoreIdentity } from '../storage.ts';
import { assertUse, checkFormat } from '../storage-error.ts';
import type { LogHead } from './changes.ts';

const format = 1;

export interface LogMeta extends StoreIdentity, Omit<LogHead, 'terms'> {
  /** Seed for the CRC of the first entry after `base`. */
  readonly chainAtBase: number;
  /** CRC of the last entry. */
  readonly chainAtTail: number;
  /** The initial configuration, or that of the last received snapshot. A checkpoint's configuration overrides it. */
  readonly configuration: Configuration;
  /** Selects the state directory. Writing a new value is the atomic switch to a received snapshot. */
  readonly stateGeneration: number;
  readonly peerStores: ReadonlyMap<MemberId, string>;
}

/** Returns the CRC seed of a new log. Entries from another store fail verification against it. */
export function initialChain(storeUuid: string): number {
  return crc32(uuidBytes(storeUuid));
}

/** Returns the CRC seed after a snapshot. Entries from the replaced log fail verification against it. */
export function chainAfterSnapshot(storeUuid: string, generation: number, { index, term }: LogPosition): number {
  const writer = new FieldWriter(uuidLength + 4 + 8 + 8).bytes(uuidBytes(storeUuid));
  return crc32(writer.u32(generation).u64(index).u64(term).buffer);
}

/** Returns the record after a write. It lists each field, because V8 is slow to spread the result of a spread. */
export function advanceMeta(meta: LogMeta, head: LogHead, chainAtBase: number, chainAtTail: number): LogMeta {
  return {
    clusterId: meta.clusterId,
    memberId: meta.memberId,
    storeUuid: meta.storeUuid,
    configuration: meta.configuration,
    stateGeneration: meta.stateGeneration,
    peerStores: meta.peerStores,
    hardState: head.hardState,
    acknowledged: head.acknowledged,
    base: head.base,
    tail: head.tail,
    chainAtBase,
    chainAtTail,
  };
}

export function encodeMeta(meta: LogMeta): Buffer {
  const clusterId = Buffer.from(meta.clusterId, 'latin1');
  const { term, vote, commit } = meta.hardState;
  const peerBytes = meta.peerStores.size * (4 + uuidLength);
  const fixedBytes = 2 + 4 + uuidLength + 8 + 4 + 8 + 16 + 16 + 4 + 8 + 4 + 4 + 2 + crcBytes;
  const writer = new FieldWriter(fixedBytes + clusterId.length + configurationBytes(meta.configuration) + peerBytes)
    .u8(format)
    .u8(clusterId.length)
    .bytes(clusterId)
    .u32(meta.memberId)
    .bytes(uuidBytes(meta.storeUuid))
    .u64(term)
    .u32(vote ?? 0)
    .u64(commit)
    .u64(meta.acknowledged.term)
    .u64(meta.acknowledged.index)
    .u64(meta.base.index)
    .u64(meta.base.term)
    .u32(meta.chainAtBase)
    .u64(meta.tail)
    .u32(meta.chainAtTail)
    .u32(meta.stateGeneration);
  writeConfiguration(writer, meta.configuration);
  writer.u16(meta.peerStores.size);
  for (const [member, uuid] of meta.peerStores) writer.u32(member).bytes(uuidBytes(uuid));
  return writer.seal();
}

/** Throws `corrupt` or `unknown-format`. */
export function decodeMeta(value: Uint8Array): LogMeta {
  const reader = unseal(value, "the log's meta record");
  checkFormat('log', reader.u8(), format);
  return {
    clusterId: reader.bytes(reader.u8()).toString('latin1'),
    memberId: reader.u32() as MemberId,
    storeUuid: reader.uuid(),
    hardState: { term: reader.u64() as Term, vote: (reader.u32() as MemberId) || null, commit: reader.u64() as Index },
    acknowledged: { term: reader.u64() as Term, index: reader.u64() as Index },
    base: { index: reader.u64() as Index, term: reader.u64() as Term },
    chainAtBase: reader.u32(),
    tail: reader.u64() as Index,
    chainAtTail: reader.u32(),
    stateGeneration: reader.u32(),
    configuration: readConfiguration(reader),
    peerStores: new Map(Array.from({ length: reader.u16() }, () => [reader.u32() as MemberId, reader.uuid()])),
  };
}

// A configuration is a flags byte (bit 0: lease reads) and four lists: voters, outgoing voters, learners and next
// learners. Each list is a count u16 followed by member IDs u32.

const leaseReadsFlag = 1;

function configurationBytes(configuration: Configuration): number {
  return memberLists(configuration).reduce((sum, list) => sum + 2 + 4 * list.length, 1);
}

function writeConfiguration(writer: FieldWriter, configuration: Configuration): void {
  writer.u8(configuration.leaseReads ? leaseReadsFlag : 0);
  for (const list of memberLists(configuration)) {
    assertUse(list.length <= maxMembers, `configuration has ${list.length} members, limit is ${maxMembers}`);
    writer.u16(list.length);
    for (const member of list) writer.u32(member);
  }
}

function readConfiguration(reader: FieldReader): Configuration {
  const leaseReads = (reader.u8() & leaseReadsFlag) !== 0;
  const voters = readMembers(reader);
  const votersOutgoing = readMembers(reader);
  const learners = readMembers(reader);
  return { voters, votersOutgoing, learners, learnersNext: readMembers(reader), leaseReads };
}

function readMembers(reader: FieldReader): MemberId[] {
  return Array.from({ length: reader.u16() }, () => reader.u32() as MemberId);
}

function memberLists(configuration: Configuration): readonly (readonly MemberId[])[] {
  const { voters, votersOutgoing, learners, learnersNext } = configuration;
  return [voters, votersOutgoing, learners, learnersNext];
}
