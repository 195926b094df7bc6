// The context that all parts of the comparison with etcd share.
import { mkdtempDisposable } from 'node:fs/promises';
import { join } from 'node:path';
import { ConclaveCluster } from '../harness/conclave-cluster.ts';
import type { RunResult, RunSize } from '../harness/load.ts';
import { EtcdCluster } from './etcd-cluster.ts';
import type { EtcdLoad } from './etcd-load.ts';
import type { Row } from './rows.ts';

/** The median results of one workload. */
export interface Measurement {
  readonly name: string;
  readonly ours: RunResult;
  readonly etcd: RunResult;
}

/** The times to acquire locks that arrive at one rate. */
export interface LockTimes {
  readonly perSecond: number;
  readonly samples: number;
  readonly systems: readonly { readonly name: string; readonly p50Ms: number; readonly p99Ms: number }[];
}

export interface Findings {
  readonly locks: readonly LockTimes[];
  readonly rows: readonly Row[];
  readonly measurements: readonly Measurement[];
  readonly notes: readonly string[];
  /** Failed operations. */
  readonly errors: number;
}

export interface Context {
  readonly directory: string;
  /** The path of the etcd binary. */
  readonly etcd: string;
  readonly generator: EtcdLoad;
  readonly quick: boolean;
  readonly size: RunSize;
  readonly rounds: number;
  /** Rounds of a workload that takes longer to set up than to run. */
  readonly slowSetupRounds: number;
  readonly isSelected: (name: string) => boolean;
  readonly progress: (text: string) => void;
  /** Prints findings at once, and adds them to the report. */
  readonly record: (findings: Partial<Findings>) => void;
}

export interface Clusters {
  readonly ours: ConclaveCluster;
  readonly etcd: EtcdCluster;
}

/** Runs `work` on a new cluster of each system. Both require TLS and a token. */
export async function withClusters(
  options: Pick<Context, 'directory' | 'etcd'> & { readonly etcdApi?: boolean },
  work: (clusters: Clusters) => Promise<void>,
): Promise<void> {
  await using directory = await mkdtempDisposable(join(options.directory, 'clusters-'));
  await using etcd = await EtcdCluster.start(options.etcd, directory.path, { secure: true });
  await using ours = await ConclaveCluster.start(directory.path, { secure: true, etcd: options.etcdApi ?? false });
  await work({ ours, etcd });
}
