import { constants, setPriority } from 'node:os';

/** Keeps a backup from taking CPU time away from members on the same machine. */
export function lowerCpuPriority(): void {
  try {
    setPriority(constants.priority.PRIORITY_BELOW_NORMAL);
  } catch {
    // Some sandboxes forbid this. Continue at normal priority.
  }
}
