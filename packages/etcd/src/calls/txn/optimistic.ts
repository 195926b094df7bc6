// Runs any etcd transaction as one flat Conclave transaction, with optimistic concurrency control.
//
// The adapter reads a snapshot to choose the branches and to fill in `ignore_value` and `ignore_lease`. The flat
// transaction requires that everything it relied on is unchanged, so it takes effect as if it had run at once. If
// nothing is written, or the request fails, it is linearized at the snapshot.
import { entryOverheadBytes } from '@conclave/member';
import {
  type Compare as Condition,
  type Consistency,
  type KeyValue as Entry,
  limits,
  type Revision,
  rangeQuery,
} from '@conclave/protocol';
import type { Call } from '../../call.ts';
import type { Compare, PutRequest, RangeRequest, RequestOp, TxnRequest } from '../../schema/kv.ts';
import { errors, explained } from '../../status.ts';
import { noBytes, oneKey, toKeyRange, toKeyValue } from '../keys.ts';
import { encodeRange, isCompacted, readPages, toRangeQuery } from '../range.ts';
import { Branch, operationBytes, send, toPut } from './branch.ts';
import { satisfies, type Target, targetOf } from './compare.ts';
import { type Response, toRangeOp, toTxnOp, toTxnResponse } from './response.ts';

const maxAttempts = 16;

/** The result of the flat transaction. */
interface FlatOutcome {
  readonly revision: Revision;
  readonly responses: readonly Response[];
}

interface Outcome extends FlatOutcome {
  readonly succeeded: boolean;
}

/** The chosen branch of a transaction. Each step is a nested transaction, or an index in `Attempt.#operations`. */
interface Path {
  readonly succeeded: boolean;
  readonly steps: readonly (Path | number)[];
}

export async function runOptimistically(call: Call, request: TxnRequest, consistency: Consistency): Promise<Outcome> {
  for (let attempt = 0; attempt < maxAttempts; attempt++) {
    const revision = await call.revision(consistency);
    try {
      const outcome = await new Attempt(call, revision).run(request);
      if (outcome !== null) return outcome;
    } catch (error) {
      // The snapshot was compacted. Nothing has been written, or `Branch` would have reported a timeout.
      if (!isCompacted(error)) throw error;
    }
  }
  throw errors.tooManyRequests;
}

class Attempt {
  readonly #call: Call;
  readonly #snapshot: Revision;
  /** The operations of the chosen branches, in order. */
  readonly #operations: RequestOp[] = [];
  /** Conditions under which the same operations would be chosen again. */
  readonly #guards: Condition[] = [];

  constructor(call: Call, snapshot: Revision) {
    this.#call = call;
    this.#snapshot = snapshot;
  }

  /** Returns `null` if another write got in between. */
  async run(request: TxnRequest): Promise<Outcome | null> {
    const path = await this.#choose(request);
    const isReadOnly = this.#operations.every(({ request_range }) => request_range);
    const flat = isReadOnly ? await this.#read() : await this.#commit();
    return flat && { revision: flat.revision, succeeded: path.succeeded, responses: nest(path, flat.responses) };
  }

  async #read(): Promise<FlatOutcome> {
    const revision = this.#snapshot;
    const responses: Response[] = [];
    for (const { request_range } of this.#operations) {
      const query = toRangeQuery(request_range!);
      const pinned = { ...query, revision: query.revision ?? revision };
      responses.push(toRangeOp(await encodeRange(this.#call, request_range!, { revision }, pinned)));
    }
    return { revision, responses };
  }

  async #commit(): Promise<FlatOutcome | null> {
    const call = this.#call;
    if (this.#guards.length > limits.maxTxnCompares)
      throw explained(
        errors.tooManyOperations,
        `it must read more than ${limits.maxTxnCompares} keys before it writes`,
      );
    const operations = this.#operations;
    const branch = await call.inTurn(operations.length * operationBytes, () => new Branch(call, operations));
    const txn = { type: 'txn', compares: this.#guards, then: branch.steps, else: [] } as const;
    const result = await send(call, txn, 'linearizable');
    return result.succeeded ? { revision: result.revision, responses: await branch.respond(result) } : null;
  }

  /** As in etcd, nested compares see the state before the transaction, not its earlier writes. */
  async #choose({ compare, failure, success }: TxnRequest): Promise<Path> {
    let succeeded = true;
    for (const item of compare) succeeded &&= await this.#holds(item);
    const steps: (Path | number)[] = [];
    for (const operation of succeeded ? success : failure) {
      const { request_put, request_range, request_txn } = operation;
      if (request_range) await this.#checkRevision(request_range);
      const resolved = request_put ? { request_put: await this.#fillIn(request_put) } : operation;
      steps.push(request_txn ? await this.#choose(request_txn) : this.#operations.push(resolved) - 1);
    }
    return { succeeded, steps };
  }

  /** A compare must hold for every key in its range. A range without keys compares like a missing key. */
  async #holds(compare: Compare): Promise<boolean> {
    const call = this.#call;
    const range = toKeyRange(compare.key, compare.range_end);
    const target = targetOf(compare);
    if (range.end === null) return satisfies(call, compare, await this.#get(range.key, [target]));
    const query = rangeQuery(range, { revision: this.#snapshot, keysOnly: target !== 'value' });
    const guardCount = this.#guards.length;
    let count = 0;
    for await (const { entries } of readPages(call, query)) {
      const counterexample = entries.find((entry) => !satisfies(call, compare, entry));
      if (counterexample !== undefined) {
        // The compare stays false while this one key is unchanged, so the others need no guards.
        this.#guards.length = guardCount;
        this.#guard(counterexample.key, counterexample, 'mod');
        return false;
      }
      for (const entry of entries) this.#guard(entry.key, entry, 'mod');
      count += entries.length;
    }
    // If every known key is unchanged and their number is the same, no key has been added.
    this.#guards.push({ target: 'count', range, count });
    return count > 0 || satisfies(call, compare, undefined);
  }

  async #fillIn(request: PutRequest): Promise<PutRequest> {
    const { ignore_lease, ignore_value } = request;
    // An unknown lease fails here, in the order of the operations.
    toPut(this.#call, request);
    if (!ignore_lease && !ignore_value) return request;
    const { end, key } = toKeyRange(request.key, noBytes);
    const entry = end === null ? await this.#get(key, ignore_value ? ['value'] : ['create', 'lease']) : undefined;
    if (entry === undefined) throw errors.keyNotFound;
    const { lease, value } = toKeyValue(this.#call, entry);
    this.#call.reserve(value.length);
    return { ...request, ...(ignore_value && { value }), ...(ignore_lease && { lease }) };
  }

  /** Fails before anything is written if a read names a revision that is not available. */
  async #checkRevision({ key, range_end, revision }: RangeRequest): Promise<void> {
    if (revision <= 0) return;
    if (revision > this.#snapshot) throw errors.futureRevision;
    const query = rangeQuery(toKeyRange(key, range_end), { revision, keysOnly: true, countOnly: true });
    await this.#call.query(query, { consistency: 'local' }).catch((error: unknown) => {
      throw isCompacted(error) ? errors.compacted : error;
    });
  }

  /** Reads one key, and requires that the given attributes of it stay the same. */
  async #get(key: Uint8Array, targets: readonly Target[]): Promise<Entry | undefined> {
    const query = rangeQuery(oneKey(key), { revision: this.#snapshot, keysOnly: !targets.includes('value') });
    const { entries } = await this.#call.query(query, { consistency: 'local' });
    for (const target of targets) this.#guard(key, entries[0], target === 'value' ? 'mod' : target);
    return entries[0];
  }

  #guard(key: Uint8Array, entry: Entry | undefined, target: Exclude<Target, 'value'>): void {
    // One guard too many is enough for `#commit` to fail, and a transaction that only reads needs none.
    if (this.#guards.length > limits.maxTxnCompares) return;
    const fields = { version: 'version', create: 'createRevision', mod: 'modRevision', lease: 'lease' } as const;
    this.#call.reserve(entryOverheadBytes + key.length);
    this.#guards.push({ target, key, relation: '=', operand: entry?.[fields[target]] ?? 0 });
  }
}

/** Arranges the responses of the flat transaction in the shape of the request. */
function nest({ steps }: Path, flat: readonly Response[]): Response[] {
  return steps.map((step) =>
    typeof step === 'number' ? flat[step]! : toTxnOp(toTxnResponse({}, step.succeeded, nest(step, flat))),
  );
}
