import { join } from 'node:path';
import { type Client, connect } from '@conclave/client';
import { createToken, setAccessMode, setQuota, setRole } from '@conclave/client/admin';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { conclaveBin, startProgram } from './programs.ts';

const timeoutMs = 120_000;
/** Enough for the largest fleet, whose clients all share one principal. */
const quota = 30_000;

/** Options for `connect`. */
export interface Access {
  readonly endpoints: readonly string[];
  readonly ca: string | undefined;
  readonly credentials?: string;
}

/** Starts three members with the timing and the heap of the files under deploy/, and waits until each is ready. */
export async function startProductionCluster(directory: string, name: string, tls = false): Promise<ProcessCluster> {
  const cluster = await ProcessCluster.start({
    name,
    tls,
    heartbeatMs: 100,
    electionMs: 1_000,
    directoryOf: (id) => join(directory, `${name}-${id}`),
    launch: (args) => startProgram(['--max-semi-space-size=32', conclaveBin, ...args]),
  });
  for (const id of cluster.ids) await cluster.ready(id);
  return cluster;
}

export function pidsOf(cluster: ProcessCluster): number[] {
  return cluster.ids.map((id) => cluster.member(id).pid);
}

/**
 * Turns on access control. `access` is that of an ordinary principal with these grants. Load must use it, because an
 * admin's requests skip the permission check.
 */
export async function enforceAccess(
  { ca, endpoints }: ProcessCluster,
  grants: readonly string[],
): Promise<Readonly<Record<'access' | 'adminAccess', Access>>> {
  await using founder = await connect({ ca, endpoints });
  const root = await createToken(founder, 'root', { roles: ['admin'] });
  // Under enforcement, it could no longer close its session.
  await founder.close();
  const adminAccess = { ca, endpoints, credentials: root.token };
  await using admin = await connect(adminAccess);
  await setRole(admin, 'bench', grants);
  const { token } = await createToken(admin, 'bench', { roles: ['bench'] });
  await setQuota(admin, { principal: 'bench', connections: quota, sessions: quota });
  await setAccessMode(admin, 'enforce');
  return { access: { ca, endpoints, credentials: token }, adminAccess };
}

export async function leaderOf(client: Client): Promise<number> {
  // A linearizable read waits for an election.
  await client.get('bench/ready', { timeoutMs });
  const { leader } = await client.status();
  if (leader === null) throw new Error('the cluster has lost its leader');
  return leader;
}
