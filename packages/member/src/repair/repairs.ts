import { type MemberId, votersOf } from '@conclave/core';
import type { Membership } from '@conclave/state-machine';
import type { Component, InternalProposer, Leadership, MemberContext } from '../component.ts';
import type { PeerConnection } from '../environment.ts';
import type { Peers } from '../peers/peers.ts';
import { PeerRefusedError } from '../peers/refusal.ts';
import type { Replication } from '../replication/replication.ts';
import { bounds } from '../settings.ts';
import {
  decodeRepairRequest,
  encodeRepairAnswer,
  isSameHash,
  type RepairAnswer,
  type RepairRequest,
  rejoinProof,
} from './messages.ts';
import { findObstacle } from './repair-rules.ts';

/** A connection that this member opened, and on which a damaged member has responded. */
export interface RepairCall extends PeerConnection {
  /** The member that was dialed, and the address. */
  readonly peer: MemberId;
  readonly url: string;
}

type Decision = Pick<RepairAnswer, 'outcome' | 'obstacle'>;

/**
 * Answers the requests of damaged members (docs/decisions/repair.md). The leader decides, but every member answers, so
 * that the operator also learns of the damage when there is no leader.
 */
export class Repairs implements Component {
  readonly #context: MemberContext;
  readonly #peers: Peers;
  readonly #replication: Replication;
  readonly #proposer: InternalProposer;
  /** When this member started or the members last changed. One that has never reported may be that new. */
  #membersChangedMs: number;
  readonly #requests = new Map<MemberId, { readonly description: string; readonly atMs: number }>();
  #leadership: Pick<Leadership, 'leaderId' | 'local'> = { leaderId: null, local: null };

  constructor(context: MemberContext, peers: Peers, replication: Replication, proposer: InternalProposer) {
    this.#context = context;
    this.#peers = peers;
    this.#replication = replication;
    this.#proposer = proposer;
    this.#membersChangedMs = context.clock.nowMs();
  }

  leadershipChanged(leadership: Leadership): void {
    this.#leadership = leadership;
  }

  membersChanged(): void {
    this.#membersChangedMs = this.#context.clock.nowMs();
    const { directory } = this.#peers.membership;
    for (const id of this.#requests.keys()) if (directory.statusOf(id) !== 'member') this.#requests.delete(id);
  }

  /** Closes the open repair once the successor, which may be this leader, has its role and the leader's state. */
  sweep(): void {
    const { lastRepair } = this.#context.machine;
    if (this.#leadership.local === null || lastRepair?.isOpen !== true) return;
    const successor = lastRepair.successor as MemberId;
    const { directory } = this.#peers.membership;
    const { reports } = this.#replication;
    const report = reports.get(successor);
    const hasRole = directory.stateOf(successor) === directory.recordOf(successor)?.role;
    if (!hasRole || report === null || !reports.isCaughtUp(report) || !this.#hasSameState(successor)) return;
    this.#proposer.proposeInternal(() => ({ type: 'memberRepairClose', successor }));
  }

  /** Describes a member's damage and why its repair waits. Returns `null` if it has not asked for one recently. */
  describeRequest(member: MemberId): string | null {
    const request = this.#requests.get(member);
    const isRecent = request !== undefined && this.#context.clock.nowMs() - request.atMs < bounds.repairRequestLifeMs;
    return isRecent ? request.description : null;
  }

  /** Returns the answer to a request. Throws `PeerRefusedError` or `PeerProtocolError`. */
  answer(frame: Uint8Array, call: RepairCall): Uint8Array {
    const request = decodeRepairRequest(frame);
    const proof = request.proof === null ? null : this.#exchangeProofs(request.proof, call);
    const table = this.#context.machine.membership();
    const { clusterId, id } = this.#context.settings;
    const { level } = this.#context.machine;
    const { roster } = this.#peers.membership.directory;
    const endorsements = table.members.find(({ member }) => member === id)?.endorsements ?? [];
    const common = { clusterId, members: roster, proof, from: id, endorsements, level };
    // The old key was removed by the grant, so the secret's hash identifies the repair. Its answer is no secret.
    const successor = table.members.find(
      ({ joinSecretHash, role }) => role !== 'removed' && isSameHash(joinSecretHash, request.joinSecretHash),
    );
    if (successor !== undefined) {
      const member = successor.member as MemberId;
      return encodeRepairAnswer({ ...common, outcome: 'granted', obstacle: null, member });
    }
    this.#authenticate(request, call, table);
    const decision = this.#decide(call.peer, request, table);
    this.#remember(call.peer, request, decision);
    return encodeRepairAnswer({ ...common, ...decision, member: call.peer });
  }

  /** Checks the request's proof of the rejoin secret, and returns the one for the answer. */
  #exchangeProofs(proof: Uint8Array, call: RepairCall): Uint8Array {
    const { hmac, settings } = this.#context;
    const { id, rejoinSecret: secret } = settings;
    if (secret === undefined) throw new PeerRefusedError(`it wants to rejoin, but member ${id} has no --rejoin-secret`);
    if (isSameHash(proof, rejoinProof(hmac, secret, 'request', call))) return rejoinProof(hmac, secret, 'answer', call);
    throw new PeerRefusedError(`it wants to rejoin, but its --rejoin-secret differs from that of member ${id}`);
  }

  /** Throws unless the request comes from the recorded address of a member, with its key or the rejoin secret. */
  #authenticate({ peerUrl, proof }: RepairRequest, { key, peer, url }: RepairCall, { members }: Membership): void {
    const record = members.find(({ member }) => member === peer);
    const { lastRepair } = this.#context.machine;
    if (record === undefined || record.role === 'removed') {
      throw new PeerRefusedError(`member ${peer} is not in the member table, so it cannot be repaired`);
    }
    // The rejoin secret names no member, so its holder must also be configured for this address.
    if (url !== record.peerUrl || (proof !== null && peerUrl !== record.peerUrl)) {
      throw new PeerRefusedError(
        `a repair needs the recorded address of member ${peer}. See \`conclave member update\``,
      );
    }
    if (record.key === null && lastRepair?.successor !== peer) {
      throw new PeerRefusedError(`member ${peer} has not joined yet, so it cannot be repaired`);
    }
    if (proof === null && key !== record.key) {
      throw new PeerRefusedError(`the damaged directory does not have the key of member ${peer}: was it copied?`);
    }
  }

  #decide(member: MemberId, request: RepairRequest, table: Membership): Decision {
    if (this.#leadership.local === null) {
      const obstacle = 'there is no leader: start the other members, or restore a backup if half are damaged';
      return {
        outcome: 'waiting',
        obstacle: request.obstacle ?? (this.#leadership.leaderId === null ? obstacle : null),
      };
    }
    const obstacle = request.obstacle ?? this.#findObstacle(member, request, table);
    if (obstacle !== null) return { outcome: 'waiting', obstacle };
    const { joinSecretHash, problem } = request;
    // Each request repeats the proposal. They all name the same successor, so only the first one takes effect.
    if (joinSecretHash !== null) {
      const operation = { type: 'memberRepair', member, successor: table.nextMember, joinSecretHash, problem } as const;
      this.#context.log.warn({ peer: member, reason: problem }, 'granting the repair of a member');
      this.#proposer.proposeInternal(() => operation);
    }
    return { outcome: 'offered', obstacle: null };
  }

  #findObstacle(id: MemberId, { isDiverged, proof, release }: RepairRequest, { members }: Membership): string | null {
    const { clock, machine, raft, settings, tuning } = this.#context;
    if (settings.repair === false) return 'the leader runs with --no-repair: replace the member';
    // Followers receive the reports too, so an election does not restart the wait.
    const silentMs = clock.nowMs() - (this.#replication.reports.lastHeard(id)?.atMs ?? this.#membersChangedMs);
    const elections = proof === null ? tuning.repairSilenceElections : tuning.rejoinSilenceElections;
    const minSilentMs = Math.max(bounds.minRepairSilenceMs, elections * settings.electionMs);
    const { configuration } = raft.status();
    const joined = members.filter(({ key, role }) => key !== null && role === 'voter');
    return findObstacle(
      { id, isDiverged, release, silentMs, minSilentMs, isLastVoter: joined.every(({ member }) => member === id) },
      {
        configuration,
        healthy: votersOf(configuration).filter((voter) => this.#hasSameState(voter)),
        releaseOf: (member) => this.#replication.reports.get(member)?.release ?? null,
        lastRepair: machine.lastRepair,
      },
    );
  }

  #hasSameState(member: MemberId): boolean {
    return this.#replication.divergence.matchedIndex(member) !== null;
  }

  #remember(member: MemberId, { problem }: RepairRequest, { obstacle }: Decision): void {
    const progress = obstacle === null ? 'it has asked for a repair' : `its repair waits, because ${obstacle}`;
    this.#requests.set(member, { description: `${progress}. ${problem}`, atMs: this.#context.clock.nowMs() });
  }
}
