import type { Consistency, ProtocolError } from '@conclave/protocol';

/** The part of a request that the places where it waits need. */
export interface WaitingRequest {
  readonly bytes: number;
  /** Monotonic. */
  readonly deadlineMs: number;
  /** What the request holds of the pools `output` and `writes`. It releases both when it completes. */
  outputBytes: number;
  writeUs: number;
  fail(error: ProtocolError): void;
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
  /** Set for a read of one key, which is fast whatever its size. Estimating it would make it 20% slower. */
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
