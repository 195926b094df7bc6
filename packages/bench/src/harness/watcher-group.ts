import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';

/** Reads a monotonic clock that is comparable across processes. */
export function monotonicMs(): number {
  const [seconds, nanoseconds] = process.hrtime();
  return seconds * 1_000 + nanoseconds / 1_000_000;
}

export interface DeliveryStats {
  /** Events delivered to all watchers since the `begin` request. */
  readonly delivered: number;
  /** Events that arrived out of sequence. */
  readonly outOfOrder: number;
  /** The last sequence number received by the slowest watcher. */
  readonly slowest: number;
  /** Latency from `put()` to the watcher's callback. */
  readonly p50Ms: number;
  readonly p99Ms: number;
}

export interface WatcherGroupOptions {
  readonly key: string;
  /** The revision at which the watches start. */
  readonly from: number;
  readonly connections: number;
  /** Watches per connection. */
  readonly watches: number;
  readonly endpoints: readonly string[];
}

/** Watchers of one key, running in a child process. */
export class WatcherGroup implements Disposable {
  readonly #child: ChildProcess;

  static async start({ connections, endpoints, from, key, watches }: WatcherGroupOptions): Promise<WatcherGroup> {
    const args = [key, `${from}`, `${connections}`, `${watches}`, ...endpoints];
    const child = fork(join(import.meta.dirname, 'watcher-group.process.ts'), args);
    await once(child, 'message');
    return new WatcherGroup(child);
  }

  private constructor(child: ChildProcess) {
    this.#child = child;
  }

  get pid(): number {
    return this.#child.pid as number;
  }

  async query(request: 'begin' | 'status'): Promise<DeliveryStats> {
    this.#child.send(request);
    const [stats] = (await once(this.#child, 'message')) as [DeliveryStats];
    return stats;
  }

  /** Freezes the process, so that its sockets stay open but are not read. */
  stopReading(): void {
    this.#child.kill('SIGSTOP');
  }

  resumeReading(): void {
    this.#child.kill('SIGCONT');
  }

  [Symbol.dispose](): void {
    this.#child.kill('SIGKILL');
  }
}
