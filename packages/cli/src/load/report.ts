/** The result of checking the final state against the acknowledged writes. */
export interface Verification {
  /** Writes that the cluster has acknowledged, warm-up included. */
  readonly acknowledged: number;
  /** Acknowledged writes that were lost. Any value above 0 violates P1. */
  readonly missing: number;
  /** Writes that were applied more than once. Any value above 0 violates P4. */
  readonly repeated: number;
  /** Keys that were skipped because too many writes had an unknown outcome. */
  readonly unchecked: number;
}

export interface LoadReport {
  readonly work: string;
  readonly opsPerSecond: number;
  /** Latency of successful operations, measured from their scheduled start. */
  readonly p50Ms: number;
  readonly p90Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
  /** Operations acknowledged within the measurement window. */
  readonly operations: number;
  /** Failed operations, warm-up included. Retries inside the SDK do not count. */
  readonly errors: number;
  readonly errorsByCode: Readonly<Record<string, number>>;
  /** Failed operations that may have been applied. */
  readonly unknown: number;
  /** The longest time without an acknowledged operation, from the first one to the end of the run. */
  readonly longestGapMs: number;
  /** Open loop only: scheduled operations that never started because all workers were busy. */
  readonly notStarted: number;
  /** User and system CPU time of this process per measured operation. */
  readonly clientCpuMicrosPerOp: number;
  /** `null` if `verify` is off or the workload writes no keys. */
  readonly verified: Verification | null;
}

export interface LoadProgress {
  readonly phase: 'fill' | 'warm-up' | 'measure' | 'verify' | 'cleanup';
  readonly elapsedMs: number;
  /** Operations acknowledged so far, warm-up included. */
  readonly operations: number;
  /** Throughput since the previous progress report. */
  readonly opsPerSecond: number;
  readonly errors: number;
}
