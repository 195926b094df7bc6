// Random logs are built from intents such as "release a lock that is held". Each intent is resolved against the model's
// current state, so even a short log reaches edge cases.
import type { LockName, Operation } from '@conclave/protocol';
import * as fc from 'fast-check';
import type { Model, ModelRequest } from './model.ts';
import { election, lock, semaphore, sessionOpen } from './operations.ts';

export type Resolve<T> = (model: Model) => T;

export interface Intent {
  readonly operation: Resolve<Operation | Uint8Array>;
  readonly identity: 'none' | 'key' | 'session';
  /** Selects one of the live sessions. */
  readonly slot: number;
  /** If positive, retries the session's nth most recent command instead, provided there is one. */
  readonly back: number;
  readonly acknowledge: boolean;
  readonly key: number;
  readonly passesMs: number;
  readonly newTerm: boolean;
  /** Whether to send the command with the session's previous epoch. */
  readonly isLate: boolean;
  readonly author: string | null;
}

export const names: readonly LockName[] = [lock('x'), lock('y'), election('x'), semaphore('s'), semaphore('t')];

export const name: fc.Arbitrary<LockName> = fc.constantFrom(...names);
export const value: fc.Arbitrary<string> = fc.constantFrom('', '1', '22', 'longer value');
export const slot: fc.Arbitrary<number> = fc.nat({ max: 5 });
export const rarely: fc.Arbitrary<boolean> = fc.nat({ max: 4 }).map((at) => at === 4);

/** Opens a new session. */
export const opening: Intent = {
  operation: (model) => sessionOpen(100 + model.nextLease, 9_000),
  identity: 'none',
  slot: 0,
  back: 0,
  acknowledge: false,
  key: 0,
  passesMs: 0,
  newTerm: false,
  isLate: false,
  author: null,
};

/** Picks no lease (`at` 0), a possibly unknown ID (`at` 5), or an existing lease. */
export function leaseIn(model: Model, at: number): number | null {
  const { leases } = model;
  if (at === 0) return null;
  return leases.length === 0 || at === 5 ? at : leases[at % leases.length]!.id;
}

/** Picks a current hold. Returns an arbitrary one if `miss` is set or the lock is free. */
export function holdOf(
  model: Model,
  of: LockName,
  miss: boolean,
): Pick<ModelRequest, 'fence' | 'sequence' | 'session'> {
  return (miss ? undefined : model.holders(of).at(-1)) ?? { fence: miss ? 3 : 1, sequence: 1, session: 1 };
}
