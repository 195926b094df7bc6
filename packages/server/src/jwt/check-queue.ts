import { FairQueue } from '@conclave/member';
import { FairShare, ProtocolError } from '@conclave/protocol';

/** Signatures are checked in the thread pool that also syncs the log, so they must not pile up there. */
const maxRunningChecks = 32;
/** Limit on running and waiting checks. A member works through this many in less than a second. */
const maxChecks = 2_048;

/** Schedules signature checks. Clients take turns, and each gets a fair share of the queue. */
export class CheckQueue {
  readonly #share = new FairShare(maxChecks);
  readonly #waiting = new FairQueue<() => void>(() => 1);

  /** Runs `check` when it is the client's turn. Rejects with UNAVAILABLE if the client has used up its share. */
  async run<T>(client: string, check: () => Promise<T>): Promise<T> {
    if (!this.#share.hasRoom(client)) {
      throw new ProtocolError('UNAVAILABLE', `client ${client} has used up its share of the ${maxChecks} JWT checks`);
    }
    this.#share.take(client);
    try {
      if (this.#share.taken > maxRunningChecks) await new Promise<void>((start) => this.#waiting.add(client, start));
      return await check();
    } finally {
      this.#share.release(client);
      for (const start of this.#waiting.take(1, 1)) start();
    }
  }
}
