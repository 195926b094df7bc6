import type { Client, ConnectOptions } from '@conclave/client';
import type { TestProcess } from './test-process.ts';

/** Options for `createTestCluster`. */
export interface TestClusterOptions {
  /** Number of members, 1 to 7. Default: 3. */
  readonly members?: number;
  /**
   * Seeds network delays, elections and client randomness. In virtual time, the same seed repeats a run. Default: 1.
   */
  readonly seed?: number;
  /**
   * With `virtual`, the default, time jumps to the next event, so a 15-second TTL passes in milliseconds. Use `real` if
   * the code under test also waits for real I/O.
   */
  readonly time?: 'virtual' | 'real';
  /** The date and time at which the clocks of all members and clients start. Default: 2026-01-01 at 00:00 UTC. */
  readonly startTime?: Date;
  /**
   * Called for every 10 ms of virtual time. Use it to drive mock timers: `(ms) => mock.timers.tick(ms)`. Default: none.
   */
  readonly tick?: (ms: number) => void;
  /** Fails the test after this many milliseconds of virtual time, 0 to `Infinity`. Default: one hour. */
  readonly limitMs?: number;
}

/** One side of a network partition: member IDs and application processes. */
export type Side = readonly (number | TestProcess)[];

/** Real members and clients in the test's process, with simulated disks, network and clock. */
export interface TestCluster extends AsyncDisposable {
  /** Milliseconds of cluster time since the start. */
  readonly nowMs: number;
  /** The members' URLs. Only clients of this test cluster can reach them. */
  readonly endpoints: readonly string[];
  /** The IDs of all members, starting at 1 and including killed ones. */
  readonly members: readonly number[];
  /** The ID of the current leader, or `null` if there is none. */
  readonly leader: number | null;
  /** Connects a client in a new process. */
  connect(options?: Partial<ConnectOptions>): Promise<Client>;
  /** Creates a simulated application process, which can be paused, killed and partitioned. */
  process(): TestProcess;
  /** Waits for `ms` milliseconds of cluster time. */
  sleep(ms: number): Promise<void>;
  /** Lets time pass until `condition` returns true. It is checked after every event, or every 100 ms if async. */
  until(condition: () => boolean | Promise<boolean>): Promise<void>;
  /** Kills a member, like `kill -9`. Its disk is preserved. */
  kill(member: number): Promise<void>;
  /** Restarts a killed member from its disk. */
  restart(member: number): Promise<void>;
  /** Silently drops all traffic between `side` and the rest. Replaces any earlier partition. */
  partition(side: Side): void;
  /** Removes the partition. */
  heal(): void;
  /** Closes all clients and stops the members and the clock. */
  close(): Promise<void>;
}
