// The interface between the runner and a workload. To add one, implement `Workload` and list it in options.ts.
import type { ProcessCluster } from '../processes/process-cluster.ts';
import type { Contest } from '../workers/contest.ts';
import type { Worker } from '../workers/worker.ts';
import type { Findings, History } from './checks.ts';
import type { Scope } from './scope.ts';

export interface WorkloadContext {
  /** Clients must connect to `cluster.advertisedEndpoints`, or network faults do not affect them. */
  readonly cluster: ProcessCluster;
  readonly scope: Scope;
  readonly seed: number;
  readonly clients: number;
  /** Directory for histories. It is kept if the run fails. */
  readonly directory: string;
}

/** Clients that use the cluster while faults are injected. */
export interface Workload {
  /** Waits until the clients have completed new work. The runner calls this only while a quorum is available. */
  waitForProgress(): Promise<void>;
  /** Runs before the first round and after each one, while the cluster is healthy. */
  betweenRounds?(): Promise<void>;
  /** Returns the lock holder that a fault is about to hit, or `null` if there is none. */
  targetHolder?(): { readonly contest: Contest; readonly holder: Worker } | null;
  /** Stops the clients and runs the workload's own checks. It is not called if the run aborts. */
  finish(): Promise<Findings>;
  /** Returns the input for the history checkers. It is called after the scope is disposed, even if the run aborted. */
  history?(): Promise<History>;
}
