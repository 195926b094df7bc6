// Worker processes that compete for one lock or election. The holder writes to an external resource with its fence
// and to a key with its guard. Each worker is a separate process so that a test can pause or kill it.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { perform } from '@conclave/client/internal';
import { assertHistory, type CheckOptions } from '../history/checkers.ts';
import type { HistoryRecord, OperationRecord } from '../history/record.ts';
import { HistoryRecorder } from '../history/recorder.ts';
import { Child, type ChildOptions } from '../processes/child.ts';
import { type ProcessCluster, waitTimeoutMs } from '../processes/process-cluster.ts';
import type { Direction } from '../processes/proxy.ts';
import { scriptArguments } from '../processes/script.ts';
import { temporaryDirectory } from '../processes/temporary-directory.ts';
import { waitFor } from '../processes/wait-for.ts';
import { checkGuardedWrites } from './guarded-writes.ts';
import { recordFinalHistory } from './recorded-watch.ts';
import { Worker, type WorkerConfig } from './worker.ts';

export interface ContestOptions extends Pick<WorkerConfig, 'kind' | 'subject' | 'ttlMs'> {
  readonly lockDelayMs?: number;
  /** Where the workers record their histories. Defaults to a temporary directory. */
  readonly directory?: string;
}

export interface ContestHistory {
  /** Lock operations and uses of the resource, for the history checkers. */
  readonly records: readonly HistoryRecord[];
  readonly options: CheckOptions;
  /** Writes to the guarded key. They are checked separately, because a killed worker may not record its last one. */
  readonly puts: readonly OperationRecord<'put'>[];
}

export class Contest implements AsyncDisposable {
  readonly guardedKey: string;
  readonly #cluster: ProcessCluster;
  readonly #options: ContestOptions;
  readonly #directory = temporaryDirectory();
  readonly #resource = new Child(scriptArguments(join(import.meta.dirname, 'fenced-resource.process.ts')));
  readonly #workers: Worker[] = [];
  readonly #pausedFences = new Set<number>();
  #resourceUrl = '';

  private constructor(cluster: ProcessCluster, options: ContestOptions) {
    this.guardedKey = `guarded/${options.subject}`;
    this.#cluster = cluster;
    this.#options = options;
  }

  static async start(cluster: ProcessCluster, options: ContestOptions): Promise<Contest> {
    const contest = new Contest(cluster, options);
    try {
      const line = await contest.#resource.line(/^listening on \d+$/, waitTimeoutMs);
      contest.#resourceUrl = `http://127.0.0.1:${/\d+$/.exec(line)?.[0]}`;
      return contest;
    } catch (error) {
      await contest[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** All workers, including killed ones. */
  get workers(): readonly Worker[] {
    return this.#workers;
  }

  startWorker(name: string = `w${this.#workers.length + 1}`, { env }: Pick<ChildOptions, 'env'> = {}): Worker {
    const { directory = this.#directory.path, lockDelayMs = 0, ...options } = this.#options;
    const config = {
      ...options,
      name,
      lockDelayMs,
      endpoints: this.#cluster.advertisedEndpoints,
      resourceUrl: this.#resourceUrl,
      guardedKey: this.guardedKey,
      historyPath: join(directory, `${name}.jsonl`),
    };
    const worker = new Worker(config, env);
    this.#workers.push(worker);
    return worker;
  }

  /** Pauses the holder until the result is disposed. The checkers then allow it to notice this loss late. */
  pause(holder: Worker): Disposable {
    this.#pausedFences.add(holder.fences.at(-1) ?? 0);
    return holder.child.pause();
  }

  /** Cuts the worker's connections to all members until `heal`. Requires `proxied: 'everything'`. */
  cut({ name }: Worker, ...directions: readonly Direction[]): void {
    const forward = { cut: directions.includes('forward') };
    const backward = { cut: directions.includes('backward') };
    for (const proxy of this.#cluster.clientProxies.values()) proxy.setFor(name, { forward, backward });
  }

  heal(): void {
    for (const proxy of this.#cluster.clientProxies.values()) proxy.heal();
  }

  /** Waits until exactly `length` workers are queued behind the holder. */
  async waitForQueue(length: number): Promise<void> {
    await using client = await this.#cluster.connect();
    const { kind, subject } = this.#options;
    const name = { kind, name: new TextEncoder().encode(subject) };
    await waitFor(
      async () => (await perform(client, { type: 'lock', name })).lock.waiting === length,
      waitTimeoutMs,
      () => `the queue does not have ${length} waiters\n${this.output()}`,
    );
  }

  /** Kills all workers and returns their combined history. */
  async stop(): Promise<ContestHistory> {
    await Promise.all(this.#workers.map(async (worker) => worker.kill()));
    const records = this.#workers.flatMap((worker) => worker.readHistory());
    const pausedClients = records.flatMap((record) =>
      record.op === 'acquire' && record.status === 'ok' && this.#pausedFences.has(record.out.token)
        ? [record.client]
        : [],
    );
    return {
      records: records.filter(({ op }) => op !== 'put'),
      options: { stoppedClients: new Set(pausedClients) },
      puts: records.filter((record): record is OperationRecord<'put'> => record.op === 'put'),
    };
  }

  /** Compares the workers' writes with the cluster's history of the guarded key, and returns the violations. */
  async checkGuardedKey(puts: ContestHistory['puts']): Promise<string[]> {
    const key = this.guardedKey;
    await using client = await this.#cluster.connect();
    const { revision } = await client.put(`${key}/end`, '');
    const recorder = new HistoryRecorder();
    await recordFinalHistory(recorder, 'a member', this.#cluster.endpoints[0] ?? '', key, revision);
    const events = recorder.records.filter((record) => record.op === 'event' && record.key === key);
    return checkGuardedWrites(puts, events);
  }

  /** Kills all workers and throws if any checker finds a violation. */
  async verify(): Promise<void> {
    const { options, puts, records } = await this.stop();
    assertHistory(records, options);
    assert.deepEqual(await this.checkGuardedKey(puts), []);
  }

  output(): string {
    return this.#workers.map(({ child, name }) => `${name}:\n${child.output()}`).join('\n');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const children = [...this.#workers.map(({ child }) => child), this.#resource];
    await Promise.allSettled(children.map(async (child) => child[Symbol.asyncDispose]()));
    this.#directory[Symbol.dispose]();
  }
}
