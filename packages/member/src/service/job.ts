import type { Consistency, ProtocolError } from '@conclave/protocol';

/** The part of a request that the queues use. */
export interface WaitingRequest {
  readonly bytes: number;
  /** Monotonic. */
  readonly deadlineMs: number;
  /** Amounts reserved in the pools `output` and `writes`. The request releases both when it completes. */
  outputBytes: number;
  writeUs: number;
  fail(thrown: unknown): void;
}

export interface WriteEstimate {
  readonly writeCostMs: number;
  readonly responseBytes: number;
}

/** The work of a valid request, and what that work needs before it can start. */
export interface Job {
  readonly request: WaitingRequest;
  /** Set for a read. `linearizable` waits until the leader has confirmed that this member's state is current. */
  readonly consistency?: Consistency;
  /** The oldest revision that the read may see. */
  readonly minRevision?: number;
  /** Set for a write: the estimated work for the cluster. */
  readonly writeCostMs?: number;
  /** Set for a write whose cost depends on the state. Returns `null` if the last estimate still holds. */
  readonly reestimate?: (() => WriteEstimate | null) | undefined;
  /** Set for a read of one key. Its size is estimated only when `output` is short of room, because that costs 20%. */
  readonly isPointRead?: boolean;
  /** Returns the size of a response that must wait until the client has room for it. */
  estimateResponseBytes?(): number;
  /** Starts the work, which completes the request at once or later. Returns true to be called again. */
  execute(): boolean | void;
  /** Returns an error if the caller may no longer see the response. Called if its permissions have changed. */
  recheck?(): ProtocolError | null;
  /** Called on each sweep while the job waits, so that it can stop pinning the frame that it arrived in. */
  onSweep?(): void;
}

/** Runs one step of the job, and returns whether another must follow. An exception fails the job's request. */
export function execute(job: Job): boolean {
  try {
    return job.execute() === true;
  } catch (error) {
    job.request.fail(error);
    return false;
  }
}

/** Returns 0 if the estimate throws, which fails the job's request. */
export function estimateResponseBytes(job: Job): number {
  try {
    return job.estimateResponseBytes?.() ?? 0;
  } catch (error) {
    job.request.fail(error);
    return 0;
  }
}
