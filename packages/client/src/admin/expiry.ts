import { limits } from '@conclave/protocol';

/** Converts the expiry of a credential. A JWT may expire later than a `Date` can express, so this clamps the time. */
export function toExpiry(expiresAtMs: number | null): Date | null {
  return expiresAtMs === null ? null : new Date(Math.min(expiresAtMs, limits.maxWallTimeMs));
}
