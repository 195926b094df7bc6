import { setTimeout as delay } from 'node:timers/promises';
import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8';
import { measureMemory } from 'node:vm';
import { type ControlledMemory, MemoryController } from '@conclave/member';
import { type MemoryLimits, readIfPresent } from '../config/memory-budget.ts';

/** Memory of Node.js itself, its young generation, its sockets and LevelDB under load, which no statistic covers. */
const nativeBytes = 192 * 2 ** 20;
/** Time that V8 gets after a collection to free dead buffers, which it does in the background. */
const sweepMs = 20;
/** Under a flood of buffers, V8 starts a collection sooner than this. */
const ownCollectionMs = 2_000;
const pollMs = 50;
const closeMs = 5;
/** Socket buffers can grow by tens of megabytes between two samples, so they need a larger margin. */
const socketWeight = 2;

/** Measures this process against both limits that can end it: that of V8's heap, and that of its container. */
export class ProcessMemory implements ControlledMemory {
  readonly Controller: typeof MemoryController = MemoryController;
  readonly #limits: MemoryLimits;
  readonly #cgroup: string | null;
  #lastCollection = Promise.resolve();
  #isCollectionQueued = false;

  constructor(limits: MemoryLimits, cgroup: string | null = findOwnCgroup()) {
    this.#limits = limits;
    this.#cgroup = cgroup;
  }

  resident(): ReturnType<ControlledMemory['resident']> {
    const usedBytes = measurePrivate('self') + measureChildren() + socketWeight * measureSockets(this.#cgroup);
    return { usedBytes, limitBytes: this.#limits.processBytes };
  }

  usedShare(scope?: 'with young objects'): number {
    const { heap, all } = this.#measure();
    return Math.max(scope === undefined ? heap : getHeapStatistics().used_heap_size / this.#limits.heapBytes, all);
  }

  async collect(priority?: 'urgent'): Promise<number> {
    // A full heap is urgent. With full buffers, V8 is often marking, and a request would make that one long pause.
    const { heap, all } = this.#measure();
    if (priority === 'urgent' || heap >= all || !(await collectsByItself())) await this.#queueCollection();
    const share = this.usedShare();
    await delay(sweepMs);
    return Math.min(share, this.usedShare());
  }

  /** Waits for a new collection, because a running one would miss what was just dropped. */
  async #queueCollection(): Promise<void> {
    const begin = async (): Promise<void> => {
      // A destroyed socket keeps its buffers until its `close` event.
      await delay(closeMs);
      this.#isCollectionQueued = false;
      await collectIncrementally();
    };
    if (!this.#isCollectionQueued) this.#lastCollection = this.#lastCollection.then(begin);
    this.#isCollectionQueued = true;
    await this.#lastCollection;
  }

  /** Returns the used shares of the heap, and of all memory. */
  #measure(): { readonly heap: number; readonly all: number } {
    const heapBytes = measureOldGeneration();
    const allBytes = heapBytes + process.memoryUsage().arrayBuffers + measureChildren();
    return { heap: heapBytes / this.#limits.heapBytes, all: allBytes / (this.#limits.processBytes - nativeBytes) };
  }
}

function measureOldGeneration(): number {
  const oldSpaces = getHeapSpaceStatistics().filter(({ space_name: name }) => !name.startsWith('new_'));
  return oldSpaces.reduce((sum, { space_used_size: bytes }) => sum + bytes, 0);
}

/** Waits for V8 to finish a full collection, which is the only way for the old generation to shrink. */
async function collectsByItself(): Promise<boolean> {
  let bytes = measureOldGeneration();
  for (let waitedMs = 0; waitedMs < ownCollectionMs; waitedMs += pollMs) {
    await delay(pollMs);
    const before = bytes;
    bytes = measureOldGeneration();
    if (bytes < before) return true;
  }
  return false;
}

/** Returns the private memory of the schema validators, which share the container. Only Linux has containers. */
function measureChildren(): number {
  const pids = readIfPresent(`/proc/self/task/${process.pid}/children`).match(/\d+/g) ?? [];
  return pids.reduce((sum: number, pid) => sum + measurePrivate(pid), 0);
}

function measurePrivate(pid: string): number {
  return 1_024 * Number(/^RssAnon:\s+(\d+)/m.exec(readIfPresent(`/proc/${pid}/status`))?.[1] ?? 0);
}

/** Returns the directory of this process's cgroup v2, if that limits the memory. */
function findOwnCgroup(): string | null {
  const directory = `/sys/fs/cgroup${/^0::(.*)$/m.exec(readIfPresent('/proc/self/cgroup'))?.[1] ?? ''}`;
  return /^\d/.test(readIfPresent(`${directory}/memory.max`)) ? directory : null;
}

/** With cgroup v2, the kernel's buffers of sockets count toward the limit (admin-guide/cgroup-v2, memory.stat). */
function measureSockets(cgroup: string | null): number {
  return cgroup === null ? 0 : Number(/^sock (\d+)/m.exec(readIfPresent(`${cgroup}/memory.stat`))?.[1] ?? 0);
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
