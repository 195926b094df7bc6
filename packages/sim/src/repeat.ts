import type { Random } from '@conclave/member/in-memory';

interface Timing {
  /** The scheduler, or a process whose pauses delay the action. */
  readonly scheduler: { after(delayMs: number, run: () => void): unknown };
  readonly random: Random;
  readonly isOver: () => boolean;
}

/** Runs `action` at random intervals until `isOver`. Never runs it if `meanMs` is Infinity. */
export function repeat(timing: Timing, meanMs: number, action: () => void): void {
  if (meanMs === Number.POSITIVE_INFINITY) return;
  timing.scheduler.after(timing.random.exponential(meanMs), () => {
    if (timing.isOver()) return;
    action();
    repeat(timing, meanMs, action);
  });
}
