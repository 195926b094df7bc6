import type { TransferCause } from '../peers/messages.ts';

/** A transfer that has not elected this member by then has failed, and does not explain a later election. */
const transferLifeMs = 5_000;

/** Without a transfer, the winner had just `started`, or the previous leader `disconnected` or was `silent`. */
export type ElectionCause = TransferCause | 'started' | 'disconnected' | 'silent';

/** Counts the changes of leader, and finds their causes. */
export class LeaderChanges {
  /** Number of leader changes since this member started. */
  count = 0;
  /** The latest election. Only its winner knows the true cause. */
  latest: { readonly cause: ElectionCause; readonly previous: number | null } = { cause: 'started', previous: null };
  #transfer: { readonly cause: TransferCause; readonly atMs: number } | null = null;
  #isLeaderDisconnected = false;
  #leader: number | null = null;

  /** Records that the leader is transferring leadership to this member. */
  transferOffered(cause: TransferCause, wallMs: number): void {
    this.#transfer = { cause, atMs: wallMs };
  }

  disconnected(peer: number): void {
    if (peer === this.#leader) this.#isLeaderDisconnected = true;
  }

  connected(peer: number): void {
    if (peer === this.#leader) this.#isLeaderDisconnected = false;
  }

  elected(leader: number, wallMs: number): void {
    this.latest = { cause: this.#findCause(wallMs), previous: this.#leader };
    this.#transfer = null;
    this.#isLeaderDisconnected = false;
    if (this.#leader !== null && this.#leader !== leader) this.count++;
    this.#leader = leader;
  }

  #findCause(wallMs: number): ElectionCause {
    if (this.#transfer !== null && wallMs - this.#transfer.atMs < transferLifeMs) return this.#transfer.cause;
    if (this.#leader === null) return 'started';
    return this.#isLeaderDisconnected ? 'disconnected' : 'silent';
  }
}
