import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { connect } from '@conclave/client';
import { createToken, setAccessMode, setPrincipalQuota, setRole } from '@conclave/client/admin';
import { formatNumber, formatTable, formatVerdict } from '../harness/format.ts';
import { fillKeys, type LoadTarget, loadConclave, prefilledKeys, type RunResult } from '../harness/load.ts';
import { RunDirectory } from '../harness/machine.ts';
import { runCommand } from '../harness/running-process.ts';
import { conclave, ServerCluster } from '../harness/server-cluster.ts';
import { median, sum } from '../harness/statistics.ts';

const maxAccessMicros = 1;
const rounds = 3;
const load = { outstanding: 256, connections: 6, valueBytes: 256, keys: 10_000, warmupSeconds: 0.3 };
const startTimeoutMs = 60_000;

export interface SecurityOptions {
  /** Length of each run. */
  readonly seconds: number;
  /** Number of clients that have to reconnect. */
  readonly connections: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

/** The time that access control adds to a put, for a role with this many grants. */
export interface AccessCost {
  readonly grants: number;
  readonly addedMicros: number;
}

/** The time from the death of a member until its clients have resumed their sessions elsewhere. */
export interface Reconnects {
  readonly clients: number;
  /** Clients that did not reconnect in time. The percentiles exclude them. */
  readonly missing: number;
  readonly lostSessions: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
  /** All clients share one process. If this is close to `maxMs`, they were the bottleneck. */
  readonly clientCpuMs: number;
}

type Summary = Pick<RunResult, 'perSecond' | 'p99Ms' | 'serverMicrosPerOp' | 'errors'>;

export interface SecurityReport {
  readonly fileSystem: string;
  readonly setups: readonly { readonly name: string; readonly put: Summary; readonly get: Summary }[];
  readonly accessCosts: readonly AccessCost[];
  readonly reconnects: Reconnects;
  readonly met: Readonly<Record<'errors' | 'accessCost' | 'reconnects', boolean>>;
}

/** Measures the cost of TLS on the client port and of access control. Links between members always use TLS. */
export async function measureSecurity(options: SecurityOptions): Promise<SecurityReport> {
  const { connections, directory, progress } = options;
  using runDirectory = new RunDirectory(directory);
  const { fileSystem, path } = runDirectory;
  progress('measuring access control in one process');
  const accessCosts = await measureAccessCosts();

  progress('starting three clusters');
  await conclave('certs', 'create', '--ca', path, '127.0.0.1');
  const certificate = { cert: join(path, '127.0.0.1.crt'), key: join(path, '127.0.0.1.key') };
  const caFile = join(path, 'ca.crt');
  const ca = await readFile(caFile, 'utf8');
  await using plain = await ServerCluster.plan('plain', path);
  const plainTarget = await start(plain, ca);
  await using tls = await ServerCluster.plan('tls', path, certificate);
  const tlsTarget = await start(tls, ca);
  await using enforced = await ServerCluster.plan('enforced', path, certificate);
  const members = await start(enforced, ca);
  const credentials = await enforceAccess(enforced, ca, connections);

  const setups = await measureInTurn(options, {
    'plain text': plainTarget,
    TLS: tlsTarget,
    'TLS and access control': withClients(members, { ca, credentials }),
  });
  await Promise.all([plain, tls].map(async (cluster) => cluster[Symbol.asyncDispose]()));

  progress(`connecting ${connections} clients to the leader, then killing it`);
  const reconnects = await measureReconnects(members, connections, {
    CONCLAVE_CA: caFile,
    CONCLAVE_TOKEN: credentials,
  });
  const met = {
    errors: setups.every(({ get, put }) => get.errors + put.errors === 0),
    accessCost: accessCosts.every(({ addedMicros }) => addedMicros <= maxAccessMicros),
    reconnects: reconnects.missing === 0 && reconnects.lostSessions === 0,
  };
  return { fileSystem, setups, accessCosts, reconnects, met };
}

async function measureAccessCosts(): Promise<AccessCost[]> {
  const args = [
    ...process.execArgv,
    '--conditions=conclave-source',
    join(import.meta.dirname, 'access-cost.process.ts'),
  ];
  return JSON.parse(await runCommand(process.execPath, args)) as AccessCost[];
}

/** The clients run at the lowest priority, because real ones would not take CPU time from the members. */
async function measureReconnects(
  { endpoints, pids }: LoadTarget,
  clients: number,
  environment: Readonly<Record<string, string>>,
): Promise<Reconnects> {
  const program = [process.execPath, ...process.execArgv, join(import.meta.dirname, 'reconnect.process.ts')];
  const args = ['-n', '19', ...program, ...[clients, endpoints[0], pids[0]].map(String)];
  return JSON.parse(await runCommand('nice', args, environment)) as Reconnects;
}

async function start(cluster: ServerCluster, ca: string): Promise<LoadTarget> {
  for (const id of cluster.ids) cluster.run(id);
  let leader: number | null = null;
  for (const endpoint of cluster.endpoints) {
    await using client = await connect({ endpoints: [endpoint], ca, timeoutMs: startTimeoutMs });
    await client.get('ready', { timeoutMs: startTimeoutMs });
    ({ leader } = await client.status());
  }
  const position = cluster.ids.findIndex((id) => id === leader);
  const leaderFirst = <T>(list: readonly T[]): T[] => [...list.slice(position), ...list.slice(0, position)];
  return withClients({ endpoints: leaderFirst(cluster.endpoints), pids: leaderFirst(cluster.pids) }, { ca });
}

function withClients(
  { endpoints, pids }: Omit<LoadTarget, 'clients'>,
  security: { readonly ca: string; readonly credentials?: string },
): LoadTarget {
  const clients: LoadTarget['clients'] = () => {
    let next = 0;
    return async () => connect({ endpoints: [endpoints[next++ % endpoints.length] as string], ...security });
  };
  return { endpoints, pids, clients };
}

/** Returns the token of an ordinary principal, because an admin's requests skip the permission check. */
async function enforceAccess({ endpoints }: ServerCluster, ca: string, fleetSize: number): Promise<string> {
  await using founder = await connect({ endpoints, ca });
  const { token } = await createToken(founder, 'root', { roles: ['admin'] });
  // Under enforcement, it could no longer close its session.
  await founder.close();
  await using admin = await connect({ endpoints, ca, credentials: token });
  await setRole(admin, 'bench', [`keys read,write ${prefilledKeys.prefix}`]);
  const created = await createToken(admin, 'bench', { roles: ['bench'] });
  const limit = 2 * (fleetSize + load.outstanding);
  await setPrincipalQuota(admin, 'bench', { connections: limit, sessions: limit });
  await setAccessMode(admin, 'enforce');
  return created.token;
}

/** The setups take turns, and a different one goes first in each round, so that noise affects them alike. */
async function measureInTurn(
  { progress, seconds }: SecurityOptions,
  targets: Readonly<Record<string, LoadTarget>>,
): Promise<SecurityReport['setups']> {
  const setups = Object.entries(targets).map(([name, target]) => ({
    name,
    target,
    put: [] as RunResult[],
    get: [] as RunResult[],
  }));
  const task = { ...load, ...prefilledKeys, seconds };
  for (const { target } of setups) await fillKeys(target, task);
  for (let round = 0; round <= rounds; round++) {
    progress(round === 0 ? 'warming up' : `round ${round} of ${rounds}`);
    for (const work of ['put', 'get'] as const) {
      for (const setup of [...setups.slice(round), ...setups.slice(0, round)]) {
        const result = await loadConclave(setup.target, { ...task, work });
        if (round > 0) setup[work].push(result);
      }
    }
  }
  return setups.map(({ get, name, put }) => ({ name, put: summarize(put), get: summarize(get) }));
}

function summarize(runs: readonly RunResult[]): Summary {
  return {
    perSecond: median(runs.map(({ perSecond }) => perSecond)),
    p99Ms: median(runs.map(({ p99Ms }) => p99Ms)),
    serverMicrosPerOp: median(runs.map(({ serverMicrosPerOp }) => serverMicrosPerOp)),
    errors: sum(runs.map(({ errors }) => errors)),
  };
}

export function formatSecurity({ accessCosts, fileSystem, met, reconnects, setups }: SecurityReport): string {
  const cells = (run: Summary): string[] => [run.perSecond, run.p99Ms, run.serverMicrosPerOp].map(formatNumber);
  const costs = accessCosts.map(({ addedMicros, grants }) => `${formatNumber(addedMicros)} µs with ${grants} grants`);
  const { clientCpuMs, clients, lostSessions, maxMs, missing, p50Ms, p99Ms } = reconnects;
  const [p50, p99, max, cpu] = [p50Ms, p99Ms, maxMs, clientCpuMs].map((ms) => `${formatNumber(ms / 1_000)} s`);
  return [
    `${load.outstanding} requests in flight, medians of ${rounds} rounds, CPU of all members; file system ${fileSystem}`,
    formatTable(
      ['client port', 'puts/s', 'p99 ms', 'CPU µs', 'gets/s', 'p99 ms', 'CPU µs', 'errors'],
      setups.map(({ get, name, put }) => [name, ...cells(put), ...cells(get), `${put.errors + get.errors}`]),
    ),
    `access control per put: ${costs.join(', ')}; target ${maxAccessMicros} µs: ${formatVerdict(met.accessCost)}`,
    `${clients} TLS clients of a killed leader reconnect: p50 ${p50}, p99 ${p99}, last ${max}; client CPU ${cpu}`,
    `${missing} did not reconnect, ${lostSessions} sessions lost: ${formatVerdict(met.reconnects)}`,
  ].join('\n');
}
