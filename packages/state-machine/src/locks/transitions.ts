import type { Fence, LeaseId, LockRequestEnd } from '@conclave/protocol';
import type { Claim, LockRequest } from './lock.ts';

/** One step of a request on one of its locks, for statistics. It refers to no part of the state, so it can be kept. */
export interface LockTransition {
  /**
   * A request is either `taken` at once, or `queued` and later `granted`. A grant is `declined` if it has crossed with
   * the client's cancellation. The other types end the request.
   */
  readonly type: 'taken' | 'queued' | 'granted' | 'declined' | LockRequestEnd;
  /** See `lockKey`. */
  readonly key: string;
  readonly mode: Claim['mode'];
  /** Log index of the acquire. */
  readonly request: number;
  readonly session: LeaseId;
  readonly owner: string | null;
  /** The session's encoded labels. See `processIn`. */
  readonly metadata: string;
  /** 0 unless the request was a hold before this step. */
  readonly fence: Fence;
  /** Wall-clock times of the previous step and of this one. `sinceMs` is never the later one. */
  readonly sinceMs: number;
  readonly atMs: number;
}

/** Describes the step that a request is about to take. The request must still have its session. */
export function transitionOf(
  request: LockRequest,
  { lock: { key }, mode }: Claim,
  type: LockTransition['type'],
  atMs: number,
): LockTransition {
  const { fence, order, sinceWallMs } = request;
  const { id, owner, session } = request.session!;
  const sinceMs = Math.min(sinceWallMs, atMs);
  return { type, key, mode, request: order, session: id, owner, metadata: session.metadata, fence, sinceMs, atMs };
}
