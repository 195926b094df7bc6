import type { Clock, Timers } from '../environment.ts';
import { endsOf, type World } from './member-cluster.ts';
import type { VirtualProcess } from './process.ts';
import { Random } from './random.ts';
import { VirtualScheduler } from './scheduler.ts';

/** One end of a network path: a member's ID or an application's process. */
export type Endpoint = number | VirtualProcess;

/** A frame on its way through the network. */
export interface Packet {
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly frame: Uint8Array;
  readonly sentMs: number;
  readonly arrivesMs: number;
}

export interface VirtualTimeOptions {
  /** The real clock and event loop, on which virtual time runs. */
  readonly host: { readonly clock: Clock; readonly timers: Timers };
  readonly seed: number;
  /** With `manual`, time passes only when the caller steps the scheduler. */
  readonly time: 'virtual' | 'real' | 'manual';
  /** Minimum one-way network delay. Default: that of a local network. */
  readonly latencyMs?: number;
  readonly onSend?: (packet: Packet) => void;
  readonly limitMs: number;
  readonly tick: ((ms: number) => void) | null;
  /** Wall-clock time at the start. */
  readonly wallMs: number;
  /** Called outside any promise when `limitMs` is reached, so that an exception reaches the test runner. */
  readonly fail: (error: Error) => void;
}

/** Network latency is `latencyMs` plus an exponentially distributed delay with mean `meanLatencyMs`. */
const defaultLatencyMs = 0.05;
const meanLatencyMs = 0.2;
/** Resolution of the `tick` callback. */
const tickMs = 10;
/** Event loop turns are scheduled in batches, which is twice as fast as one at a time. */
const turnsPerBatch = 16;

/** A one-way network path that delivers in FIFO order. Opening and closing a connection carry no frame. */
export type Path = (deliver: () => void, frame?: Uint8Array) => void;

/**
 * The clock of a test cluster. Virtual time jumps from event to event. Each event runs in its own event loop turn, so
 * promises settle between events and a run is deterministic.
 */
export class VirtualTime {
  readonly scheduler: VirtualScheduler = new VirtualScheduler();
  readonly random: Random;
  readonly #options: VirtualTimeOptions;
  readonly #startedMs: number;
  readonly #waiters: (() => void)[] = [];
  #tickedMs = 0;
  #isStopped = false;

  constructor(options: VirtualTimeOptions) {
    this.#options = options;
    this.#startedMs = options.host.clock.nowMs();
    this.random = new Random(options.seed);
    if (options.time === 'real') this.#runReal();
    else if (options.time === 'virtual') this.#runVirtual();
  }

  get nowMs(): number {
    return this.#options.time === 'real' ? this.#options.host.clock.nowMs() - this.#startedMs : this.scheduler.now;
  }

  after(delayMs: number, run: () => void): () => void {
    const event = this.scheduler.at(this.nowMs + delayMs, run);
    return () => this.scheduler.cancel(event);
  }

  path(from: Endpoint, to: Endpoint): Path {
    const { latencyMs = defaultLatencyMs, onSend } = this.#options;
    let lastMs = 0;
    return (deliver, frame) => {
      lastMs = Math.max(lastMs, this.nowMs + latencyMs + this.random.exponential(meanLatencyMs));
      this.scheduler.at(lastMs, deliver);
      if (frame !== undefined) onSend?.({ from, to, frame, sentMs: this.nowMs, arrivesMs: lastMs });
    };
  }

  /** Whole milliseconds, like `Date.now()`. */
  get wallMs(): number {
    return this.#options.wallMs + Math.floor(this.nowMs);
  }

  /** Returns the environment for members. */
  world(): World {
    const paths = new Map<string, Path>();
    return {
      clock: { nowMs: () => this.nowMs, wallMs: () => this.wallMs },
      timers: {
        after: (delayMs, run) => this.after(delayMs, run),
        soon: (run) => void this.after(0, run),
      },
      carry: (name, deliver, frame) => {
        const path = paths.getOrInsertComputed(name, () => this.path(...endsOf(name)));
        path(deliver, frame);
      },
      prng: (id) => new Random(this.random.uint32()).fork(`member ${id}`),
    };
  }

  async sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.after(ms, resolve));
  }

  /** Resolves after the next event. Cheaper and more precise than polling. */
  async nextEvent(): Promise<void> {
    return new Promise((resolve) => void this.#waiters.push(resolve));
  }

  #notifyWaiters(): void {
    for (const resolve of this.#waiters.splice(0)) resolve();
  }

  end(): void {
    this.#isStopped = true;
  }

  #runVirtual(): void {
    for (let turn = 1; turn < turnsPerBatch; turn++) this.#options.host.timers.soon(() => this.#next());
    this.#options.host.timers.soon(() => {
      this.#next();
      if (!this.#isStopped) this.#runVirtual();
    });
  }

  #next(): void {
    if (this.#isStopped) return;
    const { fail, limitMs, tick } = this.#options;
    const untilMs = tick === null ? limitMs : this.#tickedMs + tickMs;
    if (!this.scheduler.step(untilMs)) {
      this.#tickedMs = untilMs;
      tick?.(tickMs);
    }
    this.#notifyWaiters();
    if (this.#tickedMs < limitMs) return;
    this.end();
    const hint = 'the test is stuck, or the cluster was not closed';
    fail(new Error(`the test cluster has run for ${limitMs} ms of virtual time (limitMs): ${hint}`));
  }

  /** Runs one due event per turn, and polls every millisecond when idle. */
  #runReal(): void {
    if (this.#isStopped) return;
    const isBusy = this.scheduler.step(this.nowMs);
    this.#notifyWaiters();
    if (isBusy) this.#options.host.timers.soon(() => this.#runReal());
    else this.#options.host.timers.after(1, () => this.#runReal());
  }
}
