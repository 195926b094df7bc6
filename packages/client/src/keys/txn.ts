import {
  array,
  boolean,
  ConclaveError,
  check,
  checkedLater,
  checkOptions,
  checkPart,
  createSizeCheck,
  integer,
  isBytes,
  mapList,
  needsValue,
  object,
  oneOf,
  type Rule,
  type Rules,
  toValue,
} from '@conclave/formats';
import {
  type Compare,
  isReadOnlyTxn,
  limits,
  type Relation,
  type Revision,
  rangeQuery,
  type Txn,
  type TxnOperation,
  type TxnResult as WireResult,
} from '@conclave/protocol';
import { type WriteOptions, writeRules } from '../call/call.ts';
import type { ClientCore } from '../client-core.ts';
import { type Entry, toEntry, toEntryOrNull } from '../entries/entry.ts';
import { type Key, type KeySpace, type Selector, toListSelector } from '../entries/key-space.ts';
import { emptyGuard, type Guard } from '../session/hold.ts';
import type { SessionIdentity } from '../session/identity.ts';
import { leaseRule, resolveLease, type Session, sessionRule } from '../session/session.ts';

/**
 * A condition of a transaction. For a missing key, `version`, `create`, `mod` and `lease` are 0, and every `value`
 * comparison except `!=` is false.
 */
export type TxnCompare =
  | {
      readonly key: Key;
      readonly target: 'version' | 'create' | 'mod' | 'lease';
      readonly op: Relation;
      readonly value: number;
    }
  | { readonly key: Key; readonly target: 'value'; readonly op: Relation; readonly value: string | Uint8Array }
  /** The result of `lock.guard()`. */
  | Guard;

/**
 * A transaction step that reads one key. If earlier results leave no room for it in the response of 2 MiB, the
 * transaction still takes effect, but the call fails with `TOO_LARGE`.
 */
export interface TxnGet {
  /** The key to read. */
  readonly get: Key;
}
/** A transaction step that reads a range. The options are those of `Client.list`. */
export interface TxnList {
  /** The keys to read. A plain string is a prefix. */
  readonly list: Selector;
  /** Maximum number of entries, 1 to 10,000. Default: as many as fit in the response. */
  readonly limit?: number;
  /** Lists in descending key order. Default: `false`. */
  readonly reverse?: boolean;
}
/** A transaction step that writes a key. The options are those of `Client.put`. */
export interface TxnPut {
  /** The key to write, up to 4 KiB. */
  readonly put: Key;
  /** The new value, up to 1.5 MiB. */
  readonly value: string | Uint8Array;
  /**
   * Deletes the key when this session ends. Pass it with every update: a write without `session` or `lease` makes the
   * key permanent, even if it had one before. Default: none.
   */
  readonly session?: Session;
  /** Deletes the key when this lease ends. Pass it with every update, and never with `session`. Default: none. */
  readonly lease?: number;
  /** Returns the replaced entry. Default: `false`. */
  readonly previous?: boolean;
}
/** A transaction step that deletes keys. The options are those of `Client.delete`. */
export interface TxnDelete {
  /** The keys to delete. A plain string is one key. */
  readonly delete: Selector;
  /** Returns the deleted entries. Default: `false`. */
  readonly previous?: boolean;
}
export type TxnStep = TxnGet | TxnList | TxnPut | TxnDelete;

/** The result of one transaction step. */
export type TxnStepResult<S> = S extends TxnGet
  ? Entry | null
  : S extends TxnList
    ? { readonly entries: readonly Entry[]; readonly more: boolean; readonly count: number }
    : S extends TxnPut
      ? { readonly previous: Entry | null }
      : S extends TxnDelete
        ? { readonly deleted: number; readonly previous: readonly Entry[] }
        : never;

export type TxnResults<Steps extends readonly TxnStep[]> = {
  readonly [Index in keyof Steps]: TxnStepResult<Steps[Index]>;
};

/** The conditions and steps of a transaction. */
export interface TxnRequest<Then extends readonly TxnStep[], Else extends readonly TxnStep[]> {
  /** The conditions. If there are none, `then` runs. */
  readonly if?: readonly TxnCompare[];
  /** The steps to run if all conditions are true. `then` and `else` together may have up to 1,024 steps. */
  readonly then: Then;
  /** The steps to run otherwise. */
  readonly else?: Else;
}

/** The result of a transaction: the branch that ran, and one result for each of its steps. */
export type TxnDone<Then extends readonly TxnStep[], Else extends readonly TxnStep[]> =
  | { readonly branch: 'then'; readonly ok: true; readonly revision: Revision; readonly results: TxnResults<Then> }
  | { readonly branch: 'else'; readonly ok: false; readonly revision: Revision; readonly results: TxnResults<Else> };

const requestRules: Rules<TxnRequest<[], []>> = { if: needsValue(array), then: needsValue(array), else: array };
const stepRules = {
  get: { get: checkedLater } satisfies Rules<TxnGet>,
  list: { list: checkedLater, limit: integer(1, limits.maxRangeEntries), reverse: boolean } satisfies Rules<TxnList>,
  put: {
    put: checkedLater,
    value: checkedLater,
    session: sessionRule,
    lease: leaseRule,
    previous: boolean,
  } satisfies Rules<TxnPut>,
  delete: { delete: checkedLater, previous: boolean } satisfies Rules<TxnDelete>,
};
const stepKinds = ['get', 'list', 'put', 'delete'] as const;
const compareRules: Rules<Exclude<TxnCompare, Guard>> = {
  key: checkedLater,
  target: oneOf('version', 'create', 'mod', 'lease', 'value', 'lock'),
  op: oneOf('=', '!=', '<', '>'),
  value: checkedLater,
};

/** Accepts a structured clone, so that a worker thread can write under the guard. */
const guardRule: Rule = {
  expected: 'the unchanged result of guard()',
  accepts: (value) => {
    const { fence, holder, name } = value as Partial<Guard>;
    const hasName = isBytes(name?.name) && oneOf('lock', 'election', 'semaphore').accepts(name.kind);
    return hasName && [fence, holder?.session, holder?.sequence].every(integer(1).accepts);
  },
};

export async function txn<const Then extends readonly TxnStep[], const Else extends readonly TxnStep[]>(
  core: ClientCore,
  space: KeySpace,
  request: TxnRequest<Then, Else>,
  options: WriteOptions,
  session?: SessionIdentity,
): Promise<TxnDone<Then, Else>> {
  checkPart('request', request, requestRules);
  checkOptions(options, writeRules);
  const addBytes = createSizeCheck('the request');
  const counted = <Part extends Compare | TxnOperation>(part: Part): Part => {
    for (const field of Object.values(part)) if (field instanceof Uint8Array) addBytes(field.length);
    return part;
  };
  const toOperations = (steps: readonly TxnStep[], name: string): TxnOperation[] =>
    mapList(name, steps, limits.maxRaisedTxnItems, (step, path) => counted(toOperation(step, path, core, space)));
  const operation: Txn = {
    type: 'txn',
    compares: mapList('if', request.if ?? [], limits.maxRaisedTxnItems, (compare, path) =>
      compare === emptyGuard ? [] : counted(toCompare(compare, path, space)),
    ).flat(),
    then: toOperations(request.then, 'then'),
    else: toOperations(request.else ?? [], 'else'),
  };
  // The caller may reuse its arrays while it waits.
  const [then, otherwise] = [[...request.then], [...(request.else ?? [])]];
  const result = isReadOnlyTxn(operation)
    ? (await core.query('txn', operation, options)).result
    : await core.mutate('txn', operation, options, session);
  const steps: readonly TxnStep[] = result.succeeded ? then : otherwise;
  const results = steps.map((step, index) => toStepResult(step, result.results[index], space));
  // Each result matches the type of its step, which the compiler cannot infer through `map`.
  return {
    branch: result.succeeded ? 'then' : 'else',
    ok: result.succeeded,
    revision: result.revision,
    results,
  } as TxnDone<Then, Else>;
}

function toCompare(compare: TxnCompare, name: string, space: KeySpace): Compare {
  check(name, compare, object);
  if (compare.target === 'lock') {
    check(name, compare, guardRule);
    return compare;
  }
  checkPart(name, compare, compareRules);
  check(`${name}.target`, compare.target, compareRules.target);
  check(`${name}.op`, compare.op, compareRules.op);
  const key = space.key(compare.key, `${name}.key`);
  if (compare.target === 'value') {
    return { target: 'value', key, relation: compare.op, operand: toValue(compare.value, `${name}.value`) };
  }
  check(`${name}.value`, compare.value, integer(0));
  return { target: compare.target, key, relation: compare.op, operand: compare.value };
}

function toOperation(step: TxnStep, name: string, core: ClientCore, space: KeySpace): TxnOperation {
  check(name, step, object);
  const kind = stepKinds.find((item) => item in step);
  if (kind === undefined)
    throw new ConclaveError('INVALID_ARGUMENT', `${name} must be a get, a list, a put or a delete`);
  checkPart(name, step, stepRules[kind]);
  if ('get' in step) return rangeQuery({ key: space.key(step.get, `${name}.get`), end: null });
  if ('list' in step) {
    const order = step.reverse === true ? 'descending' : 'ascending';
    return rangeQuery(space.range(toListSelector(step.list)), { limit: step.limit ?? 0, order });
  }
  if ('put' in step) {
    const key = space.key(step.put, `${name}.put`);
    const value = toValue(step.value, `${name}.value`);
    return { type: 'put', key, value, lease: resolveLease(core, step), returnPrevious: step.previous ?? false };
  }
  return { type: 'delete', range: space.deletedRange(step.delete), returnPrevious: step.previous ?? false };
}

function toStepResult(
  step: TxnStep,
  result: WireResult['results'][number] | undefined,
  space: KeySpace,
): TxnStepResult<TxnGet> | TxnStepResult<TxnList> | TxnStepResult<TxnPut> | TxnStepResult<TxnDelete> {
  if (result?.type === 'put') return { previous: toEntryOrNull(result.previous, space) };
  if (result?.type === 'delete') {
    return { deleted: result.deleted, previous: result.previous.map((item) => toEntry(item, space)) };
  }
  if (result === undefined) throw new ConclaveError('PROTOCOL', 'txn: a step has no result', { outcome: 'unknown' });
  if ('get' in step) {
    // The key exists, so `null` would be a wrong answer.
    if (result.more) throw new ConclaveError('TOO_LARGE', 'txn: the results are too large', { outcome: 'unknown' });
    return toEntryOrNull(result.entries[0], space);
  }
  return { entries: result.entries.map((item) => toEntry(item, space)), more: result.more, count: result.count };
}
