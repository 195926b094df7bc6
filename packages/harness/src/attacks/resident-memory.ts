import { readFileSync, writeFileSync } from 'node:fs';

/** Returns the current resident memory of a process, and the peak since its start or the last `resetPeak`. */
export function residentMemory(pid: number): { readonly bytes: number; readonly peakBytes: number } {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const bytes = (name: string): number =>
    Number(new RegExp(`^${name}:\\s+(\\d+) kB$`, 'm').exec(status)?.[1] ?? Number.NaN) * 1_024;
  return { bytes: bytes('VmRSS'), peakBytes: bytes('VmHWM') };
}

/** Resets the peak to the current value (proc(5), `clear_refs`). */
export function resetPeak(pid: number): void {
  writeFileSync(`/proc/${pid}/clear_refs`, '5');
}
