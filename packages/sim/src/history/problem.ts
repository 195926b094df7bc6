/** A broken rule. The simulator throws it as a `Violation`, and the harness adds it to a verdict. */
export interface Problem {
  /** Identifier of the rule, such as `watch-gap`. */
  readonly rule: string;
  readonly message: string;
}

const maxShownCharacters = 40;

export function formatValue(value: string | null): string {
  return value?.slice(0, maxShownCharacters) ?? 'nothing';
}
