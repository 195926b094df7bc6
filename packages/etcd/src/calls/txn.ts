// The Txn call. Most transactions map to one Conclave transaction. The others need `optimistic.ts`.
import type { Compare as Condition, Consistency } from '@conclave/protocol';
import type { Call, UnaryHandler } from '../call.ts';
import type { RequestOp, TxnRequest, TxnResponse } from '../schema/kv.ts';
import { fromEtcdLease } from './lease-id.ts';
import { Branch, operationBytes, send } from './txn/branch.ts';
import { checkTxn } from './txn/check.ts';
import { toConditions } from './txn/compare.ts';
import { runOptimistically } from './txn/optimistic.ts';
import { toTxnResponse } from './txn/response.ts';

/** A transaction with more operations, or with nested ones, waits for the client's turn to be checked. */
const maxImmediateOperations = 8;

interface Translation {
  readonly compares: readonly Condition[];
  readonly success: Branch;
  readonly failure: Branch;
}

export const txn: UnaryHandler<TxnRequest, TxnResponse> = async (call, request) => {
  const operations = [...request.success, ...request.failure];
  const prepare = (): Translation | null => {
    checkTxn(request, call.cluster.quotas.txnOps);
    return operations.every((operation) => isDirect(call, operation)) ? translate(call, request) : null;
  };
  const isSmall = operations.length <= maxImmediateOperations && !operations.some(({ request_txn }) => request_txn);
  const translation = isSmall ? prepare() : await call.inTurn(operations.length * operationBytes, prepare);
  const isSerializable = operations.length > 0 && operations.every(({ request_range }) => request_range?.serializable);
  const consistency: Consistency = isSerializable ? 'local' : 'linearizable';

  if (translation === null) {
    const { responses, revision, succeeded } = await runOptimistically(call, request, consistency);
    return toTxnResponse(call.header(revision), succeeded, responses);
  }
  const { compares, failure, success } = translation;
  const result = await send(call, { type: 'txn', compares, then: success.steps, else: failure.steps }, consistency);
  const responses = await (result.succeeded ? success : failure).respond(result);
  return toTxnResponse(call.header(result.revision), result.succeeded, responses);
};

/** Returns whether an operation can be translated without knowing the state, or whether its branch runs. */
function isDirect({ cluster }: Call, { request_put: put, request_range: read, request_txn }: RequestOp): boolean {
  if (read) return read.revision <= 0;
  if (!put) return !request_txn;
  return !put.ignore_value && !put.ignore_lease && (put.lease === 0 || fromEtcdLease(cluster, put.lease) !== null);
}

/** Returns `null` if the member cannot evaluate the compares. */
function translate(call: Call, { compare, failure, success }: TxnRequest): Translation | null {
  const compares: Condition[] = [];
  for (const item of compare) {
    const conditions = toConditions(call, item);
    if (conditions === null) return null;
    compares.push(...conditions);
  }
  return { compares, success: new Branch(call, success), failure: new Branch(call, failure) };
}
