import { assertInvariant } from '../../violation.ts';
import { describe, isCallValue } from '../calls.ts';
import type { Call, CallResult, MemberObserver } from '../observer.ts';
import type { AppliedCommand } from '../oracle.ts';

/** Each call's unique value is written at most once: exactly once if acknowledged, and never if rejected. */
export class ExactlyOnce implements MemberObserver {
  readonly name = 'exactly once';
  readonly #appliedValues = new Set<string>();
  readonly #acknowledged: { readonly by: string; readonly value: string }[] = [];
  readonly #rejected: { readonly call: Call; readonly value: string }[] = [];

  onApply({ changes }: AppliedCommand): void {
    for (const { value } of changes) {
      // Skip election values, which are not written by calls and may repeat.
      if (value === null || !isCallValue(value)) continue;
      assertInvariant(!this.#appliedValues.has(value), this.name, () => `${value} was written twice`);
      this.#appliedValues.add(value);
    }
  }

  onResult(call: Call, { wrote }: CallResult): void {
    if (call.value === null) return;
    if (wrote) this.onAcknowledged(describe(call), call.value);
    else this.#rejected.push({ call, value: call.value });
  }

  onAcknowledged(by: string, value: string): void {
    this.#acknowledged.push({ by, value });
  }

  onRejected(call: Call): void {
    if (call.value !== null) this.#rejected.push({ call, value: call.value });
  }

  onEnd(): void {
    for (const { by, value } of this.#acknowledged) {
      assertInvariant(
        this.#appliedValues.has(value),
        this.name,
        () => `${by}: ${value} was acknowledged but never applied`,
      );
    }
    for (const { call, value } of this.#rejected) {
      assertInvariant(!this.#appliedValues.has(value), this.name, () => `${describe(call)} was rejected but applied`);
    }
  }
}
