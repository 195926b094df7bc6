import {
  type ClientMutation,
  decodeResult,
  encodeOperation,
  isQuery,
  type Query,
  type Result,
} from '@conclave/protocol';
import { check, checkOptions, object } from '../call/argument.ts';
import { type WriteOptions, writeRules } from '../call/call.ts';
import type { Client } from '../client.ts';
import type { ClientCore } from '../client-core.ts';
import { getCore } from '../client-handle.ts';
import type { ResultOf } from '../exchange/exchange.ts';
import { type ReadOptions, readRules } from '../keys/read.ts';

const adminCodec = { encode: encodeOperation, decode: decodeResult };

/** Sends a raw protocol operation. Ignores the client's namespace. */
export async function perform<O extends ClientMutation | Query>(
  client: Client,
  operation: O,
  options: WriteOptions & ReadOptions = {},
): Promise<ResultOf<O['type']>> {
  const core = getCore(client);
  check('operation', operation, object);
  checkOptions(options, isQuery(operation) ? readRules : writeRules);
  const result: Result = isQuery(operation)
    ? await query<Query>(core, operation.type, operation, options)
    : await mutate<ClientMutation>(core, operation.type, operation, options);
  return result as ResultOf<O['type']>;
}

/** Like `core.mutate`, but also knows the administrative mutations. */
export async function mutate<M extends ClientMutation>(
  core: ClientCore,
  label: string,
  operation: M,
  options: WriteOptions,
): Promise<ResultOf<M['type']>> {
  return core.mutate(label, operation, options, undefined, adminCodec);
}

/** Like `core.query`, but also knows the administrative queries. */
export async function query<Q extends Query>(
  core: ClientCore,
  label: string,
  operation: Q,
  options: ReadOptions,
): Promise<ResultOf<Q['type']>> {
  return (await core.query(label, operation, options, adminCodec)).result;
}
