import { createHash, createHmac } from 'node:crypto';
import type { Configuration, MemberId } from '@conclave/core';
import {
  type Cancel,
  type Environment,
  type HostEnvironment,
  Member,
  type MemberSettings,
  QuarantineError,
  StateTooLargeError,
  UnsupportedLevelError,
  ValueCache,
} from '@conclave/member';
import { fakeSignatures, type Random, type ScheduledEvent, type VirtualScheduler } from '@conclave/member/in-memory';
import { misapplyNextWrite } from '@conclave/member/testing/misapply.ts';
import { type LevelRange, supportedLevels } from '@conclave/protocol';
import type { Checkpoint, Roster } from '@conclave/storage';
import { initMemoryStorage, MemoryDisk, openMemoryStorage, type PendingWrite } from '@conclave/storage/memory';
import type { Clock } from '../clock.ts';
import type { Trace } from '../trace.ts';
import { Violation } from '../violation.ts';
import { configHooks } from './config/member-hooks.ts';
import type { Delays } from './delays.ts';
import { isInjected, toViolation } from './host-errors.ts';
import type { ReversibleUpgrades } from './invariants/reversible-upgrades.ts';
import type { Microtasks } from './microtasks.ts';
import type { Oracle } from './oracle.ts';
import { type OpenConnection, SimulatedMemory } from './process-memory.ts';
import type { MemberRunSettings } from './settings.ts';
import { type StoreHooks, TrackedStore } from './tracked-store.ts';

const wallBaseMs = 1_700_000_000_000;

const fullSpeed = { diskMs: 0, peersMs: 0, clientsMs: 0, entriesMs: 0 } as const;

type EventKind = 'timers' | 'arrivals';

export interface HostWorld {
  readonly scheduler: VirtualScheduler;
  readonly microtasks: Microtasks;
  readonly trace: Trace;
  readonly settings: MemberRunSettings;
  readonly oracle: Oracle;
  readonly delays: Delays;
  readonly reversibility: ReversibleUpgrades;
  readonly transport: (from: MemberId) => Environment['transport'];
  /** Called after a host starts or crashes. */
  readonly onStartOrCrash: (host: MemberHost) => void;
  /** Called when a member cannot run because its release is too old. */
  readonly onTooOld: (host: MemberHost) => void;
  /** Fails the run from asynchronous code, where a thrown error would not propagate. */
  readonly fail: (error: unknown) => void;
  readonly print: ((line: string) => void) | null;
}

/** A simulated process that runs a real Member. It can crash, restart and pause, and its disk can stall or fail. */
export class MemberHost {
  readonly id: MemberId;
  readonly clock: Clock;
  readonly isFounder: boolean;
  readonly key: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
  readonly counts = { exports: 0, installed: 0, writes: 0, stalls: 0, failed: 0, fatal: 0, shed: 0 };
  /** The connections of the client protocol, oldest first. */
  readonly connections: Set<OpenConnection> = new Set();
  readonly #world: HostWorld;
  readonly #random: Random;
  readonly #disk: MemoryDisk;
  #settings: MemberSettings;
  #member: Member | null = null;
  #store: TrackedStore | null = null;
  #isStarted = false;
  /** Incremented by each crash, which cancels the callbacks scheduled before it. */
  #incarnation = 0;
  #pausedUntil = 0;
  /** The entry that the simulator has made this member apply differently, or `null`. */
  divergedAt: { readonly index: number; readonly timeMs: number } | null = null;
  /** Set while the machine is lost and cannot restart. */
  isLost = false;
  /** Makes every read, write and start fail until `untilMs`, without damage to the data. */
  diskFault: { readonly untilMs: number; readonly onFailedStart: () => void } | null = null;
  /** The last roster that the member has saved. */
  roster: Roster | null = null;
  /** The members without a key in the last table that this member logged as saved, or `null` if there is none. */
  #unenrolled: readonly MemberId[] | null = null;
  /** Added to each write, each frame to or from a peer or a client, and each append from a leader. A crash ends it. */
  slowness: Record<'diskMs' | 'peersMs' | 'clientsMs' | 'entriesMs', number> = { ...fullSpeed };
  #deferred: Record<EventKind, (() => void)[]> = { timers: [], arrivals: [] };
  #soon: (() => void)[] = [];
  #nextStall: number;
  #stalledUntil = 0;
  #nextWriteError: number;
  #isReliable = false;
  #reportedIndex = 0;
  #lingersBeforeCrash = 0;

  constructor(settings: MemberSettings, configuration: Configuration, clock: Clock, random: Random, world: HostWorld) {
    this.id = settings.id;
    this.clock = clock;
    this.#settings = settings;
    this.#random = random;
    this.#world = world;
    this.#nextStall = random.exponential(world.settings.disk.meanStallEveryMs);
    this.#nextWriteError = random.exponential(world.settings.writeErrorEveryMs);
    this.#disk = new MemoryDisk({ onWrite: (write) => this.#write(write) });
    const storeUuid = `00000000-0000-4000-8000-${settings.id.toString().padStart(12, '0')}`;
    this.isFounder = settings.enrollment.by !== 'token';
    this.key = settings.key;
    const address = settings.members.find(({ id }) => id === settings.id);
    this.clientUrl = address?.clientUrl ?? '';
    this.peerUrl = address?.peerUrl ?? '';
    initMemoryStorage(this.#disk, { clusterId: settings.clusterId, memberId: settings.id, storeUuid, configuration });
  }

  get member(): Member | null {
    return this.#member;
  }

  /** The latest durable checkpoint. */
  get checkpoint(): Checkpoint | null {
    return this.#store?.state.checkpointed ?? null;
  }

  /** How often a batch waited for busy clients, in all incarnations. */
  get lingers(): number {
    return this.#lingersBeforeCrash + (this.#member?.stats.meters.batches.lingers ?? 0);
  }

  get isUp(): boolean {
    return this.#isStarted;
  }

  get isLeader(): boolean {
    return this.#member?.raft.role === 'leader';
  }

  /** Whether the host is neither lost nor aware of having been removed. */
  get isPresent(): boolean {
    return !this.isLost && (this.#member?.removed ?? null) === null;
  }

  /** Whether the member serves only admin requests, because it disagrees with a voter. */
  get isDisputed(): boolean {
    return this.#member?.unready?.includes('no majority decides') === true;
  }

  get incarnation(): number {
    return this.#incarnation;
  }

  get isPaused(): boolean {
    return this.#world.scheduler.now < this.#pausedUntil;
  }

  get isDiskFailing(): boolean {
    return this.#world.scheduler.now < (this.diskFault?.untilMs ?? 0);
  }

  /** True for a founder whose own enrollment is not on its disk yet. */
  get isFounding(): boolean {
    return this.isFounder && (this.#unenrolled?.includes(this.id) ?? true);
  }

  /** Returns the time until this member expires the lease, or `undefined` if it does not lead or know the lease. */
  leaseLeftMs(lease: number): number | undefined {
    const deadlineMs = this.#member?.leaseTime(lease)?.deadlineMs;
    return deadlineMs === undefined ? undefined : Math.max(0, (deadlineMs ?? 0) - this.clock.now());
  }

  /** Takes effect at the next start. */
  dropFoundingSecret(): void {
    this.#settings = { ...this.#settings, enrollment: { by: 'none' } };
  }

  misapplyNextWrite(): void {
    const { oracle, scheduler } = this.#world;
    if (this.#member === null) return;
    oracle.hasMutation = true;
    misapplyNextWrite(this.#member, (index) => (this.divergedAt = { index, timeMs: scheduler.now }));
  }

  /** The levels that the installed release supports. */
  get levels(): LevelRange {
    return this.#settings.levels ?? supportedLevels;
  }

  /** Kills the process, and replaces its release. */
  install(levels: LevelRange): void {
    this.crash();
    this.#settings = { ...this.#settings, levels };
  }

  lose(): void {
    this.isLost = true;
    this.crash();
  }

  /** Brings a lost machine back with its disk intact. */
  recover(): void {
    this.isLost = false;
    this.start();
  }

  start(): void {
    if (this.isLost) return;
    const incarnation = this.#incarnation;
    this.#isStarted = true;
    this.#world.microtasks.touch();
    void this.#run(incarnation);
  }

  async #run(incarnation: number): Promise<void> {
    try {
      const member = await this.#open();
      if (incarnation !== this.#incarnation) return;
      this.#world.reversibility.onStarted(this.id, this.levels.maxLevel);
      this.#member = member;
      member.start();
      this.#world.onStartOrCrash(this);
    } catch (error) {
      if (incarnation !== this.#incarnation) return;
      if (error instanceof UnsupportedLevelError) return this.#exitAsTooOld();
      if (!isInjected(error)) return this.#world.fail(toViolation(error, this.id));
      this.crash();
      this.diskFault?.onFailedStart();
    }
  }

  #exitAsTooOld(): void {
    this.#checkLevel(() => this.#world.reversibility.onTooOld(this.id, this.levels.maxLevel));
    this.#world.onTooOld(this);
  }

  /** Runs a check in the middle of a turn, in which this member may be the first to have applied a new level. */
  #checkLevel(check: () => void): void {
    try {
      this.#reportApplied();
      check();
    } catch (error) {
      this.#world.fail(error);
    }
  }

  async #open(): Promise<Member> {
    const { clusterId, id } = this.#settings;
    if (this.isDiskFailing) throw new Error('injected');
    const storage = await openMemoryStorage(this.#disk, { clusterId, memberId: id });
    const store = await TrackedStore.open(storage, this.#storeHooks());
    this.#store = store;
    this.#reportedIndex = storage.state.checkpointed?.position.index ?? 0;
    const environment = this.#environment(store);
    const { config } = this.#world.settings;
    const { clock, log, timers } = environment;
    const hooks =
      config && configHooks(config, this.#random.fork('config'), { clock, timers, log, member: () => member });
    const member: Member = await Member.open(
      this.#settings,
      { ...environment, ...hooks, ValueCache },
      storage.storeUuid,
    );
    return member;
  }

  crash(): void {
    if (!this.#isStarted) return;
    this.#incarnation++;
    this.#lingersBeforeCrash = this.lingers;
    this.#isStarted = false;
    this.#member = null;
    this.connections.clear();
    this.#pausedUntil = 0;
    this.#deferred = { timers: [], arrivals: [] };
    this.#soon = [];
    this.slowness = { ...fullSpeed };
    this.#disk.crash({ log: this.#random.integer(0, 2), state: this.#random.integer(0, 2) });
    this.#world.onStartOrCrash(this);
  }

  pause(durationMs: number): void {
    this.#pausedUntil = Math.max(this.#pausedUntil, this.#world.scheduler.now + durationMs);
    this.#schedule(this.#pausedUntil, () => this.#resume());
  }

  resume(): void {
    this.#pausedUntil = 0;
    this.#resume();
  }

  becomeReliable(): void {
    this.#isReliable = true;
  }

  /** After SIGSTOP timers run first, and then the sockets are read (measured on Node.js 26). */
  #resume(): void {
    if (this.isPaused) return;
    const { arrivals, timers } = this.#deferred;
    this.#deferred = { timers: [], arrivals: [] };
    for (const action of [...timers, ...arrivals]) this.enter('timers', action);
  }

  /** Runs `action` in this process, deferring it during a pause and dropping it if the process is down. */
  enter(kind: EventKind, action: () => void): void {
    if (!this.#isStarted) return;
    if (this.isPaused) {
      this.#deferred[kind].push(action);
      return;
    }
    // Reviews, both controllers and the adapters create promises anywhere in a turn.
    const { clients, config, fullAtBytes } = this.#world.settings;
    if (config !== undefined || fullAtBytes !== null || clients.adapterShare > 0) this.#world.microtasks.touch();
    action();
    this.#reportApplied();
    if (!this.#world.oracle.hasMutation && this.isDisputed)
      throw new Violation('no false divergence', `member ${this.id}: ${this.#member?.unready}`);
  }

  #schedule(timeMs: number, action: () => void): ScheduledEvent {
    const incarnation = this.#incarnation;
    return this.#world.scheduler.at(timeMs, () => {
      if (incarnation === this.#incarnation) action();
    });
  }

  #after(delayMs: number, run: () => void): Cancel {
    const { scheduler } = this.#world;
    let isCanceled = false;
    const due = this.#schedule(this.clock.trueTime(this.clock.now() + delayMs), () =>
      this.enter('timers', () => {
        if (!isCanceled) run();
      }),
    );
    return () => {
      isCanceled = true;
      scheduler.cancel(due);
    };
  }

  #runSoon(run: () => void): void {
    this.#soon.push(run);
    if (this.#soon.length > 1) return;
    const { scheduler, settings } = this.#world;
    this.#schedule(scheduler.now + this.#random.between(0, settings.maxTurnMs), this.#enterTurn);
  }

  readonly #enterTurn = (): void => this.enter('timers', this.#turn);

  readonly #turn = (): void => {
    const turn = this.#soon;
    this.#soon = [];
    const incarnation = this.#incarnation;
    for (const action of turn) if (incarnation === this.#incarnation) action();
  };

  #memory(fullAtBytes: number): Pick<HostEnvironment, 'connections' | 'memory'> {
    const gauge = () => this.#member?.stats.quotas.find(({ name }) => name === 'state and history');
    const process = {
      connections: this.connections,
      stateBytes: () => (this.#isReliable ? null : (gauge()?.used ?? 0)),
    };
    const memory = new SimulatedMemory(process, fullAtBytes, this.#random.fork('memory'));
    return { memory, connections: memory };
  }

  #environment(store: Environment['store']): HostEnvironment {
    const { print, scheduler, settings, trace, transport } = this.#world;
    const incarnation = this.#incarnation;
    const logAt = (level: string) => (fields: Readonly<Record<string, unknown>>, message: string) => {
      if (message === 'saved the member table') this.#unenrolled = fields['unenrolled'] as MemberId[];
      // A member survives a bug in a request, but the run must not.
      if (fields['code'] === 'INTERNAL' && incarnation === this.#incarnation)
        this.#world.fail(
          new Violation('no unexpected errors', `member ${this.id}: ${String(fields['stack'] ?? fields['reason'])}`),
        );
      print?.(`${scheduler.now.toFixed(3).padStart(11)}  ${this.id} ${level} ${message} ${JSON.stringify(fields)}`);
    };
    return {
      clock: { nowMs: () => this.clock.now(), wallMs: () => wallBaseMs + this.clock.now() },
      // Promises from before a crash keep running, so ignore the timers they set.
      timers: this.#world.delays.wrap('member', {
        after: (delayMs, run) => (incarnation === this.#incarnation ? this.#after(delayMs, run) : () => {}),
        soon: (run) => {
          if (incarnation === this.#incarnation) this.#runSoon(run);
        },
      }),
      prng: this.#random.fork('member'),
      log: { info: logAt('info'), warn: logAt('warn'), error: logAt('error') },
      transport: transport(this.id),
      store,
      ...(settings.fullAtBytes !== null && this.#memory(settings.fullAtBytes)),
      hash: (bytes) => createHash('sha256').update(bytes).digest(),
      saveRoster: (roster) => {
        if (incarnation === this.#incarnation) this.roster = roster;
      },
      signFence: async (claims) => JSON.stringify(claims),
      ...fakeSignatures(this.key),
      hmac: (secret, message) => createHmac('sha256', secret).update(message).digest(),
      onFatal: (error) => {
        // Ignore errors from before a crash. A real process would no longer be running.
        if (incarnation !== this.#incarnation) return;
        if (error instanceof QuarantineError && error.code === 'diverged') {
          if (this.divergedAt !== null) return this.lose();
          return this.#world.fail(new Violation('no false divergence', `member ${this.id}: ${error.message}`));
        }
        if (error instanceof UnsupportedLevelError) return this.#exitAsTooOld();
        if (error instanceof Violation) return this.#world.fail(error);
        // An injected disk error must stop the process, and so must a snapshot that does not fit beside the old
        // state (docs/internals/overload.md#the-memory-controller). Any other fatal error is a bug.
        if (!isInjected(error) && !(error instanceof StateTooLargeError))
          return this.#world.fail(new Violation('no unexpected errors', `member ${this.id}: ${error.stack}`));
        this.counts.fatal++;
        trace.record(scheduler.now, 90, this.id, 0, 0, () => `member ${this.id} exits`);
        this.crash();
      },
    };
  }

  #storeHooks(): StoreHooks {
    const { microtasks, oracle, reversibility } = this.#world;
    const onStored = (index: number): void => reversibility.onStateStored(this.id, index, this.#store!.level);
    return {
      microtasks,
      delayed: this.#read,
      onCheckpoint: ({ digest, position }) => {
        if (this.divergedAt === null) oracle.checkpointed(this.id, position.index, digest);
        onStored(position.index);
      },
      onExport: () => this.counts.exports++,
      onInstall: (index) => {
        this.counts.installed++;
        onStored(index);
      },
      onRaise: (level) => this.#checkLevel(() => reversibility.onDirectoryRaised(this.id, level)),
    };
  }

  /** Runs a storage operation whose result can arrive late. Its promise settles before the next simulated event. */
  readonly #read = async <T>(operation: () => Promise<T>): Promise<T> => {
    const { delays, microtasks } = this.#world;
    const incarnation = this.#incarnation;
    microtasks.touch();
    if (this.isDiskFailing) throw new Error('injected');
    const result = await operation();
    const delayMs = incarnation === this.#incarnation ? delays.drawMs('diskReads') : 0;
    if (delayMs > 0) await new Promise((resolve) => void this.#after(delayMs, () => resolve(microtasks.touch())));
    return result;
  };

  /** Reports newly applied entries to the oracle. */
  #reportApplied(): void {
    if (this.#member === null || this.#store === null) return;
    const { applied } = this.#member;
    const { base } = this.#store;
    // Entries covered by a snapshot were already reported by another member.
    if (applied >= base) this.#reportedIndex = Math.max(this.#reportedIndex, base);
    while (this.#reportedIndex < applied) {
      const entry = this.#store.entryAt(this.#reportedIndex + 1);
      if (entry === undefined) throw new Violation('members agree', `${this.id} applied ${applied} without writing it`);
      this.#world.oracle.recordApplied(this.id, entry, this.#world.scheduler.now);
      this.#reportedIndex++;
    }
  }

  #write(write: PendingWrite): void {
    const { microtasks, scheduler, trace } = this.#world;
    this.counts.writes++;
    const willFail = this.isDiskFailing || (!this.#isReliable && scheduler.now >= this.#nextWriteError);
    const completionMs =
      this.#completionTime() + this.#world.delays.drawMs(write.store === 'log' ? 'logWrites' : 'stateWrites');
    this.#schedule(completionMs, () =>
      this.enter('arrivals', () => {
        microtasks.touch();
        const storeCode = write.store === 'log' ? 1 : 2;
        trace.record(scheduler.now, 80, this.id, storeCode, 0, () => `${this.id} ${write.store} durable`);
        if (!willFail) {
          write.complete();
          // The member can apply entries in a promise callback, and `enter` must report those to the oracle too.
          return microtasks.settle();
        }
        this.counts.failed++;
        this.#nextWriteError = scheduler.now + this.#random.exponential(this.#world.settings.writeErrorEveryMs);
        write.fail(new Error('injected'), this.#random.chance(0.5));
      }),
    );
  }

  #completionTime(): number {
    const { maxStallMs, meanStallEveryMs, meanWriteMs, minWriteMs } = this.#world.settings.disk;
    const { now } = this.#world.scheduler;
    if (!this.#isReliable && now >= this.#nextStall) {
      this.counts.stalls++;
      this.#stalledUntil = now + this.#random.between(0, maxStallMs);
      this.#nextStall = this.#stalledUntil + this.#random.exponential(meanStallEveryMs);
    }
    return (
      Math.max(now, this.#stalledUntil) + this.slowness.diskMs + minWriteMs + this.#random.exponential(meanWriteMs)
    );
  }
}
