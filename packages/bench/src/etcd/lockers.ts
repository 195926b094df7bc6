// The ways in which a Node.js application can take a lock. Each uses TLS and the credentials of an ordinary user.
import { randomUUID } from 'node:crypto';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { Etcd3 } from 'etcd3';
import { Redis } from 'ioredis';
import Redlock from 'redlock';
import { writeCertificate } from '../harness/certificate.ts';
import type { ConclaveCluster } from '../harness/conclave-cluster.ts';
import { killAll, startProgram } from '../harness/programs.ts';
import { type EtcdCluster, etcdUser } from './etcd-cluster.ts';

/** Conclave's default. */
const ttlSeconds = 15;
const redisServers = 3;
const startTimeoutMs = 30_000;

export interface Locker extends AsyncDisposable {
  readonly name: string;
  acquire(lock: string): Promise<{ release(): Promise<unknown> }>;
}

export async function openConclaveLocker(cluster: ConclaveCluster): Promise<Locker> {
  const client = await cluster.connectToLeader();
  return {
    name: 'Conclave',
    acquire: async (lock) => client.lock(lock),
    [Symbol.asyncDispose]: async () => client.close(),
  };
}

/** Uses the lock of the `etcd3` package, which grants a new lease each time. */
export function openEtcd3Locker(cluster: EtcdCluster): Locker {
  const client = connectToLeader(cluster);
  return {
    name: "`etcd3`'s `lock()`",
    acquire: async (lock) => client.lock(lock).ttl(ttlSeconds).acquire(),
    [Symbol.asyncDispose]: async () => client.close(),
  };
}

/** Uses the cheapest lock that etcd allows: one transaction, which creates a key under a lease that all locks share. */
export async function openTransactionLocker(cluster: EtcdCluster): Promise<Locker> {
  const client = connectToLeader(cluster);
  const lease = client.lease(ttlSeconds);
  const leaseId = await lease.grant();
  return {
    name: 'etcd, one transaction',
    acquire: async (lock) => {
      const create = client.put(lock).value('').lease(leaseId);
      const { succeeded } = await client.if(lock, 'Create', '==', 0).then(create).commit();
      if (!succeeded) throw new Error(`lock ${lock} is already held`);
      return { release: async () => client.delete().key(lock).exec() };
    },
    [Symbol.asyncDispose]: async () => {
      await lease.revoke();
      client.close();
    },
  };
}

function connectToLeader({ ca = '', endpoints: [leader = ''] }: EtcdCluster): Etcd3 {
  return new Etcd3({
    // gRPC sends the host as the TLS server name, which must not be an IP address.
    hosts: `https://${leader.replace('127.0.0.1', 'localhost')}`,
    credentials: { rootCertificate: Buffer.from(ca) },
    auth: { username: etcdUser.name, password: etcdUser.password },
  });
}

/** Starts independent Redis servers that sync every write, and locks a majority of them. */
export async function startRedlock(program: string, directory: string): Promise<Locker> {
  const { ca, certFile, keyFile } = await writeCertificate(directory);
  const [username, password] = ['bench', randomUUID()];
  const ports = await stablePorts(redisServers);
  const servers = ports.map((port) => {
    const settings = [
      ['--bind', '127.0.0.1', '--port', '0', '--tls-port', `${port}`],
      ['--tls-cert-file', certFile, '--tls-key-file', keyFile, '--tls-auth-clients', 'no'],
      ['--user', 'default', 'off', '--user', username, 'on', `>${password}`, '~*', '+@all', '-@admin'],
      ['--dir', mkdtempSync(join(directory, 'redis-')), '--save', '', '--appendonly', 'yes', '--appendfsync', 'always'],
      // A process title would overwrite the environment, by which the harness finds its processes.
      ['--set-proc-title', 'no'],
    ];
    return startProgram(settings.flat(), { program });
  });
  for (const server of servers) await server.line(/Ready to accept connections/, startTimeoutMs);
  const clients = ports.map((port) => new Redis({ host: '127.0.0.1', port, username, password, tls: { ca } }));
  const redlock = new Redlock(clients);
  return {
    name: 'Redlock, three Redis servers that sync',
    acquire: async (lock) => redlock.acquire([lock], ttlSeconds * 1_000),
    [Symbol.asyncDispose]: async () => {
      await Promise.allSettled(clients.map(async (client) => client.quit()));
      await killAll(servers);
    },
  };
}
