/** Slow tests that depend on more than they import. Each path is a prefix, relative to the root. */
export interface Suite {
  readonly name: string;
  readonly tests: readonly string[];
  /** The programs that they start, and the pages that they read. */
  readonly inputs: readonly string[];
}

/** The slow tests of every run: the simulator, the counts of work, and one test with processes for each promise. */
export const alwaysRun: Readonly<Record<string, string>>;
export const suites: readonly Suite[];
