import { assertInvariant } from '../../violation.ts';
import type { MemberObserver, WorkRun } from '../observer.ts';
import type { AppliedCommand } from '../oracle.ts';

/** A job is recorded as done only if its run took every step. That record is final, and callers receive it. */
export class FinishedJobs implements MemberObserver {
  readonly name = 'done means finished';
  readonly counts = { onceDone: 0, firingsDone: 0 };
  /** The fences of the runs that have finished. Each of these locks is granted alone, so no two runs share a fence. */
  readonly #finished = new Set<number>();
  /** The fence of the run that is recorded as done, by the key of the record. */
  readonly #recorded = new Map<string, number>();

  onWorkFinished({ fence }: WorkRun): void {
    this.#finished.add(fence);
  }

  onApply({ changes }: AppliedCommand): void {
    for (const { key, value } of changes) {
      if (value === null || !/^jobs\/(?:once|runs)\//.test(key)) continue;
      const { fence, state } = JSON.parse(value) as { readonly state: string; readonly fence: number };
      const isKept = !this.#recorded.has(key) || (state === 'done' && this.#recorded.get(key) === fence);
      assertInvariant(isKept, this.name, () => `${key} was done, but became ${value.trim()}`);
      if (state !== 'done') continue;
      assertInvariant(this.#finished.has(fence), this.name, () => `${key} is done, but run ${fence} did not finish`);
      this.#recorded.set(key, fence);
      this.counts[key.startsWith('jobs/once/') ? 'onceDone' : 'firingsDone']++;
    }
  }

  onJobDone(key: string, fence: number): void {
    assertInvariant(
      this.#recorded.get(key) === fence,
      this.name,
      () => `the SDK says that run ${fence} finished ${key}, but the log does not`,
    );
  }
}
