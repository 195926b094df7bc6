import type { MemberId } from '@conclave/core';

/**
 * The reason for a permanent rejection.
 *
 * - `removed`: the member was removed from the cluster.
 * - `lost`: its disk lost acknowledged entries. It must stop, because peers that do not know this would count its vote.
 */
export type Verdict = 'removed' | 'lost';

/** A peer failed the handshake. Both members log the message, so it must fit in a close frame's 123 bytes. */
export class PeerRefusedError extends Error {
  override readonly name = 'PeerRefusedError';
  /** `null` if the peer may try again. */
  readonly verdict: Verdict | null;

  constructor(message: string, verdict: Verdict | null = null) {
    super(message);
    this.verdict = verdict;
  }
}

/** A connection must wait until a member's key is recorded. This is a normal step of joining a cluster. */
export class EnrollmentPendingError extends PeerRefusedError {
  constructor(member: MemberId) {
    super(`the key of member ${member} is not recorded yet: joining needs a leader, and a member that its token lists`);
  }
}
