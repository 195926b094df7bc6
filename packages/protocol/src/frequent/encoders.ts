// Direct encoders for the hot path: `put`, `range`, their results, and the messages and entries that carry them.
//
// `Struct.write` looks up each field by a computed name, which V8 cannot optimize. These functions spell out that loop,
// and leave tags and validation to the definitions. If one throws, the encoder starts over with the schema, which
// reports the path of the invalid field. They can therefore encode only top-level values.

import { Command, EntryPayload, maxEntryCommands } from '../command.ts';
import { ClientMessage, MemberMessage } from '../messages/message.ts';
import { Mutate, QueryRequest, ResultMessage } from '../messages/requests.ts';
import { KeyRange, KeyValue, Put, PutResult, Range, RangeResult } from '../operations/keys.ts';
import { ClientOperation, Operation, Result } from '../operations/operation.ts';
import type { Struct } from '../schema/composites.ts';
import type { Encoder } from '../schema/schema.ts';
import type { Writer } from '../schema/writer.ts';

export const operationEncoder: Encoder<Operation> = /* @__PURE__ */ createOperationEncoder(Operation);
export const clientOperationEncoder: Encoder<ClientOperation> = createOperationEncoder(ClientOperation);

function createOperationEncoder<T extends Operation>(schema: Encoder<T>): Encoder<T> {
  return {
    write: (value, writer) => {
      try {
        if (value.type === 'put') return writePut(value, writer);
        if (value.type === 'range') return writeRange(value, writer);
      } catch {
        writer.begin();
      }
      schema.write(value, writer);
    },
  };
}

export const resultEncoder: Encoder<Result> = {
  write: (value, writer) => {
    try {
      if (value.type === 'put') return writePutResult(value, writer);
      if (value.type === 'range') return writeRangeResult(value, writer);
    } catch {
      writer.begin();
    }
    Result.write(value, writer);
  },
};

export const clientMessageEncoder: Encoder<ClientMessage> = {
  write: (value, writer) => {
    try {
      if (value.type === 'mutate') return writeMutate(value, writer);
      if (value.type === 'query') return writeQueryRequest(value, writer);
    } catch {
      writer.begin();
    }
    ClientMessage.write(value, writer);
  },
};

export const memberMessageEncoder: Encoder<MemberMessage> = {
  write: (value, writer) => {
    try {
      if (value.type === 'result') return writeResultMessage(value, writer);
    } catch {
      writer.begin();
    }
    MemberMessage.write(value, writer);
  },
};

export const entryPayloadEncoder: Encoder<EntryPayload> = {
  write: (value, writer) => {
    try {
      if (value.commands.length <= maxEntryCommands) return writeEntryPayload(value, writer);
    } catch {
      writer.begin();
    }
    EntryPayload.write(value, writer);
  },
};

type FieldEncoders<T> = { readonly [Name in keyof T]: Encoder<T[Name]> };

function fieldsOf<T>({ shape }: Struct<T>): FieldEncoders<T> {
  return shape.fields as FieldEncoders<T>;
}

function writePut(value: Put, writer: Writer): void {
  const fields = fieldsOf(Put);
  Put.writeStart(writer);
  fields.key.write(value.key, writer);
  fields.value.write(value.value, writer);
  fields.lease.write(value.lease, writer);
  fields.returnPrevious.write(value.returnPrevious, writer);
  Put.writeEnd(value, writer);
}

function writeRange(value: Range, writer: Writer): void {
  const fields = fieldsOf(Range);
  Range.writeStart(writer);
  writeKeyRange(value.range, writer);
  fields.revision.write(value.revision, writer);
  fields.limit.write(value.limit, writer);
  fields.order.write(value.order, writer);
  fields.keysOnly.write(value.keysOnly, writer);
  fields.countOnly.write(value.countOnly, writer);
  fields.modifiedSince.write(value.modifiedSince, writer);
  Range.writeEnd(value, writer);
}

function writeKeyRange(value: KeyRange, writer: Writer): void {
  const fields = fieldsOf(KeyRange);
  KeyRange.writeStart(writer);
  fields.key.write(value.key, writer);
  fields.end.write(value.end, writer);
  KeyRange.writeEnd(value, writer);
}

function writePutResult(value: PutResult, writer: Writer): void {
  const fields = fieldsOf(PutResult);
  PutResult.writeStart(writer);
  fields.revision.write(value.revision, writer);
  fields.previous.write(value.previous, writer);
  PutResult.writeEnd(value, writer);
}

function writeRangeResult(value: RangeResult, writer: Writer): void {
  const fields = fieldsOf(RangeResult);
  RangeResult.writeStart(writer);
  fields.revision.write(value.revision, writer);
  if (value.entries.length === 1) {
    writer.array(1);
    writeKeyValue(value.entries[0]!, writer);
  } else fields.entries.write(value.entries, writer);
  fields.more.write(value.more, writer);
  fields.count.write(value.count, writer);
  RangeResult.writeEnd(value, writer);
}

function writeKeyValue(value: KeyValue, writer: Writer): void {
  const fields = fieldsOf(KeyValue);
  KeyValue.writeStart(writer);
  fields.key.write(value.key, writer);
  fields.value.write(value.value, writer);
  fields.createRevision.write(value.createRevision, writer);
  fields.modRevision.write(value.modRevision, writer);
  fields.version.write(value.version, writer);
  fields.lease.write(value.lease, writer);
  KeyValue.writeEnd(value, writer);
}

function writeMutate(value: Mutate, writer: Writer): void {
  const fields = fieldsOf(Mutate);
  Mutate.writeStart(writer);
  fields.id.write(value.id, writer);
  fields.identity.write(value.identity, writer);
  fields.reason.write(value.reason, writer);
  fields.deadlineMs.write(value.deadlineMs, writer);
  fields.operation.write(value.operation, writer);
  Mutate.writeEnd(value, writer);
}

function writeQueryRequest(value: QueryRequest, writer: Writer): void {
  const fields = fieldsOf(QueryRequest);
  QueryRequest.writeStart(writer);
  fields.id.write(value.id, writer);
  fields.consistency.write(value.consistency, writer);
  fields.minRevision.write(value.minRevision, writer);
  fields.deadlineMs.write(value.deadlineMs, writer);
  fields.operation.write(value.operation, writer);
  QueryRequest.writeEnd(value, writer);
}

function writeResultMessage(value: ResultMessage, writer: Writer): void {
  const fields = fieldsOf(ResultMessage);
  ResultMessage.writeStart(writer);
  fields.id.write(value.id, writer);
  fields.stalenessMs.write(value.stalenessMs, writer);
  fields.result.write(value.result, writer);
  ResultMessage.writeEnd(value, writer);
}

function writeEntryPayload(value: EntryPayload, writer: Writer): void {
  const fields = fieldsOf(EntryPayload);
  EntryPayload.writeStart(writer);
  fields.version.write(value.version, writer);
  fields.clusterTimeMs.write(value.clusterTimeMs, writer);
  fields.wallTimeMs.write(value.wallTimeMs, writer);
  writer.array(value.commands.length);
  for (const command of value.commands) writeCommand(command, writer);
  EntryPayload.writeEnd(value, writer);
}

function writeCommand(value: Command, writer: Writer): void {
  const fields = fieldsOf(Command);
  Command.writeStart(writer);
  fields.identity.write(value.identity, writer);
  fields.author.write(value.author, writer);
  fields.reason.write(value.reason, writer);
  fields.flow.write(value.flow, writer);
  fields.rulesIndex.write(value.rulesIndex, writer);
  fields.review.write(value.review, writer);
  fields.operation.write(value.operation, writer);
  Command.writeEnd(value, writer);
}
