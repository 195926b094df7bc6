import type { Failure, Index, MemberId, Proposal, ProposalId, Term } from '@conclave/core';
import { IdMap } from '@conclave/formats';
import {
  assertMutationEnabled,
  canShareEntry,
  decodeCommand,
  decodeGuarded,
  encodeEntryPayload,
  encodeOperation,
  isLeaderOperation,
  maxEntryCommands,
  type Operation,
  supportedLevels,
} from '@conclave/protocol';
import type { InternalProposer, LocalLeader, MemberContext, Timestamps } from '../../component.ts';
import { broken } from '../../errors.ts';
import type { Packed } from '../../peers/messages.ts';
import type { PeerMessenger } from '../../peers/messenger.ts';
import type { Checkpointer } from '../../replication/checkpointer.ts';
import type { LeaderTransfers } from '../../replication/leader-transfers.ts';
import { bounds } from '../../settings.ts';
import { BatchPacer } from './batch-pacer.ts';
import type { ClientWrites } from './client-writes.ts';
import { type Flight, InFlight } from './in-flight.ts';
import { internalIntent, Mutation } from './mutation.ts';
import { type Ending, type PendingWrites, refusals } from './pending-writes.ts';

export interface ProposerDependencies {
  readonly checkpointer: Pick<Checkpointer, 'roomBytes'>;
  readonly transfers: Pick<LeaderTransfers, 'isInProgress'>;
  readonly messenger: PeerMessenger;
}

/** The leader's role: turns the queue into log entries. It also takes in what followers forward. */
export class Proposer implements InternalProposer {
  readonly #context: MemberContext;
  readonly #dependencies: ProposerDependencies;
  readonly #pending: PendingWrites;
  readonly #clients: Pick<ClientWrites, 'awaitCommit'>;
  readonly #pacer: BatchPacer;
  /** Proposals that Raft has not accepted or rejected yet. */
  #proposing = new IdMap<readonly Mutation[]>();
  #nextProposalId = 1;
  #inFlight: InFlight;
  /** The entries in flight, in the order of the log. */
  #entries: { readonly index: Index; readonly flight: Flight }[] = [];

  constructor(
    context: MemberContext,
    dependencies: ProposerDependencies,
    pending: PendingWrites,
    clients: Pick<ClientWrites, 'awaitCommit'>,
  ) {
    this.#context = context;
    this.#dependencies = dependencies;
    this.#pending = pending;
    this.#clients = clients;
    this.#pacer = new BatchPacer(context, () => pending.wakeIfQueued());
    this.#inFlight = new InFlight(context);
    dependencies.messenger.on('forward', (peer, message) => this.handleForward(peer, message));
  }

  proposeInternal(build: () => Operation | null): void {
    this.#pending.submit(new Mutation(internalIntent, { from: 'leader', build }, Number.POSITIVE_INFINITY));
  }

  handleForward(peer: MemberId, { command, request }: Packed<'forward'>): void {
    const { messenger } = this.#dependencies;
    if (!this.#pending.queue.hasRoomFor(peer))
      return messenger.send(peer, { type: 'declined', request, code: 'OVERLOADED', message: '' });
    const deadlineMs = this.#context.clock.nowMs() + bounds.defaultDeadlineMs;
    try {
      const mutation = new Mutation(decodeCommand(command), { from: 'peer', peer, request }, deadlineMs);
      this.#pending.limitDeadline(mutation);
      this.#pending.submit(mutation);
    } catch (error) {
      messenger.send(peer, { type: 'declined', request, code: this.#pending.reportBug(error).code, message: '' });
    }
  }

  /** Returns the next batch, if it is due and has room. Raft then accepts or rejects each of its entries. */
  propose(leader: LocalLeader, max: number): Proposal[] {
    const { checkpointer, transfers } = this.#dependencies;
    const { queue } = this.#pending;
    const room = this.#inFlight.roomToPropose(checkpointer.roomBytes, leader.space.headroomBytes);
    if (room === null || transfers.isInProgress || !this.#pacer.isDue(queue.length, queue.bytes)) return [];
    const batch = this.#pending.take(max, room).filter((mutation) => {
      let refusal: Ending | null;
      try {
        refusal = this.#prepare(leader, mutation);
      } catch (error) {
        refusal = this.#pending.reportBug(error);
      }
      if (refusal === null) mutation.moveTo('proposing');
      else this.#pending.end(mutation, refusal);
      return refusal === null;
    });
    if (batch.length === 0) return [];
    this.#context.meters.batches.count++;
    this.#context.meters.batches.writes += batch.length;
    const timestamps = leader.clock.stamp();
    return packIntoEntries(batch).flatMap((mutations) => this.#encode(mutations, timestamps));
  }

  /** Readies a write for the log. Returns why it must not be proposed, or `null`. */
  #prepare(leader: LocalLeader, mutation: Mutation): Ending | null {
    const { intent, origin } = mutation;
    if (origin.from === 'leader') {
      const operation = origin.build();
      if (operation === null) return refusals.notLeader;
      assertMutationEnabled(operation.type, this.#context.machine.level);
      // An operation that clients can send too, such as a compaction, would look like one without credentials.
      const rulesIndex = isLeaderOperation(operation) ? null : this.#context.machine.rules.index;
      mutation.intent = { ...intent, rulesIndex, operation: encodeOperation(operation) };
      return null;
    }
    const guarded = decodeGuarded(intent.operation);
    const isLevel = guarded?.type === 'clusterLevel';
    const refusal =
      guarded && (isLevel ? leader.levelGuard.refusal(guarded.level) : leader.reconciler.refusal(guarded));
    if (refusal !== null) return { code: isLevel ? 'UNSUPPORTED_VERSION' : 'INVALID_ARGUMENT', message: refusal };
    const shortage = leader.space.refusal(intent);
    if (shortage !== null) return { code: 'NO_SPACE', message: shortage };
    // The client treats a completed write as a keepalive, so the leader must extend the session too.
    if (intent.identity.by === 'session') leader.lessor.touch(intent.identity.session);
    return null;
  }

  /** Returns the proposal for these writes. If it cannot be encoded, each write is tried in an entry of its own. */
  #encode(mutations: readonly Mutation[], { clusterTimeMs, wallTimeMs }: Timestamps): Proposal[] {
    const version = Math.min(this.#context.machine.level, supportedLevels.maxLevel);
    const commands = mutations.map(({ intent }) => intent);
    try {
      const data = encodeEntryPayload({ version, clusterTimeMs, wallTimeMs, commands });
      const id = this.#nextProposalId++;
      this.#proposing.set(id, mutations);
      return [{ id, data }];
    } catch (error) {
      if (mutations.length > 1) return mutations.flatMap((one) => this.#encode([one], { clusterTimeMs, wallTimeMs }));
      this.#pending.end(mutations[0]!, this.#pending.reportBug(error));
      return [];
    }
  }

  accepted(id: ProposalId, index: Index, term: Term): void {
    const mutations = this.#takeProposal(id);
    if (index <= (this.#entries.at(-1)?.index ?? 0)) broken(`entry ${index} was appended out of order`);
    this.#pacer.proposed(index, mutations.length);
    this.#entries.push({ index, flight: this.#inFlight.add(mutations) });
    for (const [position, mutation] of mutations.entries()) {
      if (mutation.origin.from === 'client') this.#clients.awaitCommit(mutation, { index, term, position });
      else this.#pending.end(mutation, { index, term, position });
    }
  }

  rejected(id: ProposalId, reason: Failure['reason']): void {
    for (const mutation of this.#takeProposal(id)) {
      const { from } = mutation.origin;
      if (reason === 'transferring' || (reason === 'overloaded' && from === 'leader')) {
        // Do not ask for a turn: an immediate retry would be rejected again.
        mutation.moveTo('queued');
        this.#pending.queue.putBack(mutation);
      } else if (reason === 'overloaded') this.#pending.end(mutation, refusals.overloaded);
      else if (from === 'client') this.#pending.enqueue(mutation);
      else this.#pending.end(mutation, refusals.notLeader);
    }
  }

  #takeProposal(id: ProposalId): readonly Mutation[] {
    return this.#proposing.delete(id) ?? broken(`Raft reported on unknown proposal ${id}`);
  }

  committedUpTo(commitIndex: Index): void {
    for (const { flight, index } of this.#entries) {
      if (index > commitIndex) return;
      if (flight.deliveredMs === null) this.#inFlight.deliver(flight);
    }
  }

  appliedUpTo(appliedIndex: Index): void {
    this.#pacer.appliedUpTo(appliedIndex, this.#pending.queue.length);
    const first = this.#entries.findIndex(({ index }) => index > appliedIndex);
    const applied = this.#entries.splice(0, first === -1 ? this.#entries.length : first);
    for (const { flight } of applied) this.#inFlight.remove(flight);
    const last = applied.at(-1);
    if (last !== undefined) this.#inFlight.measureApplying(last.flight);
  }

  /** Forgets the entries in flight. Call it when the leader changes. */
  reset(): void {
    this.#pacer.reset();
    this.#inFlight = new InFlight(this.#context);
    this.#entries = [];
  }

  get proposing(): readonly Mutation[] {
    return this.#proposing.values().flat();
  }

  /** Returns the writes that Raft has not decided on. */
  stop(): readonly Mutation[] {
    const { proposing } = this;
    this.#pacer.reset();
    this.#proposing = new IdMap();
    return proposing;
  }
}

/** Splits a batch into as few log entries as possible without reordering it. Returns the writes of each entry. */
export function packIntoEntries(batch: readonly Mutation[]): Mutation[][] {
  const entries: Mutation[][] = [];
  let entry: Mutation[] = [];
  let freeBytes = 0;
  for (const mutation of batch) {
    const canShare = canShareEntry(mutation.intent);
    if (canShare && mutation.bytes <= freeBytes && entry.length < maxEntryCommands) entry.push(mutation);
    else {
      entry = [mutation];
      entries.push(entry);
      freeBytes = canShare ? bounds.maxSharedEntryBytes : 0;
    }
    freeBytes -= mutation.bytes;
  }
  return entries;
}
