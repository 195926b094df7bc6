import type { Random, VirtualScheduler } from '@conclave/member/in-memory';
import { repeat } from '../repeat.ts';
import type { ClientProcess } from './client-process.ts';
import type { MemberHost } from './host.ts';
import type { PeerNetwork } from './peer-network.ts';

interface Cluster {
  readonly hosts: readonly MemberHost[];
  readonly network: PeerNetwork;
  readonly clients: readonly ClientProcess[];
  readonly sessions: ReadonlyMap<number, unknown>;
}

interface Timing {
  readonly everyMs: number;
  readonly electionMs: number;
}

/** Maximum time that the leader stays partitioned after its pause. */
const maxExtraPartitionMs = 300;
const meanClientDelayMs = 30;
/** A session with less time left has missed a keepalive. */
const maxExpiryWaitMs = 600;
const meanExpiryMs = 8;

/**
 * Injects faults that leave a deposed leader serving clients. Most clients then pause for about one TTL, so that they
 * rely on that leader's last renewal.
 */
export class StaleLeader {
  readonly counts = { staleLeaders: 0, severedLeaders: 0 };
  readonly #cluster: Cluster;
  readonly #scheduler: VirtualScheduler;
  readonly #random: Random;
  readonly #timing: Timing;
  #isStopped = false;

  constructor(cluster: Cluster, scheduler: VirtualScheduler, random: Random, timing: Timing) {
    this.#cluster = cluster;
    this.#scheduler = scheduler;
    this.#random = random;
    this.#timing = timing;
    repeat({ scheduler, random, isOver: () => this.#isStopped }, timing.everyMs, () => {
      const leader = cluster.hosts.find((host) => host.isLeader && !host.isPaused);
      if (leader !== undefined) scheduler.after(this.#untilExpiryMs(leader), () => this.#depose(leader));
    });
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Returns the time until the leader has an expiry in flight, or 0 if none is due soon. */
  #untilExpiryMs(leader: MemberHost): number {
    const leftMs = Array.from(
      this.#cluster.sessions.keys(),
      (id) => leader.leaseLeftMs(id) ?? Number.POSITIVE_INFINITY,
    );
    const dueMs = Math.min(...leftMs);
    return dueMs > maxExpiryWaitMs ? 0 : dueMs + this.#random.exponential(meanExpiryMs);
  }

  #depose(leader: MemberHost): void {
    if (this.#isStopped || !leader.isLeader) return;
    if (this.#random.chance(0.5)) this.#freeze(leader);
    else this.#sever(leader);
  }

  /** Pauses the leader until it is replaced, then restores its links slightly later, as in a VM migration. */
  #freeze(leader: MemberHost): void {
    this.counts.staleLeaders++;
    const { clients, hosts, network } = this.#cluster;
    const pauseMs = this.#random.between(1.5, 6) * this.#timing.electionMs;
    for (const { id } of hosts) {
      if (id === leader.id) continue;
      network.cut(leader.id, id);
      network.cut(id, leader.id);
    }
    leader.pause(pauseMs);
    this.#scheduler.after(pauseMs + this.#random.between(0, maxExtraPartitionMs), () => network.heal());
    this.#pauseClients(clients, () => pauseMs + this.#random.exponential(meanClientDelayMs));
  }

  /**
   * Resets the leader's peer links, like a failing switch. The followers notice immediately and elect a successor,
   * while the old leader keeps serving clients for an election timeout.
   */
  #sever(leader: MemberHost): void {
    this.counts.severedLeaders++;
    const { clients, hosts, network } = this.#cluster;
    const { electionMs } = this.#timing;
    for (const { id } of hosts) if (id !== leader.id) network.sever(leader.id, id);
    const cutMs = this.#random.between(1, 3) * electionMs;
    this.#scheduler.after(cutMs, () => network.heal());
    this.#pauseClients(clients, () => this.#random.between(0.1, 1.2) * electionMs);
  }

  #pauseClients(clients: readonly ClientProcess[], afterMs: () => number): void {
    for (const client of clients) {
      if (!this.#random.chance(0.9)) continue;
      this.#scheduler.after(afterMs(), () => {
        if (!this.#isStopped) client.pause(this.#random.between(0.9, 1.3) * client.ttlMs);
      });
    }
  }
}
