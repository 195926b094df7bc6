import type { Problem } from './history/problem.ts';

/** An invariant failed. */
export class Violation extends Error {
  override readonly name = 'Violation';
  readonly invariant: string;

  constructor(invariant: string, message: string) {
    super(`${invariant}: ${message}`);
    this.invariant = invariant;
  }
}

export function assertInvariant(condition: boolean, invariant: string, message: () => string): void {
  if (!condition) throw new Violation(invariant, message());
}

/** Throws a Violation if one of the rules in `history/` has found a problem with `subject`. */
export function assertNoProblem(problem: Problem | undefined, invariant: string, subject: () => string): void {
  if (problem !== undefined) throw new Violation(invariant, `${subject()}: ${problem.message}`);
}
