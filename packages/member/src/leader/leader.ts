import type { Entry, Term } from '@conclave/core';
import { configKeys } from '@conclave/formats';
import type { Applied, StateMachine } from '@conclave/state-machine';
import type { Component, InternalProposer, LocalLeader, MemberContext } from '../component.ts';
import type { Cancel } from '../environment.ts';
import type { Peers } from '../peers/peers.ts';
import type { Replication } from '../replication/replication.ts';
import { bounds } from '../settings.ts';
import { ClusterClock, TermDurations } from './cluster-clock.ts';
import { Compactor } from './compactor.ts';
import { ExpiryAlarm } from './expiry-alarm.ts';
import { Lessor } from './lessor.ts';
import { LevelGuard } from './level-guard.ts';
import { type KnownKeys, MembershipReconciler } from './membership-reconciler.ts';
import { SpaceGuard } from './space-guard.ts';

/** Creates a `Leader` when this member wins an election, and disposes of it when the member steps down. */
export class LeaderRole implements Component {
  /** Outlives the leader, so that the alarm stays visible after a leadership change. */
  readonly expiryAlarm: ExpiryAlarm;
  readonly #context: MemberContext;
  readonly #services: LeaderServices;
  readonly #terms = new TermDurations();
  #current: Leader | null = null;
  /** Set while the leader's own clients are stopped for lack of memory. */
  #suspension: Cancel | null = null;

  constructor(context: MemberContext, replication: Replication, proposer: InternalProposer, peers: Peers) {
    this.#context = context;
    this.expiryAlarm = new ExpiryAlarm(context.log);
    const levelGuard = new LevelGuard(context, peers.membership.directory, replication.reports);
    this.#services = { replication, proposer, keys: peers.enrollment, levelGuard, expiryAlarm: this.expiryAlarm };
  }

  get current(): Leader | null {
    return this.#current;
  }

  /** Makes this member the leader of `term`, or steps down if `term` is `null`. */
  transition(term: Term | null): Leader | null {
    if ((this.#current?.term ?? null) !== term) {
      this.#current?.dispose();
      this.#stopOwnClients();
      this.#current = term === null ? null : new Leader(this.#context, term, this.#services);
    }
    return this.#current;
  }

  applied({ term }: Entry, { deadlines, review }: Applied): void {
    const isNewTerm = this.#terms.observe(term, this.#context.machine.clusterTimeMs);
    const leader = this.#current;
    if (leader?.term !== term) return;
    if (isNewTerm) leader.start(this.#terms.previousMs);
    else leader.lessor.applied(deadlines);
    if (isNewTerm || review === 'passed') this.#wakeOwnClients();
  }

  /**
   * Stops the release controller and the webhooks for a while, which frees all that they have read. No pool counts that
   * memory, and clients write the records. Both continue from the replicated state, as they do in a new term.
   */
  suspendOwnClients(): void {
    if (this.#current?.hasStarted !== true || this.#suspension !== null) return;
    this.#stopOwnClients();
    this.#context.log.warn({ pauseMs: bounds.ownClientPauseMs }, 'pausing releases and webhooks for lack of memory');
    this.#suspension = this.#context.timers.after(bounds.ownClientPauseMs, () => {
      this.#suspension = null;
      this.#wakeOwnClients();
    });
  }

  membersChanged(): void {
    this.sweep();
  }

  sweep(): void {
    if (this.#current?.hasStarted) this.#current.reconciler.reconcile();
  }

  stop(): void {
    this.transition(null);
  }

  #wakeOwnClients(): void {
    if (this.#suspension !== null) return;
    const { machine, notifier, releases } = this.#context;
    if (machine.hasKeysWithPrefix(configKeys.release)) releases?.wake();
    notifier?.wake();
  }

  #stopOwnClients(): void {
    this.#suspension?.();
    this.#suspension = null;
    this.#context.releases?.stop();
    this.#context.notifier?.stop();
  }
}

interface LeaderServices {
  readonly replication: Replication;
  readonly proposer: InternalProposer;
  readonly keys: KnownKeys;
  readonly levelGuard: LevelGuard;
  readonly expiryAlarm: ExpiryAlarm;
}

/** The duties of the leader during one term. No deadline or timer survives into a later term. */
class Leader implements LocalLeader {
  readonly term: Term;
  readonly clock: ClusterClock;
  readonly lessor: Lessor;
  readonly space: SpaceGuard;
  readonly levelGuard: LevelGuard;
  readonly reconciler: MembershipReconciler;
  hasStarted = false;
  readonly #compactor: Compactor;
  readonly #machine: StateMachine;

  constructor(context: MemberContext, term: Term, services: LeaderServices) {
    const { expiryAlarm, keys, levelGuard, proposer, replication } = services;
    this.term = term;
    this.#machine = context.machine;
    this.clock = new ClusterClock(context.clock, context.machine.clusterTimeMs);
    this.lessor = new Lessor(context, term, { barrier: replication.barrier, proposer, expiryAlarm });
    this.space = new SpaceGuard(context, replication);
    this.levelGuard = levelGuard;
    this.reconciler = new MembershipReconciler(context, replication, proposer, keys, levelGuard);
    this.#compactor = new Compactor(context, this.clock, this.space.memory, proposer);
  }

  /**
   * Starts the duties that read the state. Called when the first entry of this term is applied, because only then does
   * the state contain everything that earlier leaders committed (Raft §8).
   */
  start(previousTermMs: number): void {
    this.hasStarted = true;
    this.clock.advanceTo(this.#machine.clusterTimeMs);
    this.lessor.start(previousTermMs);
    this.reconciler.reconcile();
    this.#compactor.start();
  }

  dispose(): void {
    this.lessor.stop();
    this.#compactor.stop();
    this.space.stop();
  }
}
