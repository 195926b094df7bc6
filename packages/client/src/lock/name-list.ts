// Turns the list of names of `lockAll`, `tryLockAll` or `withLock` into the claims of one request.

import {
  array,
  ConclaveError,
  check,
  checkedLater,
  checkPart,
  isBytes,
  object,
  oneOf,
  type Rule,
  type Rules,
  toLatin1,
  toText,
} from '@conclave/formats';
import { type LockClaim, limits } from '@conclave/protocol';
import type { Key, KeySpace } from '../entries/key-space.ts';
import type { LockMode } from './handle.ts';

/** One lock in a list: a name, or a name and a mode. The default mode is `exclusive`. */
export type LockChoice = Key | { readonly name: Key; readonly mode?: LockMode };

export const modeRule: Rule = oneOf('exclusive', 'shared');
const choiceRules: Rules<Exclude<LockChoice, Key>> = { name: checkedLater, mode: modeRule };

/** A list's name appears in error messages, logs and traces. */
const maxShownNames = 5;

/** Returns one claim for each different name, in order of first appearance. `exclusive` wins over `shared`. */
export function toClaims(space: KeySpace, names: readonly LockChoice[]): readonly LockClaim[] {
  check('names', names, array);
  const claims = new Map<string, LockClaim>();
  for (const [index, choice] of names.entries()) {
    const claim = toClaim(space, choice, `names[${index}]`);
    const key = toLatin1(claim.name.name);
    if (claims.get(key)?.mode !== 'exclusive') claims.set(key, claim);
  }
  const limit = limits.maxLockClaims;
  if (claims.size > limit) {
    const message = `names must list at most ${limit} different locks, got ${claims.size}`;
    throw new ConclaveError('TOO_LARGE', message, { details: { limit } });
  }
  return [...claims.values()];
}

function toClaim(space: KeySpace, choice: LockChoice, path: string): LockClaim {
  if (typeof choice === 'string' || isBytes(choice)) {
    return { mode: 'exclusive', name: { kind: 'lock', name: space.lockName(choice, path) } };
  }
  check(path, choice, { ...object, expected: 'a string, a Uint8Array or { name, mode }' });
  checkPart(path, choice, choiceRules);
  const name = space.lockName(choice.name, `${path}.name`);
  return { mode: choice.mode ?? 'exclusive', name: { kind: 'lock', name } };
}

/** Returns a text such as `a, b` or `a, b, c, d, e and 20 more`. */
export function describeClaims(claims: readonly LockClaim[]): string {
  const shown = claims.slice(0, maxShownNames).map(({ name }) => toText(name.name));
  const rest = claims.length - shown.length;
  return shown.join(', ') + (rest > 0 ? ` and ${rest} more` : '');
}
