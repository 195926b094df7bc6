import { assertInvariant } from '../../violation.ts';
import type { MemberObserver, WorkRun } from '../observer.ts';

/** An application that repeats a call only after `not-applied` never starts its function twice. */
export class SafeRetries implements MemberObserver {
  readonly name = 'not-applied is safe to retry';
  readonly #started = new Set<string>();

  onWorkStarted({ task }: WorkRun): void {
    if (task === null) return;
    assertInvariant(!this.#started.has(task), this.name, () => `a retry started ${task} a second time`);
    this.#started.add(task);
  }
}
