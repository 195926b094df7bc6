import { encodeResult, unnumbered } from '@conclave/protocol';
import { assertInvariant } from '../../violation.ts';
import { expectedError } from '../calls.ts';
import type { ClientProcess } from '../client-process.ts';
import type { MemberObserver } from '../observer.ts';
import type { AppliedCommand } from '../oracle.ts';

const maxKeptResults = 8;
const maxKeptBytes = 4_096;
/** Allows for an election, and for a keepalive that repeats a failed acknowledgement. */
const patienceMs = 20_000;
const pollMs = 100;

/** What a session keeps in the cluster does not grow with its past, even while one of its requests waits for a lock. */
export class QuietSessions implements MemberObserver {
  readonly name = 'a quiet session keeps almost nothing';
  /** The size of each unacknowledged result, by session and sequence number. */
  readonly #kept = new Map<number, Map<number, number>>();

  onApply({ applied: { deadlines, response }, command }: AppliedCommand): void {
    if (command?.identity.by === 'session' && response !== null) {
      const { acknowledgedBelow, sequence, session } = command.identity;
      const kept = this.#kept.getOrInsertComputed(session, () => new Map());
      for (const old of kept.keys()) if (old < acknowledgedBelow) kept.delete(old);
      if (sequence !== unnumbered && response.type !== 'error') kept.set(sequence, encodeResult(response).length);
    }
    for (const change of deadlines) if (change.type === 'leaseEnded') this.#kept.delete(change.lease);
  }

  /** Leaves a request waiting, makes many writes at once, and then waits for the cluster to drop their results. */
  async check(client: ClientProcess, write: () => Promise<unknown>): Promise<void> {
    const sdk = await client.client();
    const ignore = (error: unknown): null => {
      expectedError(client, error, `a lock of ${client.name}`);
      return null;
    };
    const lock = await sdk.lock('quiet').catch(ignore);
    if (lock === null) return;
    const { session } = lock.guard().holder;
    const standby = sdk.lock('quiet').then(async (next) => next.release(), ignore);
    await Promise.all(Array.from({ length: maxKeptResults + 2 }, write));
    for (let waitedMs = 0; this.#describeExcess(session) !== null; waitedMs += pollMs) {
      assertInvariant(waitedMs < patienceMs, this.name, () => `${client.name}: ${this.#describeExcess(session)}`);
      await client.process.sleep(pollMs);
    }
    await lock.release();
    await standby;
  }

  #describeExcess(session: number): string | null {
    const sizes = [...(this.#kept.get(session)?.values() ?? [])];
    const bytes = sizes.reduce((sum, size) => sum + size, 0);
    if (sizes.length <= maxKeptResults && bytes <= maxKeptBytes) return null;
    return `session ${session} keeps ${sizes.length} results with ${bytes} bytes`;
  }
}
