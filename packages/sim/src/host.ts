import type {
  ConfigurationChange,
  Entry,
  Input,
  MemberId,
  Message,
  Millis,
  Output,
  PersistJob,
  RaftOptions,
  SnapshotMeta,
  SnapshotSend,
} from '@conclave/core';
import type { DiskImage } from '@conclave/core/testing/disk-image.ts';
import { Driver } from '@conclave/core/testing/driver.ts';
import type { Random, ScheduledEvent, VirtualScheduler } from '@conclave/member/in-memory';
import type { Clock } from './clock.ts';
import { DiskScheduler } from './disk.ts';
import type { Observers } from './observer.ts';
import { PendingRequests, type ReadCallback, type WriteCallback } from './requests.ts';
import type { Settings } from './swarm.ts';

/** Inputs that arrive within this time can be stepped as one batch, as in a real member. */
const maxBatchDelayMs = 0.2;
const maxBatchSize = 32;
/** Probability that a batch starts with a `waiters` input. */
const waitersChangeRate = 0.02;
const maxLoadMs = 3;

export interface HostEnvironment {
  readonly scheduler: VirtualScheduler;
  readonly random: Random;
  readonly clock: Clock;
  readonly settings: Settings;
  readonly observers: Observers;
  readonly send: (message: Message) => void;
  readonly sendSnapshot: (send: SnapshotSend) => void;
  /** Called after a crash, so that peers can notice their broken connections. */
  readonly disconnectPeers: () => void;
}

/** A simulated process. It runs core's test driver with random delays and batch sizes, and can pause and crash. */
export class Host extends Driver {
  /** Snapshots that were restored, those that were received but not installed, and compactions of the log. */
  readonly counts = { restored: 0, discarded: 0, compacted: 0 };
  readonly diskScheduler: DiskScheduler;
  readonly #env: HostEnvironment;
  readonly #requests = new PendingRequests();
  /** Incremented by each crash, which cancels the callbacks scheduled before it. */
  #incarnation = 0;
  #inbox: Input[] = [];
  #isBatchScheduled = false;
  #pausedUntil = 0;
  #wasPaused = false;
  #timer: ScheduledEvent | null = null;
  #timerAt: Millis = Number.POSITIVE_INFINITY;
  /** The log's base in the latest persist job. */
  #base = 0;

  constructor(options: RaftOptions, disk: DiskImage, env: HostEnvironment) {
    super(options, disk);
    this.#env = env;
    this.diskScheduler = new DiskScheduler(this, env.scheduler, env.random.fork('disk'), env.settings.disk);
  }

  get now(): Millis {
    return this.#env.clock.now();
  }

  get isUp(): boolean {
    return this.node !== null;
  }

  get isLeader(): boolean {
    return this.node?.state.role === 'leader';
  }

  get #isPaused(): boolean {
    return this.#env.scheduler.now < this.#pausedUntil;
  }

  start(): void {
    const { observers, random } = this.#env;
    const unloadedEntries = random.integer(0, this.disk.checkpoint.position.index - this.disk.base.index + 1);
    this.boot(random.fork('node'), unloadedEntries);
    for (const observer of observers.with.onStart) observer.onStart?.(this);
    this.#scheduleBatch();
    this.#scheduleCheckpoint();
  }

  override crash(): void {
    this.diskScheduler.crash();
    super.crash();
    this.#requests.failAll();
    this.#incarnation++;
    this.#inbox = [];
    this.#isBatchScheduled = false;
    this.#pausedUntil = 0;
    this.#timerAt = Number.POSITIVE_INFINITY;
    this.#env.disconnectPeers();
  }

  pause(durationMs: number): void {
    this.#pausedUntil = this.#env.scheduler.now + durationMs;
    this.#wasPaused = true;
    this.#scheduleBatch();
  }

  resume(): void {
    this.#pausedUntil = 0;
    this.#isBatchScheduled = false;
    this.#scheduleBatch();
  }

  becomeReliable(): void {
    this.diskScheduler.becomeReliable();
  }

  /** Queues an input for the next batch, or drops it if the host is down. */
  enqueue(input: Input): void {
    if (!this.isUp) return;
    this.#inbox.push(input);
    this.#scheduleBatch();
  }

  /** Returns a callback that reports the result of background work as an input. It is a no-op after a crash. */
  createReporter(): (input: Input) => void {
    const incarnation = this.#incarnation;
    return (input) => {
      if (incarnation === this.#incarnation) this.enqueue(input);
    };
  }

  write(data: Uint8Array, done: WriteCallback): void {
    if (this.isUp) this.enqueue({ type: 'propose', proposals: [{ id: this.#requests.addWrite(done), data }] });
    else done('rejected');
  }

  read(done: ReadCallback): void {
    if (this.isUp) this.enqueue({ type: 'readIndex', id: this.#requests.addRead(done) });
    else done('rejected');
  }

  change(change: ConfigurationChange, done: WriteCallback): void {
    const id = this.#requests.addWrite(done);
    this.enqueue({ type: 'changeConfiguration', id, change, context: new Uint8Array(id % 3) });
  }

  transfer(to: MemberId | 'best', onTransferred: () => void): void {
    this.enqueue({ type: 'transferLeadership', id: this.#requests.addTransfer(onTransferred), to });
  }

  protected override onStep(): void {
    for (const observer of this.#env.observers.with.onStep) observer.onStep?.(this);
  }

  protected onOutput(output: Output): void {
    const { observers, random, scheduler } = this.#env;
    for (const observer of observers.with.onOutput) observer.onOutput?.(this, output);
    for (const message of output.messages) {
      for (const observer of observers.with.onSend) observer.onSend?.(this, message);
      this.#env.send(message);
    }
    if (output.persist !== null) this.#scheduleWrite(output.persist);
    this.#requests.onOutput(output);
    for (const send of output.snapshotSends) this.#env.sendSnapshot(send);
    this.counts.discarded += output.discarded.length;
    for (const request of output.loads)
      this.#schedule(scheduler.now + random.between(0, maxLoadMs), () => this.enqueue(this.load(request)));
  }

  protected override onRestore({ position }: SnapshotMeta): void {
    for (const observer of this.#env.observers.with.onRestore)
      observer.onRestore?.(this, position.index, position.term);
    this.counts.restored++;
    this.#requests.onRestore(position.index);
  }

  protected override onApply(entry: Entry): void {
    for (const observer of this.#env.observers.with.onApply) observer.onApply?.(this, entry);
    this.#requests.onApply(entry);
  }

  #scheduleBatch(): void {
    if (this.#isBatchScheduled) return;
    this.#isBatchScheduled = true;
    const { random, scheduler } = this.#env;
    this.#schedule(Math.max(scheduler.now, this.#pausedUntil) + random.between(0, maxBatchDelayMs), () => {
      if (!this.#isBatchScheduled) return;
      this.#isBatchScheduled = false;
      if (this.#isPaused) this.#scheduleBatch();
      else this.#runBatch();
    });
  }

  #runBatch(): void {
    if (this.node === null) return;
    const { random } = this.#env;
    if (this.#wasPaused) {
      // After a pause, sockets are read in any order. Client requests may overtake the messages of a new leader.
      this.#inbox = random.shuffle(this.#inbox);
      this.#wasPaused = false;
    }
    const batch: Input[] = random.chance(waitersChangeRate) ? [{ type: 'waiters', present: random.chance(0.5) }] : [];
    batch.push(...this.#inbox.splice(0, random.integer(1, maxBatchSize)));
    if (this.#inbox.length > 0) this.#scheduleBatch();
    this.step(...batch);
    this.#requests.serveReads(this.appliedIndex);
    this.#scheduleTick(this.node.nextDeadline());
  }

  #scheduleWrite(job: PersistJob): void {
    if (job.snapshot === null && job.base.index > this.#base) this.counts.compacted++;
    this.#base = job.base.index;
    this.diskScheduler.drain((persisted) => {
      for (const observer of this.#env.observers.with.onDurable) observer.onDurable?.(this);
      this.enqueue(persisted);
    });
  }

  #scheduleCheckpoint(): void {
    const { random, scheduler, settings } = this.#env;
    const { checkpointEveryMs } = settings.snapshots;
    if (checkpointEveryMs === Number.POSITIVE_INFINITY) return;
    this.#schedule(scheduler.now + random.exponential(checkpointEveryMs), () => {
      if (!this.#isPaused) this.#startCheckpoint();
      this.#scheduleCheckpoint();
    });
  }

  #startCheckpoint(): void {
    const index = this.appliedIndex;
    const checkpoint = this.captureCheckpoint(index);
    if (checkpoint === null) return;
    // Exercise compaction both with a full disk and with an empty one.
    const spareBytes = index % 2 === 0 ? 0 : Number.MAX_SAFE_INTEGER;
    this.diskScheduler.writeCheckpoint(checkpoint, () => this.enqueue({ type: 'checkpointed', index, spareBytes }));
  }

  #scheduleTick(deadline: Millis): void {
    if (deadline === this.#timerAt || deadline === Number.POSITIVE_INFINITY) return;
    this.#timerAt = deadline;
    if (this.#timer !== null) this.#env.scheduler.cancel(this.#timer);
    this.#timer = this.#schedule(this.#env.clock.trueTime(deadline), () => {
      this.#timerAt = Number.POSITIVE_INFINITY;
      // After a pause, an overdue timer may run before or after the queued messages, depending on the platform.
      if (this.#isPaused && this.#env.random.chance(0.5)) this.#inbox.unshift({ type: 'tick' });
      else this.#inbox.push({ type: 'tick' });
      this.#scheduleBatch();
    });
  }

  /** Runs `callback` at the simulated `time`, unless the host crashes first. */
  #schedule(time: number, callback: () => void): ScheduledEvent {
    const incarnation = this.#incarnation;
    return this.#env.scheduler.at(time, () => {
      if (incarnation === this.#incarnation) callback();
    });
  }
}
