const gatheringsPerTtl = 40;
const maxGatheringMs = 250;

/**
 * Milliseconds that a member lets the keepalive of a session wait for others, to pass them on and answer them together. None of the ttl is lost: both sides count from before
 * or after it. Clients know it as well: each counts the time to its next keepalive from the answer, less this, and so comes back with those it was answered with.
 */
export function keepaliveBatchMs(ttlMs: number): number {
  return Math.min(ttlMs / gatheringsPerTtl, maxGatheringMs);
}
