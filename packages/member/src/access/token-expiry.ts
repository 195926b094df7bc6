import { hourMs } from '@conclave/formats';
import type { TokenDescription } from '@conclave/protocol';

/** Shorter-lived tokens, such as those for signing in, are expected to expire and raise no alarm. */
const minLifetimeMs = 240 * hourMs;
const warningShare = 0.1;

/** Describes the long-lived tokens that are in the last tenth of their lifetime. Returns `null` if there are none. */
export function describeExpiringTokens(tokens: readonly TokenDescription[], wallMs: number): string | null {
  const expiring = tokens.flatMap(({ createdAtMs, expiresAtMs, id, principal }) => {
    if (expiresAtMs === null || expiresAtMs - createdAtMs < minLifetimeMs) return [];
    const leftMs = expiresAtMs - wallMs;
    return leftMs > 0 && leftMs <= (expiresAtMs - createdAtMs) * warningShare ? [{ id, leftMs, principal }] : [];
  });
  const [first, ...others] = expiring.toSorted((a, b) => a.leftMs - b.leftMs);
  if (first === undefined) return null;
  const more = others.length === 0 ? '' : `, followed by ${others.length} more`;
  // The ID is truncated, so that the text fits into an alarm.
  return `token ${first.id.slice(0, 32)} of ${first.principal} expires in ${Math.ceil(first.leftMs / hourMs)} h${more}`;
}
