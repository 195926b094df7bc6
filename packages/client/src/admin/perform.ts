import { check, checkOptions, object } from '@conclave/formats';
import { type ClientMutation, isQuery, type Query, type Result } from '@conclave/protocol';
import { type WriteOptions, writeRules } from '../call/call.ts';
import type { Client } from '../client.ts';
import { getCore } from '../client-handle.ts';
import type { ResultOf } from '../exchange/exchange.ts';
import { type ReadOptions, readRules } from '../keys/read.ts';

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
    ? (await core.query<Query>(operation.type, operation, options)).result
    : await core.mutate<ClientMutation>(operation.type, operation, options);
  return result as ResultOf<O['type']>;
}
