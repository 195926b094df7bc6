import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Client, connect } from '@conclave/client';
import { createToken, setAccessMode, setQuota, setRole } from '@conclave/client/admin';
import { conclave, ServerCluster } from './server-cluster.ts';

const timeoutMs = 120_000;
/** Enough for the largest fleet, whose clients all share one principal. */
const quota = 30_000;

/** Connection options for a cluster with TLS. */
export interface Access {
  readonly endpoints: readonly string[];
  readonly ca: string;
  readonly credentials?: string;
}

export interface SecureCluster extends AsyncDisposable {
  readonly cluster: ServerCluster;
  readonly access: Access;
}

/** Starts three members with TLS on their client ports, and waits until each serves reads. */
export async function startWithTls(name: string, directory: string): Promise<SecureCluster> {
  const authority = join(directory, `${name}-certificates`);
  await conclave('cert', 'create', authority, '127.0.0.1');
  const certificate = { cert: join(authority, '127.0.0.1.crt'), key: join(authority, '127.0.0.1.key') };
  const cluster = await ServerCluster.plan(name, directory, certificate);
  const access = { endpoints: cluster.endpoints, ca: await readFile(join(authority, 'ca.crt'), 'utf8') };
  for (const id of cluster.ids) cluster.run(id);
  for (const endpoint of cluster.endpoints) {
    await using client = await connect({ ...access, endpoints: [endpoint], timeoutMs });
    await leaderOf(client);
  }
  return { cluster, access, [Symbol.asyncDispose]: async () => cluster[Symbol.asyncDispose]() };
}

/**
 * Starts three members as in production, with TLS and enforced access rules. `access` is that of an ordinary principal
 * with these grants. Load must use it, because an admin's requests skip the permission check.
 */
export async function startWithAccessRules(
  name: string,
  directory: string,
  grants: readonly string[],
): Promise<SecureCluster & { readonly adminAccess: Access }> {
  const started = await startWithTls(name, directory);
  await using founder = await connect(started.access);
  const root = await createToken(founder, 'root', { roles: ['admin'] });
  // Under enforcement, it could no longer close its session.
  await founder.close();
  const adminAccess = { ...started.access, credentials: root.token };
  await using admin = await connect(adminAccess);
  await setRole(admin, 'bench', grants);
  const { token } = await createToken(admin, 'bench', { roles: ['bench'] });
  await setQuota(admin, { principal: 'bench', connections: quota, sessions: quota });
  await setAccessMode(admin, 'enforce');
  return { ...started, access: { ...started.access, credentials: token }, adminAccess };
}

export async function leaderOf(client: Client): Promise<number> {
  // A linearizable read waits for an election.
  await client.get('bench/ready', { timeoutMs });
  const { leader } = await client.status();
  if (leader === null) throw new Error('the cluster has lost its leader');
  return leader;
}
