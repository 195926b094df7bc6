// etcd's compares. The member evaluates those that it can express, and the adapter evaluates the others.
import type { Compare as Condition, KeyValue as Entry, Relation } from '@conclave/protocol';
import type { Call } from '../../call.ts';
import type { Compare } from '../../schema/kv.ts';
import { codes, errors, StatusError } from '../../status.ts';
import { noBytes, toKeyRange, toKeyValue } from '../keys.ts';
import { fromEtcdLease } from '../lease-id.ts';

/** Both lists are in the order of etcd's enums. */
const relations: readonly Relation[] = ['=', '>', '<', '!='];
const targets = ['version', 'create', 'mod', 'value', 'lease'] as const;

export type Target = (typeof targets)[number];

/** The field of each target, in both `Compare` and `KeyValue`. */
const counters = { version: 'version', create: 'create_revision', mod: 'mod_revision', lease: 'lease' } as const;

export function checkCompare({ key, result, target }: Compare): void {
  if (key.length === 0) throw errors.emptyKey;
  if (!(result in relations && target in targets))
    throw new StatusError(codes.invalidArgument, `unknown compare: result ${result}, target ${target}`);
}

export function targetOf(compare: Compare): Target {
  return targets[compare.target]!;
}

/** Returns conditions that together mean the same, or `null` for a range, a negative number or an unknown lease. */
export function toConditions(call: Call, compare: Compare): Condition[] | null {
  const { end, key } = toKeyRange(compare.key, compare.range_end);
  if (end !== null) return null;
  const target = targetOf(compare);
  const relation = relations[compare.result]!;
  if (target === 'value') {
    // In etcd, even `!=` is false for a missing key.
    const exists = { target: 'version', key, relation: '>', operand: 0 } as const;
    return [exists, { target, key, relation, operand: compare.value ?? noBytes }];
  }
  const given = compare[counters[target]] ?? 0;
  const operand = target === 'lease' && given !== 0 ? fromEtcdLease(call.cluster, given) : given;
  return operand === null || operand < 0 ? null : [{ target, key, relation, operand }];
}

/** Evaluates a compare for one key. `entry` is `undefined` if the key is missing. */
export function satisfies(call: Call, compare: Compare, entry: Entry | undefined): boolean {
  const target = targetOf(compare);
  const actual = entry && toKeyValue(call, entry);
  let order: number;
  if (target !== 'value') order = (actual?.[counters[target]] ?? 0) - (compare[counters[target]] ?? 0);
  else if (actual !== undefined) order = Buffer.compare(actual.value, compare.value ?? noBytes);
  else return false;
  return { '=': order === 0, '>': order > 0, '<': order < 0, '!=': order !== 0 }[relations[compare.result]!];
}
