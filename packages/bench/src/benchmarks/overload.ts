import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, ConclaveError, connect } from '@conclave/client';
import { formatNumber, formatTable, formatVerdict } from '../harness/format.ts';
import { CannotRunError, RunDirectory } from '../harness/machine.ts';
import { startProductionCluster } from '../harness/production-cluster.ts';

const linkBytesPerSecond = 20_000;
const targetSeconds = 10;
/** A cluster that has not recovered by then is reported without a time. */
const maxRecoveryMs = 180_000;
const retryMs = 100;

interface Load {
  readonly name: string;
  readonly clients: number;
  readonly callsPerClient: number;
  readonly call: (client: Client, name: string) => Promise<unknown>;
}

function puts(bytes: number, timeoutMs: number): Load['call'] {
  return async (client, key) => client.put(key, 'x'.repeat(bytes), { timeoutMs });
}

const loads: readonly Load[] = [
  { name: 'small puts', clients: 300, callsPerClient: 8, call: puts(256, 30_000) },
  { name: 'impatient puts', clients: 300, callsPerClient: 1, call: puts(1_000, 2_000) },
  { name: 'large puts', clients: 30, callsPerClient: 1, call: puts(20_000, 5_000) },
  {
    name: 'locks',
    clients: 300,
    callsPerClient: 8,
    call: async (client, name) => (await client.lock(name, { timeoutMs: 2_000 })).release(),
  },
];

export interface OverloadOptions {
  readonly directory: string;
  /** Selects the loads whose name contains this text. */
  readonly only: string;
  readonly seconds: number;
  readonly progress: (text: string) => void;
}

interface OverloadRow {
  readonly name: string;
  readonly succeeded: number;
  readonly failed: number;
  /** Time from the start of the load until its last call has returned. */
  readonly loadSeconds: number;
  /** Time from then until every client has written again, or `null` if that took longer than `maxRecoveryMs`. */
  readonly recoverySeconds: number | null;
}

export interface OverloadReport {
  readonly rows: readonly OverloadRow[];
  readonly met: boolean;
}

export async function measureOverload(options: OverloadOptions): Promise<OverloadReport> {
  const selected = loads.filter(({ name }) => name.includes(options.only));
  if (selected.length === 0) throw new CannotRunError(`no load has "${options.only}" in its name`);
  const rows: OverloadRow[] = [];
  for (const load of selected) rows.push(await measureLoad(load, options));
  return { rows, met: rows.every(({ recoverySeconds }) => (recoverySeconds ?? Infinity) <= targetSeconds) };
}

async function measureLoad(load: Load, { directory, progress, seconds }: OverloadOptions): Promise<OverloadRow> {
  progress(`${load.name}: ${load.clients} clients start calls for ${seconds} s`);
  using runDirectory = new RunDirectory(directory);
  await using cluster = await startProductionCluster(runDirectory.path, 'overload', { proxied: 'peers' });
  const clients: Client[] = [];
  try {
    for (let i = 0; i < load.clients; i++) {
      const client = await connect({ endpoints: cluster.endpoints, onError: () => {} });
      clients.push(client);
      await client.put(`ready/${i}`, '');
    }
    for (const proxy of cluster.peerProxies.values()) proxy.set({ bytesPerSecond: linkBytesPerSecond });
    return { name: load.name, ...(await runLoad(clients, load, seconds)), recoverySeconds: await recover(clients) };
  } finally {
    await Promise.all(clients.map(async (client) => client.close()));
  }
}

async function runLoad(
  clients: readonly Client[],
  { call, callsPerClient }: Load,
  seconds: number,
): Promise<Pick<OverloadRow, 'failed' | 'loadSeconds' | 'succeeded'>> {
  const startMs = performance.now();
  const counts = { succeeded: 0, failed: 0 };
  const repeat = async (client: Client, name: string): Promise<void> => {
    while (performance.now() - startMs < 1_000 * seconds)
      counts[(await succeeds(call(client, name))) ? 'succeeded' : 'failed']++;
  };
  await Promise.all(
    clients.flatMap((client, i) => Array.from({ length: callsPerClient }, async (_, n) => repeat(client, `${i}/${n}`))),
  );
  return { ...counts, loadSeconds: (performance.now() - startMs) / 1_000 };
}

/** Returns the seconds until each client has completed a small put. */
async function recover(clients: readonly Client[]): Promise<number | null> {
  const startMs = performance.now();
  const write = async (client: Client, i: number): Promise<boolean> => {
    while (performance.now() - startMs < maxRecoveryMs) if (await succeeds(client.put(`back/${i}`, ''))) return true;
    return false;
  };
  return (await Promise.all(clients.map(write))).every(Boolean) ? (performance.now() - startMs) / 1_000 : null;
}

/** Pauses after a failure, as an application would before it tries again. */
async function succeeds(call: Promise<unknown>): Promise<boolean> {
  try {
    await call;
    return true;
  } catch (error) {
    if (!ConclaveError.is(error)) throw error;
    await sleep(retryMs);
    return false;
  }
}

export function formatOverload({ met, rows }: OverloadReport): string {
  const cells = rows.map(({ failed, loadSeconds, name, recoverySeconds, succeeded }) => [
    name,
    `${succeeded}`,
    `${failed}`,
    formatNumber(loadSeconds),
    recoverySeconds === null ? `over ${maxRecoveryMs / 1_000}` : formatNumber(recoverySeconds),
  ]);
  return [
    `peer connections of ${linkBytesPerSecond / 1_000} kB/s`,
    '',
    formatTable(['load', 'calls that succeeded', 'failed', 'load s', 'recovery s'], cells),
    '',
    `every client writes again within ${targetSeconds} s: ${formatVerdict(met)}`,
  ].join('\n');
}
