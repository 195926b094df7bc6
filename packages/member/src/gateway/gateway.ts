import { ProtocolError } from '@conclave/protocol';
import type { Admission } from '../admission/admission.ts';
import type { Component, Leadership, MemberContext } from '../component.ts';
import type { ClientSocket } from '../environment.ts';
import type { MemberReports } from '../replication/member-reports.ts';
import type { RequestService } from '../service/request-service.ts';
import { memberIsStopping } from '../service/service-clients.ts';
import { ClientConnection, type ConnectionServices } from './connection.ts';
import { Drain } from './drain.ts';
import { OutboxFlusher } from './outbox.ts';
import { Placement, type PlacementSources } from './placement.ts';

/** Speaks the client protocol on message sockets. It passes all requests to the request service. */
export class Gateway implements Component {
  readonly flusher: OutboxFlusher;
  readonly #services: ConnectionServices;
  readonly #connections = new Set<ClientConnection>();
  readonly #placement: Placement;
  readonly #reports: MemberReports;
  #drain: Drain | null = null;
  #accepted = 0;
  /** The member list and founding time last sent to clients, as JSON. */
  #announcedMembers = '';

  constructor(context: MemberContext, service: RequestService, { scheduler }: Admission, sources: PlacementSources) {
    this.flusher = new OutboxFlusher(context.clock, context.timers);
    const onClosed = (connection: ClientConnection): void => void this.#connections.delete(connection);
    const isDraining = (): boolean => this.#drain !== null;
    this.#services = { scheduler, context, service, flusher: this.flusher, isDraining, onClosed };
    this.#reports = sources.reports;
    this.#placement = new Placement(context, sources, service.quotas, this.#connections);
  }

  connect(socket: ClientSocket): ClientConnection {
    // A connection's number has 16 bits, like a TCP port, and 0 is `noConnection`.
    const connection = new ClientConnection(this.#services, socket, 1 + (this.#accepted++ % 0xffff));
    this.#connections.add(connection);
    return connection;
  }

  start(): void {
    this.membersChanged();
  }

  sweep(nowMs: number): void {
    for (const connection of this.#connections) connection.sweep(nowMs);
    this.#placement.sweep(nowMs);
    const excess = this.#services.context.connections?.excess?.() ?? 0;
    if (excess > 0) this.#endStandbys(excess, 'this member needs the room for other clients');
  }

  /** Ends the oldest ones. A new one may be about to replace a connection that has failed. */
  #endStandbys(count: number, reason: string): void {
    const standbys = [...this.#connections].filter(({ isActive, isOpen }) => isOpen && !isActive);
    for (const { client } of standbys.slice(0, count)) client.end(new ProtocolError('UNAVAILABLE', reason), 0);
  }

  leadershipChanged({ leaderId }: Leadership): void {
    this.#placement.leaderChanged(leaderId);
  }

  membersChanged(): void {
    const { foundedAtMs, leaderId, members } = this.#services.service.cluster;
    const announced = JSON.stringify([members, foundedAtMs]);
    if (announced === this.#announcedMembers) return;
    this.#announcedMembers = announced;
    for (const connection of this.#connections)
      if (connection.isOpen) connection.notify({ type: 'membersChanged', leaderId, members, foundedAtMs });
  }

  async drain(maxMs: number): Promise<void> {
    this.#endStandbys(Number.POSITIVE_INFINITY, memberIsStopping);
    const open = [...this.#connections].filter(({ isOpen }) => isOpen);
    this.#drain ??= new Drain(this.#services.context, this.#reports, open, maxMs);
    await this.#drain.finished;
  }

  stop(): void {
    this.#drain?.stop();
    this.#placement.stop();
  }
}
