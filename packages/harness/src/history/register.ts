// Translates the operations on one key into moves for the linearizability search.
import { canonical, type Json, type KeyOperationName, type OperationRecord } from './record.ts';
import type { Move } from './search.ts';

export type KeyRecord = OperationRecord<KeyOperationName>;

/** A state is a positive value ID or one of the three constants below. */
export const absent = 0;
/** Initial state of a window that starts mid-history. It matches any value. */
export const anything = -1;
/** Stands for all values that were written with an unknown outcome and never observed. */
const unobserved = -2;

/** Assigns an ID to each distinct value. */
class ValueIds {
  readonly #ids = new Map<string, number>();

  idOf(value: Json): number {
    if (value === null) return absent;
    const text = canonical(value);
    const existing = this.#ids.get(text);
    if (existing !== undefined) return existing;
    this.#ids.set(text, this.#ids.size + 1);
    return this.#ids.size;
  }
}

type UnknownWrite = Extract<KeyRecord, { status: 'fail' | 'unknown'; op: 'put' | 'cas' }>;

/**
 * Returns the moves for one key. Workloads write unique values, which resolves most unknown outcomes. If a value was
 * observed, its write took effect before the observer returned. Otherwise, the write can usually be omitted.
 */
export function movesOfKey(records: readonly KeyRecord[], init: Json): Move[] {
  const values = new ValueIds();
  const moves: Move[] = [];
  /** Per value, the earliest return of an operation that saw it. */
  const seenByNs = new Map<number, number>();
  const writers = new Map<number, number>([[values.idOf(init), 1]]);
  /** Values that a swap expects. They must stay distinct even if they were never observed. */
  const expectedValues = new Set<number>();
  let unobservedWritesMatter = false;

  const observe = (value: Json | undefined, byNs: number): void => {
    if (value === undefined || value === null) return;
    const id = values.idOf(value);
    seenByNs.set(id, Math.min(seenByNs.get(id) ?? Number.POSITIVE_INFINITY, byNs));
  };
  const unknown: UnknownWrite[] = [];

  for (const record of records) {
    if (record.status === 'fail') continue;
    if (record.op === 'put' || record.op === 'cas') {
      const id = values.idOf(record.in.value);
      writers.set(id, (writers.get(id) ?? 0) + 1);
      if (record.op === 'cas') expectedValues.add(values.idOf(record.in.expect));
      if (record.status === 'unknown') unknown.push(record);
    }
    if (record.op === 'delete' && record.status === 'unknown') {
      moves.push(optionalMove(record.call_ns, 'delete', (state) => (state === absent ? undefined : absent)));
    }
    if (record.status !== 'ok') continue;
    switch (record.op) {
      case 'get':
      case 'get_stale':
        observe(record.out.value, record.return_ns);
        break;
      case 'put':
        observe(record.out.prev, record.return_ns);
        break;
      case 'cas':
        if (record.out.swapped) observe(record.in.expect, record.return_ns);
        else if (record.out.value === undefined) unobservedWritesMatter = true;
        else observe(record.out.value, record.return_ns);
        break;
      case 'delete':
        unobservedWritesMatter ||= record.out.existed === true;
        break;
    }
    const apply = effectOf(record, values);
    if (apply !== undefined) {
      const { call_ns: callNs, return_ns: returnNs } = record;
      moves.push({ callNs, returnNs, optionalEffect: undefined, isRead: isRead(record), apply });
    }
  }

  const applied = findAppliedWrites(unknown, values, writers, observe, seenByNs);
  for (const record of unknown) {
    const value = values.idOf(record.in.value);
    const hidden = !seenByNs.has(value) && !expectedValues.has(value);
    const expect = record.op === 'cas' ? values.idOf(record.in.expect) : undefined;
    const nextState = hidden ? unobserved : value;
    const apply = (state: number): number | undefined => {
      if (expect !== undefined && state !== anything && state !== expect) return undefined;
      return nextState;
    };
    if (applied.has(record)) {
      const returnNs = seenByNs.get(value) as number;
      moves.push({ callNs: record.call_ns, returnNs, optionalEffect: undefined, isRead: false, apply });
    } else if (!hidden || unobservedWritesMatter) {
      moves.push(optionalMove(record.call_ns, `${expect ?? ''}>${nextState}`, apply));
    }
  }
  return moves;
}

/** Returns the unknown writes that must have taken effect, because a read or an applied swap saw their value. */
function findAppliedWrites(
  unknown: readonly UnknownWrite[],
  values: ValueIds,
  writers: ReadonlyMap<number, number>,
  observe: (value: Json, byNs: number) => void,
  seenByNs: ReadonlyMap<number, number>,
): Set<UnknownWrite> {
  const applied = new Set<UnknownWrite>();
  let hasGrown = true;
  while (hasGrown) {
    hasGrown = false;
    for (const record of unknown) {
      const value = values.idOf(record.in.value);
      const seenNs = seenByNs.get(value);
      if (applied.has(record) || seenNs === undefined || writers.get(value) !== 1) continue;
      applied.add(record);
      if (record.op === 'cas') observe(record.in.expect, seenNs);
      hasGrown = true;
    }
  }
  return applied;
}

function optionalMove(callNs: number, optionalEffect: string, apply: Move['apply']): Move {
  return { callNs, returnNs: Number.POSITIVE_INFINITY, optionalEffect, isRead: false, apply };
}

function isRead(record: Extract<KeyRecord, { status: 'ok' }>): boolean {
  if (record.op === 'cas') return !record.out.swapped;
  if (record.op === 'delete') return record.out.existed === false;
  return record.op === 'get';
}

/** Returns the state transition of a successful operation, or `undefined` if it does not constrain the order. */
function effectOf(record: Extract<KeyRecord, { status: 'ok' }>, values: ValueIds): Move['apply'] | undefined {
  switch (record.op) {
    case 'get': {
      const value = values.idOf(record.out.value);
      return (state) => (matches(state, value) ? value : undefined);
    }
    case 'get_stale':
      return undefined;
    case 'put': {
      const value = values.idOf(record.in.value);
      const { prev } = record.out;
      if (prev === undefined) return () => value;
      const before = values.idOf(prev);
      return (state) => (matches(state, before) ? value : undefined);
    }
    case 'cas': {
      const value = values.idOf(record.in.value);
      const expect = values.idOf(record.in.expect);
      const { swapped, value: reported } = record.out;
      if (swapped) return (state) => (matches(state, expect) ? value : undefined);
      if (reported === undefined) return (state) => (state === expect ? undefined : state);
      const actual = values.idOf(reported);
      return (state) => (actual !== expect && matches(state, actual) ? actual : undefined);
    }
    case 'delete': {
      const { existed } = record.out;
      if (existed === undefined) return () => absent;
      return (state) => (state === anything || (state !== absent) === existed ? absent : undefined);
    }
  }
}

function matches(state: number, value: number): boolean {
  return state === value || state === anything;
}
