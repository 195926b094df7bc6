// The client's direct decoders: frames of `result` messages, and the results of `put` and of a single-key `range`. They
// follow the rules in decoders.ts, and have their own file so that browser bundles can leave that one out.

import { limits, wireLimits } from '../limits.ts';
import type { ResultMessage } from '../messages/requests.ts';
import type { KeyValue, PutResult, RangeResult } from '../operations/keys.ts';
import { type Cursor, cursor } from './cursor.ts';

const resultTag = 65;
const putTag = 1;
const rangeTag = 32;
const maxRequestId = 0xffff_ffff;

/** Decodes a frame that contains only `result` messages. */
export function readMemberFrame(bytes: Uint8Array): readonly ResultMessage[] | null {
  const input = cursor.begin(bytes);
  const messages: ResultMessage[] = [];
  for (let left = input.list(wireLimits.maxFrameMessages); left > 0; left--) {
    input.array(4);
    input.integer(resultTag, resultTag);
    if (input.failed) return null;
    messages.push({
      type: 'result',
      id: input.integer(1, maxRequestId),
      stalenessMs: input.nullableInteger(0),
      result: input.bytes(1, limits.maxResponseBytes),
    });
  }
  return input.isComplete ? messages : null;
}

/** Decodes the result of a `put` without a previous entry, or of a `range` with at most one entry. */
export function readResult(bytes: Uint8Array): PutResult | RangeResult | null {
  if (bytes[1] !== putTag && bytes[1] !== rangeTag) return null;
  const input = cursor.begin(bytes);
  const result = bytes[1] === putTag ? readPutResult(input) : readRangeResult(input);
  return input.isComplete ? result : null;
}

function readPutResult(input: Cursor): PutResult {
  input.array(3);
  input.integer(putTag, putTag);
  const revision = input.integer(0);
  input.nil();
  return { type: 'put', revision, previous: null };
}

function readRangeResult(input: Cursor): RangeResult {
  input.array(5);
  input.integer(rangeTag, rangeTag);
  return {
    type: 'range',
    revision: input.integer(0),
    entries: input.list(1) === 1 ? [readKeyValue(input)] : [],
    more: input.boolean(),
    count: input.integer(0),
  };
}

function readKeyValue(input: Cursor): KeyValue {
  input.array(6);
  return {
    key: input.bytes(1, limits.maxKeyBytes),
    value: input.nullableBytes(0, limits.maxRaisedValueBytes),
    createRevision: input.integer(0),
    modRevision: input.integer(0),
    version: input.integer(1),
    lease: input.nullableInteger(1),
  };
}
