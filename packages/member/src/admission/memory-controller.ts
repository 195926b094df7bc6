import type { Flow } from '@conclave/protocol';
import type { Component, MemberContext } from '../component.ts';
import type { Cancel, HostMemory } from '../environment.ts';
import { heapShares, type StateCapacity } from '../replication/state-capacity.ts';
import type { Admission } from './admission.ts';

const mib = 2 ** 20;

/**
 * Where each stage begins. A stage includes the actions of those before it.
 *
 * `heap` is the share in use after a garbage collection. `resident` is a share of the process's limit, counted from the
 * start of its reserve.
 */
export const memoryStages: Readonly<Record<Stage, Readonly<Record<Measure, number>>>> = {
  /** The pools shrink, so that large requests wait. */
  delay: { heap: heapShares.high, resident: -0.15 },
  /** The connections with large buffers are closed, and the number of connections is capped. */
  evict: { heap: heapShares.critical, resident: 0 },
  /** Half of all connections are closed, but no quiet lock holder. Validators and the leader's own clients stop. */
  shed: { heap: 0.76, resident: 0.02 },
  /** Quiet lock holders are closed too, if closing the others does not reach half of the connections. */
  shedHolders: { heap: 0.78, resident: 0.06 },
};

type Stage = 'delay' | 'evict' | 'shed' | 'shedHolders';
type Measure = 'heap' | 'resident';

/** The actions of a stage are repeated whenever a measure has grown by this share. */
const growthStep = 0.01;
/**
 * The reserve is the larger of these, because a step of work cannot be interrupted. Half is for garbage that V8 has not
 * collected yet, and half for what the step keeps, such as a copy of the largest revision.
 */
const reserve = { share: 0.1, bytes: 128 * mib };
/** The share of their size that the pools keep during a shortage. */
const shrunkPoolShare = 0.25;
const largeBufferBytes = 65_536;
/** A shortage lasts this long after its last action, so that a flood does not fill the pools again at once. */
const shortageMs = 30_000;
/** About the time in which V8 frees the buffers of closed connections. */
const pauseMs = 300;

/** A busy member samples before the fastest growth, which is that of copying, could use half of its free memory. */
const sampleMs = { min: 5, busy: 100, idle: 1_000 };
const fastestBytesPerMs = mib;
/** Without growth, a member with a full heap collects this rarely, in multiples of the time that it takes. */
const collectionPause = 10;

function reserveOf(limitBytes: number): number {
  return Math.max(reserve.share * limitBytes, reserve.bytes);
}

/** Returns how much the resident memory can grow before the controller closes connections. */
export function measureSpareMemory(memory: HostMemory): number {
  const { limitBytes, usedBytes } = memory.resident();
  return limitBytes - reserveOf(limitBytes) - usedBytes;
}

/** The parts of a member that the controller acts on. */
export interface MemoryConsumers {
  readonly admission: Admission;
  readonly capacity: StateCapacity;
  readonly isReplacingState: () => boolean;
  readonly quietHolders: () => ReadonlySet<Flow>;
  readonly suspendOwnClients: () => void;
}

interface Shortage {
  /** The measurement that caused the latest action, in words. */
  cause: string;
  untilMs: number;
  closedConnections: number;
  /** The highest share of each measure at which connections were shed. */
  readonly peaks: Record<Measure, number>;
}

/** The host names the controller, so that a browser, which cannot measure its memory, does not load it. */
export interface ControlledMemory extends HostMemory {
  readonly Controller: typeof MemoryController;
}

/**
 * Keeps the process alive when its real memory exceeds what the pools and the state's estimate account for. The host
 * only measures, and every decision is made here. See docs/internals/overload.md#the-memory-controller.
 */
export class MemoryController implements Component {
  readonly #context: MemberContext;
  readonly #memory: HostMemory;
  readonly #consumers: MemoryConsumers;
  readonly #growth = { heap: new Growth(memoryStages.evict.heap), resident: new Growth(memoryStages.delay.resident) };
  #shortage: Shortage | null = null;
  /** The share of the heap at the last sample, which includes garbage, and after the last collection. */
  #usedShare = 0;
  #liveShare = 0;
  /** Monotonic time before which only growth causes a collection, or `null` while one is running. */
  #nextCollectionMs: number | null = 0;
  #busySampleMs: number = sampleMs.busy;
  /** The next sample. `null` before the start, after the stop, and while one is being taken. */
  #timer: { readonly dueMs: number; readonly cancel: Cancel } | null = null;
  #isStopped = false;

  constructor(context: MemberContext, memory: HostMemory, consumers: MemoryConsumers) {
    this.#context = context;
    this.#memory = memory;
    this.#consumers = consumers;
    consumers.admission.scheduler.onWork = () => this.#noticeWork();
  }

  /** The detail of the alarm, or `null` if the controller is restricting nothing. */
  get problem(): string | null {
    if (this.#shortage === null) return null;
    const { cause, closedConnections } = this.#shortage;
    const stateMib = Math.round(this.#consumers.capacity.estimateBytes / mib);
    return `${cause}. Estimate of the state: ${stateMib} MiB. Connections closed: ${closedConnections}`;
  }

  start(): void {
    this.#sampleAfter(sampleMs.busy);
  }

  appliedUpTo(): void {
    this.#noticeWork();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
  }

  /** Makes sure that a sample follows soon. No timer fires while one turn of the event loop reads every socket. */
  #noticeWork(): void {
    if (this.#timer === null) return;
    const waitMs = this.#timer.dueMs - this.#context.clock.nowMs();
    if (waitMs > this.#busySampleMs) this.#sampleAfter(this.#busySampleMs);
    if (waitMs >= 0) return;
    this.#cancelTimer();
    // A sample can close the connection that the caller is working on.
    this.#inBackground(Promise.resolve().then(() => this.#sample()));
  }

  #sample(): void {
    if (this.#isStopped) return;
    this.#cancelTimer();
    const usedShare = this.#memory.usedShare();
    const isGrowing = usedShare >= this.#usedShare + growthStep;
    this.#usedShare = usedShare;
    const isInReserve = this.#checkResident() >= memoryStages.evict.resident;
    this.#checkHeap(usedShare);
    if (!isInReserve && this.#liveShare < memoryStages.delay.heap) this.#easeShortage();
    this.#sampleAfter(isGrowing || this.#shortage !== null ? this.#busySampleMs : sampleMs.idle);
  }

  /** Acts once for each step of growth, however fast that was, and never waits for a collection. Returns the share. */
  #checkResident(): number {
    const { limitBytes, usedBytes } = this.#memory.resident();
    const safeMs = (limitBytes - usedBytes) / 2 / fastestBytesPerMs;
    this.#busySampleMs = Math.min(Math.max(safeMs, sampleMs.min), sampleMs.busy);
    const reserveStart = 1 - reserveOf(limitBytes) / limitBytes;
    const share = Math.min(usedBytes / limitBytes, 1) - reserveStart;
    const steps = this.#growth.resident.stepsTo(share);
    // Within the reserve, the shortage lasts even if the memory has stopped growing.
    if (steps.length === 0 && share < memoryStages.evict.resident) return share;
    this.#delayLargeRequests(`it was using ${Math.round(usedBytes / mib)} of ${Math.round(limitBytes / mib)} MiB`);
    for (const step of steps) this.#free('resident', step);
    // V8 cannot reuse what `malloc` has freed, and would grow its heap on top of that.
    if (steps.length > 0) this.#inBackground(this.#memory.collect('urgent'));
    return share;
  }

  #checkHeap(usedShare: number): void {
    if (this.#nextCollectionMs === null) return;
    // While a snapshot loads, the estimate describes only the old state, and the loader watches the memory itself.
    if (this.#consumers.isReplacingState()) return this.#heapMeasured(0);
    if (usedShare < heapShares.high) return this.#heapMeasured(Math.min(usedShare, this.#liveShare));
    const nextStepShare = Math.max(this.#liveShare + growthStep, memoryStages.shed.heap);
    const hasGrown = usedShare >= Math.min(this.#liveShare + heapShares.step, nextStepShare);
    if (hasGrown || this.#context.clock.nowMs() >= this.#nextCollectionMs) this.#inBackground(this.#collect());
  }

  async #collect(): Promise<void> {
    const { clock } = this.#context;
    const startedMs = clock.nowMs();
    this.#nextCollectionMs = null;
    const liveShare = await this.#memory.collect();
    if (this.#isStopped) return;
    const isUnconfirmed = liveShare >= heapShares.high && this.#liveShare < heapShares.high;
    this.#nextCollectionMs = isUnconfirmed ? 0 : clock.nowMs() + collectionPause * (clock.nowMs() - startedMs);
    this.#heapMeasured(liveShare);
  }

  #heapMeasured(liveShare: number): void {
    // One collection can count the buffers of a passing burst, so anything beyond a delay takes two.
    const lastingShare = this.#liveShare >= heapShares.high ? liveShare : 0;
    this.#liveShare = liveShare;
    if (liveShare >= memoryStages.delay.heap)
      this.#delayLargeRequests(`${Math.round(liveShare * 100)}% of its heap was in use after a garbage collection`);
    this.#consumers.capacity.adjustTo(lastingShare);
    if (this.#growth.heap.stepsTo(lastingShare).length > 0) this.#free('heap', lastingShare);
  }

  /** Begins or prolongs a shortage. Every other action follows this one, so the alarm covers them all. */
  #delayLargeRequests(cause: string): void {
    this.#consumers.admission.resizePools(shrunkPoolShare);
    const untilMs = this.#context.clock.nowMs() + shortageMs;
    this.#shortage = { closedConnections: 0, peaks: { heap: 0, resident: 0 }, ...this.#shortage, cause, untilMs };
  }

  /** Takes the actions of all further stages that `share` has reached. */
  #free(measure: Measure, share: number): void {
    const hasReached = (stage: Stage): boolean => share >= memoryStages[stage][measure];
    if (this.#shortage === null || !hasReached('evict')) return;
    const { pools, scheduler } = this.#consumers.admission;
    this.#context.connections?.setCapped(true);
    let closed = 0;
    for (const pool of Object.values(pools)) closed += pool.evictAbove(largeBufferBytes);
    if (hasReached('shed')) {
      // Holders that come back raise the memory to where it was, which must not close them again.
      const isNewPeak = share > this.#shortage.peaks[measure] + growthStep / 2;
      if (isNewPeak) this.#shortage.peaks[measure] = share;
      closed += this.#closeHalf(isNewPeak && hasReached('shedHolders'));
      this.#consumers.suspendOwnClients();
      this.#context.stopValidators?.();
    }
    // The other clients wait a moment, or they would take more before that memory has been collected.
    scheduler.pause(pauseMs);
    this.#shortage.closedConnections += closed;
    if (closed > 0)
      this.#context.log.warn({ closed, cause: this.#shortage.cause }, 'closed connections to free memory');
  }

  /** Frees memory that no pool counts. Returns how many connections it has closed. */
  #closeHalf(mayCloseHolders: boolean): number {
    const all = this.#context.connections?.list() ?? [];
    const holders = this.#consumers.quietHolders();
    const first = all.filter(({ flow }) => !holders.has(flow));
    const last = mayCloseHolders ? all.filter(({ flow }) => holders.has(flow)) : [];
    const victims = [...first, ...last].slice(0, Math.ceil(all.length / 2));
    for (const victim of victims) victim.close();
    return victims.length;
  }

  /** Ends the shortage if it is over. The watch pool is restored even before, because a new watch cannot wait. */
  #easeShortage(): void {
    const { admission, capacity } = this.#consumers;
    if (this.#shortage === null) return;
    const isOver = capacity.loweredBytes === null && this.#context.clock.nowMs() >= this.#shortage.untilMs;
    admission.resizePools(isOver ? 1 : shrunkPoolShare, 1);
    if (!isOver) return;
    this.#shortage = null;
    this.#context.connections?.setCapped(false);
  }

  #sampleAfter(delayMs: number): void {
    const { clock, timers } = this.#context;
    this.#cancelTimer();
    this.#timer = { dueMs: clock.nowMs() + delayMs, cancel: timers.after(delayMs, () => this.#sample()) };
  }

  #cancelTimer(): void {
    this.#timer?.cancel();
    this.#timer = null;
  }

  #inBackground(work: Promise<unknown>): void {
    work.catch((error: unknown) => this.#context.events.failed(error));
  }
}

/**
 * Detects growth above a threshold. A share that merely stays high calls for no further action: freed memory can stay
 * resident, and if the state fills the heap, closing more connections would not help.
 */
class Growth {
  readonly #threshold: number;
  #nextStep: number;

  constructor(threshold: number) {
    this.#threshold = threshold;
    this.#nextStep = threshold;
  }

  /** Returns one share for each step that the measure has grown by, in ascending order. The last is `share`. */
  stepsTo(share: number): number[] {
    const steps: number[] = [];
    for (let passed = share; passed >= this.#nextStep; passed -= growthStep) steps.unshift(passed);
    const nextStep = Math.max(this.#threshold, share + growthStep);
    this.#nextStep = steps.length > 0 ? nextStep : Math.min(this.#nextStep, nextStep);
    return steps;
  }
}
