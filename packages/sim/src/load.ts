import type { Random, VirtualScheduler } from '@conclave/member/in-memory';
import type { Host } from './host.ts';
import type { Observers } from './observer.ts';
import type { LoadSettings } from './swarm.ts';

/** After this long a client treats the outcome as unknown and moves on. */
const timeoutMs = 3_000;

/** Closed-loop clients that read and write unique values at random members. */
export class Load {
  readonly counts = { writes: 0, acknowledged: 0, unknown: 0, reads: 0, served: 0 };
  readonly #hosts: readonly Host[];
  readonly #scheduler: VirtualScheduler;
  readonly #random: Random;
  readonly #settings: LoadSettings;
  readonly #observers: Observers;
  #nextValue = 1;
  #nextRead = 1;
  #stopped = false;

  constructor(
    hosts: readonly Host[],
    scheduler: VirtualScheduler,
    random: Random,
    settings: LoadSettings,
    observers: Observers,
  ) {
    this.#hosts = hosts;
    this.#scheduler = scheduler;
    this.#random = random;
    this.#settings = settings;
    this.#observers = observers;
    for (let client = 0; client < settings.clients; client++) this.#scheduleOperation();
  }

  stop(): void {
    this.#stopped = true;
  }

  #scheduleOperation(): void {
    const { clients, operationsPerSecond, readAnywhereShare, readShare } = this.#settings;
    const pause = this.#random.exponential((1_000 * clients) / operationsPerSecond);
    this.#scheduler.after(pause, () => {
      if (this.#stopped) return;
      if (!this.#random.chance(readShare)) this.#write(this.#pickHost());
      else if (this.#random.chance(readAnywhereShare)) this.#read(this.#random.pick(this.#hosts));
      else this.#read(this.#pickHost());
    });
  }

  /** Picks a host, usually one that is or appears to be the leader. */
  #pickHost(): Host {
    const leaders = this.#hosts.filter((candidate) => candidate.node?.state.role === 'leader');
    if (leaders.length > 0 && this.#random.chance(0.5)) return this.#random.pick(leaders);
    const host = this.#random.pick(this.#hosts);
    const leader = host.leader;
    return leader !== null && this.#random.chance(0.8) ? (this.#hosts[leader - 1] ?? host) : host;
  }

  #write(host: Host): void {
    this.counts.writes++;
    const settle = this.#startTimeout(() => {
      this.counts.unknown++;
    });
    host.write(this.#createValue(), (result) => {
      if (result === 'unknown') this.counts.unknown++;
      else if (result !== 'rejected') {
        // An acknowledgement must be honored even if the client has timed out.
        this.counts.acknowledged++;
        for (const observer of this.#observers.with.onWriteAcknowledged) observer.onWriteAcknowledged?.(result.index);
      }
      settle();
    });
  }

  #read(host: Host): void {
    this.counts.reads++;
    const read = this.#nextRead++;
    for (const observer of this.#observers.with.onReadStart) observer.onReadStart?.(read);
    const settle = this.#startTimeout(() => {});
    host.read((result) => {
      if (result !== 'rejected') {
        this.counts.served++;
        for (const observer of this.#observers.with.onReadServed) observer.onReadServed?.(read, result.index);
      }
      settle();
    });
  }

  /** Returns a callback that starts the next operation. It runs once, when called or on timeout. */
  #startTimeout(onTimeout: () => void): () => void {
    const timeout = this.#scheduler.after(timeoutMs, () => {
      onTimeout();
      this.#scheduleOperation();
    });
    return () => {
      if (timeout.run === null) return;
      this.#scheduler.cancel(timeout);
      this.#scheduleOperation();
    };
  }

  #createValue(): Uint8Array {
    const data = new Uint8Array(this.#random.integer(8, Math.max(9, this.#settings.maxValueBytes)));
    const value = this.#nextValue++;
    data.set([value >>> 24, value >>> 16, value >>> 8, value]);
    return data;
  }
}
