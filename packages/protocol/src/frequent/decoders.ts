// Direct decoders for the hot path: `mutate` and `query` frames, `put` and `range`, and log entries.
//
// Each returns null for anything unusual, and the caller falls back to the schema, which also reports errors. Whatever
// a direct decoder accepts, the schema must decode to the same value. decoders.test.ts checks this.

import { type Command, commandVersion, type EntryPayload, maxEntryCommands } from '../command.ts';
import { limits, wireLimits } from '../limits.ts';
import type { ClientMessage } from '../messages/message.ts';
import type { Identity } from '../messages/requests.ts';
import { isReservedKey, type Put, type Range } from '../operations/keys.ts';
import type { Operation } from '../operations/operation.ts';
import { type Cursor, cursor } from './cursor.ts';

const mutateTag = 2;
const queryTag = 3;
const putTag = 1;
const rangeTag = 32;
const sessionTag = 1;
const maxRequestId = 0xffff_ffff;
const noIdentity: Identity = { by: 'none' };

/** Decodes a frame that contains only `mutate` and `query` messages. */
export function readClientFrame(bytes: Uint8Array): readonly ClientMessage[] | null {
  const input = cursor.begin(bytes);
  const messages: ClientMessage[] = [];
  for (let left = input.list(wireLimits.maxFrameMessages); left > 0; left--) {
    const message = readRequest(input);
    if (message === null || input.failed) return null;
    messages.push(message);
  }
  return input.isComplete ? messages : null;
}

function readRequest(input: Cursor): ClientMessage | null {
  input.array(8);
  const tag = input.integer(mutateTag, queryTag);
  if (input.failed) return null;
  const message = tag === mutateTag ? readMutate(input) : readQuery(input);
  input.nil();
  input.nil();
  return message;
}

function readMutate(input: Cursor): ClientMessage {
  return {
    type: 'mutate',
    id: input.integer(1, maxRequestId),
    identity: readIdentity(input),
    reason: input.nullableText(limits.maxReasonBytes, shortAscii),
    deadlineMs: input.nullableInteger(0, wireLimits.maxDeadlineMs),
    operation: input.bytes(1, limits.maxRaisedOperationBytes),
  };
}

function readQuery(input: Cursor): ClientMessage {
  return {
    type: 'query',
    id: input.integer(1, maxRequestId),
    consistency: input.integer(0, 1) === 0 ? 'linearizable' : 'local',
    minRevision: input.integer(0),
    deadlineMs: input.nullableInteger(0, wireLimits.maxDeadlineMs),
    operation: input.bytes(1, limits.maxRaisedOperationBytes),
  };
}

/** Decodes a `put` or a `range`. */
export function readOperation(bytes: Uint8Array): Operation | null {
  if (bytes[1] === putTag) return readPut(cursor.begin(bytes));
  return bytes[1] === rangeTag ? readRange(cursor.begin(bytes)) : null;
}

function readPut(input: Cursor): Put | null {
  input.array(5);
  input.integer(putTag, putTag);
  const operation: Put = {
    type: 'put',
    key: input.bytes(1, limits.maxKeyBytes),
    value: input.bytes(0, limits.maxRaisedValueBytes),
    lease: input.nullableInteger(1),
    returnPrevious: input.boolean(),
  };
  return input.isComplete && !isReservedKey(operation.key) ? operation : null;
}

function readRange(input: Cursor): Range | null {
  input.array(8);
  input.integer(rangeTag, rangeTag);
  input.array(2);
  const operation: Range = {
    type: 'range',
    range: { key: input.bytes(0, limits.maxKeyBytes + 1), end: input.nullableBytes(0, limits.maxKeyBytes + 1) },
    revision: input.nullableInteger(0),
    limit: input.integer(0, limits.maxRangeEntries),
    order: input.integer(0, 1) === 0 ? 'ascending' : 'descending',
    keysOnly: input.boolean(),
    countOnly: input.boolean(),
    modifiedSince: input.nullableInteger(0),
  };
  const { end, key } = operation.range;
  const isValidRange = end !== null || (key.length >= 1 && key.length <= limits.maxKeyBytes);
  return input.isComplete && isValidRange ? operation : null;
}

/** Returns whether an encoded operation starts like a `put`. */
export function isPut(operation: Uint8Array): boolean {
  const input = cursor.begin(operation);
  input.array(5);
  input.integer(putTag, putTag);
  return !input.failed;
}

/** Decodes a log entry that contains only the commands of sessions. */
export function readEntryPayload(bytes: Uint8Array): EntryPayload | null {
  const input = cursor.begin(bytes);
  input.array(4);
  const version = input.integer(1, commandVersion);
  const clusterTimeMs = input.integer(0);
  const wallTimeMs = input.integer(0);
  const commands: Command[] = [];
  for (let left = input.list(maxEntryCommands); left > 0 && !input.failed; left--) commands.push(readCommand(input));
  return input.isComplete && commands.length > 0 ? { version, clusterTimeMs, wallTimeMs, commands } : null;
}

function readCommand(input: Cursor): Command {
  input.array(7);
  return {
    identity: readIdentity(input),
    author: input.nullableText(limits.maxPrincipalBytes, shortAscii),
    reason: input.nullableText(limits.maxReasonBytes, shortAscii),
    flow: input.nil(),
    rulesIndex: input.nullableInteger(0),
    review: input.nil(),
    operation: input.bytes(0, limits.maxRaisedOperationBytes),
  };
}

/** Reads a session identity. Any other kind fails the cursor. */
function readIdentity(input: Cursor): Identity {
  input.array(5);
  input.integer(sessionTag, sessionTag);
  if (input.failed) return noIdentity;
  return {
    by: 'session',
    session: input.integer(1),
    sequence: input.integer(1),
    acknowledgedBelow: input.integer(1),
    epoch: input.integer(0),
  };
}

/** Authors and reasons are usually short. Longer strings are left to the schema decoder. */
const maxTextBytes = 64;
/** Consecutive commands often have the same author. */
let lastText = '';

function shortAscii(bytes: Uint8Array, start: number, end: number): string | null {
  if (end - start > maxTextBytes) return null;
  let isSame = lastText.length === end - start;
  for (let i = start; isSame && i < end; i++) isSame = lastText.charCodeAt(i - start) === bytes[i];
  if (isSame) return lastText;
  let text = '';
  for (let i = start; i < end; i++) {
    if (bytes[i]! >= 0x80) return null;
    text += String.fromCharCode(bytes[i]!);
  }
  lastText = text;
  return text;
}
