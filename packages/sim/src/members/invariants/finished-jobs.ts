import { assertInvariant } from '../../violation.ts';
import type { MemberObserver, WorkRun } from '../observer.ts';
import type { AppliedCommand } from '../oracle.ts';

/** A job is recorded as done only if its run took every step. That record is final, and callers receive it. */
export class FinishedJobs implements MemberObserver {
  readonly name = 'done means finished';
  readonly counts = { onceDone: 0, firingsDone: 0 };
  readonly #finished = new Set<unknown>();
  /** The ID of the run that is recorded as done, by the key of the record. */
  readonly #recorded = new Map<string, unknown>();

  onWorkFinished({ id }: WorkRun): void {
    this.#finished.add(id);
  }

  onApply({ changes }: AppliedCommand): void {
    for (const { key, value } of changes) {
      if (value === null || !/^jobs\/(?:once|runs)\//.test(key)) continue;
      const { result, state } = JSON.parse(value) as { readonly state: string; readonly result?: number };
      const isKept = !this.#recorded.has(key) || this.#recorded.get(key) === result;
      assertInvariant(isKept, this.name, () => `${key} was done, but became ${value.trim()}`);
      if (state !== 'done') continue;
      assertInvariant(this.#finished.has(result), this.name, () => `${key} is done, but run ${result} did not finish`);
      this.#recorded.set(key, result);
      this.counts[key.startsWith('jobs/once/') ? 'onceDone' : 'firingsDone']++;
    }
  }

  onJobDone(key: string, result: unknown): void {
    assertInvariant(
      this.#recorded.get(key) === result,
      this.name,
      () => `the SDK says that run ${String(result)} finished ${key}, but the log does not`,
    );
  }
}
