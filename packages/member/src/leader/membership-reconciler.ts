import { type ConfigurationChange, isJoint, type MemberId } from '@conclave/core';
import { type MemberEnroll, type MemberRoleChange, memberMay, memberState } from '@conclave/protocol';
import type { InternalProposer } from '../component.ts';
import { asError, type MemberContext } from '../component.ts';
import { roleIn } from '../peers/directory.ts';
import type { Enrollment } from '../peers/enrollment.ts';
import { chooseSuccessor, replicatingPeers } from '../replication/leader-transfers.ts';
import type { Replication } from '../replication/replication.ts';
import type { LevelGuard } from './level-guard.ts';
import { describeStuck, planChange, type Roles, refuseDeparture } from './membership-plan.ts';

export type KnownKeys = Pick<Enrollment, 'keyOf'>;

/** A step is repeated after this many election timeouts. That keeps failed transfers from holding up the writes. */
const repeatElections = 10;

/**
 * Moves the Raft configuration toward the replicated member table, one change at a time.
 *
 * Every sweep derives the next step from the difference between the two, so no event can be missed, and a new leader
 * continues where the last one stopped.
 */
export class MembershipReconciler {
  readonly #context: MemberContext;
  readonly #replication: Replication;
  readonly #proposer: InternalProposer;
  readonly #keys: KnownKeys;
  readonly #levels: Pick<LevelGuard, 'foundingLevel'>;
  /** When each step was last taken. */
  readonly #takenMs = new Map<string, number>();
  /** Raft has not yet accepted or rejected the last change. */
  #isProposing = false;

  constructor(
    context: MemberContext,
    replication: Replication,
    proposer: InternalProposer,
    keys: KnownKeys,
    levels: Pick<LevelGuard, 'foundingLevel'>,
  ) {
    this.#context = context;
    this.#replication = replication;
    this.#proposer = proposer;
    this.#keys = keys;
    this.#levels = levels;
  }

  /** Takes the next safe step, if there is one. */
  reconcile(): void {
    const { changedAt, leaseReads, nextMember } = this.#context.machine.membership();
    const { configuration, id, peers } = this.#context.raft.status();
    if (nextMember === 0) return this.#found();
    if (this.#isProposing || this.#replication.transfers.isInProgress || isJoint(configuration)) return;
    const roles = this.#roles;
    const mayLead = (member: MemberId): boolean =>
      memberMay('lead', memberState(roles.get(member) ?? 'removed', roleIn(configuration, member)));
    const successor = mayLead(id) ? null : chooseSuccessor(this.#context, mayLead);
    if (successor !== null && this.#isDue('transfer')) return this.#transferLeadership(successor);
    // A recent response is not enough. A member that failed just before the table changed would stall the new voters.
    const confirmed = replicatingPeers(this.#context).filter(({ match }) => match >= changedAt);
    const reachable = new Set([id, ...confirmed.map((peer) => peer.id)]);
    const caughtUp = new Set(peers.filter((peer) => peer.caughtUp).map((peer) => peer.id));
    const change = planChange(configuration, { roles, leaseReads }, { reachable, caughtUp });
    if (change !== null) this.#begin(change);
  }

  /** Why a removal or demotion cannot complete, or `null`. */
  get stuck(): string | null {
    return describeStuck(this.#context.raft.status().configuration, this.#roles, this.#running);
  }

  /** Returns why a change of a role must not be proposed, or `null` if it may. */
  refusal({ member, role }: MemberRoleChange): string | null {
    const { configuration } = this.#context.raft.status();
    if (role === 'voter' || role === this.#roles.get(member as MemberId)) return null;
    return refuseDeparture(configuration, this.#roles, this.#running, member as MemberId);
  }

  get #roles(): Roles {
    const { members } = this.#context.machine.membership();
    return new Map(members.flatMap(({ member, role }) => (role === 'removed' ? [] : [[member as MemberId, role]])));
  }

  /** Reports outlast an election, so a new leader knows as much as `conclave status` shows. */
  get #running(): Set<MemberId> {
    return new Set([...this.#roles.keys()].filter((member) => this.#replication.reports.get(member) !== null));
  }

  #isDue(step: string): boolean {
    const { clock, settings } = this.#context;
    const isDue = clock.nowMs() - (this.#takenMs.get(step) ?? -Infinity) >= repeatElections * settings.electionMs;
    if (isDue) this.#takenMs.set(step, clock.nowMs());
    return isDue;
  }

  #found(): void {
    if (!this.#isDue('found')) return;
    this.#seedLevel(this.#levels.foundingLevel);
    this.#seedAccessMode();
    this.#seedTable();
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
    if (record?.key !== null) return;
    // The entry must precede its signer's removal. A peer that stopped between the two would reject the chain.
    const signer = endorsements.at(-1)?.member as MemberId;
    if (roleIn(raft.status().configuration, signer) === null || !this.#isDue(`enroll ${member}`)) return;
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
    const { clock, log, meters } = this.#context;
    this.#isProposing = true;
    log.info({ ...change }, 'changing the membership');
    this.#replication.changeConfiguration(change, (failure) => {
      this.#isProposing = false;
      if (failure?.reason !== 'invalid-change' && failure?.reason !== 'learner-required') return;
      log.error({ reason: failure.reason, detail: failure.detail }, 'Raft rejected a membership change');
      meters.failingTasks.record('changing the membership', failure.reason, clock.nowMs());
    });
  }

  /** Leaves the change to the successor. If that fails, this leader removes itself (Raft §6). */
  #transferLeadership(successor: MemberId): void {
    const { log } = this.#context;
    log.info({ successor }, 'transferring leadership before leaving the voters');
    this.#replication.transfers.begin(successor, 'leaving').catch((error: unknown) => {
      log.warn({ reason: asError(error).message }, 'the leadership transfer before leaving the voters failed');
    });
  }
}
