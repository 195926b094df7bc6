import { type ChildProcess, fork } from 'node:child_process';
import { on } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client, WatchBatch } from '@conclave/client';
import { type InstanceOptions, type Release, setConfigs, updatePolicy } from '@conclave/config';
import { isOpen } from '@conclave/config/internal';
import { ConclaveCluster } from '../harness/conclave-cluster.ts';
import { formatNumber, formatTable, formatVerdict } from '../harness/format.ts';
import { RunDirectory } from '../harness/machine.ts';
import { monotonicMs } from '../harness/monotonic-clock.ts';
import { median, percentile, sum } from '../harness/statistics.ts';

const maxRejectionMs = 1_000;
/** One report before an instance tries the candidate, and one when it has passed. */
const maxWritesPerInstance = 2;
const instancesPerConnection = 100;
/** Each crash takes a TTL. */
const maxCrashRounds = 3;
const bakeMs = 2_000;
const timeoutMs = 300_000;
const pauseMs = 100;

export interface RolloutOptions {
  /** Number of clients, each with a connection of its own, for the deliveries and the rollbacks. */
  readonly clients: number;
  /** Number of instances whose writes are counted. */
  readonly instances: number;
  readonly rounds: number;
  /** The canary's TTL. */
  readonly ttlMs: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

interface Times {
  readonly p50Ms: number;
  readonly maxMs: number;
}

/** The reports that the instances write during one release. */
interface Writes {
  readonly state: Release['state'];
  readonly seconds: number;
  readonly count: number;
  readonly peakPerSecond: number;
}

export interface RolloutReport extends Pick<RolloutOptions, 'clients' | 'instances' | 'ttlMs'> {
  readonly fileSystem: string;
  /** From the call of `put` until the last client has the value. */
  readonly delivery: Readonly<Record<'plain' | 'managed', Times>>;
  /** From the canary's failure until a watcher sees the rollback. */
  readonly rollback: Readonly<Record<'rejection' | 'crash', Times>>;
  readonly writes: Writes;
  readonly met: Readonly<Record<'rejection' | 'writes', boolean>>;
}

export interface FleetOptions {
  readonly endpoints: readonly string[];
  /** The document. */
  readonly name: string;
  readonly followers: number;
  readonly connections: number;
  /** Makes the followers instances, with `id` as the prefix of their IDs. */
  readonly rollout?: Omit<InstanceOptions, 'health'>;
}

export interface FleetEvent {
  /** `delivered` means that every follower has a new value. The values `reject` and `crash` cause the last two. */
  readonly type: 'ready' | 'delivered' | 'rejected' | 'crashed';
  readonly atMs: number;
}

/** Followers of one document in a child process. */
class Fleet implements Disposable {
  readonly #child: ChildProcess;
  readonly #events: AsyncIterator<unknown[]>;

  static async start(client: Client, options: FleetOptions): Promise<Fleet> {
    const fleet = new Fleet(options);
    await fleet.next('ready');
    if (options.rollout === undefined) return fleet;
    const prefix = `conclave/instances/config/${options.name}@live/${options.rollout.id}-`;
    const signal = AbortSignal.timeout(timeoutMs);
    while ((await client.list(prefix, { countOnly: true, signal })).count < options.followers) await sleep(pauseMs);
    return fleet;
  }

  private constructor(options: FleetOptions) {
    this.#child = fork(join(import.meta.dirname, 'rollout.process.ts'), [JSON.stringify(options)]);
    this.#events = on(this.#child, 'message', { close: ['disconnect'] });
  }

  /** Returns the time of the next event. */
  async next(type: FleetEvent['type']): Promise<number> {
    const [event] = ((await this.#events.next()).value ?? []) as FleetEvent[];
    if (event?.type !== type) throw new Error(`expected ${type} from the clients, got ${event?.type ?? 'an exit'}`);
    return event.atMs;
  }

  [Symbol.dispose](): void {
    this.#child.kill('SIGKILL');
  }
}

interface Run extends RolloutOptions {
  readonly client: Client;
  readonly endpoints: readonly string[];
}

/** Measures how fast a document reaches its followers, how fast a release rolls back, and what a rollout writes. */
export async function measureRollout(options: RolloutOptions): Promise<RolloutReport> {
  const { clients, directory, instances, progress, ttlMs } = options;
  using runDirectory = new RunDirectory(directory);
  await using cluster = await ConclaveCluster.start(runDirectory.path);
  await using client = await cluster.clients()();
  const run = { ...options, client, endpoints: cluster.endpoints };

  progress(`delivering to ${clients} clients`);
  const schema = { type: 'object', properties: { round: { type: 'integer' } }, required: ['round'] };
  await updatePolicy(client, 'managed', () => ({ schema }));
  const delivery = { plain: await measureDelivery(run, 'plain'), managed: await measureDelivery(run, 'managed') };
  progress(`rolling back among ${clients} instances`);
  const rollback = await measureRollbacks(run);
  progress(`rolling out to ${instances} instances`);
  const writes = await measureWrites(run);
  const met = {
    rejection: rollback.rejection.maxMs <= maxRejectionMs,
    writes: writes.state === 'completed' && writes.count <= maxWritesPerInstance * instances,
  };
  return { fileSystem: runDirectory.fileSystem, clients, instances, ttlMs, delivery, rollback, writes, met };
}

async function measureDelivery({ client, clients, endpoints, rounds }: Run, name: string): Promise<Times> {
  const put = async (round: number): Promise<unknown> => client.put(`config/${name}`, JSON.stringify({ round }));
  await put(-1);
  using fleet = await Fleet.start(client, { endpoints, name, followers: clients, connections: clients });
  return await repeat(rounds, async (round) => {
    const startedMs = monotonicMs();
    await put(round);
    return (await fleet.next('delivered')) - startedMs;
  });
}

async function measureRollbacks({
  client,
  clients,
  endpoints,
  rounds,
  ttlMs,
}: Run): Promise<RolloutReport['rollback']> {
  const name = 'canaried';
  await manage(client, name, ['tier=canary', '100%']);
  using _others = await Fleet.start(client, {
    endpoints,
    name,
    followers: clients,
    connections: clients,
    rollout: { id: 'web' },
  });
  const startCanary = async (id: string): Promise<Fleet> =>
    Fleet.start(client, {
      endpoints,
      name,
      followers: 1,
      connections: 1,
      rollout: { id, labels: { tier: 'canary' }, ttlMs },
    });
  const crash = await repeat(Math.min(rounds, maxCrashRounds), async (round) => {
    using doomed = await startCanary(`doomed${round}`);
    return (await release(client, name, 'crash')).endedMs - (await doomed.next('crashed'));
  });
  using canary = await startCanary('canary');
  const rejection = await repeat(
    rounds,
    async () => (await release(client, name, 'reject')).endedMs - (await canary.next('rejected')),
  );
  return { rejection, crash };
}

async function measureWrites({ client, endpoints, instances }: Run): Promise<Writes> {
  const name = 'large';
  await manage(client, name, ['5%', '25%', '100%']);
  const connections = Math.ceil(instances / instancesPerConnection);
  using _fleet = await Fleet.start(client, {
    endpoints,
    name,
    followers: instances,
    connections,
    rollout: { id: 'web' },
  });
  const perSecond = new Map<number, number>();
  const count = (batch: WatchBatch): void => {
    if (batch.type !== 'events') return;
    const second = Math.floor(batch.time.getTime() / 1_000);
    perSecond.set(second, (perSecond.get(second) ?? 0) + batch.events.length);
  };
  const prefix = `conclave/instances/config/${name}@`;
  const { revision } = await client.list(prefix, { countOnly: true });
  await using watcher = await client.watch({ prefix }, { from: revision + 1 });
  void (async () => {
    for await (const batch of watcher) count(batch);
  })();
  const startedMs = monotonicMs();
  const { endedMs, state } = await release(client, name, 'good');
  const counts = [...perSecond.values()];
  return { state, seconds: (endedMs - startedMs) / 1_000, count: sum(counts), peakPerSecond: Math.max(...counts) };
}

async function manage(client: Client, name: string, steps: readonly string[]): Promise<void> {
  // Without a tolerance, the last step waits for the writes of every instance.
  await updatePolicy(client, name, () => ({ rollout: { steps, bakeMs, maxFailedPercent: 0 } }), { initialText: '0' });
}

/** Proposes a value, and waits for the end of its release. */
async function release(
  client: Client,
  name: string,
  value: string,
): Promise<{ state: Release['state']; endedMs: number }> {
  const result = await setConfigs(client, [{ name, text: JSON.stringify(value) }]);
  if (!result.ok) throw new Error(`cannot propose ${value}`);
  const options = { from: result.revision, signal: AbortSignal.timeout(timeoutMs) };
  for await (const batch of await client.watch(`conclave/release/config/${name}`, options)) {
    const [event] = batch.type === 'events' ? batch.events : [];
    const record = event?.type === 'put' ? (event.entry.json() as Release) : null;
    if (record !== null && !isOpen(record)) return { state: record.state, endedMs: monotonicMs() };
  }
  throw new Error(`the watch of ${name} has ended`);
}

async function repeat(rounds: number, measureMs: (round: number) => Promise<number>): Promise<Times> {
  const timesMs: number[] = [];
  for (let round = 0; round < rounds; round++) {
    await sleep(pauseMs);
    timesMs.push(await measureMs(round));
  }
  return { p50Ms: median(timesMs), maxMs: percentile(timesMs, 100) };
}

export function formatRollout({
  clients,
  delivery,
  fileSystem,
  instances,
  met,
  rollback,
  ttlMs,
  writes,
}: RolloutReport): string {
  const row = (title: string, { maxMs, p50Ms }: Times): string[] => [title, formatNumber(p50Ms), formatNumber(maxMs)];
  const { count, peakPerSecond, seconds, state } = writes;
  return [
    `three members, ${clients} clients in one process; file system ${fileSystem}`,
    formatTable(
      ['time', 'p50 ms', 'max ms'],
      [
        row('plain put until every client has it', delivery.plain),
        row('put with a schema until every client has it', delivery.managed),
        row('rejection until rollback', rollback.rejection),
        row(`crash until rollback, TTL ${ttlMs} ms`, rollback.crash),
      ],
    ),
    `every rejection rolls back within ${maxRejectionMs} ms: ${formatVerdict(met.rejection)}`,
    `a release to ${instances} instances: ${state} in ${formatNumber(seconds)} s`,
    `${count} writes, at most ${peakPerSecond} per second`,
    `at most ${maxWritesPerInstance} writes per instance: ${formatVerdict(met.writes)}`,
  ].join('\n');
}
