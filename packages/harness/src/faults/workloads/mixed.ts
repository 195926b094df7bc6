// Keys, transactions, watches and locks at the same time, recorded in one history for all history checkers.
import { join } from 'node:path';
import { type Client, ConclaveError, connect } from '@conclave/client';
import type { HistoryRecord } from '../../history/record.ts';
import { HistoryRecorder } from '../../history/recorder.ts';
import { KeyClient, keyPrefix } from '../../workers/key-client.ts';
import { LockContender } from '../../workers/lock-contender.ts';
import { Pace } from '../../workers/pace.ts';
import { RecordedWatch, recordFinalHistory } from '../../workers/recorded-watch.ts';
import type { Check } from '../checks.ts';
import type { Workload, WorkloadContext } from '../workload.ts';

/** Shorter than most faults, which produces unknown outcomes. */
const shortTimeoutMs = 700;
/** Longer than any fault, which produces retries. */
const longTimeoutMs = 20_000;
/** Keeps five minutes of history at a few hundred thousand records. */
const pace = new Pace(15);
const lockTtlMs = 2_500;
/** Clients move on to new keys at this interval, which keeps the linearizability search for each key small. */
const keyLifetimeMs = 4_000;
const activeKeys = 6;

export async function startMixedWorkload(context: WorkloadContext): Promise<Workload> {
  const { cluster, directory, scope } = context;
  const recorder = new HistoryRecorder({ path: join(directory, 'history.jsonl') });
  const { contenders, counters, keyClients, watches } = await connectClients(context, recorder);
  for (const client of [...keyClients, ...counters, ...contenders])
    scope.spawn(async (stopping) => client.run(stopping));

  return {
    async waitForProgress() {
      const writers = [...keyClients, ...counters];
      const writes = writers.map(({ acknowledged }) => acknowledged);
      const grants = contenders.map(({ holds }) => holds);
      const revision = Math.max(...watches.map(({ reached }) => reached));
      const listStalled = (): string[] =>
        [
          ...writers.filter(({ acknowledged }, index) => acknowledged === writes[index]),
          ...contenders.filter(({ holds }, index) => holds === grants[index]),
          ...watches.filter(({ reached }) => reached <= revision),
        ].map(({ name }) => name);
      await scope.waitFor(
        () => listStalled().length === 0,
        () => `no progress by ${listStalled().join(', ')}`,
      );
    },

    async finish() {
      await scope.stopTasks();
      const revision = (await keyClients[0]?.put(`${keyPrefix}end`, longTimeoutMs)) ?? 0;
      for (const watch of watches) await watch.end(revision);
      for (const id of cluster.ids)
        await recordFinalHistory(recorder, `member ${id}`, cluster.endpoint(id), keyPrefix, revision);
      return {
        checks: await Promise.all(counters.map(async (counter) => counter.check())),
        stats: { 'longest gap between puts (ms)': findLongestGapMs(recorder.records) },
      };
    },

    async history() {
      recorder.close();
      return { records: recorder.records };
    },
  };
}

interface Clients {
  readonly keyClients: KeyClient[];
  readonly counters: Counter[];
  readonly watches: RecordedWatch[];
  readonly contenders: LockContender[];
}

async function connectClients(
  { clients: sets, cluster, scope }: WorkloadContext,
  recorder: HistoryRecorder,
): Promise<Clients> {
  const clients: Clients = { keyClients: [], counters: [], watches: [], contenders: [] };
  const endpoints = cluster.advertisedEndpoints;
  for (let set = 1; set <= sets * endpoints.length; set++) {
    for (const options of [
      { name: `c${set}-session`, identity: 'session', timeoutMs: shortTimeoutMs },
      { name: `c${set}-key`, identity: 'idempotency-key', timeoutMs: longTimeoutMs },
    ] as const) {
      // Half of the clients stay where they are, so that faults also hit forwarded requests.
      const preferLeader = set % 2 === 0;
      const client = await KeyClient.connect(recorder, {
        ...options,
        endpoints,
        keys: listActiveKeys,
        pace,
        preferLeader,
      });
      clients.keyClients.push(scope.use(client));
    }
    clients.counters.push(new Counter(`counter/${set}`, scope.use(await connect({ endpoints }))));
    clients.watches.push(scope.use(await RecordedWatch.start(recorder, `w${set}`, keyPrefix, endpoints)));
  }
  for (const lock of ['a', 'b']) {
    for (const name of [`${lock}1`, `${lock}2`]) {
      const contender = await LockContender.connect(recorder, { name, endpoints, lock, ttlMs: lockTtlMs, pace });
      clients.contenders.push(scope.use(contender));
    }
  }
  return clients;
}

export function listActiveKeys(): string[] {
  const generation = Math.floor(performance.now() / keyLifetimeMs);
  return Array.from({ length: activeKeys }, (_, index) => `${keyPrefix}${generation}/${index}`);
}

/** The only writer of the key `name`. The key's version therefore counts how many of its writes were applied. */
class Counter {
  readonly name: string;
  acknowledged = 0;
  #unknown = 0;
  readonly #client: Client;

  constructor(name: string, client: Client) {
    this.name = name;
    this.#client = client;
  }

  async run(stopping: AbortSignal): Promise<void> {
    while (!stopping.aborted) {
      try {
        await this.#client.put(this.name, '', { timeoutMs: longTimeoutMs });
        this.acknowledged++;
      } catch (error) {
        if (!ConclaveError.is(error)) throw error;
        if (error.outcome === 'unknown') this.#unknown++;
      }
      await pace.pause();
    }
  }

  async check(): Promise<Check> {
    const { acknowledged, name } = this;
    const applied = (await this.#client.get(name, { timeoutMs: longTimeoutMs }))?.version ?? 0;
    const isValid = applied >= acknowledged && applied <= acknowledged + this.#unknown;
    const violation = `${applied} writes were applied, with ${acknowledged} acknowledged and ${this.#unknown} unknown`;
    return { name, checked: acknowledged, violations: isValid ? [] : [violation] };
  }
}

/** Returns the longest time in which no put was acknowledged. */
function findLongestGapMs(records: readonly HistoryRecord[]): number {
  const timesMs = records
    .flatMap((record) => (record.op === 'put' && record.status === 'ok' ? [record.return_ns / 1e6] : []))
    .toSorted((a, b) => a - b);
  return timesMs.reduce((longest, timeMs, index) => Math.max(longest, timeMs - (timesMs[index - 1] ?? timeMs)), 0);
}
