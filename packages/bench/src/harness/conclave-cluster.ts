import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { type Client, connect } from '@conclave/client';
import type { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { type Access, enforceAccess, leaderOf, startProductionCluster } from './production-cluster.ts';

const grants = ['keys read,write *', 'locks hold *'];

export interface ClusterOptions {
  readonly members?: number;
  /** Also serves the etcd API. */
  readonly etcd?: boolean;
  /** Requires TLS and a token from every client. */
  readonly secure?: boolean;
  /** A built clone whose members to run. */
  readonly release?: string | undefined;
}

/** A cluster as a load generator sees it. */
export class ConclaveCluster implements AsyncDisposable {
  readonly processes: ProcessCluster;
  readonly initialLeader: number;
  /** Client URLs, starting with the initial leader. */
  readonly endpoints: readonly string[];
  /** In the same order as `endpoints`. */
  readonly pids: readonly number[];
  /** The access of an application, which may use every key and lock. */
  readonly access: Access;
  readonly adminAccess: Access;

  static async start(directory: string, { secure = false, ...options }: ClusterOptions = {}): Promise<ConclaveCluster> {
    const data = mkdtempSync(join(directory, 'conclave-'));
    const processes = await startProductionCluster(data, 'bench', { ...options, tls: secure });
    try {
      const open = { endpoints: processes.endpoints, ca: undefined };
      const { access, adminAccess } = secure
        ? await enforceAccess(processes, grants)
        : { access: open, adminAccess: open };
      await using admin = await connect(adminAccess);
      return new ConclaveCluster(processes, await leaderOf(admin), access, adminAccess);
    } catch (error) {
      await processes[Symbol.asyncDispose]();
      throw error;
    }
  }

  private constructor(processes: ProcessCluster, leader: number, access: Access, adminAccess: Access) {
    const ids = [leader, ...processes.ids.filter((id) => id !== leader)];
    this.processes = processes;
    this.initialLeader = leader;
    this.endpoints = ids.map((id) => processes.endpoint(id));
    this.pids = ids.map((id) => processes.member(id).pid);
    this.access = access;
    this.adminAccess = adminAccess;
  }

  /**
   * Returns a factory that assigns clients to members round-robin, like the etcd load generator. The SDK's random
   * choice would make single-connection runs incomparable.
   */
  clients(): () => Promise<Client> {
    let next = 0;
    return async () => connect({ ...this.access, endpoints: [this.endpoints[next++ % this.endpoints.length]!] });
  }

  /** Connects to the member that a busy client would move to. */
  async connectToLeader(): Promise<Client> {
    return this.clients()();
  }

  async revision(): Promise<number> {
    await using client = await connect(this.adminAccess);
    return (await client.list('', { countOnly: true })).revision;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.processes[Symbol.asyncDispose]();
  }
}
