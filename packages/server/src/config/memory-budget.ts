import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { baselineBytes, memoryBudgets } from '@conclave/member';
import { type MemberOptions, OptionError } from './options.ts';

const bytesPerMib = 2 ** 20;

/** The budgets that can be configured. */
export const memoryBudgetsMib: { readonly min: number; readonly max: number } = {
  min: memoryBudgets.min / bytesPerMib,
  max: memoryBudgets.max / bytesPerMib,
};

/** The memory of the machine, and the limit of the container or systemd unit. Without a limit, Node.js reports 0. */
interface Memory {
  readonly machineBytes: number;
  readonly containerBytes: number | undefined;
}

/** The state's share of the memory beyond the baseline. The pools and garbage take the rest. */
const stateShare = 3 / 8;
/** The state's share of V8's heap limit, which is half of a container's limit and at most about 4 GiB by default. */
const stateHeapShare = 0.6;

function measureMemory(): Memory {
  return { machineBytes: totalmem(), containerBytes: findContainerLimit(process.constrainedMemory()) };
}

/** The limit that V8 reports for its heap, and the flags of Node.js. */
interface Heap {
  readonly limitBytes: number;
  /** The memory limit from which Node.js has sized the heap. It may be a soft one. */
  readonly constrainedBytes?: number | undefined;
  readonly nodeOptions: string;
}

function describeHeap(): Heap {
  const nodeOptions = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ');
  return {
    limitBytes: getHeapStatistics().heap_size_limit,
    constrainedBytes: process.constrainedMemory(),
    nodeOptions,
  };
}

/** The two limits at which a member's process dies. */
export interface MemoryLimits {
  /** All memory of the process. Unlike the budget for buffers, it can exceed 4 GiB. */
  readonly processBytes: number;
  /** The old generation of V8's heap. */
  readonly heapBytes: number;
}

/** Returns the memory at which the system kills this process, whatever its budget. */
function availableMemory({ containerBytes = 0, machineBytes }: Memory): number {
  return containerBytes > 0 ? Math.min(containerBytes, machineBytes) : machineBytes;
}

export function memoryLimits(
  { memoryBudgetMib = memoryBudgetsMib.max }: Pick<MemberOptions, 'memoryBudgetMib'>,
  memory: Memory = measureMemory(),
  { constrainedBytes = 0, limitBytes, nodeOptions }: Heap = describeHeap(),
): MemoryLimits {
  const availableBytes = availableMemory(memory);
  // A budget can stand for a limit that this process cannot see. The largest one stands for any amount.
  const bytes = Math.min(
    availableBytes,
    memoryBudgetMib < memoryBudgetsMib.max ? memoryBudgetMib * bytesPerMib : Infinity,
  );
  const heapBasisBytes = constrainedBytes > 0 ? Math.max(constrainedBytes, memoryBudgets.min) : availableBytes;
  // The limit that V8 reports includes the young generation, which is 43% of it in the smallest container.
  const flagMib = [...nodeOptions.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1];
  const defaultBytes = /--max[-_](?:heap[-_]size|old[-_]space[-_]size[-_]percentage)/.test(nodeOptions)
    ? limitBytes
    : Math.min(availableBytes, heapBasisBytes) / 2;
  const oldBytes = flagMib === undefined ? defaultBytes : Number(flagMib) * bytesPerMib;
  return {
    processBytes: Math.max(bytes, memoryBudgets.min),
    heapBytes: Math.min(oldBytes, limitBytes),
  };
}

/** Returns the bytes for the replicated state, by its estimate. */
export function stateCapacity({ heapBytes, processBytes }: MemoryLimits): number {
  return Math.min((processBytes - baselineBytes) * stateShare, heapBytes * stateHeapShare);
}

/** Returns the scale of the storage's write buffers: a quarter with the smallest budget, and 1 from 1.25 GiB on. */
export function storageBufferScale(budgetBytes: number): number {
  return Math.min(1, (budgetBytes - 256 * bytesPerMib) / (1_024 * bytesPerMib));
}

/** Advises a member whose state needs `factor` times its present memory. */
export function describeNeededMemory({ heapBytes, processBytes }: MemoryLimits, factor: number): string {
  const toMib = (bytes: number): number => Math.ceil(bytes / bytesPerMib / 128) * 128;
  // The heap is the smaller limit for most states, and V8 gives it half of a container.
  const heapMib = toMib(Math.min(heapBytes, processBytes / 2) * factor);
  return (
    `the stored state does not fit into this member's ${Math.floor(processBytes / bytesPerMib)} MiB of memory, with a ` +
    `heap of ${Math.floor(heapBytes / bytesPerMib)} MiB. It needs about ${2 * heapMib} MiB, with a heap of ${heapMib} MiB. ` +
    'Nothing is lost: raise the memory limit, and --memory-budget or --max-old-space-size if they are set'
  );
}

/** Returns the memory budget in bytes. Throws OptionError if it is out of range, or the container is too small. */
export function memoryBudget(
  { memoryBudgetMib }: Pick<MemberOptions, 'memoryBudgetMib'>,
  { containerBytes = 0, machineBytes }: Memory = measureMemory(),
): number {
  const { max, min } = memoryBudgets;
  if (memoryBudgetMib === undefined) {
    // Some versions of Node.js report the largest 64-bit number if there is no limit.
    const isLimited = containerBytes > 0 && containerBytes < machineBytes;
    if (isLimited && containerBytes < min) {
      const limit = `${Math.floor(containerBytes / bytesPerMib)} MiB`;
      throw new OptionError(
        `the memory limit of this container or service is ${limit}, but a member needs ${memoryBudgetsMib.min} MiB`,
      );
    }
    const bytes = isLimited ? containerBytes : Math.min(machineBytes, memoryBudgets.default);
    return Math.min(Math.max(bytes, min), max);
  }
  const bytes = memoryBudgetMib * bytesPerMib;
  if (Number.isInteger(memoryBudgetMib) && bytes >= min && bytes <= max) return bytes;
  const range = `${memoryBudgetsMib.min} to ${memoryBudgetsMib.max}`;
  throw new OptionError(`the memory budget must be a whole number of MiB from ${range}, got ${memoryBudgetMib}`);
}

/**
 * Returns the memory limit of this container or service. `reportedBytes` is that of Node.js: the lower of a cgroup's
 * hard and soft limits (libuv, uv__get_cgroup_constrained_memory).
 */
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
