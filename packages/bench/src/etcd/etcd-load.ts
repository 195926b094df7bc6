import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ConclaveCluster } from '../harness/conclave-cluster.ts';
import type { RunResult, RunSize } from '../harness/load.ts';
import { runProgram } from '../harness/programs.ts';

const sources = join(import.meta.dirname, '../../etcd');
const cache = join(import.meta.dirname, '../../node_modules/.cache/etcd');

/** Servers of etcd's gRPC API. */
export interface GrpcTarget {
  /** `host:port` addresses, starting with the leader. */
  readonly endpoints: readonly string[];
  readonly pids: readonly number[];
  /** The certificate authority as PEM text, if the servers use TLS. */
  readonly ca?: string | undefined;
  readonly token?: string | undefined;
}

export function etcdApiOf({ access, endpoints, pids }: ConclaveCluster): GrpcTarget {
  return { endpoints: endpoints.map((url) => new URL(url).host), pids, ca: access.ca, token: access.credentials };
}

/** Flags for ebench.go. */
export type Flags = Readonly<Record<string, string | number>>;

/** The fields of ebench's JSON output that the comparison uses. */
interface EbenchResult {
  readonly ops_s: number;
  readonly p50_ms: number;
  readonly p99_ms: number;
  readonly errors: number;
  readonly srv_us_op?: number;
  readonly cli_us_op?: number;
  /** Present only for the contended lock workload. */
  readonly handover_p50_ms?: number;
  readonly handover_p99_ms?: number;
}

/** Runs ebench, the load generator built on etcd's Go client. */
export class EtcdLoad {
  readonly #binary: string;

  /** Builds the binary, cached by the hash of its source. */
  static async build(): Promise<EtcdLoad> {
    const hash = createHash('sha256')
      .update(readFileSync(join(sources, 'ebench.go')))
      .digest('hex')
      .slice(0, 16);
    const binary = join(cache, `ebench-${hash}`);
    mkdirSync(cache, { recursive: true });
    if (!existsSync(binary)) {
      await runProgram([join(sources, 'build.sh'), binary], { program: 'sh', env: { GOCACHE: join(cache, 'go') } });
    }
    return new EtcdLoad(binary);
  }

  private constructor(binary: string) {
    this.#binary = binary;
  }

  /** For a contended lock, reports handover latency instead of operation latency. */
  async measure(cluster: GrpcTarget, work: string, size: RunSize, flags: Flags): Promise<RunResult> {
    const { keys, seconds, valueBytes, warmupSeconds } = size;
    const sizeFlags = { keys, val: valueBytes, dur: `${seconds}s`, warm: `${warmupSeconds}s` };
    const result = await this.run<EbenchResult>(cluster, work, { ...sizeFlags, ...flags });
    return {
      perSecond: result.ops_s,
      p50Ms: result.handover_p50_ms ?? result.p50_ms,
      p99Ms: result.handover_p99_ms ?? result.p99_ms,
      errors: result.errors,
      serverMicrosPerOp: result.srv_us_op ?? Number.NaN,
      clientMicrosPerOp: result.cli_us_op ?? Number.NaN,
    };
  }

  /** Writes every key once. */
  async fill(cluster: GrpcTarget, keys: number, valueBytes: number): Promise<void> {
    await this.run(cluster, 'fill', { conns: 8, out: 8, n: keys, val: valueBytes });
  }

  /** Runs a subcommand and parses its output. */
  async run<T>(cluster: GrpcTarget, work: string, flags: Flags): Promise<T> {
    const { ca = '', endpoints, pids, token = '' } = cluster;
    const allFlags: Flags = { ...flags, ca, token, endpoints: endpoints.join(','), pids: pids.join(',') };
    const args = Object.entries(allFlags).flatMap(([name, value]) => [`-${name}`, String(value)]);
    const result = await runProgram([work, ...args], { program: this.#binary });
    return JSON.parse(result.trim().split('\n').at(-1) ?? '') as T;
  }
}
