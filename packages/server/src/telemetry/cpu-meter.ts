import { cpus } from 'node:os';
import { performance } from 'node:perf_hooks';
import type { Host } from '@conclave/member';

/** Measures how busy this process's event loop and this machine are. */
export function createCpuMeter(): NonNullable<Host['cpu']> {
  let loop = performance.eventLoopUtilization();
  let idle: { readonly atMs: number; readonly totalMs: number } | null = null;
  return {
    loopUtilization: () => {
      const previous = loop;
      loop = performance.eventLoopUtilization();
      return performance.eventLoopUtilization(loop, previous).utilization;
    },
    idleCores: () => {
      const previous = idle;
      idle = { atMs: performance.now(), totalMs: cpus().reduce((sum, { times }) => sum + times.idle, 0) };
      return previous === null ? 0 : (idle.totalMs - previous.totalMs) / (idle.atMs - previous.atMs);
    },
  };
}
