import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { alternate } from '../harness/alternate.ts';
import { ConclaveCluster } from '../harness/conclave-cluster.ts';
import { longestGapAfter } from '../harness/statistics.ts';
import type { Context } from './context.ts';
import { EtcdCluster } from './etcd-cluster.ts';
import { atMost, evaluate } from './rows.ts';

/** Two writers per member. The etcd writers time out after 100 ms and retry. The Conclave SDK retries on its own. */
const writers = 6;
const pauseMs = 5;
const beforeKillMs = 1_000;
/** Longer than an election with a split vote. */
const afterKillMs = 3_500;

/** Measures write downtime after the leader is killed, on a new cluster for each round. */
export async function compareFailovers(context: Context): Promise<void> {
  const { etcd, ours } = await alternate(['etcd', 'ours'], context.slowSetupRounds, async (side) => {
    const directory = mkdtempSync(join(context.directory, 'failover-'));
    return side === 'ours' ? measureConclave(directory) : measureEtcd(directory, context);
  });
  const criterion = atMost('time without writes after kill -9 of the leader, ms', 0.5, Number);
  context.record({ rows: evaluate([criterion], ours, etcd) });
}

async function measureConclave(directory: string): Promise<number> {
  await using cluster = await ConclaveCluster.start(directory, { secure: true });
  cluster.processes.member(cluster.initialLeader).expectExit();
  const openClient = cluster.clients();
  const clients = await Promise.all(Array.from({ length: writers }, async () => openClient()));
  const acknowledgedMs: number[] = [];
  const stopping = new AbortController();
  const writing = clients.map(async (client, i) => {
    while (!stopping.signal.aborted) {
      await client.put(`failover/${i}`, 'x'.repeat(256));
      acknowledgedMs.push(Date.now());
      await sleep(pauseMs);
    }
  });
  // Writes still in flight reject when their clients close.
  for (const writer of writing) writer.catch(() => {});
  const killedMs = await killLater(cluster.pids);
  await sleep(afterKillMs);
  stopping.abort();
  const endMs = Date.now();
  await Promise.all(clients.map(async (client) => client.close()));
  return longestGapAfter(acknowledgedMs, killedMs, endMs);
}

async function measureEtcd(directory: string, { etcd, generator }: Context): Promise<number> {
  await using cluster = await EtcdCluster.start(etcd, directory, { secure: true });
  const log = join(directory, 'acknowledged');
  const endMs = Date.now() + beforeKillMs + afterKillMs;
  const writing = generator.run(cluster, 'failover', {
    out: writers,
    dur: `${beforeKillMs + afterKillMs}ms`,
    log,
  });
  const killedMs = await killLater(cluster.pids);
  await writing;
  const acknowledgedMs = readFileSync(log, 'utf8')
    .trim()
    .split('\n')
    .map((nanoseconds) => Number(nanoseconds) / 1e6);
  return longestGapAfter(acknowledgedMs, killedMs, endMs);
}

/** Kills the leader after a period of normal writes, and returns the time of the kill. */
async function killLater([leader]: readonly number[]): Promise<number> {
  await sleep(beforeKillMs);
  const killedMs = Date.now();
  process.kill(leader as number, 'SIGKILL');
  return killedMs;
}
