// Compares large documents with etcd: a change that many clients follow, and puts. All systems use TLS and a token.
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { EtcdCluster, etcdUser } from '../etcd/etcd-cluster.ts';
import { EtcdLoad } from '../etcd/etcd-load.ts';
import { checkPackages } from '../etcd/side-by-side.ts';
import { alternate } from '../harness/alternate.ts';
import { ConclaveCluster } from '../harness/conclave-cluster.ts';
import { formatMarkdownRow, formatMarkdownTable, formatNumber } from '../harness/format.ts';
import { RunDirectory } from '../harness/machine.ts';
import { readCpuNanos } from '../harness/process-usage.ts';
import { select } from '../harness/selection.ts';
import { median, sum } from '../harness/statistics.ts';
import type { Sample, Target, Work } from './messages.ts';

const kb = 1_024;

const works: readonly Work[] = [
  { name: 'one field of 5 KB', kind: 'change', bytes: 5 * kb, edit: 'one field', count: 7 },
  { name: 'one field of 50 KB', kind: 'change', bytes: 50 * kb, edit: 'one field', count: 5 },
  { name: 'one field of 50 KB, parsed', kind: 'change', bytes: 50 * kb, edit: 'one field', count: 1, isParsed: true },
  { name: 'rewritten 50 KB', kind: 'change', bytes: 50 * kb, edit: 'rewritten', count: 5 },
  { name: 'random 50 KB', kind: 'change', bytes: 50 * kb, edit: 'random', count: 3 },
  { name: 'one field of 500 KB', kind: 'change', bytes: 500 * kb, edit: 'one field', count: 1 },
  { name: 'puts of 128 KB of JSON', kind: 'put', bytes: 128 * kb, edit: 'rewritten', count: 300 },
  { name: 'puts of 128 KB, random', kind: 'put', bytes: 128 * kb, edit: 'random', count: 300 },
];

/** `release` is the clone that `--release` names. */
type System = 'Conclave' | 'release' | 'etcd3' | 'etcd, Go';

interface Cost extends Sample {
  readonly membersMs: number;
}

interface Row extends Cost {
  readonly work: string;
  readonly system: System;
  /** The time of `etcd3` divided by this one, as the median of the rounds. */
  readonly speed: number;
}

export interface LargeDocumentsOptions {
  readonly clients: number;
  readonly directory: string;
  readonly etcd: string;
  readonly only: string;
  readonly release: string | undefined;
  readonly rounds: number;
  readonly progress: (text: string) => void;
}

export interface LargeDocumentsReport {
  readonly rows: readonly Row[];
  /** This benchmark has no target. */
  readonly met: true;
}

type Runner = (work: Work) => Promise<Cost>;

export async function measureLargeDocuments(options: LargeDocumentsOptions): Promise<LargeDocumentsReport> {
  const names = select(
    works.map(({ name }) => name),
    options.only,
  );
  checkPackages(options.etcd);
  const rows: Row[] = [];
  for (const kind of ['change', 'put']) {
    const selected = works.filter((work) => work.kind === kind && names.includes(work.name));
    if (selected.length === 0) continue;
    await using stack = new AsyncDisposableStack();
    const runners = await startSystems(stack, { ...options, clients: kind === 'put' ? 1 : options.clients });
    for (const work of selected) {
      // The Go client does not parse.
      const systems = [...runners.keys()].filter((system) => system !== 'etcd, Go' || work.isParsed !== true);
      // This round sends the first version, and lets V8 optimize.
      for (const system of systems) if (system !== 'etcd, Go') await runners.get(system)!(work);
      const costs = await alternate(systems, options.rounds, async (system) => runners.get(system)!(work));
      for (const system of systems) {
        const of = (field: keyof Cost): number => median(costs[system].map((cost) => cost[field]));
        const speed = median(costs[system].map(({ ms }, round) => costs.etcd3[round]!.ms / ms));
        const medians = { ms: of('ms'), membersMs: of('membersMs'), receivedBytes: of('receivedBytes') };
        rows.push({ work: work.name, system, speed, ...medians });
        options.progress(formatMarkdownRow(toCells(rows.at(-1)!)));
      }
    }
  }
  return { rows, met: true };
}

async function startSystems(stack: AsyncDisposableStack, options: LargeDocumentsOptions): Promise<Map<System, Runner>> {
  const { clients } = options;
  const { path } = stack.use(new RunDirectory(options.directory));
  const runners = new Map<System, Runner>();
  for (const release of new Set([undefined, options.release])) {
    const { access, endpoints, pids } = stack.use(await ConclaveCluster.start(path, { secure: true, release }));
    const login = { ca: access.ca!, credentials: access.credentials! };
    const target = { system: 'conclave', endpoints, clients, release, ...login } as const;
    runners.set(release === undefined ? 'Conclave' : 'release', await startClients(stack, target, pids));
  }
  const etcd = stack.use(await EtcdCluster.start(options.etcd, path, { secure: true }));
  const auth = { username: etcdUser.name, password: etcdUser.password };
  const target = { system: 'etcd3', endpoints: etcd.endpoints, ca: etcd.ca!, clients, auth } as const;
  runners.set('etcd3', await startClients(stack, target, etcd.pids));
  const generator = await EtcdLoad.build();
  runners.set('etcd, Go', async (work) => runGoClient(generator, etcd, work, clients));
  return runners;
}

/** Gives each system a process of clients, so that none pays for the garbage of another. */
async function startClients(stack: AsyncDisposableStack, target: Target, pids: readonly number[]): Promise<Runner> {
  const child = stack.adopt(fork(join(import.meta.dirname, 'clients.process.ts'), { serialization: 'advanced' }), kill);
  const exited = once(child, 'exit').then(() => Promise.reject(new Error(`the clients of ${target.system} exited`)));
  const ask = async (message: Target | Work): Promise<Sample> => {
    child.send(message);
    return ((await Promise.race([once(child, 'message'), exited])) as [Sample])[0];
  };
  await ask(target);
  return async (work) => {
    const readMembersMs = (): number => sum(pids.map(readCpuNanos)) / 1e6;
    const beforeMs = readMembersMs();
    const sample = await ask(work);
    return { ...sample, membersMs: (readMembersMs() - beforeMs) / work.count };
  };
}

function kill(child: ChildProcess): void {
  child.kill('SIGKILL');
}

/** etcd does not look at values, so the load generator's own suffice. */
async function runGoClient(generator: EtcdLoad, etcd: EtcdCluster, work: Work, clients: number): Promise<Cost> {
  const isPut = work.kind === 'put';
  const size = { keys: 200, valueBytes: work.bytes, warmupSeconds: 0.5, seconds: work.bytes > 200 * kb ? 5 : 2 };
  const flags = isPut ? { out: 8, conns: 1 } : { n: clients, conns: clients };
  const { perSecond, serverMicrosPerOp } = await generator.measure(etcd, isPut ? 'put' : 'watch', size, flags);
  return { ms: (1_000 * clients) / perSecond, membersMs: (clients * serverMicrosPerOp) / 1_000, receivedBytes: NaN };
}

function toCells({ membersMs, ms, receivedBytes, speed, system, work }: Row): string[] {
  return [work, system, ...[ms, speed, membersMs, receivedBytes / 1e6].map(formatNumber)];
}

export function formatLargeDocuments({ rows }: LargeDocumentsReport): string {
  const head = ['work', 'system', 'ms', 'speed, to etcd3', 'members, CPU ms', 'received MB'];
  return formatMarkdownTable(head, rows.map(toCells));
}
