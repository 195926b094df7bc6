/** An incremental computation. It yields about every 0.1 ms, so that the caller can do other work or cancel. */
export type Steps<Result> = Generator<undefined, Result, undefined>;

/** Index entries that one step visits. */
export const visitsPerStep = 1_024;

/** Cost of reading one value, possibly from disk, in index visits. */
export const visitsPerValue = 64;

/** Runs all steps at once. */
export function runToCompletion<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
  }
}
