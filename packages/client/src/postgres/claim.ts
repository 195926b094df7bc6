// Finds the names and the fence of whatever an application holds.

import { abortSignal, ConclaveError, check, integer, object, shortText, toText } from '@conclave/formats';
import { limits } from '@conclave/protocol';
import { type Held, listExclusiveNames } from '../lock/handle.ts';
import { emptyGuard, type Guard } from '../session/hold.ts';

/**
 * A lock, a leadership, or the context of a leader, a job or a shard. For a fence that comes from elsewhere, such as
 * `$CONCLAVE_FENCE`, pass it with the lock's full name.
 */
export type FencedBy = { readonly signal?: AbortSignal } & (
  | { readonly guard: () => Guard }
  | { readonly name: string; readonly fence: number }
);

export interface Claim {
  /** Sorted, so that two transactions never wait for each other's rows. Empty for an empty list of locks. */
  readonly names: readonly string[];
  readonly fence: number;
  readonly signal: AbortSignal | undefined;
  /** Throws if the signal has aborted, or if the clock says that the hold has ended. */
  readonly assertHeld: () => void;
}

/** Throws like `assertHeld`, or INVALID_ARGUMENT for something that no fence can protect. */
export function toClaim(held: FencedBy): Claim {
  check('held', held, { ...object, expected: 'a lock, a leadership, or the context of a leader, a job or a shard' });
  const { signal } = held;
  if (signal !== undefined) check('held.signal', signal, abortSignal);
  const assertHeld = (): void => {
    if ('guard' in held) held.guard();
    signal?.throwIfAborted();
  };
  assertHeld();
  if ('guard' in held) return { ...readHold(held), signal, assertHeld };
  check('held.name', held.name, shortText(limits.maxLockNameBytes, 1));
  check('held.fence', held.fence, integer(1));
  return { names: [held.name], fence: held.fence, signal, assertHeld };
}

function readHold(held: Pick<Held, 'guard'>): Pick<Claim, 'names' | 'fence'> {
  const guard = held.guard();
  const names = listExclusiveNames(held as Held) ?? [guard.name];
  if (names.length === 0 && guard !== emptyGuard) {
    const problem = `${guard.name.kind} ${toText(guard.name.name)} can have several holders, so no fence protects it`;
    throw new ConclaveError('INVALID_ARGUMENT', `${problem}. Use an exclusive lock`);
  }
  return { names: [...new Set(names.map(({ name }) => toText(name)))].toSorted(), fence: guard.fence };
}
