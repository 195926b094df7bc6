import {
  defaultOptions,
  EntryKind,
  type Index,
  LostWritesError,
  type MemberId,
  RaftNode,
  type RaftStatus,
} from '@conclave/core';
import {
  type AccessMode,
  type ClusterStatus,
  type Issuer,
  type LeaseId,
  type Permission,
  type Permissions,
  ProtocolError,
  type Query,
  type Result,
  supportedLevels,
} from '@conclave/protocol';
import {
  assertLevelSupported,
  type ChangedKeys,
  type ChangedKeysQuery,
  FailedCommandError,
  UnsupportedLevelError,
} from '@conclave/state-machine';
import type { Applicant } from './access/access-control.ts';
import { type Admission, createAdmission } from './admission/admission.ts';
import { memoryBudgets } from './admission/limits.ts';
import type { ControlledMemory } from './admission/memory-controller.ts';
import { asError, type Component, type MemberContext, type MemberEvents } from './component.ts';
import type { Cancel, Channel, ClientSocket, Clock, Environment, PeerConnection, Timers } from './environment.ts';
import { QuarantineError, toRequestError } from './errors.ts';
import type { ClientConnection } from './gateway/connection.ts';
import { Gateway } from './gateway/gateway.ts';
import { LeaderRole } from './leader/leader.ts';
import type { LeaseTime } from './leader/lease-checkpoints.ts';
import { Meters } from './meters.ts';
import type { PeerHello } from './peers/handshake.ts';
import { Peers } from './peers/peers.ts';
import { PeerRefusedError, type Verdict } from './peers/refusal.ts';
import { type RepairCall, Repairs } from './repair/repairs.ts';
import { loadOptions, type Recovered, recover } from './replication/boot.ts';
import { Replication } from './replication/replication.ts';
import { installingSnapshot } from './replication/snapshot/installer.ts';
import { RequestService } from './service/request-service.ts';
import { memberIsStopping } from './service/service-clients.ts';
import { bounds, type MemberAddress, type MemberSettings } from './settings.ts';
import { Stats } from './stats/stats.ts';
import { defaultTuning } from './tuning.ts';
import { WatchHub } from './watch/watch-hub.ts';

export interface HostEnvironment extends Environment {
  readonly memory?: ControlledMemory;
}

/**
 * One member of a cluster. It does no I/O itself: clock, timers, disk and network come from its `Environment`.
 *
 * This class builds the components and routes events between them.
 *
 * ```text
 *                                   ┌────────┐
 *                                   │ leader │ lease expiry, membership changes, compaction
 *                                   └───┬────┘
 *                                       ▼ internal commands
 *             frames ┌─────────┐   ┌─────────┐ proposals,    ┌─────────────┐      ┌───────┐
 *   clients ◄──────► │ gateway │◄─►│ service │ ────────────► │ replication │ ◄──► │ peers │ ◄──► other members
 *                    └─────────┘   └─────────┘ read barriers └──────┬──────┘      └───────┘
 *                                    ▲     ▲       results          │ applied entries
 *                             events │     └────────────────────────┤
 *                                ┌───┴───┐         key changes      │
 *                                │ watch │ ◄────────────────────────┘
 *                                └───────┘
 * ```
 */
export class Member {
  /** Serves requests for any transport. `connectClient` is the adapter for the client protocol. */
  readonly service: RequestService;
  /** The scheduler and the pools. A transport uses them for the work and the memory before a request exists. */
  readonly admission: Admission;
  /** The time of the environment, for the adapters on top of `service`. */
  readonly clock: Clock;
  readonly timers: Timers;
  readonly stats: Stats;
  readonly #context: MemberContext;
  readonly #onFatal: Environment['onFatal'];
  readonly #peers: Peers;
  readonly #replication: Replication;
  readonly #gateway: Gateway;
  readonly #leaderRole: LeaderRole;
  readonly #repairs: Repairs;
  readonly #components: Component[];
  #sweepTimer: Cancel | null = null;
  #isStopped = false;

  /** Loads the member from disk. Rejects if the log and the state are inconsistent, or with `StateTooLargeError`. */
  static async open(settings: MemberSettings, environment: HostEnvironment, storeUuid: string): Promise<Member> {
    assertLevelSupported(environment.store.level, (settings.levels ?? supportedLevels).maxLevel);
    const recovered = await recover(environment.store, loadOptions(settings, environment));
    return new Member(settings, environment, storeUuid, recovered);
  }

  private constructor(settings: MemberSettings, environment: HostEnvironment, storeUuid: string, recovered: Recovered) {
    const { boot, machine } = recovered;
    const { electionMs, heartbeatMs, id } = settings;
    const tuning = { ...defaultTuning, ...settings.tuning };
    const raftOptions = { ...defaultOptions, ...tuning.raft, id, electionMs, heartbeatMs };
    const raft = new RaftNode(raftOptions, boot, environment.prng, environment.clock.nowMs());
    const timers = guardTimers(environment.timers, (error) => this.#fail(error));
    const context = {
      ...environment,
      timers,
      settings,
      tuning,
      levels: settings.levels ?? supportedLevels,
      machine,
      raft,
      meters: new Meters(),
      events: this.#routeEvents(),
    };

    const peers = new Peers(context, storeUuid);
    const replication = new Replication(context, raft, peers);
    const admission = createAdmission(context, settings.memoryBudgetBytes ?? memoryBudgets.default, tuning);
    const watches = new WatchHub(context, admission.scheduler, (): boolean => service.hasQuorum);
    const parts = { admission, peers, replication, watches };
    const service = new RequestService(context, { ...parts, stats: () => this.stats, unready: () => this.#refusal });
    const gateway = new Gateway(context, service, admission, {
      directory: peers.membership.directory,
      reports: replication.reports,
    });
    const leaderRole = new LeaderRole(context, replication, service.writes.proposer, peers);
    const repairs = new Repairs(context, peers, replication, service.writes.proposer);
    const memory =
      environment.memory &&
      new environment.memory.Controller(context, environment.memory, {
        admission,
        capacity: replication.capacity,
        isReplacingState: () => replication.isWaitingForState,
        quietHolders: () => service.quietHolders,
        suspendOwnClients: () => leaderRole.suspendOwnClients(),
      });
    this.stats = new Stats(context, { ...parts, service, leaderRole, memory, repairs });
    replication.attach(service.writes, gateway.flusher);

    // The leader precedes the service, so a lease has its deadline before the client learns that it was granted.
    // The service precedes the watches, so a watch that an entry forbids does not receive that entry's events.
    this.#components = [
      peers,
      leaderRole,
      replication,
      ...(memory === undefined ? [] : [memory]),
      service,
      gateway,
      watches,
      repairs,
      this.stats,
      this.stats.incidents,
      this.stats.locks,
    ];
    this.service = service;
    this.admission = admission;
    this.clock = environment.clock;
    this.timers = timers;
    this.#context = context;
    this.#onFatal = environment.onFatal;
    this.#peers = peers;
    this.#replication = replication;
    this.#gateway = gateway;
    this.#leaderRole = leaderRole;
    this.#repairs = repairs;
    context.log.info({ applied: boot.applied, tail: boot.tail, revision: machine.revision }, 'member is ready');
  }

  #routeEvents(): MemberEvents {
    return {
      leadershipChanged: ({ leader: leaderId, role, term }) => {
        const local = this.#leaderRole.transition(role === 'leader' ? term : null);
        for (const component of this.#components) component.leadershipChanged?.({ term, leaderId, local });
      },
      applied: (entry, result, position) => {
        for (const component of this.#components) component.applied?.(entry, result, position);
        if (result.membersChanged || entry.kind === EntryKind.Configuration) this.#membersChanged();
      },
      appliedUpTo: (index) => {
        for (const component of this.#components) component.appliedUpTo?.(index);
      },
      snapshotInstalled: (index) => {
        for (const component of this.#components) component.snapshotInstalled?.(index);
        this.#membersChanged();
      },
      messagesLost: (peer, channel) => {
        if (this.#isStopped) return;
        this.#replication.driver.push({ type: 'unreachable', member: peer });
        this.service.messagesLost(peer, channel);
      },
      unavailable: (reason) => {
        // Clients must know the other members before they are sent there.
        this.#gateway.membersChanged();
        this.service.redirectClients(reason);
      },
      failed: (error) => this.#fail(error),
    };
  }

  #membersChanged(): void {
    assertLevelSupported(this.#context.machine.level, this.#context.levels.maxLevel);
    for (const component of this.#components) component.membersChanged?.();
  }

  start(): void {
    for (const component of this.#components) component.start?.();
    this.#scheduleSweep();
  }

  #scheduleSweep(): void {
    this.#sweepTimer = this.timers.after(bounds.sweepMs, () => {
      for (const component of this.#components) component.sweep?.(this.clock.nowMs());
      if (!this.#isStopped) this.#scheduleSweep();
    });
  }

  /** Tells the peers that this member is about to stop, so that they neither count on it nor send it clients. */
  announceStop(): void {
    if (!this.#isStopped) this.#replication.reports.announceStop();
  }

  /** Returns whether a member, by default this one, has announced its stop. */
  isStopping(member: MemberId = this.#context.settings.id): boolean {
    return this.#replication.reports.get(member)?.isStopping === true;
  }

  /**
   * Refuses new connections of the client protocol, and closes the existing ones gradually. Resolves within `maxMs`,
   * and at once if there are few or no majority is left to take them. Call it between `announceStop` and `stop`.
   */
  async drain(maxMs: number): Promise<void> {
    if (!this.#isStopped) await this.#gateway.drain(maxMs);
  }

  /** Fails pending requests and disconnects all clients. Resolves when the checkpoint in progress is written. */
  async stop(): Promise<void> {
    if (!this.#isStopped) this.#halt(new ProtocolError('UNAVAILABLE', memberIsStopping));
    await this.#replication.drain();
  }

  #fail(thrown: unknown): void {
    if (this.#isStopped) return;
    const error =
      thrown instanceof LostWritesError ? new QuarantineError('cluster-lost-writes', thrown.message) : asError(thrown);
    const { log } = this.#context;
    log.error({ error: error.message }, 'stopping after a fatal error');
    if (error instanceof UnsupportedLevelError) log.error({}, 'the upgrade was finalized: run the newer release');
    if (error instanceof FailedCommandError) {
      const advice = 'if a majority stops at this entry, see docs/operations/disaster.md#recover-from-a-bad-entry';
      log.error({ index: error.index, stack: asError(error.cause).stack }, advice);
    }
    this.#halt(new ProtocolError('UNAVAILABLE', 'this member has failed', 'unknown'));
    this.#onFatal(error);
  }

  #halt(reason: ProtocolError): void {
    this.#isStopped = true;
    this.#sweepTimer?.();
    for (const component of this.#components) component.stop?.(reason);
  }

  /** Accepts a client. Pass its frames to `receive` on the result, and call `closed` when the socket closes. */
  connectClient(socket: ClientSocket): ClientConnection {
    return this.#gateway.connect(socket);
  }

  /** How this member applies the access rules at present. */
  get accessMode(): AccessMode {
    return this.service.access.policy.mode;
  }

  /** The issuers of JWTs in this member's state, which may be behind the leader's. */
  get issuers(): readonly Issuer[] {
    return this.#context.machine.rules.listing.issuers;
  }

  /**
   * Authorizes a request that the host serves itself. `request` names it in audit events, such as `GET /metrics`.
   * Rejects with `ProtocolError`: UNAUTHENTICATED, PERMISSION_DENIED, or UNAVAILABLE if unknown credentials cannot be
   * checked with the leader.
   */
  async authorize(applicant: Applicant, permission: Permission, request: string): Promise<Permissions> {
    return this.service.access.authorize(applicant, permission, request);
  }

  /** Reads this member's own state for the host, without access checks or a read barrier. Throws `ProtocolError`. */
  queryLocally(query: Query): Result {
    if (this.#refusal !== null) throw new ProtocolError('UNAVAILABLE', this.#refusal);
    try {
      const result = this.#context.machine.query(query);
      if (result.type === 'error') throw new ProtocolError(result.code, result.message);
      return result;
    } catch (error) {
      throw toRequestError(this.#context, error, 'not-applied');
    }
  }

  /** Returns a page of the keys that have changed in this member's own state, including deleted ones. */
  changedKeys(query: ChangedKeysQuery): ChangedKeys {
    return this.#context.machine.changedKeys(query);
  }

  /** Returns the first frame to send to a peer. Throws `PeerRefusedError` if the other end has the wrong key. */
  hello(to: MemberId, connection: PeerConnection): Uint8Array {
    return this.#peers.hello(to, connection);
  }

  /** Verifies a peer's hello. Rejects with `PeerRefusedError` if the peer may not connect. */
  async admit(hello: PeerHello, connection: PeerConnection): Promise<void> {
    await this.#peers.admit(hello, connection);
    this.#replication.snapshotSender.peerConnected(hello.memberId);
    this.stats.leaderChanges.connected(hello.memberId);
  }

  /** Answers a damaged member that was found at a peer's address. Throws `PeerRefusedError` or `PeerProtocolError`. */
  answerRepair(request: Uint8Array, call: RepairCall): Uint8Array {
    if (this.#isStopped) throw new PeerRefusedError('this member is stopping');
    return this.#repairs.answer(request, call);
  }

  /** Reports that `peer` accepted this member's hello. */
  acceptedBy(peer: MemberId): void {
    this.#peers.voteDelay.acceptedBy(peer);
    // If this member is behind, the peer responds with the keys that it lacks.
    this.#peers.messenger.send(peer, this.#replication.reports.local);
  }

  /** Reports that `peer` permanently rejected this member. Ignored unless the connection uses the peer's key. */
  rejectedBy(peer: MemberId, verdict: Verdict, connection: PeerConnection): void {
    this.#peers.rejectedBy(peer, verdict, connection);
  }

  /** Handles a frame from an admitted peer. If it throws `PeerProtocolError`, the caller must close the connection. */
  receivePeer(from: MemberId, frame: Uint8Array): void {
    if (this.#isStopped) return;
    this.#peers.messenger.receive(from, frame);
    this.#replication.driver.hurry();
  }

  /** Reports a broken connection. Only the control channel decides whether a peer is alive. */
  peerLost(peer: MemberId, channel: Channel): void {
    if (channel === 'control') {
      this.#replication.peerDisconnected(peer);
      this.stats.leaderChanges.disconnected(peer);
    }
    this.#peers.messenger.reportLoss(peer, channel);
  }

  /** Transfers leadership to `to`, or to the most up-to-date voter. Rejects with `TransferError`. */
  async transferLeadership(to: MemberId | null, cause: 'requested' | 'shutdown' = 'requested'): Promise<void> {
    await this.#replication.transfers.begin(to, cause);
  }

  /** Calls `listener` with the current leader, and again whenever the leader or the term changes. It must not throw. */
  watchLeader(listener: (leader: MemberId | null) => void): void {
    this.#components.push({ leadershipChanged: ({ leaderId }) => listener(leaderId) });
    listener(this.service.cluster.leaderId);
  }

  get status(): ClusterStatus {
    return this.stats.status;
  }

  /** Whether this member leads, and rejects writes that would grow the state. */
  get isOutOfSpace(): boolean {
    return this.#leaderRole.current?.space.isFull ?? false;
  }

  /** Returns whether this member leads, and has heard from the lease's client after `sinceMs` on its own clock. */
  isRenewedSince(lease: LeaseId, sinceMs: number): boolean {
    return this.#leaderRole.current?.lessor.isRenewedSince(lease, sinceMs) ?? false;
  }

  /** Returns when this member would expire a lease, or `undefined` if it is not the leader or has no such lease. */
  leaseTime(lease: LeaseId): LeaseTime | undefined {
    return this.#leaderRole.current?.lessor.timeOf(lease);
  }

  /** Index of the last applied entry. */
  get applied(): Index {
    return this.#context.machine.applied.index as Index;
  }

  get raft(): RaftStatus {
    return { ...this.#context.raft.status(), applied: this.applied };
  }

  get members(): readonly MemberAddress[] {
    return this.#peers.membership.directory.members;
  }

  /** The recorded public keys of the current members. */
  get keys(): ReadonlyMap<MemberId, string> {
    return new Map(this.#peers.membership.directory.keys);
  }

  /** The reason why this member does not serve applications, or `null` if it does. */
  get unready(): string | null {
    return this.#refusal ?? this.#replication.divergence.dispute ?? this.stats.alarmMonitor.logStall;
  }

  /** The reason why this member rejects all clients, including operators, or `null`. */
  get #refusal(): string | null {
    if (this.#isStopped) return memberIsStopping;
    return this.#replication.isWaitingForState ? installingSnapshot : this.removed;
  }

  /** An explanation if this member was removed from the cluster, otherwise `null`. */
  get removed(): string | null {
    return this.#peers.membership.removed;
  }
}

/** Makes exceptions in timer callbacks fatal. The member must not continue after an update was left half done. */
function guardTimers(timers: Timers, onError: (error: unknown) => void): Timers {
  const guard = (run: () => void) => (): void => {
    try {
      run();
    } catch (error) {
      onError(error);
    }
  };
  return { after: (delayMs, run) => timers.after(delayMs, guard(run)), soon: (run) => timers.soon(guard(run)) };
}
