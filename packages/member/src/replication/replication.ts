import type {
  ConfigurationChange,
  Entry,
  Failure,
  Index,
  LoadRequest,
  MemberId,
  Output,
  PersistJob,
  Proposal,
  ProposalId,
  RaftNode,
  Term,
} from '@conclave/core';
import type { Applied } from '@conclave/state-machine';
import type { RosterEntry, SnapshotExport } from '@conclave/storage';
import type { Component, Leadership, MemberContext } from '../component.ts';
import type { PeerMessenger } from '../peers/messenger.ts';
import type { Peers } from '../peers/peers.ts';
import { Applier } from './applier.ts';
import { Checkpointer } from './checkpointer.ts';
import { DiskMonitor } from './disk-monitor.ts';
import { DigestSamples } from './divergence/digest-samples.ts';
import { DivergenceDetector, type StateExporter } from './divergence/divergence-detector.ts';
import { LeaderTransfers } from './leader-transfers.ts';
import { MemberReports } from './member-reports.ts';
import { Persister } from './persister.ts';
import { RaftDriver, type TurnHandler } from './raft-driver.ts';
import { ReadBarrier } from './read-barrier.ts';
import { Scrubber } from './scrubber.ts';
import { SnapshotInstaller } from './snapshot/installer.ts';
import { SnapshotReceiver } from './snapshot/receiver.ts';
import { SnapshotSender } from './snapshot/sender.ts';
import { StateCapacity } from './state-capacity.ts';

/** Supplies the commands to replicate, and learns what Raft did with them. */
export interface ProposalSource {
  /** Called once per turn. Each returned proposal is later passed to `accepted` or `rejected`. */
  takeProposals(max: number): readonly Proposal[];
  /** The proposal is in the leader's log, but not committed yet. */
  accepted(id: ProposalId, index: Index, term: Term): void;
  /** The proposal is not in the log, so it is safe to retry. */
  rejected(id: ProposalId, reason: Failure['reason']): void;
  committed(entries: readonly Entry[]): void;
}

/** An output buffer that is corked during each turn, so that the turn's messages are sent together. */
export interface Corkable {
  cork(): void;
  uncork(): void;
}

/** Proposal ID of the configuration change in flight. There is at most one, and commands count from 1. */
const changeId: ProposalId = 0;

/** The replicated log: runs Raft, persists its entries and applies the committed ones to the state machine. */
export class Replication implements Component, TurnHandler {
  readonly driver: RaftDriver;
  readonly barrier: ReadBarrier;
  readonly checkpointer: Checkpointer;
  readonly transfers: LeaderTransfers;
  readonly disk: DiskMonitor;
  readonly capacity: StateCapacity;
  readonly reports: MemberReports;
  readonly divergence: DivergenceDetector;
  readonly scrubber: Scrubber;
  readonly exporter: StateExporter;
  readonly snapshotSender: SnapshotSender;
  readonly #context: MemberContext;
  readonly #directory: Peers['membership']['directory'];
  readonly #messenger: PeerMessenger;
  readonly #persister: Persister;
  readonly #applier: Applier;
  readonly #snapshotReceiver: SnapshotReceiver;
  readonly #installer: SnapshotInstaller;
  #proposals: ProposalSource | null = null;
  #responses: Corkable | null = null;
  #haveMembersChanged = false;
  #onChangeResult: ((failure: Failure | null) => void) | null = null;

  constructor(context: MemberContext, node: RaftNode, peers: Peers) {
    const { messenger } = peers;
    const driver = new RaftDriver(context, node, this);
    const digests = new DigestSamples(context.settings.id, context.machine, node.status().committed);
    this.#context = context;
    this.#directory = peers.membership.directory;
    this.#messenger = messenger;
    this.driver = driver;
    this.#persister = new Persister(context, driver);
    this.barrier = new ReadBarrier(context, driver);
    this.disk = new DiskMonitor(context);
    this.checkpointer = new Checkpointer(context, driver, this.disk);
    this.#applier = new Applier(context, digests, this.checkpointer);
    this.capacity = new StateCapacity(context);
    this.reports = new MemberReports(context, peers, this.disk, this.capacity, digests);
    this.divergence = new DivergenceDetector(context, peers, digests, this.reports);
    this.scrubber = new Scrubber(context, peers.membership, this.reports);
    this.exporter = watchExports(this.divergence, (error) => this.scrubber.investigate(error));
    this.transfers = new LeaderTransfers(context, driver, messenger);
    this.snapshotSender = new SnapshotSender(context, driver, messenger, this.exporter);
    this.#snapshotReceiver = new SnapshotReceiver(context, driver, messenger);
    this.#installer = new SnapshotInstaller(context, driver, this.#applier, this.checkpointer);
    peers.onRaftMessage((message) => driver.push({ type: 'message', message }));
  }

  /** Connects the writes and the responses of clients. Must be called before `start`. */
  attach(proposals: ProposalSource, responses: Corkable): void {
    this.#proposals = proposals;
    this.#responses = responses;
  }

  start(): void {
    this.reports.start();
    this.divergence.start();
    this.scrubber.start();
    this.disk.start();
    this.#saveRoster(this.#directory.roster);
  }

  beginTurn(): void {
    this.barrier.sealRound();
    this.#responses?.cork();
    this.#messenger.cork();
  }

  takeProposals(max: number): readonly Proposal[] {
    return this.#proposals?.takeProposals(max) ?? [];
  }

  /** Carries out Raft's output. Raft withholds each message until the writes that it depends on are durable. */
  handleOutput(output: Output): void {
    // This precedes the messages, so a follower learns the index of a forwarded write before it receives the entry.
    for (const { id, index, term } of output.accepted) {
      if (id === changeId) this.#onChangeResult?.(null);
      else this.#proposals?.accepted(id, index, term);
    }
    // Failures park their requests, so they must precede the leadership change that retries them.
    for (const failure of output.failed) this.#handleFailure(failure);
    if (output.leadership !== null) this.#context.events.leadershipChanged(output.leadership);
    for (const id of output.transferred) this.transfers.completed(id);

    // Send before persisting, so that the leader and its followers write in parallel (Raft thesis §10.2.1).
    for (const message of output.messages) {
      if (message.type === 'timeoutNow') this.transfers.explainTo(message.to);
      this.#messenger.sendRaft(message);
    }
    this.#messenger.flush();
    if (output.persist !== null) this.#persist(output.persist);

    this.#handleSnapshots(output);
    for (const load of output.loads) this.#loadEntries(load);
    if (output.committed.length > 0) {
      this.#proposals?.committed(output.committed);
      this.#applier.submit(output.committed);
    }
    this.barrier.confirmed(output.reads);
  }

  endTurn(): void {
    this.#messenger.uncork();
    this.#responses?.uncork();
  }

  #handleFailure(failure: Failure): void {
    if (failure.what === 'read') this.barrier.rejected(failure.id);
    else if (failure.what === 'change') this.#onChangeResult?.(failure);
    else if (failure.what === 'transfer') this.transfers.failed(failure);
    else this.#proposals?.rejected(failure.id, failure.reason);
  }

  #persist(job: PersistJob): void {
    if (job.snapshot === null) this.#persister.submit(job);
    else this.#persister.submitAfter(this.#installer.prepare(), job);
  }

  #handleSnapshots({ discarded, snapshotSends, snapshotToRestore }: Output): void {
    if (snapshotToRestore !== null) {
      this.#snapshotReceiver.installed();
      this.#installer.install(snapshotToRestore);
    }
    for (const id of discarded) this.#snapshotReceiver.discard(id);
    for (const send of snapshotSends) this.snapshotSender.begin(send, this.#context.raft.state.term);
  }

  /** Reads entries that Raft no longer holds in memory. */
  #loadEntries({ token, from, maxBytes }: LoadRequest): void {
    const { events, store } = this.#context;
    store.log.read(from, store.log.tail, maxBytes).then(
      (entries) => this.driver.push({ type: 'entriesLoaded', token, entries }),
      (error: unknown) => events.failed(error),
    );
  }

  /** Proposes a configuration change. `done` receives `null` once it is in the log, or the reason why it is not. */
  changeConfiguration(change: ConfigurationChange, done: (failure: Failure | null) => void): void {
    this.#onChangeResult = done;
    this.driver.push({ type: 'changeConfiguration', id: changeId, change, context: new Uint8Array(0) });
  }

  /** True while the local state is too old to serve clients from. */
  get isWaitingForState(): boolean {
    const { machine, settings } = this.#context;
    // A member that has just joined does not even know the cluster's incarnation.
    const isEmpty = settings.enrollment.by === 'token' && machine.applied.index === 0;
    return isEmpty || this.#snapshotReceiver.isBehind || this.#installer.isInstalling;
  }

  leadershipChanged(leadership: Leadership): void {
    this.snapshotSender.cancelAll();
    this.transfers.leadershipChanged(leadership);
  }

  applied(entry: Entry, _: Applied, position: number): void {
    if (position === 0) this.checkpointer.markDirty(entry.data.length);
  }

  membersChanged(): void {
    this.#haveMembersChanged = true;
  }

  appliedUpTo(index: Index): void {
    this.driver.appliedUpTo(index);
    this.#snapshotReceiver.appliedUpTo(index);
    this.barrier.appliedUpTo(index);
    if (this.#haveMembersChanged) this.#saveMembers(index);
    this.checkpointer.schedule();
  }

  /**
   * Starts a checkpoint at once. After a crash, the member needs the newest keys and removals before it can reach a
   * leader that would tell it the commit index.
   */
  #saveMembers(index: Index): void {
    this.#haveMembersChanged = false;
    const { roster } = this.#directory;
    if (roster.length === 0) return;
    const unenrolled = roster.filter(({ key }) => key === null).map(({ id }) => id);
    this.checkpointer.flushUpTo(index).then(
      () => {
        this.#context.log.info({ index, unenrolled }, 'saved the member table');
        this.#saveRoster(roster);
      },
      // The member is stopping, or a snapshot brings a newer table.
      () => {},
    );
  }

  /** Until its key is recorded, a repaired member needs the roster that has its join secret. */
  #saveRoster(members: readonly RosterEntry[]): void {
    const { clusterId, id } = this.#context.settings;
    const { level } = this.#context.machine;
    if (members.some((member) => member.id === id && member.key !== null))
      this.#context.saveRoster?.({ clusterId, member: id, members, joinSecret: null, ...(level > 1 && { level }) });
  }

  peerDisconnected(peer: MemberId): void {
    this.driver.push({ type: 'peerDisconnected', member: peer });
    this.reports.forget(peer);
  }

  stop(): void {
    void this.disk.stop();
    this.reports.stop();
    this.divergence.stop();
    this.scrubber.stop();
    this.driver.stop();
    this.#persister.stop();
    this.#applier.stop();
    this.#installer.stop();
    this.snapshotSender.cancelAll();
    this.#snapshotReceiver.stop();
    this.transfers.stop();
    this.barrier.stop();
  }

  /** Resolves when background disk work has finished. Call it after `stop`. */
  async drain(): Promise<void> {
    await this.checkpointer.stop();
    await this.disk.stop();
  }
}

/** Returns an exporter that also passes each failed read of a backup or a snapshot to `onError`. */
export function watchExports(exporter: StateExporter, onError: (error: unknown) => void): StateExporter {
  const watch = (exported: SnapshotExport): SnapshotExport => ({
    meta: exported.meta,
    extent: exported.extent.bind(exported),
    release: exported.release.bind(exported),
    async *chunks(from) {
      try {
        yield* exported.chunks(from);
      } catch (error) {
        onError(error);
        throw error;
      }
    },
  });
  return {
    async exportChecked(rewrite) {
      try {
        return watch(await exporter.exportChecked(rewrite));
      } catch (error) {
        onError(error);
        throw error;
      }
    },
  };
}
