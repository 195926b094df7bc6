import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cancel, Logger } from '@conclave/member';
import { EtcdConnection, type Peer } from './connection.ts';
import { type JsonRequest, serveJson } from './gateway.ts';
import { type GrpcClient, GrpcConnection, type GrpcSocket, type Liveness } from './grpc-connection.ts';
import type { Host } from './host.ts';
import { etcdLimits } from './limits.ts';

const stopPollMs = 10;

/** Serves the etcd API for one member. */
export class EtcdApi {
  readonly #host: Host;
  readonly #liveness: Liveness;
  readonly #connections = new Set<EtcdConnection>();
  readonly #grpc = new Set<GrpcConnection>();
  #cancelSweep: Cancel;
  #leaderlessMs = 0;
  #isDraining = false;

  constructor(member: Host['member'], log: Logger, liveness: Liveness) {
    // 52 bits, so that the number is exact in JavaScript.
    const hash = createHash('sha256').update(member.service.cluster.clusterId).digest('hex').slice(0, 13);
    this.#host = { member, log, clusterId: Number.parseInt(hash, 16) };
    this.#liveness = liveness;
    this.#cancelSweep = this.#scheduleSweep();
  }

  #scheduleSweep(): Cancel {
    return this.#host.member.timers.after(etcdLimits.sweepMs, () => {
      this.#cancelSweep = this.#scheduleSweep();
      this.sweep();
    });
  }

  /** Takes over a connection. */
  serveGrpc(socket: GrpcSocket, client: GrpcClient): void {
    // A client balances its calls over all endpoints that accept its connection, even if every call fails there.
    // A probe of `/livez` must still get its response.
    if (this.#isDraining || (this.#host.member.unready !== null && !client.isGeneral)) return void socket.destroy();
    const grpc = new GrpcConnection(socket, client, (peer) => this.connect(peer));
    this.#grpc.add(grpc);
    socket.once('close', () => this.#grpc.delete(grpc));
  }

  /** Serves an HTTP/1.1 request. Returns `false` if its path does not belong to the etcd API. */
  serveJson(path: string, http: JsonRequest): boolean {
    return serveJson(this.#host, (peer) => this.connect(peer), path, http);
  }

  /** Returns a connection for the calls of one client. The transport must close it. */
  connect(peer: Peer): EtcdConnection {
    const connection = new EtcdConnection(this.#host, peer, () => this.#connections.delete(connection));
    this.#connections.add(connection);
    return connection;
  }

  /** One periodic sweep enforces all timeouts, which is cheaper than a timer per call. */
  sweep(): void {
    const hasLeader = this.#host.member.service.cluster.leaderId !== null;
    this.#leaderlessMs = hasLeader ? 0 : this.#leaderlessMs + etcdLimits.sweepMs;
    const nowMs = this.#host.member.clock.nowMs();
    for (const connection of this.#connections) connection.sweep(nowMs, this.#leaderlessMs > etcdLimits.leaderlessMs);
    for (const grpc of this.#grpc) grpc.sweep(this.#liveness);
  }

  /**
   * Sends clients to other members, and lets their unary calls finish. Call this before the member stops, because a
   * client cannot safely repeat a write whose outcome it does not know.
   */
  async drain(): Promise<void> {
    this.#isDraining = true;
    for (const grpc of this.#grpc) grpc.goAway();
    await waitBriefly(() => ![...this.#grpc].some(({ hasUnaryCalls }) => hasUnaryCalls));
  }

  /** Call this after the member has stopped. Resolves when the clients have had time to read their statuses. */
  async close(): Promise<void> {
    await waitBriefly(() => this.#grpc.size === 0);
    this.#cancelSweep();
  }
}

async function waitBriefly(isDone: () => boolean): Promise<void> {
  for (let waitedMs = 0; waitedMs < etcdLimits.closeTimeoutMs && !isDone(); waitedMs += stopPollMs)
    await sleep(stopPollMs);
}
