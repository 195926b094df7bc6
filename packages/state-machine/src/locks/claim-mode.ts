import type { LockClaim } from '@conclave/protocol';

type Mode = LockClaim['mode'];

/** Stored on disk. Never renumber. */
export const modeNumbers: Readonly<Record<Mode, number>> = { exclusive: 0, shared: 1, permits: 2 };

/** Stored instead of the mode for a shared hold with a pending upgrade. */
export const upgradingNumber = 3;

export function modeOfNumber(number: number): Mode | undefined {
  return (['exclusive', 'shared', 'permits'] as const).find((mode) => modeNumbers[mode] === number);
}
