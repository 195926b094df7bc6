import type { Client, ConnectOptions } from '@conclave/client';

/** Options for `TestProcess.sleep`. */
export interface SleepOptions {
  /** Ends the sleep early. */
  readonly signal?: AbortSignal | undefined;
}

/** A simulated process of your application. Its faults affect all of its clients and no others. */
export interface TestProcess {
  /** Connects a client that runs in this process. */
  connect(options?: Partial<ConnectOptions>): Promise<Client>;
  /**
   * Waits for `ms` milliseconds of cluster time. Does not resolve while the process is paused. Rejects with an
   * `AbortError` once `signal` aborts.
   */
  sleep(ms: number, options?: SleepOptions): Promise<void>;
  /** Takes the same arguments as `setTimeout` from `node:timers/promises`, so that it can stand in for that. */
  sleep<T>(ms: number, value: T, options: SleepOptions): Promise<T>;
  /** Freezes the process, like SIGSTOP or a long garbage collection. It receives no messages and runs no timers. */
  pause(): void;
  /** Continues after `pause`, and delivers the overdue messages and timers. */
  resume(): void;
  /** Kills the process, like `kill -9`. Its pending promises never settle. */
  kill(): void;
}
