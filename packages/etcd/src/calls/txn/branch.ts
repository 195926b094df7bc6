import { sizeOfResult } from '@conclave/member';
import {
  type Consistency,
  type Delete,
  type DeleteResult,
  isReadOnly,
  type KeyRange,
  type Put,
  type PutResult,
  type RangeResult,
  type Revision,
  type Txn,
  type TxnOperation,
  type TxnResult,
} from '@conclave/protocol';
import type { Call, Encoded } from '../../call.ts';
import type {
  DeleteRangeRequest,
  DeleteRangeResponse,
  OperationHeader,
  PutRequest,
  PutResponse,
  RangeRequest,
  RequestOp,
} from '../../schema/kv.ts';
import { errors, toStatus } from '../../status.ts';
import { oneKey, overlaps, RangeSet, subtract, toKeyRange, toKeyValue } from '../keys.ts';
import { fromEtcdLease } from '../lease-id.ts';
import {
  discard,
  encodeRange,
  encodeSorted,
  isComplete,
  needsSorting,
  readPages,
  toRangeQuery,
  toRangeResponse,
} from '../range.ts';
import { type Response, toRangeOp } from './response.ts';

/** The work of checking and translating one operation, as a size for the scheduler. */
export const operationBytes = 1_024;

/** A list of etcd operations without nesting, as a branch of a Conclave transaction. */
export class Branch {
  readonly steps: TxnOperation[] = [];
  readonly #call: Call;
  readonly #operations: readonly RequestOp[];
  /** The steps of operation `i` start at `#offsets[i]` and end before `#offsets[i + 1]`. */
  readonly #offsets = [0];

  constructor(call: Call, operations: readonly RequestOp[]) {
    this.#call = call;
    this.#operations = operations;
    const deleted = new RangeSet();
    for (const { request_delete_range, request_put, request_range } of operations) {
      if (request_put) this.steps.push(toPut(call, request_put));
      else if (request_range) this.steps.push(toReadStep(request_range));
      else {
        // Conclave rejects overlapping writes, so a delete leaves out the ranges of the earlier ones.
        const step = toDelete(request_delete_range!);
        const parts = deleted.add(step.range);
        this.steps.push(...parts.map((range) => ({ ...step, range })));
      }
      this.#offsets.push(this.steps.length);
    }
  }

  /** Returns one response for each operation, after this branch has run. */
  async respond(result: TxnResult): Promise<Response[]> {
    const deferred = new Set<RangeRequest>();
    for (const [i, { request_range: read }] of this.#operations.entries()) {
      const page = result.results[this.#offsets[i]!] as RangeResult;
      if (!read || (read.revision <= 0 && isComplete(read, page))) continue;
      deferred.add(read);
      discard(page);
    }
    const respond = (): Promise<Response[]> => this.#respond(result, deferred);
    if (deferred.size === 0) return respond();
    try {
      this.#call.reserve(sizeOfResult(result));
      // After a write, only the reads can start again.
      return await (this.#call.mayHaveWritten ? this.#call.collect(respond) : respond());
    } catch (error) {
      // Any other status would tell the client that nothing was written.
      throw result.results.some(isChange) && toStatus(error) !== null ? errors.timedOut : error;
    }
  }

  async #respond({ results, revision }: TxnResult, deferred: ReadonlySet<RangeRequest>): Promise<Response[]> {
    const call = this.#call;
    const firstChange = results.findIndex(isChange);
    const responses: Response[] = [];
    for (const [i, { request_put, request_range }] of this.#operations.entries()) {
      const end = this.#offsets[i + 1]!;
      const own = results.slice(this.#offsets[i], end);
      // As in etcd, the revision advances with the first change.
      const header = { revision: end <= firstChange ? revision - 1 : revision };
      if (request_put) responses.push({ response_put: toPutResponse(call, header, own[0] as PutResult) });
      else if (!request_range) {
        responses.push({ response_delete_range: toDeleteResponse(call, header, own as DeleteResult[]) });
      } else if (!deferred.has(request_range)) {
        responses.push({ response_range: toRangeResponse(call, header, own[0] as RangeResult) });
      } else {
        const [earlier, later] = [this.#changes(results, 0, end), this.#changes(results, end, results.length)];
        responses.push(toRangeOp(await readDeferred(call, request_range, header, revision, earlier, later)));
      }
    }
    return responses;
  }

  /** Returns the ranges in which the steps from `start` to before `end` changed a key. */
  #changes(results: TxnResult['results'], start: number, end: number): KeyRange[] {
    const steps = this.steps.slice(start, end).filter((_, i) => isChange(results[start + i]!));
    return steps.map((step) => (step.type === 'put' ? oneKey(step.key) : step.range));
  }
}

export async function send(call: Call, txn: Txn, consistency: Consistency): Promise<TxnResult> {
  return isReadOnly(txn) ? call.query<Txn>(txn, { consistency }) : call.mutate<Txn>(txn);
}

export function toPut({ cluster }: Call, { key, lease: id, prev_kv, value }: PutRequest): Put {
  const lease = id === 0 ? null : fromEtcdLease(cluster, id);
  if (lease === null && id !== 0) throw errors.leaseNotFound;
  return { type: 'put', key, value, lease, returnPrevious: prev_kv };
}

export function toPutResponse(call: Call, header: OperationHeader, { previous }: PutResult): PutResponse {
  return { header, prev_kv: previous && toKeyValue(call, previous) };
}

export function toDelete({ key, prev_kv, range_end }: DeleteRangeRequest): Delete {
  return { type: 'delete', range: toKeyRange(key, range_end), returnPrevious: prev_kv };
}

export function toDeleteResponse(call: Call, header: OperationHeader, parts: DeleteResult[]): DeleteRangeResponse {
  return {
    header,
    deleted: parts.reduce((sum, { deleted }) => sum + deleted, 0),
    prev_kvs: parts.flatMap(({ previous }) => previous.map((entry) => toKeyValue(call, entry))),
  };
}

/** A transaction cannot sort or read an old revision. It only counts for such a read, which still authorizes it. */
function toReadStep(request: RangeRequest): TxnOperation {
  const query = toRangeQuery(request);
  return query.revision !== null || needsSorting(request) ? { ...query, revision: null, countOnly: true } : query;
}

function isChange(result: TxnResult['results'][number]): boolean {
  return result.type === 'put' || (result.type === 'delete' && result.deleted > 0);
}

/**
 * Repeats a read that the transaction at `revision` left out or cut short. The read must see the `earlier` changes of
 * its branch, but not the `later` ones. No key is in both, so each key is read at `revision` or at the one before.
 */
async function readDeferred(
  call: Call,
  request: RangeRequest,
  header: OperationHeader,
  revision: Revision,
  earlier: readonly KeyRange[],
  later: readonly KeyRange[],
): Promise<Encoded> {
  const query = toRangeQuery(request);
  const isIn = (changes: readonly KeyRange[]): boolean => changes.some((range) => overlaps(range, query.range));
  if (query.revision !== null) return encodeRange(call, request, header, query);
  if (!isIn(later)) return encodeRange(call, request, header, { ...query, revision });
  if (!isIn(earlier)) return encodeRange(call, request, header, { ...query, revision: revision - 1 });

  async function* readParts(): AsyncGenerator<RangeResult> {
    const whole = { ...query, limit: 0, countOnly: false };
    const settled = subtract(query.range, later);
    for (const range of settled) yield* readPages(call, { ...whole, range, revision });
    for (const range of subtract(query.range, settled))
      yield* readPages(call, { ...whole, range, revision: revision - 1 });
  }
  return encodeSorted(call, request, header, readParts());
}
