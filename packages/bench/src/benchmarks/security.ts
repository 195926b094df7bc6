import { join } from 'node:path';
import { connect } from '@conclave/client';
import type { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { formatNumber, formatTable, formatVerdict } from '../harness/format.ts';
import { fillKeys, type LoadTarget, loadConclave, prefilledKeys, type RunResult } from '../harness/load.ts';
import { RunDirectory } from '../harness/machine.ts';
import { type Access, enforceAccess, leaderOf, pidsOf, startProductionCluster } from '../harness/production-cluster.ts';
import { runProgram } from '../harness/programs.ts';
import { median, sum } from '../harness/statistics.ts';

const maxAccessMicros = 1;
const rounds = 3;
const load = { outstanding: 256, connections: 6, valueBytes: 256, keys: 10_000, warmupSeconds: 0.3 };

export interface SecurityOptions {
  /** Length of each run. */
  readonly seconds: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

/** The time that access control adds to a put, for a role with this many grants. */
export interface AccessCost {
  readonly grants: number;
  readonly addedMicros: number;
}

type Summary = Pick<RunResult, 'perSecond' | 'p99Ms' | 'serverMicrosPerOp' | 'errors'>;

export interface SecurityReport {
  readonly fileSystem: string;
  readonly setups: readonly { readonly name: string; readonly put: Summary; readonly get: Summary }[];
  readonly accessCosts: readonly AccessCost[];
  readonly met: Readonly<Record<'errors' | 'accessCost', boolean>>;
}

/** Measures the cost of TLS on the client port and of access control. Links between members always use TLS. */
export async function measureSecurity(options: SecurityOptions): Promise<SecurityReport> {
  const { directory, progress } = options;
  using runDirectory = new RunDirectory(directory);
  const { fileSystem, path } = runDirectory;
  progress('measuring access control in one process');
  const accessCosts = await measureAccessCosts();

  progress('starting three clusters');
  await using plain = await startProductionCluster(path, 'plain');
  await using tls = await startProductionCluster(path, 'tls', true);
  await using enforced = await startProductionCluster(path, 'enforced', true);
  const { access, adminAccess } = await enforceAccess(enforced, [`keys read,write ${prefilledKeys.prefix}`]);
  const setups = await measureInTurn(options, {
    'plain text': await toTarget(plain),
    TLS: await toTarget(tls),
    'TLS and access control': await toTarget(enforced, access, adminAccess),
  });
  const met = {
    errors: setups.every(({ get, put }) => get.errors + put.errors === 0),
    accessCost: accessCosts.every(({ addedMicros }) => addedMicros <= maxAccessMicros),
  };
  return { fileSystem, setups, accessCosts, met };
}

async function measureAccessCosts(): Promise<AccessCost[]> {
  const args = [
    ...process.execArgv,
    '--conditions=conclave-source',
    join(import.meta.dirname, 'access-cost.process.ts'),
  ];
  return JSON.parse(await runProgram(args)) as AccessCost[];
}

async function toTarget(
  cluster: ProcessCluster,
  access: Access = { ca: cluster.ca, endpoints: cluster.endpoints },
  adminAccess = access,
): Promise<LoadTarget> {
  await using observer = await connect(adminAccess);
  const position = cluster.ids.indexOf(await leaderOf(observer));
  const leaderFirst = <T>(list: readonly T[]): T[] => [...list.slice(position), ...list.slice(0, position)];
  const endpoints = leaderFirst(cluster.endpoints);
  const clients: LoadTarget['clients'] = () => {
    let next = 0;
    return async () => connect({ ...access, endpoints: [endpoints[next++ % endpoints.length] as string] });
  };
  return { endpoints, pids: leaderFirst(pidsOf(cluster)), clients };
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

export function formatSecurity({ accessCosts, fileSystem, met, setups }: SecurityReport): string {
  const cells = (run: Summary): string[] => [run.perSecond, run.p99Ms, run.serverMicrosPerOp].map(formatNumber);
  const costs = accessCosts.map(({ addedMicros, grants }) => `${formatNumber(addedMicros)} µs with ${grants} grants`);
  return [
    `${load.outstanding} requests in flight, medians of ${rounds} rounds, CPU of all members; file system ${fileSystem}`,
    formatTable(
      ['client port', 'puts/s', 'p99 ms', 'CPU µs', 'gets/s', 'p99 ms', 'CPU µs', 'errors'],
      setups.map(({ get, name, put }) => [name, ...cells(put), ...cells(get), `${put.errors + get.errors}`]),
    ),
    `access control per put: ${costs.join(', ')}; target ${maxAccessMicros} µs: ${formatVerdict(met.accessCost)}`,
  ].join('\n');
}
