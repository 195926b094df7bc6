import {
  type Entry,
  EntryKind,
  type Index,
  integerBetween,
  type MemberId,
  type Output,
  RaftNode,
  type RaftStatus,
} from '@conclave/core';
import { type ClusterStatus, ConnectionShare, ProtocolError } from '@conclave/protocol';
import type { Applied, StateMachine } from '@conclave/state-machine';
import { FrameScheduler } from './admission/frame-scheduler.ts';
import { RequestTables } from './admission/request-window.ts';
import { Throttle } from './admission/throttle.ts';
import { WriteWindow } from './admission/write-window.ts';
import type { ClientServices } from './client/client-services.ts';
import { commandsOf, refuseNewerState } from './command-level.ts';
import { passAccepted, passFailed } from './core-answers.ts';
import { guardedTimers } from './defect.ts';
import type { Cancel, Channel, ClientSocket, Environment, Timers } from './environment.ts';
import type { ClientConnection } from './gateway/connection.ts';
import { Connections } from './gateway/gateway.ts';
import { Dispatch } from './gateway/outbox-flusher.ts';
import { Queries } from './gateway/reads/read-pipeline.ts';
import { Staleness } from './gateway/reads/staleness.ts';
import { RequestScheduler } from './gateway/request-scheduler.ts';
import { Attachments } from './gateway/sessions/attachments.ts';
import { SessionClaims } from './gateway/sessions/connection-sessions.ts';
import { Keepalives } from './gateway/sessions/keepalives.ts';
import { Renewals } from './gateway/sessions/renewals.ts';
import { Mutations } from './gateway/writes/write-pipeline.ts';
import { ClusterClock } from './leader/cluster-clock.ts';
import { RetentionOffice } from './leader/compactor.ts';
import { Leadership } from './leader/leader.ts';
import { LeaseKeeper } from './leader/lessor.ts';
import { changeId } from './leader/membership-reconciler.ts';
import { DiskRoom } from './leader/space-guard.ts';
import { Meters } from './meters.ts';
import type { Parts } from './parts.ts';
import { PeerInbox } from './peer/inbox.ts';
import { LeaderLink } from './peer/leader-link.ts';
import type { PeerHello, Verdict } from './peers/handshake.ts';
import { PeerLinks } from './peers/links.ts';
import { Membership } from './peers/membership.ts';
import type { PeerMessage } from './peers/messages.ts';
import { Door } from './peers/peers.ts';
import { raftOptions } from './raft-options.ts';
import { Applier } from './replication/applier.ts';
import { type Booted, boot } from './replication/boot.ts';
import { Checkpointer } from './replication/checkpointer.ts';
import { Transfers } from './replication/leader-transfers.ts';
import { Pump } from './replication/raft-driver.ts';
import { Barrier } from './replication/read-barrier.ts';
import { Snapshots, tooFarBehind } from './replication/snapshot/installer.ts';
import { bounds, type MemberAddress, type MemberSettings } from './settings.ts';
import { clusterStatus, clusterView, Reports, reportToAll } from './stats/cluster-status.ts';
import { Stats } from './stats/stats.ts';
import { sweepDeadlines } from './sweep.ts';
import { WatchClient } from './watch/watch-client.ts';
import { WatchHub } from './watch/watch-hub.ts';

/** One member of a cluster, without any I/O of its own: everything it knows of the world comes in through its environment. */
export class Member {
  readonly #settings: MemberSettings;
  readonly #environment: Environment;
  readonly #timers: Timers;
  readonly #node: RaftNode;
  readonly #machine: StateMachine;
  readonly #links: PeerLinks;
  readonly #pump: Pump;
  readonly #applier: Applier;
  readonly #barrier: Barrier;
  readonly #staleness: Staleness;
  readonly #clusterClock: ClusterClock;
  readonly #mutations: Mutations;
  readonly #queries: Queries;
  readonly #keeper: LeaseKeeper;
  readonly #renewals: Renewals;
  readonly #keepalives: Keepalives;
  readonly #attachments = new Attachments();
  readonly #claims: SessionClaims;
  readonly #hub: WatchHub;
  readonly #checkpointer: Checkpointer;
  readonly #snapshots: Snapshots;
  readonly #retention: RetentionOffice;
  readonly #transfers: Transfers;
  readonly #membership: Membership;
  readonly #door: Door;
  readonly #reports: Reports;
  readonly #room: DiskRoom;
  readonly #inbox: PeerInbox;
  readonly #leaderLink: LeaderLink;
  readonly #connections: Connections;
  readonly #dispatch: Dispatch;
  readonly #scheduler: RequestScheduler;
  readonly #throttle: Throttle;
  readonly #meters = new Meters();
  /** How this member fares, and what it hears of the others. */
  readonly stats: Stats;
  readonly #leadership: Leadership;
  #sweep: Cancel | null = null;
  #stopped = false;

  /** Reads what is on disk; rejects when it does not fit together. `start` brings it to life. */
  static async open(settings: MemberSettings, environment: Environment, storeUuid: string): Promise<Member> {
    return new Member(settings, environment, storeUuid, await boot(environment.store));
  }

  private constructor(settings: MemberSettings, environment: Environment, storeUuid: string, booted: Booted) {
    const { clock, log, store, transport } = environment;
    const { machine } = booted;
    refuseNewerState(machine.level, settings);
    const fatal = (error: Error): void => this.#fatal(error);
    const timers = (this.#timers = guardedTimers(environment.timers, fatal));
    this.#dispatch = new Dispatch(clock, timers);
    this.#scheduler = new RequestScheduler(clock, timers, this.#dispatch);
    this.#settings = settings;
    this.#environment = environment;
    this.#machine = machine;
    this.#node = new RaftNode(raftOptions(settings), booted.boot, environment.prng, clock.nowMs());
    this.#links = new PeerLinks(settings.id, transport, timers, environment.prng, (peer, channel) =>
      this.#messagesDropped(peer, channel),
    );
    this.#pump = new Pump(this.#node, { ...environment, timers }, this.#links, this.#meters.syncs, {
      turnBegins: () => [this.#barrier, this.#dispatch].forEach((one) => one.turnBegins()),
      takeProposals: (max) => this.#mutations.takeProposals(max),
      accepted: (accepted) => passAccepted(accepted, this.#mutations, this.#membership.office),
      failed: (failed) => this.#failed(failed),
      readable: (reads) => this.#barrier.readable(reads),
      committed: (entries) => {
        this.#mutations.committed(entries);
        this.#applier.submit(entries);
      },
      replacing: async () => this.#snapshots.replacing(),
      replaced: (snapshot) => this.#snapshots.replaced(snapshot),
      snapshotWanted: (send) => this.#snapshots.wanted(send, this.#node.state.term),
      snapshotDiscarded: (id) => this.#snapshots.discarded(id),
      handedOver: (transfers) => this.#transfers.handedOver(transfers),
      leadership: (leadership) => this.#leadership.changed(leadership),
      turnEnds: () => this.#dispatch.flush(),
      fatal,
    });
    this.#connections = new Connections(
      () => this.#services(),
      (present) => [this.#pump, this.#staleness].forEach((one) => one.audience(present)),
    );
    this.#barrier = new Barrier(this.#pump, booted.boot.applied, clock);
    this.#staleness = new Staleness(this.#barrier, clock, timers, settings.heartbeatMs);
    this.#clusterClock = new ClusterClock(clock);
    const broadcast = (message: PeerMessage): void => {
      for (const { id } of this.#membership.directory.routes) this.#links.send(id, message);
    };
    const pacing = { clock, timers, log, meters: this.#meters, broadcast, writesAllowed: () => this.#pump.wake() };
    this.#throttle = new Throttle(pacing, settings.throttle ?? true);
    this.#mutations = new Mutations(
      this.#links,
      clock,
      new WriteWindow(this.#throttle),
      () => this.#clusterClock.stamp(),
      () => machine.level,
      () => this.#pump.wake(),
      (session) => this.#keeper.signOfLife(session),
      () => this.#room.isShort,
    );
    const reads = { machine, clock, stalenessMs: () => this.#staleness.ms() };
    this.#queries = new Queries(reads, this.#barrier, this.#scheduler);
    this.#keeper = new LeaseKeeper(machine, this.#barrier, { clock, timers, log }, settings, (decide) =>
      this.#mutations.decideOwn(decide),
    );
    this.#renewals = new Renewals(this.#keeper, this.#links, timers);
    this.#keepalives = new Keepalives(machine, this.#renewals, this.#barrier, clock, timers);
    this.#claims = new SessionClaims(
      machine,
      this.#mutations,
      this.#renewals,
      this.#attachments,
      environment,
      () => this.#leadership.leader !== null,
    );
    this.#hub = new WatchHub(machine, clock, timers, this.#meters);
    this.#checkpointer = new Checkpointer(
      machine,
      () => store.state,
      timers,
      (index) => this.#node.configurationAt(index),
      (index) => this.#pump.push({ type: 'checkpointed', index, spareBytes: this.#room.spareBytes }),
      fatal,
    );
    this.#applier = new Applier(
      machine,
      clock,
      timers,
      {
        applied: (entry, applied) => this.#applied(entry, applied),
        sliceEnded: (index) => this.#sliceEnded(index),
      },
      fatal,
    );
    const state = { machine, applier: this.#applier, barrier: this.#barrier, checkpointer: this.#checkpointer };
    this.#snapshots = new Snapshots({ clock, log, store, timers }, this.#links, state, {
      push: (input) => this.#pump.push(input),
      replacing: () => this.#connections.goodbye(new ProtocolError('UNAVAILABLE', tooFarBehind)),
      replaced: (index) => this.#stateReplaced(index),
      failed: fatal,
    });
    this.#transfers = new Transfers({
      pump: this.#pump,
      timers,
      electionMs: settings.electionMs,
      hold: (held) => this.#mutations.transferring(held),
      takeRequest: () => this.#links.takeRequest(),
      send: (to, message) => this.#links.send(to, message),
    });
    this.#reports = new Reports(timers, () =>
      reportToAll(this.#links, this.#membership, this.raft, settings, this.#room.isLow),
    );
    this.#room = new DiskRoom({
      ...environment,
      timers,
      electionMs: settings.electionMs,
      failed: fatal,
      raft: () => this.#node.status(),
      reports: () => this.#reports.present(clock.nowMs()),
      handOver: async (to) => this.#transfers.begin(to),
    });
    const world = { settings, machine, clock, timers };
    this.#retention = new RetentionOffice(world, this.#keeper, this.#clusterClock, this.#mutations);
    this.#membership = new Membership({
      settings,
      timers,
      log,
      transport,
      raft: () => this.#node.status(),
      table: () => machine.membership(),
      committed: () => this.#node.configurationAt(machine.applied.index as Index) ?? this.#node.status().configuration,
      change: (change) =>
        this.#pump.push({ type: 'changeConfiguration', id: changeId, change, context: new Uint8Array(0) }),
      propose: (operation) => this.#mutations.proposeOwn(operation),
      handOver: async (to) => this.#transfers.begin(to),
      commonLevel: () => this.#reports.commonLevel(this.#node.status().configuration, settings, clock.nowMs()),
      removed: (why) => this.#connections.sendAway(why),
    });
    const bootId = integerBetween(environment.prng, 1, 2 ** 48);
    this.#door = new Door({ ...settings, storeUuid, bootId }, this.#membership, store.log, environment, fatal);
    this.#leaderLink = new LeaderLink(timers, settings.heartbeatMs, this.#mutations, this.#renewals);
    const parts: Parts = {
      clock,
      timers,
      log,
      machine,
      applier: this.#applier,
      attachments: this.#attachments,
      barrier: this.#barrier,
      clusterClock: this.#clusterClock,
      connections: this.#connections,
      door: this.#door,
      hub: this.#hub,
      keeper: this.#keeper,
      links: this.#links,
      membership: this.#membership,
      meters: this.#meters,
      mutations: this.#mutations,
      pump: this.#pump,
      queries: this.#queries,
      raft: () => this.#node.status(),
      renewals: this.#renewals,
      reports: this.#reports,
      room: this.#room,
      snapshots: this.#snapshots,
      throttle: this.#throttle,
      transfers: this.#transfers,
    };
    this.stats = new Stats(parts, settings, environment.host);
    this.#leadership = new Leadership(parts, this.stats.terms);
    this.#inbox = new PeerInbox(parts, this.stats, fatal);
    log.info({ applied: booted.boot.applied, tail: booted.boot.tail, revision: machine.revision }, 'member is ready');
  }

  start(): void {
    this.#pump.audience(false);
    this.#pump.wake();
    this.#sweep = sweepDeadlines(
      this.#timers,
      this.#environment.clock,
      this.#mutations,
      this.#queries,
      this.#scheduler,
    );
    for (const part of [this.#membership, this.#reports, this.stats, this.#room, this.#retention]) part.start();
  }

  /** Hands leadership to `to`, or to the voter that lacks least. Rejects with TransferError, also when this member does not lead. */
  async transferLeader(to: MemberId | null): Promise<void> {
    await this.#transfers.begin(to);
  }

  /** Answers everybody that this member is stopping, waits for the checkpoint under way, and does nothing more. */
  async stop(): Promise<void> {
    if (!this.#stopped) this.#halt(new ProtocolError('UNAVAILABLE', 'this member is stopping'));
    await this.#checkpointer.stop();
    await this.#room.stop();
  }

  get status(): ClusterStatus {
    const reports = this.#reports.present(this.#environment.clock.nowMs());
    return clusterStatus(this.#settings, this.#membership, this.raft, this.#machine, reports, this.#room.isLow);
  }

  /** Last entry that is in the state. */
  get applied(): Index {
    return this.#applier.appliedIndex;
  }

  get raft(): RaftStatus {
    return { ...this.#node.status(), applied: this.#applier.appliedIndex };
  }

  connectClient(socket: ClientSocket): ClientConnection {
    return this.#connections.connect(socket, this.unready);
  }

  #services(): ClientServices {
    const watchTable = new ConnectionShare(bounds.maxWatchBytes / bounds.watchBlockBytes);
    return {
      ...this.#environment,
      timers: this.#timers,
      dispatch: this.#dispatch,
      throttle: this.#throttle,
      frames: new FrameScheduler(this.#environment.clock, this.#timers),
      scheduler: this.#scheduler,
      requestTables: new RequestTables(),
      mutations: this.#mutations,
      queries: this.#queries,
      renewals: this.#renewals,
      keepalives: this.#keepalives,
      attachments: this.#attachments,
      claims: this.#claims,
      backups: this.#snapshots.backups,
      stats: this.stats,
      meters: this.#meters,
      commands: commandsOf(this.#settings),
      level: () => this.#machine.level,
      watches: (outbox, client) => new WatchClient(this.#hub, outbox, watchTable, client),
      cluster: () => clusterView(this.#settings, this.members, this.#machine, this.#leadership.leader),
      status: () => this.status,
      transferLeader: async (to) => this.#transfers.throughLeader(to as MemberId | null),
      answerBytes: (operation) => this.#machine.answerBytes(operation),
      connectionClosed: (connection) => this.#connections.closed(connection),
      failed: (error) => this.#fatal(error),
    };
  }

  /** What this member says first on a link to `to`. */
  hello(to: MemberId): Uint8Array {
    return this.#door.hello(to, this.#node.state.acknowledged);
  }

  /** Rejects with PeerRefusedError when the peer may not take part. */
  async admit(hello: PeerHello): Promise<void> {
    await this.stats.admitting(hello.memberId, this.#door.admit(hello));
    this.#snapshots.connected(hello.memberId);
  }

  /** `peer` has answered this member's hello: it has nothing against it. */
  acceptedBy(peer: MemberId): void {
    this.#door.acceptedBy(peer);
  }

  /** Those who are to be in the cluster, as far as is known here. */
  get members(): readonly MemberAddress[] {
    return this.#membership.directory.members;
  }

  /** Why this member cannot serve, although it may know a leader. Null: it can. */
  get unready(): string | null {
    if (this.#stopped) return 'this member is stopping';
    // Who joined and has nothing yet does not even know in which incarnation the cluster is.
    const isEmpty = this.#settings.joinSecret !== null && this.#applier.appliedIndex === 0;
    return this.#snapshots.isReplacing || isEmpty ? tooFarBehind : this.removed;
  }

  /** Why this member is none of the cluster's any more. Null: it is one. */
  get removed(): string | null {
    return this.#membership.removed;
  }

  /** `by` turned this member away for good. */
  rejectedBy(by: MemberId, verdict: Verdict): void {
    this.#door.told(by, verdict);
  }

  /** Throws PeerProtocolError: then the link must be closed. */
  receivePeer(from: MemberId, frame: Uint8Array): void {
    if (this.#stopped) return;
    this.#inbox.receive(from, this.#links.decode(from, frame));
  }

  /** The channel of heartbeats says whether a peer lives. Whoever sends snapshots finds out by itself, in a channel that idles for weeks. */
  peerLost(peer: MemberId, channel: Channel): void {
    if (channel === 'control') this.#pump.push({ type: 'linkClosed', member: peer });
    if (channel === 'control') this.#reports.lost(peer);
    if (channel === 'control') this.stats.terms.disconnected(peer);
    if (channel !== 'snapshot') this.#messagesDropped(peer, channel);
  }

  #messagesDropped(peer: MemberId, channel: Channel): void {
    this.#pump.unreachable(peer);
    if (peer === this.#leadership.leader && !this.#stopped) this.#leaderLink.lost(channel);
  }

  #failed(failed: Output['failed']): void {
    const { office } = this.#membership;
    passFailed(failed, { barrier: this.#barrier, mutations: this.#mutations, office, transfers: this.#transfers });
  }

  #applied(entry: Entry, applied: Applied): void {
    // The first entry of its own term that a leader applies: now its state holds everything that earlier leaders acknowledged.
    const takesOffice = entry.term === this.#leadership.ledTerm && !this.#keeper.isInOffice;
    if (takesOffice) {
      this.#clusterClock.atLeast(this.#machine.clusterTimeMs);
      this.#keeper.takeOffice(entry.term);
    } else this.#keeper.changed(entry.term, applied.deadlines);
    this.#mutations.applied(entry, applied);
    if (applied.notifications.length > 0) this.#attachments.notify(applied.notifications);
    if (applied.events !== null) this.#hub.publish(applied.events);
    this.#checkpointer.note(entry.data.length);
    if (applied.membersChanged || entry.kind === EntryKind.Configuration) {
      refuseNewerState(this.#machine.level, this.#settings);
      this.#membership.changed();
      this.#connections.membersChanged();
    }
    if (takesOffice) this.#membership.office.open();
  }

  #sliceEnded(index: Index): void {
    this.#pump.applied(index);
    this.#snapshots.appliedTo(index);
    this.#barrier.appliedTo(index);
    this.#queries.advanced();
    this.#hub.advanced();
    this.#checkpointer.consider();
  }

  /** Everything that was learnt entry by entry is to be learnt from the state itself. */
  #stateReplaced(index: Index): void {
    this.#mutations.skippedTo(index);
    refuseNewerState(this.#machine.level, this.#settings);
    this.#membership.changed();
    this.#connections.membersChanged();
  }

  #fatal(error: Error): void {
    if (this.#stopped) return;
    this.#environment.log.error({ error: error.message }, 'this member must not go on');
    this.#halt(new ProtocolError('UNAVAILABLE', 'this member has failed', 'unknown'));
    this.#environment.onFatal(error);
  }

  #halt(why: ProtocolError): void {
    this.#stopped = true;
    this.#sweep?.();
    void this.#room.stop();
    const running = [this.#reports, this.stats, this.#retention, this.#leaderLink, this.#staleness, this.#pump];
    for (const part of [...running, this.#applier, this.#throttle]) part.stop();
    this.#keeper.leaveOffice();
    this.#snapshots.stop();
    this.#transfers.abandon();
    this.#membership.office.close();
    const waiting = [this.#mutations, this.#barrier, this.#keepalives, this.#renewals, this.#queries, this.#scheduler];
    for (const part of waiting) part.abandon();
    this.#connections.goodbye(why);
  }
}
