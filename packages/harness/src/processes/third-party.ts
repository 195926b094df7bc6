/**
 * Marks a failure of `starting` as the fault of another project's program, which the test runner forgives once. Use it
 * only for a start in which Conclave takes no part.
 */
export async function startThirdParty<T>(name: string, starting: Promise<T>): Promise<T> {
  try {
    return await starting;
  } catch (cause) {
    throw new Error(`the third-party program ${name} did not start`, { cause });
  }
}
