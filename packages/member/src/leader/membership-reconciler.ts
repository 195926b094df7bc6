import { type ConfigurationChange, type Failure, isJoint, type MemberId, membersOf } from '@conclave/core';
import type { MemberEnroll } from '@conclave/protocol';
import { asError, type MemberContext } from '../component.ts';
import type { Cancel } from '../environment.ts';
import type { Enrollment } from '../peers/enrollment.ts';
import { chooseSuccessor, replicatingPeers } from '../replication/leader-transfers.ts';
import type { Replication } from '../replication/replication.ts';
import type { InternalProposer } from './internal-proposer.ts';
import { planChange } from './membership-plan.ts';

export type KnownKeys = Pick<Enrollment, 'keyOf'>;

/** Writes wait during a transfer of leadership, so a failed one is repeated only after this many election timeouts. */
const transferPauseElections = 10;

/**
 * Moves the Raft configuration toward the replicated member table, one change at a time.
 *
 * The remaining work is always the difference between the two, so a new leader continues where the last one stopped.
 */
export class MembershipReconciler {
  readonly #context: MemberContext;
  readonly #replication: Replication;
  readonly #proposer: InternalProposer;
  readonly #keys: KnownKeys;
  /** Members whose key this leader has proposed. */
  readonly #enrolled = new Set<number>();
  #isRunning = false;
  /** Raft has not yet accepted or rejected the last change, or a leadership transfer is in progress. */
  #isBusy = false;
  #nextTransferMs = Number.NEGATIVE_INFINITY;
  #timer: Cancel | null = null;
  #loggedReason: string | null = null;

  constructor(context: MemberContext, replication: Replication, proposer: InternalProposer, keys: KnownKeys) {
    this.#context = context;
    this.#replication = replication;
    this.#proposer = proposer;
    this.#keys = keys;
  }

  /** `foundingLevel` is used only if this is a new cluster. */
  start(foundingLevel: number): void {
    this.#isRunning = true;
    if (this.#context.machine.membership().nextMember === 0) {
      this.#seedLevel(foundingLevel);
      this.#seedAccessMode();
      this.#seedTable();
    }
    this.reconcile();
  }

  stop(): void {
    this.#isRunning = false;
    this.#timer?.();
  }

  /** Takes the next safe step, and polls for as long as work remains. */
  reconcile(): void {
    this.#timer?.();
    this.#timer = null;
    if (!this.#isRunning || this.#isBusy) return;
    const { clock, log, machine, raft } = this.#context;
    const { leaseReads, members, nextMember } = machine.membership();
    const { configuration, id, peers } = raft.status();
    if (nextMember === 0 || isJoint(configuration)) return;

    const roles = new Map(
      members.flatMap(({ member, role }) => (role === 'removed' ? [] : [[member as MemberId, role] as const])),
    );
    // A departing leader hands over even if it cannot leave yet: a damaged voter accepts no repair from a removed one.
    const isStaying = (member: MemberId): boolean => roles.get(member) === 'voter';
    const isTransferDue = !isStaying(id) && clock.nowMs() >= this.#nextTransferMs;
    const successor = isTransferDue ? chooseSuccessor(this.#context, isStaying) : null;
    if (successor !== null) return this.#transferLeadership(successor);

    const reachable = new Set([id, ...replicatingPeers(this.#context).map((peer) => peer.id)]);
    const caughtUp = new Set(peers.filter((peer) => peer.caughtUp).map((peer) => peer.id));
    const { change, waitsFor } = planChange(configuration, { roles, leaseReads }, { reachable, caughtUp });
    if (waitsFor !== null && waitsFor !== this.#loggedReason) log.warn({ waitsFor }, 'a membership change is waiting');
    this.#loggedReason = waitsFor;
    if (change !== null) this.#begin(change);
    if (change !== null || waitsFor !== null) this.#scheduleRetry();
  }

  /** A restored cluster keeps the level of its backup, so that an upgrade that was reversible stays so. */
  #seedLevel(level: number): void {
    const { machine } = this.#context;
    if (machine.incarnation > 1 || level <= machine.level) return;
    this.#proposer.proposeInternal(() => ({ type: 'clusterLevel', level }));
  }

  /** This precedes the member table, so that the next leader repeats it if it is lost. */
  #seedAccessMode(): void {
    const { machine, settings } = this.#context;
    if (settings.access !== 'enforced' || machine.rules.mode === 'enforce') return;
    const changes = [{ type: 'modeSet', mode: 'enforce' }] as const;
    this.#proposer.proposeInternal(() => ({ type: 'rulesSet', changes, ifIndex: null }));
  }

  /** Records a verified key, unless the member already has one or is not in the table yet. */
  enroll({ endorsements, key, member }: Omit<MemberEnroll, 'type'>): void {
    const { log, machine, raft } = this.#context;
    const record = machine.membership().members.find((row) => row.member === member);
    if (!this.#isRunning || record?.key !== null || this.#enrolled.has(member)) return;
    // The entry must precede its signer's removal. A peer that stopped between the two would reject the chain.
    if (!membersOf(raft.status().configuration).some((id) => id === endorsements.at(-1)?.member)) return;
    this.#enrolled.add(member);
    log.info({ peer: member, key }, 'recording the key of a member');
    this.#proposer.proposeInternal(() => ({ type: 'memberEnroll', member, key, endorsements }));
  }

  /** The first leader of a cluster copies the founding members from its settings into the member table. */
  #seedTable(): void {
    const { log, raft, settings } = this.#context;
    const { learners, voters } = raft.status().configuration;
    const roleOf = (id: MemberId): 'voter' | 'learner' => (voters.includes(id) ? 'voter' : 'learner');
    const missing = new Set([...voters, ...learners]);
    const members = settings.members
      .filter(({ id }) => missing.delete(id))
      .map(({ clientUrl, id, name, peerUrl }) => ({
        member: id,
        name,
        clientUrl,
        peerUrl,
        role: roleOf(id),
        key: this.#keys.keyOf(id),
      }));
    if (missing.size === 0) this.#proposer.proposeInternal(() => ({ type: 'memberSeed', members }));
    else log.error({ members: [...missing] }, 'cannot initialize the member table: some addresses are unknown');
  }

  #begin(change: ConfigurationChange): void {
    this.#isBusy = true;
    this.#context.log.info({ ...change }, 'changing the membership');
    this.#replication.changeConfiguration(change, (failure) => {
      this.#isBusy = false;
      if (failure !== null && this.#isRunning) this.#handleRejection(failure);
    });
  }

  #handleRejection({ detail, reason }: Failure): void {
    if (reason === 'invalid-change' || reason === 'learner-required') {
      const { clock, log, meters } = this.#context;
      log.error({ reason, detail }, 'Raft rejected a membership change');
      meters.failingTasks.record('changing the membership', reason, clock.nowMs());
    }
    this.#scheduleRetry();
  }

  /** Leaves the change to the successor. If that fails, this leader removes itself (Raft §6) or tries again later. */
  #transferLeadership(successor: MemberId): void {
    const { clock, log, settings } = this.#context;
    this.#isBusy = true;
    log.info({ successor }, 'transferring leadership before leaving the voters');
    this.#replication.transfers.begin(successor, 'leaving').catch((error: unknown) => {
      if (!this.#isRunning) return;
      log.warn({ reason: asError(error).message }, 'the leadership transfer before leaving the voters failed');
      this.#nextTransferMs = clock.nowMs() + transferPauseElections * settings.electionMs;
      this.#isBusy = false;
      this.reconcile();
    });
  }

  #scheduleRetry(): void {
    const { settings, timers } = this.#context;
    this.#timer ??= timers.after(settings.heartbeatMs, () => this.reconcile());
  }
}
