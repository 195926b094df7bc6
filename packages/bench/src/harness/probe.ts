const probeTimeoutMs = 1_000;

/** Returns whether a GET request succeeds. */
export async function probe(url: string): Promise<boolean> {
  try {
    return (await fetch(url, { signal: AbortSignal.timeout(probeTimeoutMs) })).ok;
  } catch {
    // Not up yet.
    return false;
  }
}
