import { execFileSync, spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { sum } from './statistics.ts';

/** Resources consumed by a process. */
export interface Usage {
  readonly cpuMicros: number;
  /** Bytes written to disk, or `null` if the kernel does not report them. */
  readonly writtenBytes: number | null;
}

let ticks = 0;

/** Returns the number of clock ticks per second. /proc reports CPU time in ticks. */
export function ticksPerSecond(): number {
  if (ticks === 0) ticks = Number(execFileSync('getconf', ['CLK_TCK'], { encoding: 'utf8' }));
  return ticks;
}

/** Returns a function that reports each process's usage since this call. */
export function trackUsage(pids: readonly number[]): () => readonly Usage[] {
  const before = pids.map((pid) => readUsage(pid));
  return () => pids.map((pid, i) => difference(before[i] as Usage, readUsage(pid)));
}

/** Like `trackUsage`, but reports CPU as a percentage of one core. */
export function trackCpuPercent(pids: readonly number[]): () => readonly number[] {
  const [startMs, readUsages] = [performance.now(), trackUsage(pids)];
  return () => {
    const elapsedMicros = (performance.now() - startMs) * 1_000;
    return readUsages().map(({ cpuMicros }) => (100 * cpuMicros) / elapsedMicros);
  };
}

/** Returns the CPU time of a process's live threads. The ticks of `trackUsage` are too coarse for an idle process. */
export function readCpuNanos(pid: number): number {
  const threads = readdirSync(`/proc/${pid}/task`);
  return sum(threads.map((id) => Number.parseInt(readFileSync(`/proc/${pid}/task/${id}/schedstat`, 'utf8'), 10)));
}

export interface Memory {
  readonly residentBytes: number;
  /** The most that has ever been resident. */
  readonly peakBytes: number;
  /** Resident memory excluding mapped files, which the kernel can evict. */
  readonly anonymousBytes: number;
}

export function readMemory(pid: number): Memory {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const bytes = (name: string): number =>
    Number(new RegExp(`^${name}:\\s+(\\d+) kB$`, 'm').exec(status)?.[1] ?? Number.NaN) * 1_024;
  return { residentBytes: bytes('VmRSS'), peakBytes: bytes('VmHWM'), anonymousBytes: bytes('RssAnon') };
}

function readUsage(pid: number): Usage {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  // Skip the process name, which can contain spaces and parentheses.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const cpuTicks = Number(fields[11]) + Number(fields[12]);
  return { cpuMicros: (cpuTicks / ticksPerSecond()) * 1_000_000, writtenBytes: writtenBytes(pid) };
}

function difference(before: Usage, after: Usage): Usage {
  const { writtenBytes: bytesBefore } = before;
  const { writtenBytes: bytesAfter } = after;
  return {
    cpuMicros: after.cpuMicros - before.cpuMicros,
    writtenBytes: bytesBefore === null || bytesAfter === null ? null : bytesAfter - bytesBefore,
  };
}

function writtenBytes(pid: number): number | null {
  try {
    const match = /^write_bytes: (\d+)$/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'));
    return match === null ? null : Number(match[1]);
  } catch {
    return null;
  }
}

const strace = '/usr/bin/strace';
const syncCalls = 'fsync,fdatasync,msync,sync_file_range';

/** Time allowed for strace to attach to all threads. */
const attachMs = 500;

export interface SyncRates {
  /** Sync calls per second for each process, or `null` if strace is unavailable or cannot attach. */
  readonly perSecond: readonly (number | null)[];
}

/** Counts sync system calls with strace. Tracing slows the members, so do not mix the result with other runs. */
export async function countSyncs<T>(
  pids: readonly number[],
  work: () => Promise<T>,
): Promise<SyncRates & { readonly result: T }> {
  if (!existsSync(strace)) return { perSecond: pids.map(() => null), result: await work() };
  const tracers = pids.map((pid) => {
    const child = spawn(strace, ['-f', '-c', '-e', `trace=${syncCalls}`, '-p', String(pid)], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    return { child, output: text(child.stderr), startedMs: performance.now() };
  });
  await sleep(attachMs);
  const result = await work();
  const perSecond = await Promise.all(
    tracers.map(async ({ child, output, startedMs }) => {
      const seconds = (performance.now() - startedMs) / 1_000;
      child.kill('SIGINT');
      const calls = parseSyncCount(await output);
      return calls === null ? null : calls / seconds;
    }),
  );
  return { perSecond, result };
}

/** Sums the sync calls in `strace -c` output. Returns `null` if it lists none. */
export function parseSyncCount(summary: string): number | null {
  let calls: number | null = null;
  for (const line of summary.split('\n')) {
    const match = /^\s*[\d.]+\s+[\d.]+\s+\d+\s+(\d+)\s+(?:\d+\s+)?(fsync|fdatasync|msync|sync_file_range)$/.exec(line);
    if (match !== null) calls = (calls ?? 0) + Number(match[1]);
  }
  return calls;
}
