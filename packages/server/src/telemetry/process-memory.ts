import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { getHeapSpaceStatistics } from 'node:v8';
import { measureMemory } from 'node:vm';
import type { HostMemory } from '@conclave/member';
import type { MemoryLimits } from '../config/memory-budget.ts';

/** Memory of Node.js itself, its young generation, its sockets and LevelDB under load, which no statistic covers. */
const nativeBytes = 192 * 2 ** 20;
/** Time that V8 gets after a collection to free dead buffers, which it does in the background. */
const sweepMs = 20;
/** Under a flood of buffers, V8 starts a collection sooner than this. */
const ownCollectionMs = 2_000;
const pollMs = 50;

/** From the share `high` of the available memory on, each further step of growth calls for relief. */
const residentShares = { high: 0.75, urgent: 0.9, step: 0.01 };
const residentSampleMs = 100;
/** Socket buffers can grow by tens of megabytes between two samples, so they need a larger margin. */
const socketWeight = 2;

/**
 * Calls `relieve` whenever the resident memory grows close to the limit at which the system kills the process. This
 * covers memory outside V8, such as TLS state. Only growth counts, because freed memory can stay resident.
 *
 * It also collects garbage then. V8 cannot reuse what `malloc` has freed, and would grow its heap on top of that.
 */
export function watchResidentMemory(
  availableBytes: number,
  relieve: (isUrgent: boolean) => void,
  cgroup: string | null = findOwnCgroup(),
): Disposable {
  let toleratedShare = residentShares.high;
  let collection: Promise<void> | null = null;
  const sample = (): void => {
    const bytes = measurePrivate('self') + measureChildren() + socketWeight * measureSockets(cgroup);
    const share = bytes / availableBytes;
    const hasGrown = share > toleratedShare;
    const nextShare = Math.max(residentShares.high, share + residentShares.step);
    toleratedShare = hasGrown ? nextShare : Math.min(toleratedShare, nextShare);
    if (!hasGrown) return;
    relieve(share > residentShares.urgent);
    collection ??= collectIncrementally().finally(() => (collection = null));
  };
  const timer = setInterval(sample, residentSampleMs).unref();
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

/** Measures this process against both limits that can end it: that of V8's heap, and that of its container. */
export class ProcessMemory implements HostMemory {
  readonly #limits: MemoryLimits;

  constructor(limits: MemoryLimits) {
    this.#limits = limits;
  }

  usedShare(): number {
    const { heap, all } = this.#measure();
    return Math.max(heap, all);
  }

  async collect(): Promise<number> {
    // A full heap is urgent. With full buffers, V8 is often marking, and a request would make that one long pause.
    const { heap, all } = this.#measure();
    if (heap >= all || !(await collectsByItself())) await collectIncrementally();
    const share = this.usedShare();
    await delay(sweepMs);
    return Math.min(share, this.usedShare());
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

/** Returns nothing if the system has no such file, or its process has just exited. */
function readIfPresent(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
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
