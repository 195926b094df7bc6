import { assertInvariant } from '../../../violation.ts';
import type { AppliedCommand } from '../../oracle.ts';
import type { LoggedRevision } from '../history.ts';
import type { ConfigObserver } from '../observer.ts';

/** The reasons that people give are unique, and start with this. */
export const callPrefix = 'call ';

/** A call changes configuration at most once: exactly once if it succeeded, and never if it was refused. */
export class ReviewedWrites implements ConfigObserver {
  readonly name = 'reviewed writes apply at most once';
  /** The revision of each call's change, by its reason. */
  readonly #revisions = new Map<string, number>();
  readonly #refused = new Set<string>();

  onApply({ applied: { response, review }, changes, entry }: AppliedCommand): void {
    assertInvariant(
      changes.length === 0 || (review !== 'needed' && response?.type !== 'error'),
      this.name,
      () => `a command at ${entry.index} changed ${changes[0]?.key} although it was refused or lacked a review`,
    );
  }

  onRevision({ documents, reason, revision }: LoggedRevision): void {
    if (documents.length === 0 || reason?.startsWith(callPrefix) !== true) return;
    const first = this.#revisions.get(reason);
    assertInvariant(first === undefined, this.name, () => `${reason} was applied at ${first} and at ${revision}`);
    assertInvariant(!this.#refused.has(reason), this.name, () => `${reason} was refused, and applied at ${revision}`);
    this.#revisions.set(reason, revision);
  }

  onOutcome(reason: string, outcome: 'applied' | 'not-applied'): void {
    if (outcome === 'not-applied') this.#refused.add(reason);
    const revision = this.#revisions.get(reason);
    assertInvariant(
      (revision !== undefined) === (outcome === 'applied'),
      this.name,
      () => `${reason} had the outcome ${outcome}, but was applied at ${revision ?? 'no revision'}`,
    );
  }
}
