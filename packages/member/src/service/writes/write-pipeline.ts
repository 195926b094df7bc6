import type { Entry, Failure, Index, Proposal, ProposalId, Term } from '@conclave/core';
import {
  encodeCommand,
  encodeOperation,
  type LeaderTransfer,
  type SessionCutOff,
  type SessionExit,
} from '@conclave/protocol';
import type { Admission } from '../../admission/admission.ts';
import type { Leadership, LocalLeader, MemberContext } from '../../component.ts';
import type { Channel } from '../../environment.ts';
import { broken } from '../../errors.ts';
import { channelOf, type PeerMessenger } from '../../peers/messenger.ts';
import type { RaftDriver } from '../../replication/raft-driver.ts';
import type { ProposalSource } from '../../replication/replication.ts';
import { ClientWrites } from './client-writes.ts';
import { Forwarder } from './forwarder.ts';
import { internalIntent } from './mutation.ts';
import { PendingWrites, refusals } from './pending-writes.ts';
import { Proposer, type ProposerDependencies } from './proposer.ts';
import type { WriteQueue } from './write-queue.ts';

interface WriteDependencies extends ProposerDependencies {
  readonly driver: Pick<RaftDriver, 'wake'>;
  readonly admission: Admission;
}

/**
 * The path of a write, and each place where it can wait.
 *
 * ```text
 *     the member that has the client                   the leader
 *
 *     socket ─► (1) Inbox ─► (2) JobQueue
 *                                 │ PendingWrites.submit
 *                                 ▼
 *     ┌─────────────────────► (3) queued               (5) queued ◄── the leader's own commands
 *     │                           │ Forwarder           ▲    │ ▲ Raft cannot take it now
 *     │                           ▼                     │    ▼ │
 *     ├── lost, another leader (4) forwarded ─ forward ─┘  proposing ─► Raft ─► a majority's disks
 *     │                           │ ◄──────── proposed ──────┘ Proposer                  │
 *     │                           ▼ ClientWrites                                         │
 *     ├── overwritten, revoked (6) logged ◄──────────── committed, then applied ─────────┘
 *     │                           │    │
 *     └────────── (7) reviewing ◄─┘    ▼ PendingWrites.end
 *                                  (8) Outbox ─► socket
 * ```
 *
 * Each member has one queue. For a client of the leader, 3 and 5 are therefore the same place, and 4 is skipped.
 *
 * | Place | Waits for | So that |
 * |---|---|---|
 * | 1 | Its client's turn to be decoded | No client can hold the event loop |
 * | 2 | Room in the pools `writes` and `output` | A member admits only what it can soon apply and answer |
 * | 3 | A leader, and room in `InFlight` | A slow network carries no write that its client has given up |
 * | 4 | The leader's report of its place in the log | The follower knows which entry has the response |
 * | 5 | `BatchPacer`, and room in `InFlight` | Writes share a sync, and the log stays quick to apply |
 * | 6 | The commit, and this member's state machine | The response is durable, and survives a change of leader |
 * | 7 | Its client's turn at the validator | Managed configuration enters the log with a verdict |
 * | 8 | The client to read | A slow reader costs only its own share of the memory |
 *
 * A write in 3 to 7 fails at its deadline. It also fails if the leader refuses it, or if it is lost and a retry could
 * apply it twice. `Mutation.moveTo` checks every step.
 */
export class WritePipeline implements ProposalSource {
  readonly pending: PendingWrites;
  readonly clients: ClientWrites;
  readonly forwarder: Forwarder;
  readonly proposer: Proposer;
  readonly #messenger: PeerMessenger;
  #localLeader: LocalLeader | null = null;

  constructor(context: MemberContext, dependencies: WriteDependencies) {
    const { admission, driver, messenger } = dependencies;
    this.pending = new PendingWrites(context, messenger, () => driver.wake());
    this.clients = new ClientWrites(context, admission, this.pending);
    this.forwarder = new Forwarder(context, messenger, this.pending, this.clients);
    this.proposer = new Proposer(context, dependencies, this.pending, this.clients);
    this.#messenger = messenger;
  }

  /** Returns this turn's proposals. A follower forwards its writes instead, and returns none. */
  takeProposals(max: number): Proposal[] {
    const { leaderId, queue } = this.pending;
    if (queue.length === 0) return [];
    if (this.#localLeader !== null) return this.proposer.propose(this.#localLeader, max);
    if (leaderId !== null) this.forwarder.forward(leaderId, max);
    return [];
  }

  /** Asks the leader, which may be another member, to log a note. It is lost if that leader fails or is overloaded. */
  proposeNote(operation: LeaderTransfer | SessionCutOff | SessionExit): void {
    const { leaderId } = this.pending;
    if (this.#localLeader !== null) return this.proposer.proposeInternal(() => operation);
    if (leaderId === null) return;
    const command = encodeCommand({ ...internalIntent, operation: encodeOperation(operation) });
    this.#messenger.send(leaderId, { type: 'forward', request: this.#messenger.nextRequestId(), command });
  }

  accepted(id: ProposalId, index: Index, term: Term): void {
    this.proposer.accepted(id, index, term);
  }

  rejected(id: ProposalId, reason: Failure['reason']): void {
    this.proposer.rejected(id, reason);
  }

  committed(entries: readonly Entry[]): void {
    const last = entries.at(-1);
    if (last === undefined) return;
    this.clients.waiters.traceCommit(last.index);
    this.proposer.committedUpTo(last.index);
  }

  appliedUpTo(index: Index): void {
    this.proposer.appliedUpTo(index);
    this.pending.wakeIfQueued();
  }

  leadershipChanged({ leaderId, local }: Leadership): void {
    this.pending.leaderId = leaderId;
    this.#localLeader = local;
    this.proposer.reset();
    this.forwarder.reset(false);
    this.pending.wakeIfQueued();
  }

  leaderDisconnected(channel: Channel): void {
    if (channel === channelOf('forward')) this.forwarder.disconnected();
  }

  /** Fails overdue writes, and retries forwarded writes that the leader has not acknowledged in time. */
  sweep(nowMs: number): void {
    const { pending } = this;
    pending.tick(nowMs);
    for (const stage of this.#stages)
      for (const mutation of stage.remove(({ deadlineMs }) => deadlineMs <= nowMs))
        pending.end(mutation, pending.timeout);
    this.forwarder.retryLost(nowMs);
    pending.wakeIfQueued();
    const waiting = this.#stages.flatMap((stage) => [...stage.items()]);
    for (const mutation of waiting) mutation.onSweep();
    const found = waiting.length + this.proposer.proposing.length;
    if (found !== pending.count) broken(`${pending.count} writes have not ended, but the stages have ${found}`);
  }

  stop(): void {
    this.forwarder.stop();
    const unfinished = [...this.#stages.flatMap((stage) => stage.remove(() => true)), ...this.proposer.stop()];
    for (const mutation of unfinished) this.pending.end(mutation, refusals.stopping);
  }

  /** The places where a write can wait between turns. */
  get #stages(): readonly Pick<WriteQueue, 'items' | 'remove'>[] {
    return [this.pending.queue, this.forwarder, this.clients.waiters, this.clients.reviews];
  }
}
