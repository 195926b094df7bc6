// Node.js reports the lower of a cgroup's hard and soft limits (libuv, uv__get_cgroup_constrained_memory).
import { readFileSync } from 'node:fs';
import { memoryBudgets } from '@conclave/member';

/** Returns the memory limit of this container or service. `reportedBytes` is that of Node.js, which may be soft. */
export function findContainerLimit(reportedBytes: number, read: (path: string) => string = readIfPresent): number {
  const cgroups = read('/proc/self/cgroup');
  const bytesIn = (path: string): number => Number.parseInt(read(path), 10) || Number.POSITIVE_INFINITY;

  // Above `memory.high`, the kernel stalls the process. A member stays below it if it can, and is not killed there.
  const v2 = `/sys/fs/cgroup${/^0::(.*)$/m.exec(cgroups)?.[1] ?? ''}`;
  if (bytesIn(`${v2}/memory.high`) === reportedBytes)
    return Math.min(bytesIn(`${v2}/memory.max`), Math.max(reportedBytes, memoryBudgets.min));

  // The soft limit of v1 is only a reservation. A container sees its own cgroup at the root.
  for (const path of [/^\d+:memory:(.*)$/m.exec(cgroups)?.[1] ?? '', '']) {
    const v1 = `/sys/fs/cgroup/memory${path}`;
    if (bytesIn(`${v1}/memory.soft_limit_in_bytes`) === reportedBytes) return bytesIn(`${v1}/memory.limit_in_bytes`);
  }
  return reportedBytes;
}

/** Returns nothing if the system has no such file, or its process has just exited. */
export function readIfPresent(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
