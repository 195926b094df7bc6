import type { MemberId } from '@conclave/core';
import { Violation } from '../violation.ts';

/** Matched by name, because importing the error classes would load the real storage engine. */
const corruptionErrors: ReadonlySet<string> = new Set(['DamagedStateError', 'StorageError']);

/** Turns a corruption error into a Violation, since simulated disks never lose synced data. */
export function toViolation(error: unknown, member: MemberId): unknown {
  const isCorruption = error instanceof Error && corruptionErrors.has(error.name);
  return isCorruption ? new Violation('members start from their disks', `member ${member}: ${error.message}`) : error;
}

/** Returns whether the error, or one of its causes, comes from a simulated disk. */
export function isInjected(error: unknown): boolean {
  return error instanceof Error && (error.message.includes('injected') || isInjected(error.cause));
}
