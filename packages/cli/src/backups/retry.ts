import { setTimeout as delay } from 'node:timers/promises';
import { ConclaveError } from '@conclave/client';
import { printError } from '../output.ts';

const firstPauseMs = 250;
const maxPauseMs = 4_000;

/** A failure of a store or the network that another attempt may not meet. */
export class TransientError extends Error {}

/**
 * Repeats a step that meets a fault of the store or the cluster, until `timeoutMs` after its first failure. The AWS SDK
 * itself gives up within a second, and a member cannot resume a backup.
 */
export async function retry<T>(timeoutMs: number, step: () => Promise<T>): Promise<T> {
  let deadlineMs: number | undefined;
  for (let pauseMs = firstPauseMs; ; pauseMs = Math.min(2 * pauseMs, maxPauseMs)) {
    try {
      return await step();
    } catch (error) {
      const nowMs = performance.now();
      deadlineMs ??= nowMs + timeoutMs;
      if (!isTransient(error) || nowMs >= deadlineMs) throw error;
      if (pauseMs === firstPauseMs) printError(`conclave snapshot: trying again after a fault: ${error.message}`);
      await delay(Math.min(pauseMs, deadlineMs - nowMs));
    }
  }
}

function isTransient(error: unknown): error is Error {
  if (!ConclaveError.is(error)) return error instanceof TransientError;
  return error.code === 'UNAVAILABLE' || error.code === 'DEADLINE_EXCEEDED' || error.code === 'OVERLOADED';
}
