// Starts worker.process.ts and tracks its state from the lines that it prints.
import { join } from 'node:path';
import { readHistory } from '../history/reader.ts';
import type { HistoryRecord } from '../history/record.ts';
import { monotonicNs } from '../history/recorder.ts';
import { Child, type ChildOptions } from '../processes/child.ts';
import { waitTimeoutMs } from '../processes/process-cluster.ts';
import { scriptArguments } from '../processes/script.ts';
import { waitFor } from '../processes/wait-for.ts';

export interface WorkerConfig {
  readonly name: string;
  readonly endpoints: readonly string[];
  readonly kind: 'lock' | 'election';
  /** Name of the lock or election. */
  readonly subject: string;
  readonly ttlMs: number;
  readonly lockDelayMs: number;
  /** URL of the external fenced resource. */
  readonly resourceUrl: string;
  /** Key that the holder writes with its guard. */
  readonly guardedKey: string;
  /** File that the worker creates and records its history in. */
  readonly historyPath: string;
}

export class Worker {
  readonly name: string;
  readonly child: Child;
  readonly #historyPath: string;
  #killedNs: number | null = null;

  constructor(config: WorkerConfig, env: ChildOptions['env'] = {}) {
    this.name = config.name;
    this.#historyPath = config.historyPath;
    const program = join(import.meta.dirname, 'worker.process.ts');
    this.child = new Child([...scriptArguments(program), JSON.stringify(config)], { env });
  }

  /** Fences of all grants so far, in order. */
  get fences(): readonly number[] {
    return this.#parseFences(/^holds (\d+)$/);
  }

  /** Fences of the grants whose signal has aborted. */
  get lostFences(): readonly number[] {
    return this.#parseFences(/^lost (\d+)$/);
  }

  /** Whether the worker is alive and believes that it holds the lock. */
  get isHolder(): boolean {
    return this.#killedNs === null && this.fences.at(-1) !== this.lostFences.at(-1);
  }

  /** Whether the worker is the holder and has used the resource with its current fence. */
  get hasUsed(): boolean {
    return this.isHolder && this.#parseFences(/^used (\d+)$/).at(-1) === this.fences.at(-1);
  }

  /** Waits until the worker has used the resource with a fence greater than `above`, and returns that fence. */
  async waitForUse(above = 0): Promise<number> {
    return waitFor(
      () => this.#parseFences(/^used (\d+)$/).find((fence) => fence > above),
      waitTimeoutMs,
      () => `${this.name} has not used the resource\n${this.child.output()}`,
    );
  }

  async waitForLoss(fence: number): Promise<void> {
    await this.child.line(new RegExp(`^lost ${fence}$`), waitTimeoutMs);
  }

  /** Returns how the resource responded to the use that followed the loss of this grant. */
  async waitForLateUse(fence: number): Promise<'accepted' | 'rejected'> {
    const line = await this.child.line(new RegExp(`^late ${fence} `), waitTimeoutMs);
    return line.endsWith('rejected') ? 'rejected' : 'accepted';
  }

  async kill(): Promise<void> {
    await this.child.kill();
    this.#killedNs ??= monotonicNs();
  }

  /**
   * Returns the history of a killed worker. It adds what the worker cannot record itself: the crash, and the earliest
   * time at which each grant may expire, which is one TTL after its last renewal.
   */
  readHistory(): HistoryRecord[] {
    if (this.#killedNs === null) throw new Error(`worker ${this.name} must be killed before its history is read`);
    const records = readHistory(this.#historyPath);
    const added: HistoryRecord[] = [];
    for (const record of records) {
      if (record.op !== 'acquire' || record.status !== 'ok') continue;
      const { owner, ttl_ns = 0 } = record.in;
      const renewedNs = records.reduce(
        (latest, other) =>
          other.op === 'renew' && other.in.owner === owner ? Math.max(latest, other.call_ns) : latest,
        record.call_ns,
      );
      const grant = { owner, token: record.out.token };
      added.push({ op: 'lapse', key: record.key, in: grant, call_ns: renewedNs + ttl_ns, status: 'unknown' });
    }
    const clients = new Set(records.flatMap((record) => ('client' in record ? (record.client ?? []) : [])));
    for (const client of clients) added.push({ op: 'crash', client, call_ns: this.#killedNs });
    return [...records, ...added];
  }

  #parseFences(pattern: RegExp): number[] {
    return this.child.lines.flatMap(({ text }) => pattern.exec(text)?.[1] ?? []).map(Number);
  }
}
