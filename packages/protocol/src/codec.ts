// Encoders and decoders for the payloads inside messages and log entries. They throw `ProtocolError`.
//
// Decoded binary fields are views of the input. Copy a key or value to keep it without retaining the input.

import type { ErrorCode } from '@conclave/formats';
import { Command, EntryPayload } from './command.ts';
import { minCompressedBytes } from './compression.ts';
import { ProtocolError } from './error.ts';
import { supportedLevels } from './level.ts';
import { limits, wireLimits } from './limits.ts';
import { RevisionEvents } from './messages/watches.ts';
import { ClusterLevel, MemberRoleChange } from './operations/cluster.ts';
import { KeyValue, Put } from './operations/keys.ts';
import { type ClientOperation, isClientOperation, Operation, Result } from './operations/operation.ts';
import { PackedOperation } from './operations/packed.ts';
import { compressValues, restoreValues, savedBytesOf } from './packed-values.ts';
import { list, union } from './schema/composites.ts';
import { decodeExact, decodePrefix, encodeToView, type Schema } from './schema/schema.ts';
import { messageSlabs, SlabAllocator } from './schema/slab.ts';
import { SchemaViolation } from './schema/violation.ts';
import { metadata, metadataFields, type SessionMetadata } from './session-metadata.ts';

const packedOperation = /* @__PURE__ */ union('operation', [PackedOperation]);
const snapshotEntries = list(KeyValue, limits.maxRangeEntries);

/** @throws INVALID_ARGUMENT or TOO_LARGE */
export function encodeOperation(operation: Operation, maxBytes: number = limits.maxOperationBytes): Uint8Array {
  const view = encode(Operation, operation, 'INVALID_ARGUMENT', 'operation');
  checkSize(view, maxBytes, 'operation');
  return messageSlabs.copy(view);
}

/** Returns a valid encoded operation with its large values compressed, or unchanged if that gains nothing. */
export function packOperation(encoded: Uint8Array): Uint8Array {
  const packed = encoded.length < minCompressedBytes ? null : compressValues(decodeExact(Operation, encoded));
  if (packed === null) return encoded;
  const operation = encodeOperation(packed.operation);
  return messageSlabs.copy(encodeToView(PackedOperation, { type: 'packed', lengths: packed.lengths, operation }));
}

/** Only the shortest form of its header and tag is a packed operation. `Operation` has no such tag. */
export function isPackedOperation(encoded: Uint8Array): boolean {
  return encoded[0] === 0x93 && encoded[1] === PackedOperation.shape.tag?.number;
}

/**
 * Decodes a plain or a packed operation. It unpacks no value, so call `verifyValues` on what a client has sent.
 * @throws INVALID_ARGUMENT or TOO_LARGE
 */
export function decodeOperation(input: Uint8Array): Operation {
  checkSize(input, limits.maxRaisedOperationBytes, 'operation');
  if (!isPackedOperation(input)) return decode(Operation, input, 'INVALID_ARGUMENT', 'operation');
  const { lengths, operation } = decode(packedOperation, input, 'INVALID_ARGUMENT', 'operation');
  const restored = restoreValues(decode(Operation, operation, 'INVALID_ARGUMENT', 'operation'), lengths);
  checkSize({ length: operation.length + savedBytesOf(restored) }, limits.maxOperationBytes, 'operation');
  return restored;
}

/** Like `decodeOperation`, but also rejects internal operations. */
export function decodeClientOperation(input: Uint8Array): ClientOperation {
  const operation = decodeOperation(input);
  if (isClientOperation(operation)) return operation;
  throw new ProtocolError('INVALID_ARGUMENT', `operation: ${operation.type} is proposed by members only`);
}

/**
 * Encodes a result into a shared slab. Copy the bytes before caching them.
 * @throws TOO_LARGE above `limits.maxResponseBytes`
 */
export function encodeResult(result: Result): Uint8Array {
  const view = encode(Result, result, 'INTERNAL', 'result');
  checkSize(view, limits.maxResponseBytes, 'result');
  return messageSlabs.copy(view);
}

export function decodeResult(input: Uint8Array): Result {
  return decode(Result, input, 'PROTOCOL', 'result');
}

/** Encodes the events of a revision, or a part of them. The state machine has already bounded their size. */
export function encodeEvents(events: RevisionEvents): Uint8Array {
  return new Uint8Array(encode(RevisionEvents, events, 'INTERNAL', 'events'));
}

const eventParts: Pick<Schema<RevisionEvents>, 'read'> = {
  read(reader) {
    const first = RevisionEvents.read(reader);
    if (reader.isAtEnd) return first;
    const parts = [first.events];
    while (!reader.isAtEnd) parts.push(RevisionEvents.read(reader).events);
    return { ...first, events: parts.flat() };
  },
};

/** Decodes the events of a revision, which may be a concatenation of parts that were encoded separately. */
export function decodeEvents(input: Uint8Array): RevisionEvents {
  checkSize(input, wireLimits.maxRevisionBytes, 'events', 'PROTOCOL');
  return decode(eventParts, input, 'PROTOCOL', 'events');
}

/** Encodes one chunk of a watch snapshot. */
export function encodeEntries(entries: readonly KeyValue[]): Uint8Array {
  return new Uint8Array(encode(snapshotEntries, entries, 'INTERNAL', 'entries'));
}

export function decodeEntries(input: Uint8Array): readonly KeyValue[] {
  return decode(snapshotEntries, input, 'PROTOCOL', 'entries');
}

/** @throws INVALID_ARGUMENT or TOO_LARGE */
export function encodeMetadata(labels: SessionMetadata): Uint8Array {
  const encoded = new Uint8Array(encode(metadataFields, labels, 'INVALID_ARGUMENT', 'metadata'));
  return decode(metadata, encoded, 'INVALID_ARGUMENT', 'metadata');
}

/** A member must not keep the result. */
export function decodeMetadata(input: Uint8Array): SessionMetadata {
  return decode(metadataFields, input, 'INTERNAL', 'metadata');
}

/** Encodes a command for the leader. It has the same limits as in a log entry. */
export function encodeCommand(command: Command): Uint8Array {
  return messageSlabs.copy(encode(Command, command, 'INVALID_ARGUMENT', 'command'));
}

export function decodeCommand(input: Uint8Array): Command {
  return decode(Command, input, 'INTERNAL', 'command');
}

/**
 * Returns whether a command may share its log entry with others, which is true for puts without an idempotency key.
 *
 * Other commands can take long to apply, or need a log index of their own: the index orders lock requests, idempotency
 * keys and changes to the access rules.
 */
export function canShareEntry({ identity, operation }: Command): boolean {
  // The tag follows a one-byte array header. A put with a wider header or tag just gets an entry of its own.
  return identity.by !== 'key' && operation[1] === Put.shape.tag?.number;
}

/** Decodes an operation that the leader must check against its view of the members. Returns `null` for any other. */
export function decodeGuarded(operation: Uint8Array): ClusterLevel | MemberRoleChange | null {
  const tag = decodePrefix(firstInteger, operation);
  if (tag !== ClusterLevel.shape.tag?.number && tag !== MemberRoleChange.shape.tag?.number) return null;
  return decodeOperation(operation) as ClusterLevel | MemberRoleChange;
}

/** Log entries stay in memory much longer than messages, and must not retain the responses encoded in between. */
const entrySlabs = /* @__PURE__ */ new SlabAllocator();

/** @throws INVALID_ARGUMENT or TOO_LARGE */
export function encodeEntryPayload(payload: EntryPayload): Uint8Array {
  return entrySlabs.copy(encode(EntryPayload, payload, 'INVALID_ARGUMENT', 'entry'));
}

/** Reads only the first element of an array: the tag of an operation, or the level of an entry. */
const firstInteger: Pick<Schema<number>, 'read'> = {
  read: (reader) => (reader.array() === 0 ? 0 : reader.integer()),
};

/**
 * Decodes a log entry, and leaves the operations of its commands encoded.
 * @throws UNSUPPORTED_VERSION if a newer release wrote the entry, or INTERNAL if it is malformed
 */
export function decodeEntryPayload(input: Uint8Array): EntryPayload {
  try {
    const level = decodePrefix(firstInteger, input);
    if (level > supportedLevels.maxLevel) {
      const message = `it has level ${level}, but this release supports up to level ${supportedLevels.maxLevel}`;
      throw new ProtocolError('UNSUPPORTED_VERSION', message);
    }
    return decodeExact(EntryPayload, input);
  } catch (error) {
    throw toProtocolError(error, 'INTERNAL', 'entry');
  }
}

/** Like `encodeToView`, but reports a violation as a `ProtocolError` whose message starts with `label`. */
export function encode<T>(schema: Pick<Schema<T>, 'write'>, value: T, code: ErrorCode, label: string): Uint8Array {
  try {
    return encodeToView(schema, value);
  } catch (error) {
    throw toProtocolError(error, code, label);
  }
}

/** The code `PROTOCOL` marks what a member has sent. That member may be newer, so its input is read leniently. */
export function decode<T>(schema: Pick<Schema<T>, 'read'>, input: Uint8Array, code: ErrorCode, label: string): T {
  try {
    return decodeExact(schema, input, code === 'PROTOCOL');
  } catch (error) {
    throw toProtocolError(error, code, label);
  }
}

function toProtocolError(error: unknown, code: ErrorCode, label: string): unknown {
  if (!(error instanceof SchemaViolation)) return error;
  const { limit, message } = error;
  const isTooLarge = limit !== null && code === 'INVALID_ARGUMENT';
  // If a response cannot be decoded, its mutation may still have been applied.
  const outcome = code === 'PROTOCOL' ? 'unknown' : 'not-applied';
  const details = limit === null ? {} : { limit };
  return new ProtocolError(isTooLarge ? 'TOO_LARGE' : code, `${label}: ${message}`, outcome, details);
}

export function checkSize(
  { length }: { readonly length: number },
  limit: number,
  label: string,
  code: ErrorCode = 'TOO_LARGE',
): void {
  if (length <= limit) return;
  throw new ProtocolError(code, `${label}: ${length} bytes, the limit is ${limit}`, 'not-applied', { limit });
}
