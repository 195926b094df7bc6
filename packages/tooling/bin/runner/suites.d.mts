/** Slow tests that CI does not run for every change. Each path is a prefix, relative to the root. */
export interface Suite {
  readonly name: string;
  /** The suite runs unchanged if the number of commits, divided by `turns`, leaves this remainder. */
  readonly turn: number;
  readonly tests: readonly string[];
  /** The code and pages that it tests. The modules that only rotating tests import count without being listed. */
  readonly inputs: readonly string[];
}

export const turns: number;
export const commonInputs: readonly string[];
export const suites: readonly Suite[];
