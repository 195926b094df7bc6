import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { memoryBudgets } from '@conclave/member';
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

/** Memory for Node.js, LevelDB, the caches and their garbage, whatever the size of the state. */
const baselineBytes = 384 * bytesPerMib;
/** The state's share of the remaining memory. The pools and garbage take the rest. */
const stateShare = 3 / 8;
/** The state's share of V8's heap limit, which is half of a container's limit and at most about 4 GiB by default. */
const stateHeapShare = 0.6;

function measureMemory(): Memory {
  return { machineBytes: totalmem(), containerBytes: process.constrainedMemory() };
}

/** Returns the bytes for the replicated state. Unlike the buffers, it can use memory beyond the largest budget. */
export function stateCapacity(
  { memoryBudgetMib = memoryBudgetsMib.max }: Pick<MemberOptions, 'memoryBudgetMib'>,
  { containerBytes = 0, machineBytes }: Memory = measureMemory(),
  heapBytes: number = getHeapStatistics().heap_size_limit,
): number {
  const availableBytes = containerBytes > 0 ? Math.min(containerBytes, machineBytes) : machineBytes;
  const bytes = memoryBudgetMib < memoryBudgetsMib.max ? memoryBudgetMib * bytesPerMib : availableBytes;
  return Math.min((Math.max(bytes, memoryBudgets.min) - baselineBytes) * stateShare, heapBytes * stateHeapShare);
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
