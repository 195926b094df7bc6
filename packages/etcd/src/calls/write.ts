// The Put, DeleteRange and Compact calls.
import type { UnaryHandler } from '../call.ts';
import type {
  CompactionRequest,
  DeleteRangeRequest,
  DeleteRangeResponse,
  PutRequest,
  PutResponse,
  ResponseOp,
} from '../schema/kv.ts';
import { errors } from '../status.ts';
import { toDelete, toDeleteResponse, toPut, toPutResponse } from './txn/branch.ts';
import { checkDelete, checkPut } from './txn/check.ts';
import { runOptimistically } from './txn/optimistic.ts';

export const put: UnaryHandler<PutRequest, PutResponse> = async (call, request) => {
  checkPut(request);
  if (request.ignore_value || request.ignore_lease) {
    const txn = { compare: [], success: [{ request_put: request }], failure: [] };
    const { responses, revision } = await runOptimistically(call, txn, 'linearizable');
    return { ...(responses[0] as ResponseOp).response_put!, header: call.header(revision) };
  }
  const result = await call.mutate(toPut(call, request));
  return toPutResponse(call, call.header(result.revision), result);
};

export const deleteRange: UnaryHandler<DeleteRangeRequest, DeleteRangeResponse> = async (call, request) => {
  checkDelete(request);
  const result = await call.mutate(toDelete(request));
  return toDeleteResponse(call, call.header(result.revision), [result]);
};

/** `physical` needs no work, because clients cannot observe when a member removes compacted versions. */
export const compact: UnaryHandler<CompactionRequest, object> = async (call, { revision }) => {
  if (revision < 0) throw errors.compacted;
  const result = await call.mutate({ type: 'compact', revision: Math.max(revision, 1), keepExtended: true });
  if (!result.changed) throw errors.compacted;
  return { header: call.header(result.revision) };
};
