import type { Entry, Index, MemberId } from '@conclave/core';
import { type MemberMessage, ProtocolError } from '@conclave/protocol';
import type { AccessRules, Applied } from '@conclave/state-machine';
import { AccessControl } from '../access/access-control.ts';
import { FrameScheduler } from '../admission/frame-scheduler.ts';
import { MemberQuotas } from '../admission/member-quotas.ts';
import { RequestTables } from '../admission/request-window.ts';
import { Throttle } from '../admission/throttle.ts';
import type { Component, Leadership, MemberContext } from '../component.ts';
import type { Cancel, Channel, ClientSocket } from '../environment.ts';
import type { Directory } from '../peers/directory.ts';
import type { Peers } from '../peers/peers.ts';
import type { Replication } from '../replication/replication.ts';
import type { WatchHub } from '../watch/watch-hub.ts';
import type { StatsService } from './admin-requests.ts';
import { Backups } from './backups.ts';
import { ClientConnection } from './connection.ts';
import { OutboxFlusher } from './outbox-flusher.ts';
import { Placement } from './placement/placement.ts';
import { ReadPipeline } from './reads/read-pipeline.ts';
import { Staleness } from './reads/staleness.ts';
import { RequestScheduler } from './request-scheduler.ts';
import { Attachments } from './sessions/attachments.ts';
import { Keepalives } from './sessions/keepalives.ts';
import { Renewals } from './sessions/renewals.ts';
import { WritePipeline } from './writes/write-pipeline.ts';

const deadlineSweepMs = 250;

/** Replaces the specific reason for a client that is not authenticated. */
export const notReady = 'this member is not ready';

/** The cluster as the welcome message describes it. */
type ClusterView = Pick<
  Extract<MemberMessage, { type: 'welcome' }>,
  'clusterId' | 'incarnation' | 'memberId' | 'leaderId' | 'members' | 'revision'
>;

interface GatewayDependencies {
  readonly peers: Peers;
  readonly replication: Replication;
  readonly watches: WatchHub;
}

/** Serves clients. Owns their connections and the pipelines that all connections share. */
export class Gateway implements Component {
  readonly context: MemberContext;
  readonly replication: Replication;
  readonly watches: WatchHub;
  readonly access: AccessControl;
  readonly writes: WritePipeline;
  readonly reads: ReadPipeline;
  readonly renewals: Renewals;
  readonly keepalives: Keepalives;
  readonly attachments: Attachments = new Attachments();
  readonly backups: Backups;
  readonly quotas: MemberQuotas;
  readonly throttle: Throttle;
  readonly frames: FrameScheduler;
  readonly requestTables: RequestTables = new RequestTables();
  readonly scheduler: RequestScheduler;
  readonly flusher: OutboxFlusher;
  readonly #directory: Directory;
  readonly #placement: Placement;
  readonly #staleness: Staleness;
  readonly #connections = new Set<ClientConnection>();
  /** The access rules that all connections were last checked against. */
  #rules: AccessRules;
  #nextConnection = 1;
  #leaderId: MemberId | null = null;
  /** The member list last sent to clients, as JSON. */
  #announcedMembers = '';
  #sweepTimer: Cancel | null = null;

  constructor(context: MemberContext, { peers, replication, watches }: GatewayDependencies) {
    const { clock, timers } = context;
    const { barrier, checkpointer, driver, transfers } = replication;
    const { links } = peers;
    this.context = context;
    this.replication = replication;
    this.watches = watches;
    this.#directory = peers.membership.directory;

    this.access = new AccessControl(context, barrier);
    this.#rules = context.machine.rules;
    this.quotas = new MemberQuotas(context);
    this.throttle = new Throttle(context, peers, driver);
    this.frames = new FrameScheduler(clock, timers);
    this.flusher = new OutboxFlusher(clock, timers);
    this.scheduler = new RequestScheduler(clock, timers, this.flusher);

    this.writes = new WritePipeline(context, { driver, transfers, links, throttle: this.throttle });
    this.#staleness = new Staleness(context, barrier);
    this.reads = new ReadPipeline(context, barrier, this.#staleness, this.scheduler);
    this.renewals = new Renewals(context, links);
    this.keepalives = new Keepalives(context, this.renewals, barrier);
    this.backups = new Backups(context, barrier, checkpointer);
    this.#placement = new Placement(context, peers, this.#connections);

    links.on('usage', (peer, report) => this.throttle.receive(peer, report));
    replication.attach(this.writes, this.flusher);
  }

  get connections(): ReadonlySet<ClientConnection> {
    return this.#connections;
  }

  get cluster(): ClusterView {
    const { machine, settings } = this.context;
    return {
      clusterId: settings.clusterId,
      incarnation: machine.incarnation,
      memberId: settings.id,
      leaderId: this.#leaderId,
      members: this.#directory.members.flatMap(({ clientUrl, id, name }) =>
        clientUrl === '' ? [] : { id, name, clientUrl },
      ),
      revision: machine.revision,
    };
  }

  connect(socket: ClientSocket, stats: StatsService): ClientConnection {
    const connection = new ClientConnection(this, stats, socket, this.#nextConnection++);
    if (this.#connections.add(connection).size === 1) this.#setHasClients(true);
    return connection;
  }

  connectionClosed(connection: ClientConnection): void {
    if (this.#connections.delete(connection) && this.#connections.size === 0) this.#setHasClients(false);
  }

  /** Only a member with clients needs prompt commit notices and a recent staleness bound. */
  #setHasClients(present: boolean): void {
    this.replication.driver.push({ type: 'waiters', present });
    if (present) this.#staleness.start();
    else this.#staleness.stop();
  }

  start(): void {
    this.membersChanged();
    this.#scheduleSweep();
  }

  /** One periodic sweep enforces all deadlines, which is cheaper than a timer per request. */
  #scheduleSweep(): void {
    this.#sweepTimer = this.context.timers.after(deadlineSweepMs, () => {
      const nowMs = this.context.clock.nowMs();
      this.writes.sweep(nowMs);
      this.reads.sweep(nowMs);
      this.scheduler.sweep(nowMs);
      this.#placement.sweep(nowMs);
      const wallMs = this.context.clock.wallMs();
      for (const connection of this.#connections)
        if (connection.access.hasExpired(wallMs)) connection.recheckAccess(false);
      this.#scheduleSweep();
    });
  }

  leadershipChanged(leadership: Leadership): void {
    this.#leaderId = leadership.leaderId;
    this.writes.leadershipChanged(leadership);
    this.renewals.leadershipChanged(leadership);
    this.reads.leadershipChanged(leadership);
    this.#placement.leaderChanged(leadership.leaderId);
  }

  applied(entry: Entry, result: Applied, position: number): void {
    // The response comes first: it may attach the session that the notifications are for.
    this.writes.waiters.applied(entry, result, position);
    this.attachments.notify(result.notifications);
    if (result.action !== null && this.#leaderId === this.context.settings.id)
      this.access.auditor.committed(result.action);
    this.recheckAccess();
  }

  /** Applies changed access rules to all connections and their watches. */
  recheckAccess(): void {
    const { rules } = this.context.machine;
    if (rules === this.#rules) return;
    const mayForbidWatches = rules.revokedAt !== this.#rules.revokedAt || rules.mode !== this.#rules.mode;
    this.#rules = rules;
    for (const connection of this.#connections) connection.recheckAccess(mayForbidWatches);
  }

  appliedUpTo(index: Index): void {
    this.writes.appliedUpTo(index);
    this.reads.stateAdvanced();
  }

  membersChanged(): void {
    const members = JSON.stringify(this.cluster.members);
    if (members === this.#announcedMembers) return;
    this.#announcedMembers = members;
    for (const connection of this.#connections) connection.membersChanged();
  }

  messagesLost(peer: MemberId, channel: Channel): void {
    if (peer !== this.#leaderId) return;
    this.renewals.leaderLinkLost(channel);
    this.writes.leaderLinkLost(channel);
  }

  /** Disconnects all clients, after making sure that they know the other members. The reason may name those members. */
  redirectClients(reason: string): void {
    this.membersChanged();
    for (const connection of this.#connections) {
      connection.goodbye(new ProtocolError('UNAVAILABLE', connection.isOpen ? reason : notReady), 0);
    }
  }

  stop(reason: ProtocolError): void {
    this.#sweepTimer?.();
    for (const part of [this.#staleness, this.#placement, this.throttle, this.backups]) part.stop();
    // Fail pending requests before the goodbye, so that each client learns their exact outcome.
    for (const part of [this.writes, this.keepalives, this.renewals, this.reads, this.scheduler]) part.stop();
    for (const connection of this.#connections) connection.goodbye(reason, 0);
  }
}
