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
const closeMs = 5;

/** Shares of the available memory. Relief begins at `urgent` minus `gentle`, and repeats for each `step` of growth. */
const residentShares = { urgent: 0.9, gentle: 0.15, step: 0.01 };
/**
 * Relief is also urgent with less free memory than this, because a step cannot be interrupted. Half is for garbage
 * that V8 has not collected yet, and half for what the step keeps, such as a copy of the largest revision.
 */
const minFreeBytes = 128 * 2 ** 20;
/** The next sample comes before the fastest growth, which is that of copying, could use half of the free memory. */
const residentSampleMs = { min: 5, max: 1_000 };
const fastestBytesPerMs = 2 ** 20;
/** Socket buffers can grow by tens of megabytes between two samples, so they need a larger margin. */
const socketWeight = 2;

export interface ResidentWatch extends Disposable {
  /** Measures soon if that is overdue. No timer fires while one turn of the event loop reads every socket. */
  readonly catchUp: () => void;
}

/**
 * Calls `relieve` whenever the resident memory grows close to the limit at which the system kills the process. This
 * covers memory outside V8, such as TLS state. Only growth counts, because freed memory can stay resident. Urgent
 * relief is called for each step of growth, however fast that was.
 *
 * It also collects garbage then. V8 cannot reuse what `malloc` has freed, and would grow its heap on top of that.
 */
export function watchResidentMemory(
  availableBytes: number,
  relieve: (isUrgent: boolean) => void,
  cgroup: string | null = findOwnCgroup(),
): ResidentWatch {
  const urgentShare = Math.min(residentShares.urgent, 1 - minFreeBytes / availableBytes);
  const high = urgentShare - residentShares.gentle;
  let toleratedShare = high;
  let timer: NodeJS.Timeout;
  let dueMs: number;
  const collect = collectAfterEachCall();
  const respondTo = (share: number): void => {
    const { step } = residentShares;
    const before = toleratedShare;
    const nextShare = Math.max(high, share + step);
    toleratedShare = share > before ? nextShare : Math.min(before, nextShare);
    if (share <= before) return;
    relieve(false);
    for (let passed = Math.max(before, urgentShare); passed < Math.min(share, 1); passed += step) relieve(true);
    collect();
  };
  const sample = (): void => {
    cancel();
    const bytes = measurePrivate('self') + measureChildren() + socketWeight * measureSockets(cgroup);
    respondTo(bytes / availableBytes);
    const safeMs = (availableBytes - bytes) / 2 / fastestBytesPerMs;
    sampleAfter(Math.min(Math.max(safeMs, residentSampleMs.min), residentSampleMs.max));
  };
  const sampleAfter = (delayMs: number): void => {
    dueMs = performance.now() + delayMs;
    timer = setTimeout(sample, delayMs).unref();
  };
  const cancel = (): void => {
    dueMs = Number.POSITIVE_INFINITY;
    clearTimeout(timer);
  };
  const catchUp = (): void => {
    if (performance.now() < dueMs) return;
    cancel();
    // Relief closes connections, which the caller may be working on.
    queueMicrotask(sample);
  };
  sampleAfter(residentSampleMs.min);
  return { catchUp, [Symbol.dispose]: cancel };
}

/** Returns a function that schedules a new collection, because a running one would miss what was just dropped. */
function collectAfterEachCall(): () => void {
  let last = Promise.resolve();
  let isQueued = false;
  const begin = async (): Promise<void> => {
    // A destroyed socket keeps its buffers until its `close` event.
    await delay(closeMs);
    isQueued = false;
    await collectIncrementally();
  };
  return () => {
    if (!isQueued) last = last.then(begin);
    isQueued = true;
  };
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
