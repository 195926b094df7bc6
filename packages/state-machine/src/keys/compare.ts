import { type Compare, compareBytes, type Relation } from '@conclave/protocol';
import { maxComparedBytes } from '../bounds.ts';
import { isHeld } from '../locks/lock-operations.ts';
import type { State } from '../state.ts';
import { latin1Of } from './key-bytes.ts';
import { type KeyVersion, living } from './key-version.ts';
import { tooLarge } from './plan.ts';

/** Returns whether all compares are true. Throws TOO_LARGE if too many bytes of values would have to be read. */
export function allHold(state: State, compares: readonly Compare[]): boolean {
  let comparedBytes = 0;
  return compares.every((compare) => {
    if (compare.target === 'lock') return isHeld(state, compare.name, compare.fence, compare.holder);
    const node = state.keys.get(latin1Of(compare.key));
    const version = node === undefined ? null : living(node);
    if (compare.target !== 'value') {
      return related(counterOf(version, compare.target) - compare.operand, compare.relation);
    }
    if (node === undefined || version === null) return compare.relation === '!=';
    const isEquality = compare.relation === '=' || compare.relation === '!=';
    if (isEquality && version.valueBytes !== compare.operand.length) return compare.relation === '!=';
    comparedBytes += version.valueBytes;
    if (comparedBytes > maxComparedBytes)
      throw tooLarge('compares too many value bytes', maxComparedBytes);
    return related(compareBytes(state.values.of(node, version), compare.operand), compare.relation);
  });
}

function counterOf(version: KeyVersion | null, target: 'version' | 'create' | 'mod' | 'lease'): number {
  if (version === null) return 0;
  switch (target) {
    case 'version':
      return version.version;
    case 'create':
      return version.create;
    case 'mod':
      return version.revision;
    case 'lease':
      return version.lease;
  }
}

function related(difference: number, relation: Relation): boolean {
  switch (relation) {
    case '=':
      return difference === 0;
    case '!=':
      return difference !== 0;
    case '<':
      return difference < 0;
    case '>':
      return difference > 0;
  }
}
