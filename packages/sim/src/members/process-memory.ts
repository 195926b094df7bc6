import { type ControlledMemory, type HostConnections, MemoryController } from '@conclave/member';
import type { Random } from '@conclave/member/in-memory';

export type OpenConnection = ReturnType<HostConnections['list']>[number];

const limitBytes = 2 ** 30;
/** Share of the limit that is resident apart from bursts, and the share of all samples that meet a burst. */
const restingShare = 0.5;
const burstProbability = 0.01;

interface Process {
  /** Returns the estimate of the member's state, or `null` once memory is ample again. */
  readonly stateBytes: () => number | null;
  readonly connections: ReadonlySet<OpenConnection>;
}

/**
 * Drives both inputs of a member's memory controller. The heap fills with the state, and resident memory has bursts
 * that can reach every stage.
 */
export class SimulatedMemory implements ControlledMemory, HostConnections {
  readonly Controller: typeof MemoryController = MemoryController;
  readonly #process: Process;
  readonly #random: Random;
  readonly #heapBytes: number;

  constructor(process: Process, fullAtBytes: number, random: Random) {
    this.#process = process;
    this.#random = random;
    // Each process is full at another size, so that a follower can be the first.
    this.#heapBytes = fullAtBytes * random.between(1, 2);
  }

  usedShare(): number {
    return (this.#process.stateBytes() ?? 0) / this.#heapBytes;
  }

  async collect(): Promise<number> {
    return this.usedShare();
  }

  resident(): ReturnType<ControlledMemory['resident']> {
    const hasBurst = this.#process.stateBytes() !== null && this.#random.chance(burstProbability);
    return { usedBytes: limitBytes * (hasBurst ? this.#random.between(0.75, 1) : restingShare), limitBytes };
  }

  list(): OpenConnection[] {
    return [...this.#process.connections].toReversed();
  }

  /** A run has too few clients to reach a cap. */
  setCapped(): void {}
}
