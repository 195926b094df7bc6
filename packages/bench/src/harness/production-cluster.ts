import { join } from 'node:path';
import { type Client, connect } from '@conclave/client';
import { createToken, setAccessMode, setQuota, setRole } from '@conclave/client/admin';
import { type ClusterOptions, ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { startProgram } from './programs.ts';
import { commandOf } from './release.ts';

const timeoutMs = 120_000;
/** Enough for the largest fleet and for all runs of the keepalives, which each use one principal. */
const quota = 100_000;

/** Options for `connect`. */
export interface Access {
  readonly endpoints: readonly string[];
  readonly ca: string | undefined;
  readonly credentials?: string;
}

interface ProductionOptions extends Pick<ClusterOptions, 'etcd' | 'members' | 'proxied' | 'tls'> {
  /** Starts the Node.js process of a member. */
  readonly spawn?: typeof startProgram;
  /** A built clone whose members to run. */
  readonly release?: string | undefined;
}

/** Starts members with the timing and the environment of a deployment, and waits until each is ready. */
export async function startProductionCluster(
  directory: string,
  name: string,
  { release, spawn = startProgram, ...options }: ProductionOptions = {},
): Promise<ProcessCluster> {
  const cluster = await ProcessCluster.start({
    ...options,
    name,
    heartbeatMs: 100,
    electionMs: 1_000,
    directoryOf: (id) => join(directory, `${name}-${id}`),
    launch: (args, child) => spawn([commandOf(release), ...args], child),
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
  const credentials = await addPrincipal(admin, 'bench', grants);
  await setQuota(admin, { principal: 'bench', connections: quota, sessions: quota });
  await setAccessMode(admin, 'enforce');
  return { access: { ca, endpoints, credentials }, adminAccess };
}

/** Creates a principal with a role of its own, and returns its token. */
export async function addPrincipal(admin: Client, name: string, grants: readonly string[]): Promise<string> {
  await setRole(admin, name, grants);
  return (await createToken(admin, name, { roles: [name] })).token;
}

export async function leaderOf(client: Client): Promise<number> {
  // A linearizable read waits for an election.
  await client.get('bench/ready', { timeoutMs });
  const { leader } = await client.status();
  if (leader === null) throw new Error('the cluster has lost its leader');
  return leader;
}
