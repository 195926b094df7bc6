// Decodes the live records that `encode.ts` writes. See docs/internals/state-format.md.
import type { Flow, LeaseId, PastHold } from '@conclave/protocol';
import { toLatin1 } from '../encoding/key-bytes.ts';
import { openRecord, type RecordReader } from '../encoding/record-codec.ts';
import { decodeHoldEnd, decodeMode, decodeRole, read32, read64, upgradingNumber } from '../encoding/tables.ts';
import { DamagedStateError } from '../errors.ts';
import type { ExtendedPrefix, RetentionRecord, RevisionSample } from '../keys/retention.ts';
import { type Claim, Lock, LockRequest, lockKey, parseLockKey } from '../locks/lock.ts';
import { PastHolds } from '../locks/past-holds.ts';
import { type ClusterRecord, MemberRecord } from '../members.ts';
import { IdempotencyRecord, ResponseRecord } from '../sessions/cached-response.ts';
import { isSession, Lease, Session, type SessionLease } from '../sessions/lease.ts';
import type { Counters, State } from '../state.ts';
import type { LiveRecord } from './change-tracker.ts';
import { readPutResponses, readResponse } from './response-record.ts';

export function loadCounters(counters: Counters, key: Uint8Array, value: Uint8Array): void {
  const reader = openRecord(key, value);
  counters.revision = reader.u64();
  counters.compacted = reader.u64();
  counters.clusterTimeMs = reader.u64();
  counters.nextLease = reader.u64();
  counters.incarnation = reader.u64();
  counters.historyBytes = reader.u64();
  counters.deadlockBudgetFullAtMs = reader.u64();
  finishRecord(reader, counters);
}

export function loadLease(state: State, key: Uint8Array, value: Uint8Array): Lease {
  const reader = openRecord(key, value);
  const ttlMs = reader.u32();
  const generation = reader.u64();
  const remainingMs = reader.u32();
  const flow = readFlow(reader);
  const owner = reader.nullableText();
  const session = reader.u8() === 0 ? null : readSession(reader);
  const lease = new Lease(read64(key, 1), ttlMs, generation, remainingMs === 0 ? null : remainingMs, flow, session);
  lease.owner = owner;
  finishRecord(reader, lease);
  state.leases.set(lease.id, lease);
  state.shares.leases.take(flow);
  state.owned.sessions.add(owner, 1);
  if (isSession(lease)) state.secrets.set(toLatin1(lease.session.secretHash), lease);
  return lease;
}

function readFlow(reader: RecordReader): Flow {
  return { client: reader.text(), connection: reader.u16() };
}

function readSession(reader: RecordReader): Session {
  const secretHash = reader.blob().slice();
  const acknowledgedBelow = reader.u64();
  const epoch = reader.u64();
  const metadata: [string, string][] = [];
  for (let left = reader.u16(); left > 0; left--) metadata.push([reader.text(), reader.text()]);
  const session = new Session(secretHash, Object.fromEntries(metadata), acknowledgedBelow, epoch);
  readPutResponses(reader, session.responses);
  return session;
}

/** The caller adds the request to its locks later, because table order differs from queue order. */
export function loadRequest(state: State, key: Uint8Array, value: Uint8Array): LockRequest {
  const reader: RecordReader = openRecord(key, value);
  const owner = read64(key, 1);
  const claims: Claim[] = [];
  let isUpgrading = false;
  for (let left = reader.u16(); left > 0; left--) {
    const modeNumber = reader.u8();
    isUpgrading ||= modeNumber === upgradingNumber;
    claims.push(readClaim(state, reader, modeNumber === upgradingNumber ? 'shared' : decodeMode(modeNumber)));
  }
  reader.expect(claims.length > 0, 'lock request has no claims');
  const order = reader.u64();
  const fence = reader.u64();
  const sinceWallMs = reader.u64();
  const lockDelayMs = reader.u32();
  const delayMs = reader.u32();
  const electionValue = reader.nullableBlob()?.slice() ?? null;
  const heldLocks: number[] = [];
  for (let left = reader.u16(); left > 0; left--) heldLocks.push(reader.u64());
  const endedBy = delayMs === 0 || reader.u8() === 0 ? null : readFlow(reader);
  const delayedClient = delayMs === 0 ? null : (endedBy?.client ?? reader.text());
  const priority = reader.u8();
  const session = delayMs > 0 ? null : requireLoadedSession(state, owner, 'lock request');
  const sequence = read64(key, 9);
  const request = new LockRequest(
    claims,
    owner,
    session,
    sequence,
    priority,
    order,
    lockDelayMs,
    electionValue,
    heldLocks,
    sinceWallMs,
  );
  request.fence = fence;
  request.delayMs = delayMs;
  request.isUpgrading = isUpgrading;
  request.endedBy = endedBy;
  if (delayedClient !== null) request.chargedClient = delayedClient;
  if (endedBy !== null) state.shares.delayed.take(endedBy);
  const mayUpgrade = fence > 0 && delayMs === 0 && claims.length === 1;
  reader.expect(!isUpgrading || mayUpgrade, 'upgrading request does not hold exactly one lock');
  reader.expect(fence > 0 || delayMs === 0, 'waiting request has a running lock delay');
  finishRecord(reader, request);
  return request;
}

function readClaim(state: State, reader: RecordReader, mode: Claim['mode'] | undefined): Claim {
  reader.expect(mode !== undefined, 'unknown claim mode');
  const key = reader.latin1();
  const limit = reader.u32();
  return { lock: getOrCreateLock(state, key, limit), mode, count: reader.u32() };
}

/** The caller sorts the records by last use before adding them to the state. */
export function loadPast(key: Uint8Array, value: Uint8Array): PastHolds {
  const reader: RecordReader = openRecord(key, value);
  const past = new PastHolds(toLatin1(key.subarray(1)));
  past.client = reader.text();
  past.index = reader.u64();
  past.sub = reader.u32();
  const holds: PastHold[] = [];
  for (let left = reader.u16(); left > 0; left--) {
    const [session, sequence, fence] = [reader.u64(), reader.u64(), reader.u64()];
    const [sinceWallMs, endedWallMs] = [reader.u64(), reader.u64()];
    const end = decodeHoldEnd(reader.u8());
    reader.expect(end !== undefined, 'unknown end reason in a past hold');
    holds.push({ session, sequence, fence, sinceWallMs, endedWallMs, end });
  }
  past.holds = holds;
  finishRecord(reader, past);
  return past;
}

export function loadResponse(state: State, key: Uint8Array, value: Uint8Array): ResponseRecord {
  const reader = openRecord(key, value);
  const session = requireLoadedSession(state, read64(key, 1), 'cached response');
  const bytes = reader.u32();
  const record = new ResponseRecord(session.id, read64(key, 9), readResponse(reader), bytes);
  finishRecord(reader, record);
  if (!session.session.responses.isInWindow(record.sequence)) reader.fail('response is outside the session window');
  session.session.responses.set(record.sequence, record);
  session.session.cachedBytes += bytes;
  state.shares.responseRecords.take(session.flow.client);
  if (bytes > 0) state.shares.responses.take(session.flow.client, bytes);
  return record;
}

/** The caller sorts the records by expiry before adding them to the state. */
export function loadIdempotencyRecord(key: Uint8Array, value: Uint8Array): IdempotencyRecord {
  const reader = openRecord(key, value);
  const order = reader.u64();
  const expiresAtMs = reader.u64();
  const fingerprint = { high: reader.u32() | 0, low: reader.u32() | 0 };
  const flow = readFlow(reader);
  const isReserved = reader.u8() === 1;
  const cached = readResponse(reader);
  const record = new IdempotencyRecord(
    toLatin1(key.subarray(1)),
    order,
    expiresAtMs,
    fingerprint,
    flow,
    isReserved,
    cached,
  );
  finishRecord(reader, record);
  return record;
}

export function loadCluster(cluster: ClusterRecord, key: Uint8Array, value: Uint8Array): void {
  const reader = openRecord(key, value);
  cluster.nextMember = reader.u64();
  cluster.changedAt = reader.u64();
  cluster.leaseReads = reader.u8() === 1;
  cluster.level = reader.u16();
  finishRecord(reader, cluster);
}

/** Loads a table that consists of one record, which decodes itself. */
export function loadSingleton(
  record: Extract<LiveRecord, { read: unknown }>,
  key: Uint8Array,
  value: Uint8Array,
): LiveRecord {
  const reader = openRecord(key, value);
  record.read(reader);
  finishRecord(reader, record);
  return record;
}

export function loadRetention(record: RetentionRecord, key: Uint8Array, value: Uint8Array): void {
  const reader = openRecord(key, value);
  record.isActive = true;
  record.ageMs = reader.u64();
  record.revisions = reader.u64();
  record.bytes = reader.u64();
  record.extendedAgeMs = reader.u64();
  record.extendedChanges = reader.u64();
  record.counted = reader.u64();
  record.countedBytes = reader.u64();
  record.extendedFrom = reader.u64();
  const prefixes: ExtendedPrefix[] = [];
  for (let left = reader.u16(); left > 0; left--) prefixes.push({ text: reader.latin1(), from: reader.u64() });
  record.prefixes = prefixes;
  record.samples = readSamples(reader);
  record.extendedSamples = readSamples(reader);
  finishRecord(reader, record);
}

function readSamples(reader: RecordReader): RevisionSample[] {
  const samples: RevisionSample[] = [];
  for (let left = reader.u16(); left > 0; left--) {
    samples.push({ atMs: reader.u64(), revision: reader.u64(), changes: reader.u64(), bytes: reader.u64() });
  }
  return samples;
}

export function loadMember(state: State, key: Uint8Array, value: Uint8Array): MemberRecord {
  const reader: RecordReader = openRecord(key, value);
  const role = decodeRole(reader.u8());
  reader.expect(role !== undefined, 'unknown role');
  const [name, clientUrl, peerUrl] = [reader.text(), reader.text(), reader.text()];
  const joinSecretHash = reader.nullableBlob()?.slice() ?? null;
  const enrollment = { joinSecretHash, key: reader.nullableText(), enrollByMs: reader.u64() };
  const endorsements = Array.from({ length: reader.u8() }, () => ({
    member: reader.u32(),
    key: reader.text(),
    signature: reader.blob().slice(),
  }));
  const description = { member: read32(key, 1), role, name, clientUrl, peerUrl };
  const member = new MemberRecord({ ...description, ...enrollment, endorsements });
  reader.expect(member.id < state.cluster.nextMember, 'member ID was never assigned');
  finishRecord(reader, member);
  state.members.set(member.id, member);
  return member;
}

function requireLoadedSession(state: State, id: LeaseId, referrer: string): SessionLease {
  const session = state.leases.get(id);
  if (!isSession(session)) throw new DamagedStateError(`${referrer} refers to unknown session ${id}`);
  return session;
}

function getOrCreateLock(state: State, key: string, limit: number): Lock {
  const name = parseLockKey(key);
  if (name === null || lockKey(name) !== key) throw new DamagedStateError(`invalid lock key ${JSON.stringify(key)}`);
  const existing = state.locks.get(key);
  if (existing !== undefined && existing.limit !== limit) throw new DamagedStateError('a semaphore has two limits');
  if (existing !== undefined) return existing;
  const lock = new Lock(key, name, limit);
  state.locks.set(key, lock);
  return lock;
}

function finishRecord(reader: RecordReader, record: LiveRecord): void {
  reader.end();
  record.high = reader.hash.high;
  record.low = reader.hash.low;
  record.stored = true;
}
