import type { Prng } from '@conclave/core';
import { encodeEntryPayload, encodeOperation, type Identity, type LeaseId, type Operation } from '@conclave/protocol';
import { StateMachine } from '@conclave/state-machine';
import { TermDurations } from '../src/leader/cluster-clock.ts';
import { ExpiryAlarm } from '../src/leader/expiry-alarm.ts';
import { Lessor } from '../src/leader/lessor.ts';
import type { LeaseCheckpointSchedule } from '../src/tuning.ts';
import { stubContext } from './stubs.ts';

interface Timer {
  readonly atMs: number;
  readonly order: number;
  readonly run: () => void;
  cancelled: boolean;
}

interface Entry {
  readonly term: number;
  /** `null` for the no-op entry that starts a term. */
  readonly command: Uint8Array | null;
  readonly applied: () => void;
}

export interface LeaseClusterOptions {
  readonly heartbeatMs: number;
  readonly pace: LeaseCheckpointSchedule;
  /** Maximum delay for confirming leadership and for committing an entry. */
  readonly delayMs: number;
  readonly prng: Prng;
}

const ignore = (): void => {};

/**
 * A series of leaders in virtual time, with real lessors, a real state machine and a minimal model of Raft. An election
 * drops a random suffix of the uncommitted log, and fails the old leader's barriers.
 */
export class LeaseCluster {
  readonly #options: LeaseClusterOptions;
  readonly machine: StateMachine = new StateMachine({ values: { read: () => undefined } });
  /** The time at which each lease's expiry was applied. */
  readonly expired: Map<LeaseId, number> = new Map();
  /** Number of applied checkpoint entries. */
  checkpoints = 0;
  nowMs = 0;
  /** While true, only `commitOne` commits entries. */
  isCommitPaused = false;
  #timers: Timer[] = [];
  #order = 0;
  #term = 0;
  #log: Entry[] = [];
  readonly #terms = new TermDurations();
  #lessor: Lessor;
  #clusterTimeMs = 0;
  #committing = false;

  constructor(options: LeaseClusterOptions) {
    this.#options = options;
    this.#lessor = this.#createLessor(0);
  }

  after(delayMs: number, run: () => void): () => void {
    const timer = { atMs: this.nowMs + delayMs, order: this.#order++, run, cancelled: false };
    this.#timers.push(timer);
    return () => {
      timer.cancelled = true;
    };
  }

  runFor(durationMs: number): void {
    const untilMs = this.nowMs + durationMs;
    for (;;) {
      let next: Timer | null = null;
      this.#timers = this.#timers.filter(({ cancelled }) => !cancelled);
      for (const other of this.#timers) {
        if (next === null || other.atMs < next.atMs || (other.atMs === next.atMs && other.order < next.order))
          next = other;
      }
      if (next === null || next.atMs > untilMs) break;
      next.cancelled = true;
      this.nowMs = Math.max(this.nowMs, next.atMs);
      next.run();
    }
    this.nowMs = untilMs;
  }

  /** Elects a new leader. It accepts proposals immediately, and starts its lessor when its first entry is applied. */
  elect(): void {
    this.#lessor.stop();
    this.#log.length = Math.floor(this.#options.prng.next() * (this.#log.length + 1));
    this.#term++;
    this.#lessor = this.#createLessor(this.#term);
    this.#append({ term: this.#term, command: null, applied: ignore });
  }

  #createLessor(term: number): Lessor {
    const context = stubContext({
      machine: this.machine,
      clock: { nowMs: () => this.nowMs },
      timers: { after: (delayMs, run) => this.after(delayMs, run), soon: (run) => this.after(0, run) },
      settings: { heartbeatMs: this.#options.heartbeatMs },
      tuning: { leaseCheckpoints: this.#options.pace },
    });
    const proposeInternal = (build: () => Operation | null): void => {
      // The delay models the time in the proposal queue.
      this.after(this.#delay(), () => {
        const operation = this.#term === term ? build() : null;
        if (operation === null) return;
        this.#append({ term, command: this.#command(encodeOperation(operation)), applied: ignore });
      });
    };
    return new Lessor(context, term, {
      barrier: { wait: (done) => this.after(this.#delay(), () => done(this.#term === term)) },
      proposer: { proposeInternal },
      expiryAlarm: new ExpiryAlarm(context.log),
    });
  }

  get isLeaderReady(): boolean {
    return this.machine.applied.term === this.#term;
  }

  renew(lease: LeaseId, done: (ttlMs: number | null, confirmed: boolean) => void): void {
    this.#lessor.renew([lease], (ttlsMs) => done(ttlsMs?.[0] ?? null, ttlsMs !== null));
  }

  /** Proposes a write. `onApplied` is never called if an election drops it. */
  mutate(operation: Operation, identity: Identity, onApplied: () => void): void {
    const term = this.#term;
    this.after(this.#delay(), () => {
      if (this.#term !== term || term === 0) return;
      if (identity.by === 'session') this.#lessor.touch(identity.session);
      this.#append({ term, command: this.#command(encodeOperation(operation), identity), applied: onApplied });
    });
  }

  #delay(): number {
    return 1 + this.#options.prng.next() * this.#options.delayMs;
  }

  #command(operation: Uint8Array, identity: Identity = { by: 'none' }): Uint8Array {
    this.#clusterTimeMs = Math.floor(this.nowMs);
    const commands = [
      { identity, author: null, reason: null, emergency: null, flow: null, rulesIndex: null, review: null, operation },
    ];
    return encodeEntryPayload({ version: 1, clusterTimeMs: this.#clusterTimeMs, wallTimeMs: 0, commands });
  }

  #append(entry: Entry): void {
    this.#log.push(entry);
    this.#commit();
  }

  /** Number of uncommitted entries. */
  get uncommitted(): number {
    return this.#log.length;
  }

  commitOne(): void {
    const entry = this.#log.shift();
    if (entry !== undefined) this.#apply(entry);
  }

  resumeCommits(): void {
    this.isCommitPaused = false;
    this.#commit();
  }

  #commit(): void {
    if (this.isCommitPaused || this.#committing || this.#log.length === 0) return;
    this.#committing = true;
    this.after(this.#delay(), () => {
      this.#committing = false;
      if (!this.isCommitPaused) this.commitOne();
      this.#commit();
    });
  }

  #apply({ applied: onApplied, command, term }: Entry): void {
    this.machine.apply(this.machine.applied.index + 1, term, command, (applied) => {
      for (const change of applied.deadlines) {
        if (change.type === 'leaseEnded') this.expired.set(change.lease, this.nowMs);
        if (change.type === 'leasesCheckpointed') this.checkpoints++;
      }
      const isNewTerm = this.#terms.observe(term, this.machine.clusterTimeMs);
      if (term === this.#term) {
        if (isNewTerm) this.#lessor.start(this.#terms.previousMs);
        else this.#lessor.applied(applied.deadlines);
      }
    });
    onApplied();
  }
}
