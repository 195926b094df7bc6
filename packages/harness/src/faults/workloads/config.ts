// Processes subscribe to a document that changes about 20 times per second. Each must be notified of every version
// in order and must never expose an invalid value.
import { readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type Client, connect } from '@conclave/client';
import { monotonicNs } from '../../history/recorder.ts';
import { HistoryRandom } from '../../history/testing/random.ts';
import { Child } from '../../processes/child.ts';
import { scriptArguments } from '../../processes/script.ts';
import type { Findings } from '../checks.ts';
import type { Workload, WorkloadContext } from '../workload.ts';
import {
  checkObservations,
  type Interval,
  measureLatency,
  type Observation,
  type Version,
  type Write,
} from './config-checks.ts';

const documentName = 'shares';
const writeIntervalMs = 40;
/** Outlasts any fault, because the checker needs the outcome of every write. */
const timeoutMs = 60_000;
const invalidProbability = 0.1;
/** Latency is measured for this long between rounds. */
const healthyMs = 1_000;
const maxMedianLatencyMs = 100;

export async function startConfigWorkload({
  clients,
  cluster,
  directory,
  scope,
  seed,
}: WorkloadContext): Promise<Workload> {
  const endpoints = cluster.advertisedEndpoints;
  const client = scope.use(await connect({ endpoints }));
  const versions = generateVersions(new HistoryRandom(seed));
  const writes = [await writeVersion(client, versions.next().value)];
  const subscribers = Array.from({ length: clients }, (_, index) =>
    scope.use(new Subscriber(join(directory, `subscriber-${index + 1}.jsonl`), endpoints)),
  );
  const waitForSubscribers = async (): Promise<void> => {
    const revision = writes.at(-1)?.revision ?? 0;
    for (const [index, subscriber] of subscribers.entries()) {
      await scope.waitFor(
        () => subscriber.revision >= revision,
        () => `subscriber ${index + 1} has not reached revision ${revision}\n${subscriber.child.output()}`,
      );
    }
  };
  // Every subscriber must start at the first version.
  await waitForSubscribers();
  scope.spawn(async (stopping) => {
    while (!stopping.aborted) {
      await delay(writeIntervalMs);
      writes.push(await writeVersion(client, versions.next().value));
    }
  });
  const healthyIntervals: Interval[] = [];

  return {
    async waitForProgress() {
      const nowNs = monotonicNs();
      await scope.waitFor(
        () => (writes.at(-1)?.sentNs ?? 0) > nowNs,
        () => 'no new version was written',
      );
      await waitForSubscribers();
    },

    async betweenRounds() {
      const fromNs = monotonicNs();
      await delay(healthyMs);
      healthyIntervals.push({ fromNs, toNs: monotonicNs() });
    },

    async finish() {
      await scope.stopTasks();
      await waitForSubscribers();
      const logs = await Promise.all(subscribers.map(async (subscriber) => subscriber.stop()));
      return analyze(writes, logs, healthyIntervals);
    },
  };
}

/** Yields documents whose shares add up to 100, with isolated invalid ones in between. The first one is valid. */
function* generateVersions(random: HistoryRandom): Generator<Version, never> {
  for (let version = 1; ; version++) {
    const left = random.integer(0, 100);
    const text = JSON.stringify({ version, left, right: 100 - left });
    yield { text, isValid: true };
    if (!random.chance(invalidProbability)) continue;
    const truncated = text.slice(0, -1);
    const wrongSum = JSON.stringify({ version, left, right: 101 });
    yield { text: random.pick([null, 'null', truncated, wrongSum]), isValid: false };
  }
}

async function writeVersion(client: Client, { isValid, text }: Version): Promise<Write> {
  const key = `config/${documentName}`;
  const sentNs = monotonicNs();
  const { revision } = await (text === null ? client.delete(key, { timeoutMs }) : client.put(key, text, { timeoutMs }));
  return { text, isValid, revision, sentNs };
}

function analyze(writes: readonly Write[], logs: readonly Observation[][], healthy: readonly Interval[]): Findings {
  const violations = logs.flatMap((log, index) =>
    checkObservations(writes, log).map((violation) => `subscriber ${index + 1}: ${violation}`),
  );
  const { count, medianMs, p99Ms, worstMedianMs } = measureLatency(writes, logs, healthy);
  const tooSlow = `the slowest subscriber has a median of ${worstMedianMs.toFixed(1)} ms, limit ${maxMedianLatencyMs} ms`;
  return {
    checks: [
      { name: 'config versions', checked: logs.flat().length, violations },
      { name: 'config latency', checked: count, violations: worstMedianMs > maxMedianLatencyMs ? [tooSlow] : [] },
    ],
    stats: {
      versions: writes.length,
      'invalid versions': writes.filter(({ isValid }) => !isValid).length,
      'latency median (ms)': medianMs,
      'latency p99 (ms)': p99Ms,
      'slowest subscriber median (ms)': worstMedianMs,
      // A busy machine is enough to exceed the latency limit.
      'load average': loadavg()[0] ?? 0,
    },
  };
}

class Subscriber implements AsyncDisposable {
  readonly child: Child;
  readonly #logPath: string;

  constructor(logPath: string, endpoints: readonly string[]) {
    const program = join(import.meta.dirname, 'config-subscriber.process.ts');
    this.child = new Child([...scriptArguments(program), documentName, logPath, ...endpoints]);
    this.#logPath = logPath;
  }

  /** Latest revision that the process was notified of. */
  get revision(): number {
    return Number(this.child.lines.findLast(({ stream }) => stream === 'stdout')?.text ?? 0);
  }

  /** Kills the process and returns its observations. */
  async stop(): Promise<Observation[]> {
    await this.child.kill();
    const lines = readFileSync(this.#logPath, 'utf8').trimEnd().split('\n');
    return lines.map((line) => JSON.parse(line) as Observation);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.child[Symbol.asyncDispose]();
  }
}
