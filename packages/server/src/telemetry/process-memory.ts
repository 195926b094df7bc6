import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { getHeapSpaceStatistics } from 'node:v8';
import { measureMemory } from 'node:vm';
import type { HostMemory } from '@conclave/member';
import type { MemoryLimits } from '../config/memory-budget.ts';

/** Memory of Node.js itself, its young generation and LevelDB, which no statistic covers. */
const nativeBytes = 128 * 2 ** 20;
/** Time that V8 gets after a collection to free dead buffers, which it does in the background. */
const sweepMs = 20;

/** Measures this process against both limits that can end it: that of V8's heap, and that of its container. */
export class ProcessMemory implements HostMemory {
  readonly #limits: MemoryLimits;

  constructor(limits: MemoryLimits) {
    this.#limits = limits;
  }

  usedShare(): number {
    const oldSpaces = getHeapSpaceStatistics().filter(({ space_name: name }) => !name.startsWith('new_'));
    const heapBytes = oldSpaces.reduce((sum, { space_used_size: bytes }) => sum + bytes, 0);
    const allBytes = heapBytes + process.memoryUsage().arrayBuffers + measureChildren();
    return Math.max(heapBytes / this.#limits.heapBytes, allBytes / (this.#limits.processBytes - nativeBytes));
  }

  async collect(): Promise<number> {
    await collectIncrementally();
    const share = this.usedShare();
    await delay(sweepMs);
    return Math.min(share, this.usedShare());
  }
}

/** Returns the private memory of the schema validators, which share the container. Only Linux has containers. */
function measureChildren(): number {
  let bytes = 0;
  try {
    for (const [pid] of readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8').matchAll(/\d+/g))
      bytes += 1_024 * Number(/^RssAnon:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0);
  } catch {
    // There is no /proc, or a child has just exited.
  }
  return bytes;
}

/**
 * Marks the heap in small steps, where `gc()` would stop a member with a large heap for seconds. Only if V8 has already
 * begun to mark it does this finish that work in one step.
 */
async function collectIncrementally(): Promise<void> {
  // The function has been experimental since Node.js 13, and its warning would be a line without JSON in the log.
  // oxlint-disable-next-line typescript/unbound-method -- it is only put back
  const { emitWarning } = process;
  process.emitWarning = () => {};
  const measured = measureMemory({ execution: 'eager' });
  process.emitWarning = emitWarning;
  await measured;
}
