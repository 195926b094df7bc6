// Assembles the response to a transaction. A large read arrives encoded, and stays in pieces all the way out.
import protobuf from 'protobufjs';
import { type Encoded, sizeOfEncoded } from '../../call.ts';
import { messageType } from '../../schema/codec.ts';
import type { ResponseOp, TxnResponse } from '../../schema/kv.ts';

export type Response = ResponseOp | Encoded;

const txnType = messageType('etcdserverpb.TxnResponse');
const operationType = messageType('etcdserverpb.ResponseOp');

const isEncoded = (message: object): message is Encoded => Array.isArray(message);

export function toTxnResponse(
  header: TxnResponse['header'],
  succeeded: boolean,
  responses: readonly Response[],
): TxnResponse | Encoded {
  if (!responses.some(isEncoded)) return { header, succeeded, responses: responses as ResponseOp[] };
  const operations = responses.flatMap((response) =>
    embed(txnType.definition, 'responses', isEncoded(response) ? response : [operationType.encode(response)]),
  );
  return [txnType.encode({ header, succeeded }), ...operations];
}

export function toRangeOp(response: Encoded): Response {
  return embed(operationType.definition, 'response_range', response);
}

export function toTxnOp(response: TxnResponse | Encoded): Response {
  return isEncoded(response) ? embed(operationType.definition, 'response_txn', response) : { response_txn: response };
}

/** Encodes a message as a field of `parent`, without copying it. */
function embed(parent: protobuf.Type, field: string, message: Encoded): Encoded {
  const lengthDelimited = 2;
  const tag = (parent.fields[field]!.id << 3) | lengthDelimited;
  return [protobuf.Writer.create().uint32(tag).uint32(sizeOfEncoded(message)).finish(), ...message];
}
