import { checkExactlyOnce, type WriteOutcome } from '../../history/key-rules.ts';
import { assertNoProblem } from '../../violation.ts';
import { describe, isCallValue } from '../calls.ts';
import type { Call, CallResult, MemberObserver } from '../observer.ts';
import type { AppliedCommand } from '../oracle.ts';

/** Each call's unique value is written at most once: exactly once if acknowledged, and never if rejected. */
export class ExactlyOnce implements MemberObserver {
  readonly name = 'exactly once';
  /** How often each value was written. */
  readonly #effects = new Map<string, number>();
  readonly #completed: { readonly by: string; readonly value: string; readonly outcome: WriteOutcome }[] = [];

  onApply({ changes, entry }: AppliedCommand): void {
    for (const { value } of changes) {
      // Skip election values, which are not written by calls and may repeat.
      if (value === null || !isCallValue(value)) continue;
      this.#effects.set(value, (this.#effects.get(value) ?? 0) + 1);
      this.#check(`entry ${entry.index}`, value, 'unknown');
    }
  }

  onResult(call: Call, { wrote }: CallResult): void {
    if (call.value === null) return;
    if (wrote) this.onAcknowledged(describe(call), call.value);
    else this.onRejected(call);
  }

  onAcknowledged(by: string, value: string): void {
    this.#completed.push({ by, value, outcome: 'applied' });
  }

  onRejected(call: Call): void {
    if (call.value !== null) this.#completed.push({ by: describe(call), value: call.value, outcome: 'not-applied' });
  }

  onEnd(): void {
    for (const { by, outcome, value } of this.#completed) this.#check(by, value, outcome);
  }

  #check(by: string, value: string, outcome: WriteOutcome): void {
    assertNoProblem(checkExactlyOnce(this.#effects.get(value) ?? 0, [outcome]), this.name, () => `${value} of ${by}`);
  }
}
