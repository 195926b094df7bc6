// Encodes the changed parts of the state as records. See docs/internals/state-format.md.
import type { Flow } from '@conclave/protocol';
import type { RecordWriter } from '../encoding/record-codec.ts';
import {
  type Change,
  endNumbers,
  modeNumbers,
  recordFormat,
  roleNumbers,
  upgradingNumber,
} from '../encoding/tables.ts';
import type { RetentionRecord } from '../keys/retention.ts';
import type { LockRequest } from '../locks/lock.ts';
import type { PastHolds } from '../locks/past-holds.ts';
import type { ClusterRecord, MemberRecord } from '../members.ts';
import type { Lease } from '../sessions/lease.ts';
import type { Counters, State } from '../state.ts';
import { encodeRecordKey, type LiveRecord } from './change-tracker.ts';
import { writePutResponses, writeResponse } from './response-record.ts';

/**
 * Encodes each record that changed since the last flush and updates the digest. Deletions come first, because an
 * idempotency key may have expired and been reused.
 */
export function flush(state: State, writer: RecordWriter): Change[] {
  const { tracker } = state;
  tracker.markDirty(state.counters);
  const changes = tracker.takeRemoved();
  for (const record of tracker.takeDirty()) {
    const key = encodeRecordKey(record);
    if (record.stored) tracker.subtract(record);
    changes.push({ key, value: encodeRecord(writer, key, record) });
    tracker.add(record);
    record.stored = true;
  }
  return changes;
}

/** Encodes the record and stores its new checksum in `record`. */
export function encodeRecord(writer: RecordWriter, key: Uint8Array, record: LiveRecord): Uint8Array {
  writer.begin().u8(recordFormat);
  switch (record.table) {
    case 'counters':
      writeCounters(writer, record);
      break;
    case 'lease':
      writeLease(writer, record);
      break;
    case 'request':
      writeRequest(writer, record);
      break;
    case 'past':
      writePast(writer, record);
      break;
    case 'response':
      writer.u32(record.bytes);
      writeResponse(writer, record.cached);
      break;
    case 'idempotency':
      writer.u64(record.order).u64(record.expiresAtMs).u32(record.fingerprint.high).u32(record.fingerprint.low);
      writeFlow(writer, record.flow).u8(record.isReserved ? 1 : 0);
      writeResponse(writer, record.cached);
      break;
    case 'cluster':
      writeCluster(writer, record);
      break;
    case 'rules':
    case 'prefixQuotas':
    case 'principalQuotas':
      record.write(writer);
      break;
    case 'member':
      writeMember(writer, record);
      break;
    case 'retention':
      writeRetention(writer, record);
      break;
  }
  return writer.finish(key, record);
}

function writeCounters(writer: RecordWriter, counters: Counters): void {
  writer.u64(counters.revision).u64(counters.compacted);
  writer.u64(counters.clusterTimeMs).u64(counters.nextLease).u64(counters.incarnation).u64(counters.historyBytes);
  writer.u64(counters.deadlockBudgetFullAtMs);
}

function writeLease(writer: RecordWriter, lease: Lease): void {
  writer
    .u32(lease.ttlMs)
    .u64(lease.generation)
    .u32(lease.remainingMs ?? 0);
  writeFlow(writer, lease.flow).nullableText(lease.owner);
  const { session } = lease;
  if (session === null) {
    writer.u8(0);
    return;
  }
  const metadata = Object.entries(session.metadata);
  writer.u8(1).blob(session.secretHash).u64(session.acknowledgedBelow).u64(session.epoch);
  writer.u16(metadata.length);
  for (const [name, text] of metadata) writer.text(name).text(text);
  writePutResponses(writer, session.responses);
}

function writeRequest(writer: RecordWriter, request: LockRequest): void {
  writer.u16(request.claims.length);
  for (const { count, lock, mode } of request.claims) {
    writer
      .u8(request.isUpgrading ? upgradingNumber : modeNumbers[mode])
      .latin1(lock.key)
      .u32(lock.limit)
      .u32(count);
  }
  writer.u64(request.order).u64(request.fence).u64(request.sinceWallMs);
  writer.u32(request.lockDelayMs).u32(request.delayMs).nullableBlob(request.value).u16(request.heldLocks.length);
  for (const sequence of request.heldLocks) writer.u64(sequence);
  if (request.isDelayed) {
    if (request.endedBy === null) writer.u8(0).text(request.chargedClient);
    else writeFlow(writer.u8(1), request.endedBy);
  }
  writer.u8(request.priority);
}

function writeFlow(writer: RecordWriter, { client, connection }: Flow): RecordWriter {
  return writer.text(client).u16(connection);
}

function writeCluster(writer: RecordWriter, { changedAt, leaseReads, level, nextMember }: ClusterRecord): void {
  writer
    .u64(nextMember)
    .u64(changedAt)
    .u8(leaseReads ? 1 : 0)
    .u16(level);
}

function writeRetention(writer: RecordWriter, record: RetentionRecord): void {
  writer
    .u64(record.ageMs)
    .u64(record.revisions)
    .u64(record.bytes)
    .u64(record.extendedAgeMs)
    .u64(record.extendedChanges);
  writer.u64(record.counted).u64(record.countedBytes).u64(record.extendedFrom).u16(record.prefixes.length);
  for (const { from, text } of record.prefixes) writer.latin1(text).u64(from);
  for (const samples of [record.samples, record.extendedSamples]) {
    writer.u16(samples.length);
    for (const { atMs, bytes, changes, revision } of samples) writer.u64(atMs).u64(revision).u64(changes).u64(bytes);
  }
}

function writeMember(writer: RecordWriter, member: MemberRecord): void {
  writer.u8(roleNumbers[member.role]).text(member.name).text(member.clientUrl).text(member.peerUrl);
  writer.nullableBlob(member.joinSecretHash).nullableText(member.key).u64(member.enrollByMs);
  writer.u8(member.endorsements.length);
  for (const { key, member: signer, signature } of member.endorsements) writer.u32(signer).text(key).blob(signature);
}

function writePast(writer: RecordWriter, { holds, client, index, sub }: PastHolds): void {
  writer.text(client).u64(index).u32(sub).u16(holds.length);
  for (const { end, endedWallMs, fence, sequence, session, sinceWallMs } of holds) {
    writer.u64(session).u64(sequence).u64(fence).u64(sinceWallMs).u64(endedWallMs).u8(endNumbers[end]);
  }
}
