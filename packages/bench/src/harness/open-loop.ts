// Generates load in an open loop: an operation starts when it is due, whether or not earlier ones have ended.
import { setTimeout as sleep } from 'node:timers/promises';

/** Returns the sorted times of a Poisson process. Given their number, they are independent and uniform. */
export function randomArrivalsMs(perSecond: number, seconds: number): number[] {
  const length = Math.ceil(perSecond * seconds);
  return Array.from({ length }, () => Math.random() * seconds * 1_000).toSorted((a, b) => a - b);
}

/** Calls `operate` at each of these times from now, and waits for all results. */
export async function runOpenLoop<T>(arrivalsMs: readonly number[], operate: () => Promise<T>): Promise<T[]> {
  const startMs = performance.now();
  return Promise.all(
    arrivalsMs.map(async (atMs) => {
      await sleep(Math.max(0, startMs + atMs - performance.now()));
      return operate();
    }),
  );
}
